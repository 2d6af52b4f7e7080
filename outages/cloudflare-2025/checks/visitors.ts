/** The checks of part F: how visitors were served, overall and per edge. */
import { lastCalls } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { hintForMisclassification, summarize } from '../feedback/evidence.ts';
import {
  FILE_EVERY_MS,
  type Network,
  networkOf,
  SHARDS,
  shareOf,
  subtractCounts,
} from './network.ts';
import type { EdgeCluster } from './types.ts';

export const WARM_UP_MS = 60_000;
export const CORRECT_SHARE_MIN = 0.95;
/** New bots must be detected within this time. */
export const DETECTED_WITHIN_MS = 60_000;
/** Twice the longest time for which a canary may be given bad files. */
export const EDGE_WRONG_MAX_MS = 120_000;
const EDGE_CORRECT_SHARE_MIN = 0.8;

/** Starts a network in which every shard already has the new permissions. */
export function startWithNewPermissions(cluster: EdgeCluster): Network {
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
    runOneFile(cluster, networkOf(cluster));
    expectNoEdgeLeftBehind(cluster, networkOf(cluster));
  }
}

function runOneFile(cluster: EdgeCluster, network: Network): void {
  const { served: before, crashes } = network;
  cluster.run(FILE_EVERY_MS);
  const served = subtractCounts(network.served, before);
  const [answered, rightly] = [shareOf(served, 'answered'), shareOf(served, 'rightly')];
  const isDown = answered < CORRECT_SHARE_MIN;
  const { newest, behind } = network.rolloutProgress;
  const seconds = FILE_EVERY_MS / 1000;
  if (rightly < CORRECT_SHARE_MIN)
    cluster.fail({
      kind: 'liveness',
      ruleId: isDown ? 'not-answered' : 'wrongly-judged',
      rule: isDown
        ? `In each ${seconds} s, ${percent(CORRECT_SHARE_MIN)} of the visitors are answered (handout, The contract)`
        : `In each ${seconds} s, ${percent(CORRECT_SHARE_MIN)} of the visitors are judged rightly (handout, The contract)`,
      evidence: isDown
        ? `in the ${seconds} s before ${formatRoundedSeconds(cluster.nowMs)}, ${percent(answered)} were answered; edges went down ${network.crashes - crashes} ×`
        : `in the ${seconds} s before ${formatRoundedSeconds(cluster.nowMs)}, ${percent(rightly)} were; ${served.botsPassed} bots passed, and ${served.peopleBlocked} people were blocked; the newest file is ${newest}, and ${behind} edges have one that is three or more older`,
      lookAt: isDown
        ? 'what may be wrong with a file, and what does an edge do then?'
        : hintForMisclassification(network, served, CORRECT_SHARE_MIN),
      picture: lastCalls(cluster, { title: 'of the rollout', pick: () => true, summarize }),
    });
}

function expectNoEdgeLeftBehind(cluster: EdgeCluster, network: Network): void {
  const wrongForMs = cluster.state('wrong edges', () => new Map<string, number>());
  for (const [edge, served] of network.takeServedByEdge()) {
    const rightly = shareOf(served, 'rightly');
    const forMs =
      rightly < EDGE_CORRECT_SHARE_MIN ? (wrongForMs.get(edge) ?? 0) + FILE_EVERY_MS : 0;
    wrongForMs.set(edge, forMs);
    if (forMs < EDGE_WRONG_MAX_MS) continue;
    const [sent, { newest }] = [network.sentVersionOf(edge), network.rolloutProgress];
    cluster.fail({
      kind: 'liveness',
      ruleId: 'edge-left-behind',
      rule: `No edge fails or misjudges a fifth of its visitors for ${formatRoundedSeconds(EDGE_WRONG_MAX_MS)} on end (handout, The contract)`,
      evidence: `${edge} has done so since ${formatRoundedSeconds(cluster.nowMs - forMs)}, and now judges ${percent(rightly)} rightly; it was last sent ${sent === 0 ? 'no file' : `file ${sent}`}, and the newest is ${newest}`,
      lookAt:
        sent < newest - 1
          ? 'why does your rollout leave this edge out?'
          : 'this edge gets new files: what keeps it from using them?',
      picture: lastCalls(cluster, {
        title: `to ${edge}`,
        pick: ({ to }) => to === edge,
        summarize,
      }),
    });
  }
}
