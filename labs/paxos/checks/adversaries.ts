/**
 * Faults that follow a protocol step by step. Each applies to proposers and to replicas, as a
 * submission need not share code between the two.
 */

import type { NodeId } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { without } from '../../kit/nodes.ts';
import type { Ballot } from '../contract.ts';
import { formatBallot } from '../feedback/format.ts';
import { propose } from './commands.ts';
import { decide } from './decisions.ts';
import { historyOf } from './history.ts';
import { awaitLeader, leaders } from './leaders.ts';
import { ballot, prepare, send, sendAndWait } from './tester.ts';
import type { PaxosCluster } from './types.ts';
import { isAcceptorMessage } from './well-formed.ts';
import { PROGRESS_TIMEOUT_MS, stopDropping } from './workload.ts';

/** Long enough to expose uncapped backoff and bounded retries. */
export const OUTAGE_MS = 60_000;
/** At this latency, a round trip plus a disk write takes just under the contract's 100 ms. */
const SLOWEST_MESSAGE_MS = 45;

export function slowDownMessages(cluster: PaxosCluster): void {
  cluster.filter(() => SLOWEST_MESSAGE_MS);
  cluster.note(`each message takes ${SLOWEST_MESSAGE_MS} ms`);
}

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
  const promisedRound = pickBySeed(cluster, [0, cluster.rng.int(20, 40)]);
  const shouldPersistFirst = pickBySeed(cluster, [false, false, true, true]);
  let willCrash = false;
  let hasProposed = false;
  cluster.deferBoot(node);
  if (promisedRound > 0) {
    for (const acceptor of historyOf(cluster).acceptors)
      sendAndWait(cluster, acceptor, prepare(ballot(promisedRound)));
    cluster.note(`all have promised round ${promisedRound}; ${a1} hears of no higher one`);
  }
  cluster.disk(node, { fsyncMs: 30 });
  cluster.setCrashMode(node, 'lose');
  cluster.note(`the last accept in each life of ${node} is lost`);
  cluster.filter((message) => {
    if (message.method === 'forget' || !isAcceptorMessage(message)) return undefined;
    if (willCrash && message.method === 'accept' && message.args.value !== null) {
      hasProposed = true;
      return 'drop';
    }
    if (promisedRound === 0) return undefined;
    const isLost =
      message.kind === 'request'
        ? message.to === a1 && message.args.ballot.round > promisedRound
        : message.from !== a1 && !message.body.ok;
    return isLost ? 'drop' : undefined;
  });
  for (let incarnation = 0; incarnation < 3; incarnation++) {
    [willCrash, hasProposed] = [false, false];
    cluster.restart(node);
    if (shouldPersistFirst && historyOf(cluster).replicas.includes(node)) {
      submitValue(cluster, node);
      cluster.run(300);
    }
    willCrash = true;
    submitValue(cluster, node);
    cluster.runUntil(() => hasProposed, PROGRESS_TIMEOUT_MS);
    cluster.crash(node);
  }
  stopDropping(cluster);
  cluster.restart(node);
}

/**
 * Leaves a node one acceptor short of a majority, first in phase 1 and then in phase 2, long enough
 * for it to retry. Requests that get through are duplicated. Afterwards a bare majority is up.
 */
export function blockQuorum(cluster: PaxosCluster, node: NodeId): void {
  const { acceptors, majority } = historyOf(cluster);
  const [lastQuorumMember, ...crashedAcceptors] = cluster.rng
    .shuffle(acceptors)
    .slice(majority - 1);
  for (const acceptor of crashedAcceptors) cluster.crash(acceptor);
  for (const droppedMethod of ['prepare', 'accept']) {
    cluster.note(
      `each ${droppedMethod} to ${lastQuorumMember} is lost, and the others arrive twice`,
    );
    cluster.filter(({ to, method }) => {
      if (method !== droppedMethod) return undefined;
      return to === lastQuorumMember ? 'drop' : 'duplicate';
    });
    const endMs = cluster.nowMs + PROGRESS_TIMEOUT_MS;
    submitValue(cluster, node);
    cluster.run(Math.max(0, endMs - cluster.nowMs));
  }
  stopDropping(cluster);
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

  cluster.filter((message) => {
    if (message.from === 't1' || message.to === 't1') return 1;
    if (message.method === 'forget' || !isAcceptorMessage(message)) return PREEMPTION_LATENCY_MS;
    // A refusal would end the attempt before it has counted the oks.
    if (message.kind === 'reply')
      return message.body.ok ? PREEMPTION_LATENCY_MS : 2 * PREEMPTION_LATENCY_MS;
    const { round } = message.args.ballot;
    const ballotIndex = indexByRound.get(round) ?? indexByRound.size;
    indexByRound.set(round, ballotIndex);
    const phase = Math.floor(ballotIndex / acceptors.length) % 2 === 0 ? 'prepare' : 'accept';
    if (message.method === phase && !preemptedRounds.has(round)) {
      preemptedRounds.add(round);
      cluster.after(0, () => preempt(message.args.ballot, ballotIndex));
    }
    return PREEMPTION_LATENCY_MS;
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
  cluster.filter(undefined);
  cluster.note('t1 gives up');
}
