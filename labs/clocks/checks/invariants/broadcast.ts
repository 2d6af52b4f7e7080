/** Part B: a message is delivered after its causes, at most once, and only if it was broadcast. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { type Broadcast, broadcastLog } from '../broadcast-log.ts';
import { clauses } from '../clauses.ts';
import { messagesCarrying } from '../link-messages.ts';
import type { ClocksContract, Outputs } from '../types.ts';

export function broadcastRules(): Invariant<ClocksContract> {
  const lastArrivalMs = new Map<NodeId, number>();

  const checkDelivery = (
    node: NodeId,
    delivery: Outputs['delivers'],
    context: InvariantContext,
  ) => {
    const log = broadcastLog(context);
    const message = findBroadcast(node, delivery, context);
    const { text, from } = message;
    const missingDependency = log.missingDependency(node, message);
    if (missingDependency !== undefined) {
      context.violate(
        clauses.causalDelivery,
        `${from} had delivered "${missingDependency.text}" of ${missingDependency.from} when it broadcast "${text}" at ${formatSeconds(message.atMs)};  ${node} delivers "${text}" at ${formatSeconds(context.nowMs)}, but not yet "${missingDependency.text}"${lastArrivalMs.get(node) === context.nowMs ? '' : '; no message has arrived there in this instant'}`,
        { diagram: messagesCarrying(context, node, text) },
      );
    }
    log.deliveredBy(node).add(message);
  };

  return {
    name: 'causal broadcast',
    onDeliver({ kind, to }, context) {
      if (kind === 'request') lastArrivalMs.set(to, context.nowMs);
    },
    onEmit(node, name, value, context) {
      if (name === 'broadcasts') broadcastLog(context).add(value, node, context.nowMs);
      if (name === 'delivers') checkDelivery(node, value, context);
      if (name === 'notDelivered') failNoLocalDelivery(node, value, context);
    },
  };
}

/** Finds the broadcast of a delivery. Identical texts from one sender are matched in FIFO order. */
function findBroadcast(
  node: NodeId,
  { text, from }: Outputs['delivers'],
  context: InvariantContext,
): Broadcast {
  const log = broadcastLog(context);
  const [anyWithText] = log.findByText(text);
  const candidates = log.findByText(text).filter((message) => message.from === from);
  if (candidates.length === 0) {
    context.violate(
      clauses.deliveredUnsent,
      `${node} delivers ${JSON.stringify(text)} from ${from} at ${formatSeconds(context.nowMs)}; ${anyWithText === undefined ? 'nobody broadcast it' : `it was ${anyWithText.from} that broadcast it`}`,
    );
  }
  return (
    candidates.find((message) => !log.deliveredBy(node).has(message)) ??
    context.violate(
      clauses.deliveredTwice,
      `${node} delivers "${text}" from ${from} again at ${formatSeconds(context.nowMs)}`,
    )
  );
}

function failNoLocalDelivery(node: NodeId, text: string, context: InvariantContext): never {
  return context.violate(
    clauses.notDeliveredHere,
    `${node} broadcast "${text}" at ${formatSeconds(context.nowMs)}, and did not deliver it`,
  );
}
