/**
 * Faults that follow a protocol step by step. Each applies to proposers and to replicas, as a
 * submission need not share code between the two.
 */

import type { MessageFaultLimits, NodeId } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import type { Ballot } from '../contract.ts';
import { propose } from './commands.ts';
import { decide } from './decisions.ts';
import { PROGRESS_TIMEOUT_MS } from './envelope.ts';
import { formatBallot } from './format.ts';
import { historyOf } from './history.ts';
import { awaitLeader, leaders } from './leaders.ts';
import { ballot, prepare, send, sendAndWait } from './tester.ts';
import type { PaxosCluster } from './types.ts';
import { isAcceptorMessage } from './well-formed.ts';

/** Long enough to expose uncapped backoff and bounded retries. */
export const OUTAGE_MS = 60_000;
/** At this latency, a round trip plus a disk write takes just under the contract's 100 ms. */
const SLOWEST_MESSAGE_MS = 45;

export const slowDownMessages = (cluster: PaxosCluster) => cluster.delay({}, SLOWEST_MESSAGE_MS);

/** Loses each accept with this value, whoever sends it. */
export const dropAcceptsOf = (cluster: PaxosCluster, value: string, limits?: MessageFaultLimits) =>
  cluster.drop(
    {
      request: 'accept',
      to: historyOf(cluster).acceptors,
      where: ({ args }) => args.value === value,
      label: `accepts of ${value}`,
    },
    limits,
  );

/** Submits a value to a proposer, or to a replica if it becomes leader in time. */
function submitValue(cluster: PaxosCluster, node: NodeId): void {
  if (!historyOf(cluster).replicas.includes(node)) decide(cluster, node);
  else if (awaitLeader(cluster, [node])) propose(cluster, node);
}

/**
 * Crashes a node in each of three incarnations, just as it proposes its value. With every other
 * seed, the node derives its rounds from the refusals of one acceptor, which names the same ballot
 * each time. With half of the seeds, a replica is first given time to persist a command.
 */
export function crashAtEachProposal(cluster: PaxosCluster, node: NodeId): void {
  const { a1 } = cluster.ids;
  const { acceptors, replicas } = historyOf(cluster);
  const promisedRound = pickBySeed(cluster, [0, cluster.rng.int(20, 40)]);
  const shouldPersistFirst = pickBySeed(cluster, [false, false, true, true]);

  cluster.deferBoot(node);
  if (promisedRound > 0) {
    for (const acceptor of acceptors)
      sendAndWait(cluster, acceptor, prepare(ballot(promisedRound)));
    cluster.note(`all have promised round ${promisedRound}`);
    cluster.drop({
      to: a1,
      where: (message) => message.method !== 'forget' && message.args.ballot.round > promisedRound,
      label: `higher ballots to ${a1}`,
    });
    cluster.drop({
      from: without(acceptors, a1),
      where: (message) =>
        message.kind === 'reply' && message.method !== 'forget' && !message.body.ok,
      label: `refusals of others than ${a1}`,
    });
  }
  cluster.disk(node, { fsyncMs: 30 });
  cluster.setCrashMode(node, 'lose');
  for (let incarnation = 0; incarnation < 3; incarnation++) {
    cluster.restart(node);
    if (shouldPersistFirst && replicas.includes(node)) {
      submitValue(cluster, node);
      cluster.run(300);
    }
    const proposals = cluster.drop({
      request: 'accept',
      to: acceptors,
      where: ({ args }) => args.value !== null,
      label: 'accepts with a value',
    });

    submitValue(cluster, node);
    cluster.runUntil(() => proposals.count > 0, PROGRESS_TIMEOUT_MS);
    cluster.crash(node);
    proposals.end();
  }
  cluster.endMessageFaults();
  cluster.restart(node);
}

/**
 * Leaves a node one acceptor short of a majority, first in phase 1 and then in phase 2, long enough
 * for it to retry. Requests that get through are duplicated. Afterwards a bare majority is up.
 */
export function blockQuorum(cluster: PaxosCluster, node: NodeId): void {
  const { acceptors, majority } = historyOf(cluster);
  const [lastQuorumMember = node, ...crashedAcceptors] = cluster.rng
    .shuffle(acceptors)
    .slice(majority - 1);
  for (const acceptor of crashedAcceptors) cluster.crash(acceptor);
  for (const method of ['prepare', 'accept'] as const) {
    const endMs = cluster.nowMs + PROGRESS_TIMEOUT_MS;
    cluster.drop({ request: [method], to: lastQuorumMember });
    cluster.duplicate({ method: [method] }, () => cluster.rng.int(1, 50));
    submitValue(cluster, node);
    cluster.run(Math.max(0, endMs - cluster.nowMs));
    cluster.endMessageFaults();
  }
}

const PREEMPTED_BALLOT_COUNT = 18;
const PREEMPTION_MS_MAX = 20_000;
/** Each message takes this long, so that the tester and the late replies come first. */
const PREEMPTION_LATENCY_MS = 20;

/**
 * Preempts one ballot of a node after the other: three in phase 1, then three in phase 2, and so
 * on. Each ballot gets an ok from a single acceptor, a different one each time. Every third ok is
 * held back until the next ballot is in the same phase. Nothing is chosen, unless oks of several
 * ballots add up.
 */
export function preemptEachBallot(cluster: PaxosCluster, node: NodeId): void {
  const { acceptors, replicas } = historyOf(cluster);
  const indexByRound = new Map<number, number>();
  const preemptedRounds = new Set<number>();

  let isStopped = false;
  const resumeAll = () => {
    for (const acceptor of acceptors) cluster.resume(acceptor);
  };

  function preempt(targetBallot: Ballot, ballotIndex: number): void {
    if (isStopped) return;
    const soleVoter = acceptors[ballotIndex % acceptors.length] ?? node;
    const others = without(acceptors, soleVoter);
    resumeAll();
    if (ballotIndex % acceptors.length === 0) cluster.pause(soleVoter);
    for (const other of others) send(cluster, other, prepare(ballot(targetBallot.round)));
    cluster.note(`t1 outbids ${formatBallot(targetBallot)} at ${others}`);
  }

  cluster.delay({}, (message) => {
    if (message.from === 't1' || message.to === 't1') return 1;
    // A refusal would end the attempt before it has counted the oks.
    const isRefusal = acceptors.includes(message.from) && Object(message.body).ok === false;
    return isRefusal ? 2 * PREEMPTION_LATENCY_MS : PREEMPTION_LATENCY_MS;
  });
  cluster.onSend((message) => {
    if (message.from !== node || message.method === 'forget' || !isAcceptorMessage(message)) return;
    const { round } = message.args.ballot;
    const ballotIndex = indexByRound.getOrInsert(round, indexByRound.size);
    const phase = Math.floor(ballotIndex / acceptors.length) % 2 === 0 ? 'prepare' : 'accept';
    if (message.method === phase && !preemptedRounds.has(round)) {
      preemptedRounds.add(round);
      cluster.after(0, () => preempt(message.args.ballot, ballotIndex));
    }
  });

  const isReplica = replicas.includes(node);
  const endMs = cluster.nowMs + PREEMPTION_MS_MAX;
  if (!isReplica) decide(cluster, node);
  while (indexByRound.size <= PREEMPTED_BALLOT_COUNT && cluster.nowMs < endMs) {
    if (isReplica && leaders(cluster).length > 0) propose(cluster, node);
    cluster.run(2 * PREEMPTION_LATENCY_MS);
  }
  isStopped = true;
  resumeAll();
  cluster.endMessageFaults();
  cluster.note('t1 gives up');
}
