/** Part D. Replicas keep the log, so that acceptors need not. */

import type { NodeId, Scenario } from 'faultlab';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { ledgerOf } from '../checks/ledger.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { SCRIPTED } from '../checks/seeds.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import {
  accept,
  ballot,
  commit,
  dropRequests,
  elect,
  expectApplied,
  newValue,
  PROGRESS_TIMEOUT_MS,
  prepare,
  propose,
  sendAndWait,
  stableLeader,
  stopDropping,
} from '../checks/workload.ts';

const DISK_BYTES_MAX = 2000;

/** Commits ten commands, each as large as an acceptor's disk limit. Returns the last one. */
function commitLargeCommands(cluster: PaxosCluster, leader: NodeId): string {
  const commands = Array.from({ length: 10 }, () => propose(cluster, leader, DISK_BYTES_MAX));
  for (const command of commands) expectApplied(cluster, command);
  return commands.at(-1) as string;
}

function expectForgotten(cluster: PaxosCluster): void {
  const oversized = () =>
    ledgerOf(cluster).acceptors.filter((node) => cluster.diskBytes(node) > DISK_BYTES_MAX);
  if (cluster.runUntil(() => oversized().length === 0, PROGRESS_TIMEOUT_MS)) return;
  const sizes = oversized().map((node) => `${node} has ${cluster.diskBytes(node)} bytes`);
  const { forgottenBelow } = ledgerOf(cluster);
  cluster.fail({
    kind: 'liveness',
    ruleId: 'not-forgotten',
    rule: `5 s after all replicas have everything, an acceptor has at most ${DISK_BYTES_MAX} bytes (handout, The contract)`,
    evidence: `${sizes.join(', ')}; ${forgottenBelow === 0 ? 'no forget was sent' : `forget was sent for the slots below ${forgottenBelow}`}`,
    lookAt: 'does a forget reach each acceptor in the end, and does it reach its disk?',
  });
}

export const forgetting: readonly Scenario<PaxosContract>[] = [
  {
    id: 'D1',
    title: 'an acceptor forgets the slots that it is told to, and nothing else',
    points: 2,
    nodes: { a: 1, t: 1 },
    seeds: SCRIPTED,
    lookAt: 'what may an acceptor forget?',
    run(cluster) {
      const { a1 } = cluster.ids;
      const round = cluster.draw.int(2, 40);
      sendAndWait(
        cluster,
        a1,
        ...[DISK_BYTES_MAX, DISK_BYTES_MAX, 0].map((padding, slot) =>
          accept(ballot(round), slot, newValue(cluster, padding)),
        ),
      );
      sendAndWait(cluster, a1, ['forget', { below: 2 }], prepare(ballot(round - 1)));
      expectForgotten(cluster);
      sendAndWait(cluster, a1, prepare(ballot(round + 1), 2));
    },
  },
  {
    id: 'D2',
    title: 'what all replicas have is forgotten, also by an acceptor that was away',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'who knows what all replicas have?',
    run(cluster) {
      const { a1 } = cluster.ids;
      cluster.filter(({ to, method }) => (to === a1 && method === 'forget' ? 'drop' : undefined));
      cluster.note(`each forget to ${a1} is lost`);
      commitLargeCommands(cluster, stableLeader(cluster));
      cluster.run(1500);
      stopDropping(cluster);
      expectForgotten(cluster);
    },
  },
  {
    id: 'D3',
    title: 'nothing is forgotten while a replica is away, and it catches up unasked',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does the leader know of a replica that is silent?',
    run(cluster) {
      const crashed = stableLeader(cluster);
      cluster.crash(crashed);
      const last = commitLargeCommands(cluster, stableLeader(cluster));
      cluster.run(1500);
      cluster.restart(crashed);
      expectApplied(cluster, last);
      expectForgotten(cluster);
    },
  },
  {
    id: 'D4',
    title: 'what acceptors forget is on the disk of every replica',
    points: 3,
    nodes: { a: 3, r: 3 },
    seeds: SCRIPTED,
    lookAt: 'what does a replica have: what it has applied, or what is durable?',
    run(cluster) {
      for (const role of ['follower', 'leader']) {
        const leader = stableLeader(cluster);
        const ledger = ledgerOf(cluster);
        const slow =
          role === 'leader' ? leader : cluster.draw.pick(without(ledger.replicas, leader));
        cluster.disk(slow, { fsyncMs: 700 });
        cluster.onCrash(slow, 'lose');
        const { length } = ledger.logOf(leader);
        propose(cluster, leader, DISK_BYTES_MAX);
        cluster.runUntil(() => ledger.forgottenBelow > length, 2 * PROGRESS_TIMEOUT_MS);
        crashAll(cluster, ledger.replicas);
        cluster.disk(slow, { fsyncMs: 1 });
        cluster.restart(slow);
        commit(cluster);
        restartAll(cluster);
        commit(cluster);
      }
      expectForgotten(cluster);
    },
  },
  {
    id: 'D5',
    title: 'a slot that is forgotten during a campaign is not taken for a gap',
    points: 2,
    nodes: { a: 3, r: 2 },
    seeds: SCRIPTED,
    lookAt: 'what can a candidate learn while it waits for promises?',
    run(cluster) {
      const leader = stableLeader(cluster);
      const ledger = ledgerOf(cluster);
      const rival = cluster.draw.pick(without(ledger.replicas, leader));
      const prepares = cluster.count('requests', 'prepare');
      dropRequests(cluster, rival, 'prepare');
      cluster.isolate(rival);
      cluster.runUntil(() => cluster.count('requests', 'prepare') > prepares, PROGRESS_TIMEOUT_MS);
      cluster.heal();
      // This command need not be applied, because a candidate may ignore a lower ballot.
      const { length } = ledger.logOf(leader);
      propose(cluster, leader);
      cluster.runUntil(() => ledger.forgottenBelow > length, PROGRESS_TIMEOUT_MS);
      cluster.run(100);
      cluster.crash(leader);
      stopDropping(cluster);
      commit(cluster);
      powerFailure(cluster);
      commitLargeCommands(cluster, stableLeader(cluster));
      expectForgotten(cluster);
    },
  },
  {
    id: 'D6',
    title: 'through power failures, the log stays whole and acceptors stay small',
    points: 2,
    nodes: { a: 3, r: 3 },
    ...randomPlan({ durationMs: 5000, operations: ['propose'], hasPowerFailures: true }),
    lookAt: 'what does each node have after a power failure?',
    run(cluster) {
      recover(cluster);
      commitLargeCommands(cluster, stableLeader(cluster));
      expectForgotten(cluster);
      // The only survivor is a leader that has saved nothing but its round since it booted.
      powerFailure(cluster);
      const leader = elect(cluster);
      powerFailure(cluster, ...without(ledgerOf(cluster).replicas, leader));
      commit(cluster);
    },
  },
];
