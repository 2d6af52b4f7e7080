/**
 * Part C, continued: a move is interrupted at each of its steps, or meets the messages of older
 * ones.
 */

import type { Cluster, Scenario } from 'faultlab';
import { pickBySeed, seedsFor } from '../../kit/cases.ts';
import { crashAll, cutBetween, restartAll } from '../../kit/faults.ts';
import { awaitMessage } from '../../kit/watch.ts';
import { clauses } from '../checks/clauses.ts';
import { MIGRATION_MIXES } from '../checks/envelope.ts';
import {
  awaitLateDuplicates,
  deposeAt,
  fillLogs,
  OUTAGE_MS,
  PROTOCOL_STEPS,
  partitionAt,
  restartFromSnapshots,
  withLateDuplicates,
} from '../checks/interruptions.ts';
import { SETTLE_WITHIN_MS } from '../checks/limits.ts';
import { isBetweenGroups, isConfigUpdate } from '../checks/messages.ts';
import { groupOf, nodesOf, observedState } from '../checks/observed-state.ts';
import { expectRetries } from '../checks/retries.ts';
import { SWARM_SEEDS } from '../checks/seeds.ts';
import { shardSwarm } from '../checks/swarm.ts';
import type { ShardedKvContract } from '../checks/types.ts';
import { leaveWriteUnanswered } from '../checks/unanswered-writes.ts';
import { keyIn, shardWorkload } from '../checks/workload.ts';
import type { Shard } from '../contract.ts';

const INTERRUPTIONS = ['deposed leader', 'power failure', 'deposed leader', 'outage'] as const;
/** Time for three moves. */
const DUPLICATE_DELAY_MS = 3000;
/** How long a case waits for a step of a move that its faults may block. */
const STEP_WITHIN_MS = 1000;
/** Enough for a new leader to ask for a shard, and too little for it to step down. */
const STALL_MS = 300;

function moveToOtherGroup(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const owner = observedState(cluster).latestConfig.shards[shard];
  shardWorkload(cluster).move(shard, owner === 'p' ? 'q' : 'p');
}

function expectMoveRetries(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  expectRetries(
    cluster,
    { durationMs: OUTAGE_MS, isAttempt: isBetweenGroups },
    {
      rule: clauses.notSettled,
      name: `the move of shard ${shard}`,
      withinMs: SETTLE_WITHIN_MS,
      isPending: () => !['p', 'q'].every((group) => observedState(cluster).hasConverged(group)),
    },
  );
}

/**
 * Moves a shard back just after its old owner has polled the controllers, the worst case for
 * latency.
 */
function moveAfterPoll(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const owner = observedState(cluster).latestConfig.shards[shard];
  awaitMessage(
    cluster,
    (message) => isConfigUpdate(message) && groupOf(message.to) !== owner,
    OUTAGE_MS,
  );
  cluster.note('for over half a minute, the controllers have had nothing new for the groups');
  moveAndWrite(cluster, shard, 1);
}

function moveAndWrite(cluster: Cluster<ShardedKvContract>, shard: Shard, times: number): void {
  for (let i = 0; i < times; i++) {
    moveToOtherGroup(cluster, shard);
    shardWorkload(cluster).expectConverged();
    shardWorkload(cluster).appendAndWait(cluster.ids.c2, keyIn(cluster, shard));
    cluster.run(250); // lets the last messages of the move end
  }
}

function redeliverDuringThirdMove(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const arrivalMs = cluster.nowMs + DUPLICATE_DELAY_MS;
  withLateDuplicates(cluster, { arrivalMs }, () => moveAndWrite(cluster, shard, 2));
  partitionAt(cluster, { step: 1, group: 'p' }, () => moveToOtherGroup(cluster, shard));
  awaitLateDuplicates(cluster, arrivalMs);
  cluster.endMessageFaults();
}

function redeliverAfterThirdMove(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const arrivalMs = cluster.nowMs + DUPLICATE_DELAY_MS;
  withLateDuplicates(cluster, { arrivalMs }, () => moveAndWrite(cluster, shard, 3));
  awaitLateDuplicates(cluster, arrivalMs);
}

/** From the moment that `q` first serves the shard, its messages of one kind to `p` are lost. */
function dropOnceArrived(
  cluster: Cluster<ShardedKvContract>,
  shard: Shard,
  kind: 'request' | 'reply',
): void {
  let hasArrived = false;
  cluster.drop({
    where({ from, to, kind: sentKind }) {
      hasArrived ||= observedState(cluster).isServing('q', shard);
      return hasArrived && sentKind === kind && groupOf(from) === 'q' && groupOf(to) === 'p';
    },
    label: `${kind === 'reply' ? 'replies' : 'requests'} from q to p`,
  });
}

/** `p` hears that its first move is over only when it has given the shard away a second time. */
function confirmDuringThirdMove(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const isServing = (group: string) => observedState(cluster).isServing(group, shard);
  dropOnceArrived(cluster, shard, 'reply');
  moveAndWrite(cluster, shard, 1);

  moveToOtherGroup(cluster, shard);
  cluster.runUntil(() => isServing('p'), 1000);
  cutBetween(cluster, nodesOf(cluster, 'q'), nodesOf(cluster, 'k'));
  moveToOtherGroup(cluster, shard);
  cluster.run(300);
  cluster.endMessageFaults();
  cluster.run(1500);
  cluster.heal();
}

