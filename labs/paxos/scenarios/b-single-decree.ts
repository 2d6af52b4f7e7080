/** Part B. Proposers decide slot 0, and `checks/proposers.ts` checks each of their proposals. */

import type { Scenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { crashAll, powerFailure, restartAll } from '../../kit/faults.ts';
import {
  blockQuorum,
  crashAtEachProposal,
  OUTAGE_MS,
  preemptEachBallot,
  slowDownMessages,
} from '../checks/adversaries.ts';
import { decide, expectDecided } from '../checks/decisions.ts';
import {
  DISK_BYTES_MAX,
  MAX_PROPOSER_CLUSTER,
  PROGRESS_TIMEOUT_MS,
  PROPOSER_SIZES,
} from '../checks/envelope.ts';
import { formatBallot } from '../checks/format.ts';
import { historyOf } from '../checks/history.ts';
import { randomPlan, recover } from '../checks/plans.ts';
import { proposerSwarm, SHORT_FAULTS } from '../checks/swarms.ts';
import { accept, ballot, prepare, send, sendAndWait } from '../checks/tester.ts';
import type { PaxosCluster, PaxosContract } from '../checks/types.ts';
import { drawAllowedValue } from '../checks/workload.ts';

/**
 * The ballots of an older and a newer proposal. Comparing only rounds, only names, or strings gets
 * one pair wrong.
 */
const BALLOT_PAIRS = [
  [ballot(2, 't0'), ballot(2, 't1')],
  [ballot(9, 't1'), ballot(10, 't0')],
] as const;

/**
 * The positions of the reply with the newer proposal among three: in the middle, first and last.
 */
const REPLY_POSITIONS = [1, 0, 2] as const;

/**
 * How often `deliverRefusalLate` runs. Once is not enough: during a long random back-off, the call
 * may time out before its late refusal arrives.
 */
const LATE_REFUSAL_COUNT = 8;
/** A message of the proposer takes this long, so that the tester can overtake it. */
const PROPOSER_LATENCY_MS = 3;

/**
 * Holds back a refusal of p1's first ballot until a later one is refused in phase 2. If p1 takes
 * its next round from the late refusal, it uses that later ballot again, and finds another value.
 * Nothing is chosen, and p1 restarts in the end.
 */
function deliverRefusalLate(cluster: PaxosCluster): void {
  const { p1, a1, a2, a3 } = cluster.ids;
  const firstBallot = ballot(historyOf(cluster).highestBallot.round + 10);
  for (const node of [a1, a2, a3]) sendAndWait(cluster, node, prepare(firstBallot));
  const value = drawAllowedValue(cluster);
  sendAndWait(cluster, a3, accept(firstBallot, 0, value));
  cluster.note(`all have promised round ${firstBallot.round}; ${a3} alone has accepted ${value}`);

  cluster.pause(a3);
  cluster.delay({}, ({ from }) => (from === p1 ? PROPOSER_LATENCY_MS : 1));
  let proposedRound: number | undefined;
  cluster.onSend(({ from, method, args }) => {
    if (from === p1 && method === 'accept') proposedRound ??= args.ballot.round;
  });
  cluster.drop({ request: 'accept', from: p1, to: [a2, a3] });
  decide(cluster, p1);
  cluster.runUntil(() => proposedRound !== undefined, PROGRESS_TIMEOUT_MS);
  if (proposedRound !== undefined) {
    cluster.note(`t1 outbids ${p1} at ${a1}`);
    send(cluster, a1, prepare(ballot(proposedRound + 1)));
    cluster.run(2 * PROPOSER_LATENCY_MS);
  }

  cluster.endMessageFaults();
  cluster.delay({}, 1);
  const accepts = cluster.drop({ method: 'accept' });
  cluster.drop({ to: a1 });
  cluster.resume(a3);
  cluster.runUntil(() => accepts.count > 0, PROGRESS_TIMEOUT_MS);
  cluster.crash(p1);
  cluster.endMessageFaults();
  cluster.restart(p1);
}

export const randomDecisions: Scenario<PaxosContract> = {
  id: 'B8',
  title: 'through loss, late messages and crashes, all learn one value',
  points: 2,
  nodes: { a: 5, p: 3 },
  ...randomPlan({ durationMs: 2000, operations: ['decide'] }),
  run(cluster) {
    const { p1, p2, p3 } = cluster.ids;
    recover(cluster);
    expectDecided(cluster, p1, p2, p3);
  },
};

export const singleDecree: readonly Scenario<PaxosContract>[] = [
  {
    id: 'B1',
    title: 'a proposer gets a value chosen, and a later one learns the same',
    points: 3,
    nodes: { a: 3, p: 2 },
    hint: 'what are the two phases, and when is each over?',
    run(cluster) {
      const { p1, p2 } = cluster.ids;
      decide(cluster, p1, pickBySeed(cluster, [undefined, 0, DISK_BYTES_MAX]));
      expectDecided(cluster, p1);
      expectDecided(cluster, p2);
    },
  },
  {
    id: 'B2',
    title: 'half of the acceptors decide nothing; one more is enough',
    points: 3,
    nodes: { a: 4, p: 1 },
    sizes: [4, 5, 2, 1].map((a) => ({ a, p: 1 })),
    hint: 'for how many replies does a phase wait, and who is asked again?',
    run(cluster) {
      blockQuorum(cluster, cluster.ids.p1);
      expectDecided(cluster, cluster.ids.p1);
    },
  },
  {
    id: 'B3',
    title: 'a proposer takes the value of the highest ballot, not the most frequent',
    points: 3,
    nodes: { a: 5, p: 1, t: 1 },
    seeds: { test: 6, grade: 18 },
    hint: 'which of the reported values may be chosen already?',
    run(cluster) {
      const { p1, a1, a2, a3, a4, a5 } = cluster.ids;
      const [lowBallot, highBallot] = pickBySeed(cluster, BALLOT_PAIRS);
      const [olderValue, newerValue] = [drawAllowedValue(cluster), drawAllowedValue(cluster)];
      for (const node of [a1, a2]) sendAndWait(cluster, node, accept(lowBallot, 0, olderValue));
      for (const node of [a3, a4, a5])
        sendAndWait(cluster, node, accept(highBallot, 0, newerValue));
      cluster.note(
        `${a1},${a2} have accepted ${olderValue} in ballot ${formatBallot(lowBallot)}, the others ${newerValue} in ${formatBallot(highBallot)}`,
      );
      crashAll(cluster, [a4, a5]);
      const replyOrder = [a1, a2].toSpliced(pickBySeed(cluster, REPLY_POSITIONS), 0, a3);
      cluster.delay({}, ({ from }) => 1 + 12 * Math.max(0, replyOrder.indexOf(from)));
      expectDecided(cluster, p1);
    },
  },
  {
    id: 'B4',
    title: 'a proposer that is overtaken between its phases begins again, above the other',
    points: 3,
    nodes: { a: 3, p: 1, t: 1 },
    hint: 'what does a refusal tell about the next round to try?',
    run(cluster) {
      const { p1, a1, a2, a3 } = cluster.ids;
      const earlierBallot = ballot(cluster.rng.int(1000, 9000));
      for (const node of [a1, a2, a3]) sendAndWait(cluster, node, prepare(earlierBallot));
      cluster.note(`all acceptors have promised round ${earlierBallot.round}`);
      const accepts = cluster.drop({ request: 'accept', from: p1, to: [a2, a3] });
      decide(cluster, p1);
      cluster.runUntil(() => accepts.count > 0, PROGRESS_TIMEOUT_MS);
      const [highBallot, value] = [
        ballot(cluster.rng.int(50_000, 90_000)),
        drawAllowedValue(cluster),
      ];
      for (const node of [a2, a3])
        sendAndWait(cluster, node, prepare(highBallot), accept(highBallot, 0, value));
      cluster.note(`${a2},${a3} chose ${value} in round ${highBallot.round}`);
      // With one ok and one refusal, there is no majority of either.
      if (pickBySeed(cluster, [false, true])) cluster.crash(a3);
      accepts.end();
      expectDecided(cluster, p1);
    },
  },
  {
    id: 'B5',
    title: 'a proposer that restarts uses no ballot again',
    points: 3,
    nodes: { a: 3, p: 1, t: 1 },
    hint: 'what must a proposer remember?',
    run(cluster) {
      crashAtEachProposal(cluster, cluster.ids.p1);
      for (let i = 0; i < LATE_REFUSAL_COUNT; i++)
        cluster.runCase('a refusal of an earlier ballot comes late', () =>
          deliverRefusalLate(cluster),
        );
      expectDecided(cluster, cluster.ids.p1);
    },
  },
  {
    id: 'B6',
    title: 'five proposers that begin together all decide',
    points: 2,
    nodes: MAX_PROPOSER_CLUSTER,
    hint: 'if all try again at once, who ever gets through phase 2? (§2.4)',
    run(cluster) {
      cluster.delay({}, 5);
      cluster.delay({ request: 'accept' }, 30);
      for (const node of cluster.nodes) cluster.disk(node, { writeMs: 0, fsyncMs: 0 });
      expectDecided(cluster, ...historyOf(cluster).proposers);
    },
  },
  {
    id: 'B7',
    title: 'one value is chosen, wherever a node crashes',
    points: 2,
    nodes: { a: 3, p: 2 },
    seeds: { test: 1, grade: 3 },
    sweep: ['fsync', 'send'],
    run(cluster) {
      const { p1, p2 } = cluster.ids;
      decide(cluster, p1);
      cluster.run(300);
      powerFailure(cluster, cluster.ids.a1);
      decide(cluster, p2);
      cluster.run(300);
      recover(cluster);
      expectDecided(cluster, p1, p2);
    },
  },
  randomDecisions,
  {
    id: 'B9',
    title: 'a proposer counts an ok only for the ballot and the phase that asked for it',
    points: 2,
    nodes: { a: 3, p: 1, t: 1 },
    seeds: { test: 6, grade: 18 },
    hint: 'which counts outlive an attempt?',
    run(cluster) {
      preemptEachBallot(cluster, cluster.ids.p1);
      expectDecided(cluster, cluster.ids.p1);
    },
  },
  {
    id: 'B10',
    title: 'after a minute without acceptors a proposer decides, with replies of almost 100 ms',
    points: 1,
    nodes: { a: 3, p: 1 },
    seeds: { test: 6, grade: 18 },
    hint: 'how often does a proposer try, and how long can its waits grow?',
    run(cluster) {
      const { p1, a1, a2 } = cluster.ids;
      crashAll(cluster, historyOf(cluster).acceptors);
      decide(cluster, p1);
      cluster.run(OUTAGE_MS * cluster.rng.real(1, 1.2));
      slowDownMessages(cluster);
      restartAll(cluster, [a1, a2]);
      expectDecided(cluster, p1);
    },
  },
  {
    id: 'B11',
    title: 'in any cluster and under any mix of faults, connected proposers decide one value',
    points: 1,
    seeds: { test: 100, grade: 200 },
    ...proposerSwarm(SHORT_FAULTS, PROPOSER_SIZES),
  },
];
