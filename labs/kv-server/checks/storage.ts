/** Checks the storage service: what it accepts, and that its replies say what it did. */

import type { Invariant } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { STORAGE, type WriteArgs } from '../contract.ts';
import type { KvServerContract } from './types.ts';

export const WRITE_RULE =
  'The storage takes the writes of the current holder, and reports them (contract, StorageLike)';

export function fence(): Invariant<KvServerContract> {
  let last: (WriteArgs & { readonly atMs: number }) | undefined;
  /** The writes that have been emitted and not yet answered. */
  const unanswered: WriteArgs[] = [];
  return {
    name: 'fence',
    onEmit(node, name, write, context) {
      if (name !== 'written' || node !== STORAGE) return;
      if (!Number.isInteger(write?.token))
        context.fail({
          kind: 'contract',
          ruleId: 'write-refused',
          rule: WRITE_RULE,
          evidence: `${node} emitted written with ${JSON.stringify(write)}, and not with the arguments of the write`,
          lookAt: 'what does `written` contain, according to the contract?',
        });
      if (last !== undefined && write.token < last.token)
        context.fail({
          kind: 'safety',
          ruleId: 'fence',
          rule: 'Fencing: no write is taken after one with a higher token (contract, StorageLike)',
          evidence: `${last.value} with token ${last.token} was taken at ${formatSeconds(last.atMs)}, and ${write.value} with token ${write.token} at ${formatSeconds(context.nowMs)}`,
          lookAt: 'who is able to notice that this writer is late?',
        });
      last = { ...write, atMs: context.nowMs };
      unanswered.push(write);
    },
    onSend(message, context) {
      if (message.from !== STORAGE || message.kind !== 'reply' || message.method !== 'write')
        return;
      const { token, value } = message.args;
      const index = unanswered.findIndex((write) => write.token === token && write.value === value);
      const isEmitted = index !== -1;
      if (isEmitted) unanswered.splice(index, 1);
      const isLate = !isEmitted && last !== undefined && token < last.token;
      const isOk = message.body?.ok;
      if (isLate ? isOk === false : isOk === true && isEmitted) return;
      const highest =
        last === undefined
          ? 'it had accepted no write'
          : `the highest token that it had accepted was ${last.token}`;
      const evidence = `${message.to} wrote ${value} with token ${token}; ${STORAGE} replied ${JSON.stringify(message.body)}, and emitted ${isEmitted ? 'the write' : 'no such write'}; ${highest}`;
      if (isLate)
        context.fail({
          kind: 'safety',
          ruleId: 'late-write-taken',
          rule: 'The storage refuses a token that is older than one it has seen (contract, WriteReply)',
          evidence,
          lookAt: 'how does a writer learn that its lease is over?',
        });
      context.fail({
        kind: 'liveness',
        ruleId: 'write-refused',
        rule: WRITE_RULE,
        evidence,
        lookAt: 'which tokens are too old, and what does the storage do with the others?',
      });
    },
  };
}
