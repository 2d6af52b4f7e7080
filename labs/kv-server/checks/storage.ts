/** Checks the storage service: what it accepts, and that its replies say what it did. */

import type { Invariant } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { STORAGE, type WriteArgs } from '../contract.ts';
import type { KvServerContract } from './types.ts';

export const WRITE_RULE =
  'The storage takes the writes of the current holder, and reports them (contract, StorageLike)';

export function fencingInvariant(): Invariant<KvServerContract> {
  let lastWrite: (WriteArgs & { readonly atMs: number }) | undefined;
  /** The writes that have been emitted and not yet answered. */
  const pendingWrites: WriteArgs[] = [];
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
          hint: 'what does `written` contain, according to the contract?',
        });
      if (lastWrite !== undefined && write.token < lastWrite.token)
        context.fail({
          kind: 'safety',
          ruleId: 'fence',
          rule: 'Fencing: no write is taken after one with a higher token (contract, StorageLike)',
          evidence: `${lastWrite.value} with token ${lastWrite.token} was taken at ${formatSeconds(lastWrite.atMs)}, and ${write.value} with token ${write.token} at ${formatSeconds(context.nowMs)}`,
          hint: 'who is able to notice that this writer is late?',
        });
      lastWrite = { ...write, atMs: context.nowMs };
      pendingWrites.push(write);
    },
    onSend(message, context) {
      if (message.from !== STORAGE || message.kind !== 'reply' || message.method !== 'write')
        return;
      const { token, value } = message.args;
      const index = pendingWrites.findIndex(
        (write) => write.token === token && write.value === value,
      );
      const isEmitted = index !== -1;
      if (isEmitted) pendingWrites.splice(index, 1);
      const isStale = !isEmitted && lastWrite !== undefined && token < lastWrite.token;
      const isOk = message.body?.ok;
      if (isStale ? isOk === false : isOk === true && isEmitted) return;
      const highestTokenText =
        lastWrite === undefined
          ? 'it had accepted no write'
          : `the highest token that it had accepted was ${lastWrite.token}`;
      const evidence = `${message.to} wrote ${value} with token ${token}; ${STORAGE} replied ${JSON.stringify(message.body)}, and emitted ${isEmitted ? 'the write' : 'no such write'}; ${highestTokenText}`;
      if (isStale)
        context.fail({
          kind: 'safety',
          ruleId: 'late-write-taken',
          rule: 'The storage refuses a token that is older than one it has seen (contract, WriteReply)',
          evidence,
          hint: 'how does a writer learn that its lease is over?',
        });
      context.fail({
        kind: 'liveness',
        ruleId: 'write-refused',
        rule: WRITE_RULE,
        evidence,
        hint: 'which tokens are too old, and what does the storage do with the others?',
      });
    },
  };
}
