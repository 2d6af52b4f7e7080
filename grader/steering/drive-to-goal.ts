/**
 * Drives one node to its goal. Only its own calls to the chosen peers and their replies are
 * delivered, and when none is left, time passes until it sends more. This knows no protocol, so a
 * saved goal still holds after timeouts, batches or rounds of messages have changed.
 */
import type { InterceptedMessage } from '../cluster/delivery.ts';
import type { NodeGoal } from '../lab/steering.ts';
import type { NodeId } from '../node.ts';
import { seconds } from '../results/text.ts';
import type { WireMessage } from '../sim/network.ts';
import { channelOf } from './pending-messages.ts';
import { STEP_TIMEOUT_MS, type SteeredCluster, StepRefusedError } from './steered-cluster.ts';

/**
 * The speed of the peers' clocks. They must run, because a node that has just heard from a leader
 * refuses to vote. They must be slow, or the peers would time out first.
 */
const PEER_CLOCK_RATE = 0.25;
/** The peers' clocks advance in steps of this much of the node's time. */
const SLICE_MS = 10;

export interface GoalOptions {
  readonly goal: NodeGoal;
  readonly node: NodeId;
  readonly peers: readonly NodeId[];
}

/** @throws {StepRefusedError} when the goal is not reached in time */
export function driveToGoal(
  steeredCluster: SteeredCluster,
  { goal, node, peers }: GoalOptions,
): void {
  const { cluster, control, pendingMessages } = steeredCluster;
  const alreadyPending = new Set(pendingMessages.undelivered);
  const deliveredMessages: WireMessage[] = [];
  const isReached = () => goal.isReached(cluster, { node, peers, deliveredMessages });
  const isGoalMessage = ({ wire }: InterceptedMessage) => {
    const [caller, callee] = wire.kind === 'request' ? [wire.from, wire.to] : [wire.to, wire.from];
    return caller === node && peers.includes(callee) && !goal.shouldDelay?.(wire);
  };
  const advanceTimeSlice = () => {
    const [sinceMs, initialMessageCount] = [cluster.nowMs, cluster.count('messages')];
    steeredCluster.withClocksRunning([node], () =>
      steeredCluster.advance(SLICE_MS, () => cluster.count('messages') > initialMessageCount),
    );
    if (steeredCluster.rules.hasIndependentClocks)
      for (const peer of peers)
        control.advanceClock(peer, PEER_CLOCK_RATE * (cluster.nowMs - sinceMs));
  };
  const endMs = cluster.nowMs + STEP_TIMEOUT_MS;
  while (!isReached()) {
    if (cluster.nowMs >= endMs)
      throw new StepRefusedError(`it has not happened after ${seconds(STEP_TIMEOUT_MS)} of trying`);
    const message = steeredCluster.nextDeliverable(isGoalMessage);
    if (message === undefined) advanceTimeSlice();
    else {
      deliveredMessages.push(message.wire);
      steeredCluster.deliver(message);
    }
  }
  dropRetransmissions(
    steeredCluster,
    pendingMessages.undelivered.filter((message) => !alreadyPending.has(message)),
  );
}

/**
 * Each retry has sent another message to the uninvolved nodes. Keeps only the newest on each
 * channel.
 */
function dropRetransmissions(
  steeredCluster: SteeredCluster,
  messages: readonly InterceptedMessage[],
): void {
  const newestByChannel = new Map(messages.map((message) => [channelOf(message.wire), message]));
  for (const message of messages) {
    const isSuperseded = newestByChannel.get(channelOf(message.wire)) !== message;
    if (isSuperseded && steeredCluster.messageActionError('drop', message) === undefined)
      steeredCluster.drop(message);
  }
}
