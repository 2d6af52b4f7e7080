/** The checks of part F: how visitors were served, overall and per edge. */
import { limitCounters, type Monitor, nodesOfKind, withChecks } from 'faultlab';
import { lastCalls } from '../../../labs/kit/calls.ts';
import { formatRoundedSeconds, percent } from '../../../labs/kit/format.ts';
import { clauses } from './clauses.ts';
import { summarize } from './evidence.ts';
import { CORRECT_SHARE_MIN, EDGE_UNHEALTHY_MAX_MS } from './limits.ts';
import { type EdgeNetwork, FILE_EVERY_MS, networkOf, SHARDS, shareOf } from './network.ts';
import type { EdgeCluster, FeatureFileContract } from './types.ts';

export const WARM_UP_MS = 60_000;
const EDGE_CORRECT_SHARE_MIN = 0.8;

/** Starts a network in which every shard already has the new permissions. */
export function startWithNewPermissions(cluster: EdgeCluster): EdgeNetwork {
  const network = networkOf(cluster);
  cluster.run(WARM_UP_MS);
  network.changePermissions(SHARDS, 0);
  cluster.run(FILE_EVERY_MS);
  return network;
}

/** A bot that passes before its deadline counts as judged rightly. */
function countersOf(cluster: EdgeCluster) {
  const { visitorCounts, newBotsPassed, crashes } = networkOf(cluster);
  const rightly = visitorCounts.rightly + newBotsPassed;
  const botsPassed = visitorCounts.botsPassed - newBotsPassed;
  return { ...visitorCounts, rightly, botsPassed, crashes };
}

const describePeriod = ({ nowMs }: EdgeCluster) =>
  `in the ${FILE_EVERY_MS / 1000} s before ${formatRoundedSeconds(nowMs)}`;

const rolloutDiagram = (cluster: EdgeCluster) =>
  lastCalls(cluster, {
    title: 'of the rollout',
    pick: ({ method }) => method === 'load' || method === 'health',
    summarize,
  });

const visitorsAnswered = limitCounters({
  countersOf,
  perMs: FILE_EVERY_MS,
  judge(cluster, counts) {
    const share = shareOf(counts, 'answered');
    if (share >= CORRECT_SHARE_MIN) return undefined;
    return {
      evidence: `${describePeriod(cluster)}, ${percent(share)} were answered; edges went down ${counts.crashes} ×`,
      diagram: rolloutDiagram(cluster),
    };
  },
});

const visitorsJudgedRightly = limitCounters({
  countersOf,
  perMs: FILE_EVERY_MS,
  judge(cluster, counts) {
    const share = shareOf(counts, 'rightly');
    if (share >= CORRECT_SHARE_MIN) return undefined;
    const { botsAreNewUntilMs, rolloutProgress } = networkOf(cluster);
    const botsMayPass = cluster.nowMs <= botsAreNewUntilMs;
    return {
      evidence: `${describePeriod(cluster)}, ${percent(share)} were; ${botsMayPass ? 'new bots may still pass, but' : `${counts.botsPassed} bots passed, and`} ${counts.peopleBlocked} people were blocked${counts.failed > 0 ? `; ${counts.failed} visitors got no answer` : ''}; the newest file is ${rolloutProgress.newestVersion}, and ${rolloutProgress.laggingEdges} edges have one that is three or more older`,
      diagram: rolloutDiagram(cluster),
    };
  },
});

/** A period with new bots neither counts against the edge nor clears it. */
function edgeKeepsUp(edge: string): Monitor<FeatureFileContract> {
  let unhealthyMs = 0;
  return limitCounters({
    countersOf: (cluster: EdgeCluster) => networkOf(cluster).visitorCountsOf(edge),
    perMs: FILE_EVERY_MS,
    judge(cluster, counts) {
      const network = networkOf(cluster);
      const hadNewBots = cluster.nowMs - FILE_EVERY_MS < network.botsAreNewUntilMs;
      if (hadNewBots || !cluster.isUp(edge)) return undefined;
      const share = shareOf(counts, 'rightly');
      unhealthyMs = share < EDGE_CORRECT_SHARE_MIN ? unhealthyMs + FILE_EVERY_MS : 0;
      if (unhealthyMs < EDGE_UNHEALTHY_MAX_MS) return undefined;
      const sentVersion = network.sentVersionOf(edge);
      const { newestVersion } = network.rolloutProgress;
      return {
        evidence: `${edge} has done so since ${formatRoundedSeconds(cluster.nowMs - unhealthyMs)}, and now judges ${percent(share)} rightly; it was last sent ${sentVersion === 0 ? 'no file' : `file ${sentVersion}`}, and the newest is ${newestVersion}`,
        hint:
          sentVersion < newestVersion - 1
            ? 'why does your rollout leave this edge out?'
            : 'this edge is sent new files: are they good, and does it put them to use?',
        diagram: lastCalls(cluster, {
          title: `to ${edge}`,
          pick: ({ to }) => to === edge,
          summarize,
        }),
      };
    },
  });
}

/** The clauses, with the limits that are checked after each file. */
export const monitoredClauses = withChecks(clauses, {
  notAnswered: { since: 'F1', monitor: visitorsAnswered },
  wronglyJudged: { since: 'F1', monitor: visitorsJudgedRightly },
  edgeLeftBehind: {
    since: 'F1',
    monitor(cluster: EdgeCluster, violate) {
      for (const edge of nodesOfKind(cluster, 'e')) edgeKeepsUp(edge)(cluster, violate);
    },
  },
});