/**
 * `q` restarts during the third move, from a snapshot that it took during the first. Its new leader
 * acts on that snapshot before it has applied the rest of its log, and `p` may still have the copy
 * of the first move.
 */
function restartDuringThirdMove(cluster: Cluster<ShardedKvContract>, shard: Shard): void {
  const { c2 } = cluster.ids;
  const workload = shardWorkload(cluster);
  const { observed } = workload;
  const isServing = (group: string) => observed.isServing(group, shard);
  const hasLatestConfig = () => observed.groups.get('q')?.num === observed.latestConfig.num;
  partitionAt(cluster, { step: 1, group: 'p' }, () => moveToOtherGroup(cluster, shard));
  cluster.runUntil(hasLatestConfig, STEP_WITHIN_MS);
  fillLogs(cluster, ['q']);
  cluster.endMessageFaults();
  dropOnceArrived(cluster, shard, 'request');
  cluster.runUntil(() => isServing('q'), STEP_WITHIN_MS);
  moveToOtherGroup(cluster, shard);
  cluster.runUntil(() => isServing('p'), STEP_WITHIN_MS);
  // This append is missing from the copy of the first move.
  if (!workload.isBusy(c2)) workload.append(c2, keyIn(cluster, shard));
  cluster.runUntil(() => !workload.isBusy(c2), STEP_WITHIN_MS);
  moveToOtherGroup(cluster, shard);
  cluster.runUntil(hasLatestConfig, STEP_WITHIN_MS);
  crashAll(cluster, nodesOf(cluster, 'q'));
  restartAll(cluster, nodesOf(cluster, 'q'));
  const leader = workload.leader('q');
  cluster.endMessageFaults();
  cluster.drop({ from: nodesOf(cluster, 'q'), to: leader }, { forMs: STALL_MS });
  cluster.note(`q has restarted; ${leader} reaches p, but commits nothing for ${STALL_MS} ms`);
  cluster.run(STALL_MS);
}

const LATE_MESSAGE_CASES = [
  redeliverDuringThirdMove,
  redeliverAfterThirdMove,
  confirmDuringThirdMove,
  restartDuringThirdMove,
];

export const interruptedMoves: readonly Scenario<ShardedKvContract>[] = [
  {
    id: 'C13',
    title: 'a move that is interrupted at any step, for any time, ends with nothing lost',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 5 },
    seeds: seedsFor(INTERRUPTIONS),
    hint: 'what has one group told the other that was not in its log, or is not in its snapshot?',
    run(cluster) {
      const { c3 } = cluster.ids;
      const workload = shardWorkload(cluster);
      const interruption = pickBySeed(cluster, INTERRUPTIONS);
      const shard = cluster.rng.int(0, 3);
      const key = keyIn(cluster, shard);
      workload.join('p', 'q');
      for (const step of interruption === 'outage' ? [1] : PROTOCOL_STEPS) {
        const loss = leaveWriteUnanswered(cluster, key, step);
        cluster.cut(cluster.nodes, cluster.ids.c2);
        loss.end();
        const begin = () => moveToOtherGroup(cluster, shard);
        if (interruption === 'deposed leader') deposeAt(cluster, step, begin);
        else {
          partitionAt(cluster, { step, group: 'p' }, begin);
          workload.append(c3, key);
          if (interruption === 'outage') expectMoveRetries(cluster, shard);
          else restartFromSnapshots(cluster);
          cluster.endMessageFaults();
        }
        workload.expectConverged();
        cluster.heal();
        workload.settle();
        restartAll(cluster);
        cluster.run(300); // lets the last messages of the move end
      }
      if (interruption === 'outage')
        cluster.runCase('a shard moves just after a poll', () => moveAfterPoll(cluster, shard));
      workload.runFinalChecks();
    },
  },
  {
    id: 'C14',
    title: 'the messages of two earlier moves of a shard do not disturb its third',
    points: 1,
    nodes: { k: 3, p: 3, q: 3, c: 2 },
    seeds: seedsFor(LATE_MESSAGE_CASES),
    hint: 'how does a group know which move a message belongs to, and that the move is over?',
    run(cluster) {
      const workload = shardWorkload(cluster);
      const shard = cluster.rng.int(0, 9);
      workload.join('p', 'q');
      workload.ensureOwner(keyIn(cluster, shard), 'p');
      workload.appendToShards([shard]);
      cluster.run(250); // lets the last messages of a move end
      pickBySeed(cluster, LATE_MESSAGE_CASES)(cluster, shard);
      workload.runFinalChecks();
    },
  },
  {
    id: 'C15',
    title: 'under any mix of faults and moves, each key has one history',
    points: 1,
    seeds: SWARM_SEEDS,
    hint: 'who owned the shard in each configuration, and what did the log of each group decide?',
    ...shardSwarm({ kinds: MIGRATION_MIXES }),
  },
];
