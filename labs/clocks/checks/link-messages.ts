/** Evidence for the mutex and the broadcast: the messages that nodes sent on their links. */
import type { InvariantContext, NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';

const payloadOf = (envelope: unknown) => (envelope as { message: unknown }).message;
const LINK_CALL_OPTIONS = { summarize: payloadOf, isOneWay: true };

export const recentMessagesOf = (run: InvariantContext, node: NodeId | undefined): string[] =>
  lastCalls(run, {
    ...LINK_CALL_OPTIONS,
    title: `from and to ${node ?? 'those who wait'}, as they were sent`,
    pick: ({ from, to }) => from === node || to === node,
    rowsMax: 8,
  });

/** The messages that carry `text` to a node. They show which dependencies the sender declared. */
export const messagesCarrying = (
  run: InvariantContext,
  node: NodeId,
  text: string | undefined,
): string[] =>
  lastCalls(run, {
    ...LINK_CALL_OPTIONS,
    title: `to ${node} with this text`,
    pick: ({ to, args }) => to === node && JSON.stringify([args]).includes(`"${text}"`),
    rowsMax: 2,
  });
