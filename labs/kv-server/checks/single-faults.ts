/** Faults that hit a single message. */

import type { WireMessage } from 'faultlab';
import type { KvServerCluster } from './types.ts';

export const isPut = (message: WireMessage, kind: WireMessage['kind']) =>
  message.kind === kind && message.method === 'put';

/** Drops the first message that `matches`, or delays it by `action` ms. Others are unaffected. */
export function dropOrDelayFirst(
  cluster: KvServerCluster,
  matches: (message: WireMessage) => boolean,
  action: 'drop' | number,
): void {
  let isFirst = true;
  cluster.filter((message) => {
    if (!isFirst || !matches(message)) return undefined;
    isFirst = false;
    const messageText =
      message.kind === 'reply'
        ? `the reply to the ${message.method} of ${message.to}`
        : `the ${message.method} of ${message.from}`;
    cluster.note(`${messageText} ${action === 'drop' ? 'is lost' : `takes ${action} ms`}`);
    return action;
  });
}
