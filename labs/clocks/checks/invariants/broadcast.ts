/** Part B: a message is delivered after its causes, at most once, and only if it was broadcast. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { messagesCarrying } from '../../feedback/link-messages.ts';
import type { ClocksContract } from '../types.ts';

interface Broadcast {
  readonly text: string;
  readonly from: NodeId;
  readonly atMs: number;
  /** The messages that the sender had delivered before it broadcast this one. */
  readonly dependencies: readonly Broadcast[];
}

export function broadcastRules(): Invariant<ClocksContract> {
  const sent = new Map<string, Broadcast>();
  const delivered = new Map<NodeId, Set<Broadcast>>();
  const lastArrivalMs = new Map<NodeId, number>();
  const deliveredBy = (node: NodeId) => {
    const messages = delivered.get(node) ?? new Set();
    delivered.set(node, messages);
    return messages;
  };

  const deliver = (node: NodeId, text: string, from: NodeId, context: InvariantContext) => {
    const message = sent.get(text);
    if (message === undefined || message.from !== from) {
      context.fail({
        kind: 'safety',
        ruleId: 'delivered-unsent',
        rule: 'What is delivered was broadcast, by the node that is named (contract, CausalBroadcastLike)',
        evidence: `${node} delivers ${JSON.stringify(text)} from ${from} at ${formatSeconds(context.nowMs)}; ${message === undefined ? 'nobody broadcast it' : `it was ${message.from} that broadcast it`}`,
      });
    }
    if (deliveredBy(node).has(message)) {
      context.fail({
        kind: 'safety',
        ruleId: 'delivered-twice',
        rule: 'A message is delivered once at each node (contract, CausalBroadcastLike)',
        evidence: `${node} delivers "${text}" from ${from} again at ${formatSeconds(context.nowMs)}`,
        lookAt: 'how does a node know that a message is done with?',
      });
    }
    const missing = message.dependencies.find((earlier) => !deliveredBy(node).has(earlier));
    if (missing !== undefined) {
      context.fail({
        kind: 'safety',
        ruleId: 'causal-delivery',
        rule: 'Causal delivery (Birman, Schiper and Stephenson 1991): first what it depends on',
        evidence: `${from} had delivered "${missing.text}" of ${missing.from} when it broadcast "${text}" at ${formatSeconds(message.atMs)};  ${node} delivers "${text}" at ${formatSeconds(context.nowMs)}, but not yet "${missing.text}"${lastArrivalMs.get(node) === context.nowMs ? '' : '; no message has arrived there in this instant'}`,
        lookAt:
          'does the message say all that its sender had delivered, and if so, what let it through here?',
        picture: messagesCarrying(context, node, text),
      });
    }
    deliveredBy(node).add(message);
  };

  return {
    name: 'causal broadcast',
    onDeliver({ kind, to }, context) {
      if (kind === 'request') lastArrivalMs.set(to, context.nowMs);
    },
    onEmit(node, name, value, context) {
      if (name === 'broadcasts') {
        const text = value;
        sent.set(text, {
          text,
          from: node,
          atMs: context.nowMs,
          dependencies: [...deliveredBy(node)],
        });
      }
      if (name === 'delivers') {
        const { text, from } = value;
        deliver(node, text, from, context);
      }
    },
  };
}
