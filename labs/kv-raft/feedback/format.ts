/** Formats outputs and client messages for traces, stories and replays. */

import type { MessageFormattersOf, MessageOf, OutputFormattersOf } from 'faultlab';
import type { KvRaftContract } from '../checks/types.ts';
import { describeOperation } from '../checks/workload.ts';
import type { AppliedState } from '../contract.ts';

const progressFormatter =
  (verb: string) =>
  ({ index, keys }: AppliedState) => {
    return `has ${verb} index ${index}, and holds ${keys || 'no'} key${keys === 1 ? '' : 's'}`;
  };

export const outputFormatters: OutputFormattersOf<KvRaftContract> = {
  applied: progressFormatter('applied'),
  restored: progressFormatter('restored the snapshot of'),
};

/** Formats a request as `#9 append x "12."`, and its reply as `done {"value":"12."}`. */
function formatRequest({ kind, body }: MessageOf<KvRaftContract>): string {
  if (kind === 'request') {
    const { seq, operation } = body;
    return `#${seq} ${describeOperation(operation)}`;
  }
  return body.ok ? `done ${JSON.stringify(body.result)}` : body.error;
}

export const messageFormatters: MessageFormattersOf<KvRaftContract> = {
  request: formatRequest,
};
