/** Pictures for the mutex and the broadcast: what nodes have put on their links. */
import type { InvariantContext, NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';

const messageIn = (envelope: unknown) => (envelope as { message: unknown }).message;
const ON_LINKS = { gist: messageIn, isOneWay: true };

export const messagesOf = (run: InvariantContext, node: NodeId | undefined): string[] =>
  lastCalls(run, {
    ...ON_LINKS,
    title: `from and to ${node ?? 'those who wait'}, as they were sent`,
    pick: ({ from, to }) => from === node || to === node,
    rowsMax: 8,
  });

/** The message that was to bring this text to a node: it shows what its sender says that it depends on. */
export const messageWith = (
  run: InvariantContext,
  node: NodeId,
  text: string | undefined,
): string[] =>
  lastCalls(run, {
    ...ON_LINKS,
    title: `to ${node} with this text`,
    pick: ({ to, args }) => to === node && JSON.stringify(args).includes(`"${text}"`),
    rowsMax: 2,
  });
