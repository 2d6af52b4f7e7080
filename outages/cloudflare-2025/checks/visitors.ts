/** The checks of part F: how visitors were served, overall and per edge. */
import { lastCalls } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { clauses } from './clauses.ts';
import { summarize } from './evidence.ts';
import { CORRECT_SHARE_MIN, DETECTED_WITHIN_MS, EDGE_UNHEALTHY_MAX_MS } from './limits.ts';
import {
  type EdgeNetwork,
  FILE_EVERY_MS,
  networkOf,
  SHARDS,
  shareOf,
  subtractCounts,
} from './network.ts';
import type { EdgeCluster } from './types.ts';

export const WARM_UP_MS = 60_000;
const EDGE_CORRECT_SHARE_MIN = 0.8;

/** Starts a network in which every shard already has the new permissions. */
export function startWithNewPermissions(cluster: EdgeCluster): EdgeNetwork {
  const network = networkOf(cluster);
  runChecked(cluster, WARM_UP_MS);
  network.changePermissions(SHARDS, 0);
  runChecked(cluster, FILE_EVERY_MS);
  return network;
}

/** Runs for `ms`, and checks after each file how the visitors were served. */
export function runChecked(cluster: EdgeCluster, ms: number): void {
  const untilMs = cluster.nowMs + ms;
  while (cluster.nowMs < untilMs) {
    runOnePeriod(cluster, networkOf(cluster));
    expectEveryEdgeHealthy(cluster, networkOf(cluster));
  }
}

/** Runs until the deadline for detecting new bots. Bots may pass, but people must be served. */
export function runWhileBotsAreNew(cluster: EdgeCluster): void {
  for (let ms = 0; ms < DETECTED_WITHIN_MS; ms += FILE_EVERY_MS)
    runOnePeriod(cluster, networkOf(cluster), { botsMayPass: true });
}

function runOnePeriod(
  cluster: EdgeCluster,
  network: EdgeNetwork,
  { botsMayPass = false } = {},
): void {
  const { visitorCounts: previousCounts, crashes } = network;
  cluster.run(FILE_EVERY_MS);
  let counts = subtractCounts(network.visitorCounts, previousCounts);
  if (botsMayPass)
    counts = { ...counts, rightly: counts.rightly + counts.botsPassed, botsPassed: 0 };
  const [answeredShare, correctShare] = [shareOf(counts, 'answered'), shareOf(counts, 'rightly')];

  const { newestVersion, laggingEdges } = network.rolloutProgress;
  const seconds = FILE_EVERY_MS / 1000;
  if (correctShare >= CORRECT_SHARE_MIN) return;
  const period = `in the ${seconds} s before ${formatRoundedSeconds(cluster.nowMs)}`;
  const diagram = lastCalls(cluster, {
    title: 'of the rollout',
    pick: ({ to }) => network.edges.includes(to),
    summarize,
  });
  cluster.check(
    answeredShare >= CORRECT_SHARE_MIN,
    clauses.notAnswered,
    `${period}, ${percent(answeredShare)} were answered; edges went down ${network.crashes - crashes} ×`,
    { diagram },
  );
  cluster.violate(
    clauses.wronglyJudged,
    `${period}, ${percent(correctShare)} were; ${botsMayPass ? 'new bots may still pass, but' : `${counts.botsPassed} bots passed, and`} ${counts.peopleBlocked} people were blocked${counts.failed > 0 ? `; ${counts.failed} visitors got no answer` : ''}; the newest file is ${newestVersion}, and ${laggingEdges} edges have one that is three or more older`,
    { diagram },
  );
}

function expectEveryEdgeHealthy(cluster: EdgeCluster, network: EdgeNetwork): void {
  const unhealthyMsByEdge = cluster.state('wrong edges', () => new Map<string, number>());
  for (const [edge, counts] of network.takeCountsByEdge()) {
    const correctShare = shareOf(counts, 'rightly');
    const forMs =
      correctShare < EDGE_CORRECT_SHARE_MIN
        ? (unhealthyMsByEdge.get(edge) ?? 0) + FILE_EVERY_MS
        : 0;
    unhealthyMsByEdge.set(edge, forMs);
    if (forMs < EDGE_UNHEALTHY_MAX_MS) continue;
    const [sentVersion, { newestVersion }] = [network.sentVersionOf(edge), network.rolloutProgress];
    cluster.violate(
      clauses.edgeLeftBehind,
      `${edge} has done so since ${formatRoundedSeconds(cluster.nowMs - forMs)}, and now judges ${percent(correctShare)} rightly; it was last sent ${sentVersion === 0 ? 'no file' : `file ${sentVersion}`}, and the newest is ${newestVersion}`,
      {
        hint:
          sentVersion < newestVersion - 1
            ? 'why does your rollout leave this edge out?'
            : 'this edge is sent new files: are they good, and does it put them to use?',
        diagram: lastCalls(cluster, {
          title: `to ${edge}`,
          pick: ({ to }) => to === edge,
          summarize,
        }),
      },
    );
  }
}
