/** The clauses about a calm cluster that are watched in every run. */
import { driverOf, limitWait, type Monitor, withChecks } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { isBelow } from '../contract.ts';
import { clauses } from './clauses.ts';
import { commandsOf } from './commands.ts';
import { PROGRESS_TIMEOUT_MS, SETTLE_MS } from './envelope.ts';
import { formatBallot } from './format.ts';
import { historyOf } from './history.ts';
import { describeReplicas } from './leaders.ts';
import type { PaxosCluster, PaxosContract } from './types.ts';

/** The tester's ballots interfere like a fault, though the network is calm. */
const hasTester = (cluster: PaxosCluster) => cluster.nodes.includes('t1');

/** Limits the wait for each call of a method. Proposers and replicas are never in one run. */
const limitCalls =
  (method: 'decide' | 'read'): Monitor<PaxosContract> =>
  (cluster, violate) => {
    const { proposers, replicas } = historyOf(cluster, cluster.nodes);
    if (hasTester(cluster) || (method === 'decide' ? proposers : replicas).length === 0) return;
    const driver = driverOf(cluster);
    limitWait({
      waitingFor: () => driver.tasks[0],
      withinMs: PROGRESS_TIMEOUT_MS,
      afterCalmMs: 0,
      describe: (_: PaxosCluster, { node }) => `a ${method} of ${node} had no answer`,
      details: (_, { node }) => ({ about: { nodes: [node] } }),
    })(cluster, violate);
  };

/** Until the first fault or read, a log that has settled needs no further ballot. */
const staysSettled: Monitor<PaxosContract> = (cluster, violate) => {
  const history = historyOf(cluster, cluster.nodes);
  if (hasTester(cluster) || history.replicas.length === 0) return;
  let firstCommandAtMs: number | undefined;
  cluster.onEmit(() => {
    if (commandsOf(cluster).length > 0) firstCommandAtMs ??= cluster.nowMs;
  });
  cluster.onSend((m) => {
    if (m.method !== 'prepare' || m.kind !== 'request' || firstCommandAtMs === undefined) return;
    if (cluster.nowMs <= firstCommandAtMs + SETTLE_MS || history.readCount > 0) return;
    if (cluster.calmSinceMs !== -Infinity || !isBelow(history.highestBallot, m.args.ballot)) return;
    violate(
      `there has been no fault, and the first command was applied at ${formatSeconds(firstCommandAtMs)}; ${m.from} begins ballot ${formatBallot(m.args.ballot)} at ${formatSeconds(cluster.nowMs)}; ${describeReplicas(cluster)}`,
      {
        hint: 'what made a replica begin a new ballot, and how does it know that its leader lives?',
        about: { nodes: [m.from], atMs: cluster.nowMs },
      },
    );
  });
};

export const monitoredClauses = withChecks(clauses, {
  noDecision: { since: 'B6', monitor: limitCalls('decide') },
  phaseOneAgain: { since: 'C2', monitor: staysSettled },
  readUnanswered: { since: 'E7', monitor: limitCalls('read') },
});
