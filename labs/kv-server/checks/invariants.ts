/** The invariants: fencing in part D, and the causality tracking for locks and leases. */

import type { Invariant, Scenario } from 'faultlab';
import { recordCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { STORAGE, type WriteArgs } from '../contract.ts';
import { trackCausality } from './causality.ts';
import type { KvServerContract } from './types.ts';

/** The storage never accepts a token that is lower than one it has accepted. */
function fence(): Invariant<KvServerContract> {
  let last: (WriteArgs & { readonly atMs: number }) | undefined;
  return {
    name: 'fence',
    onEmit(node, name, write, context) {
      if (name !== 'written' || node !== STORAGE) return;

      if (write === undefined || !Number.isInteger(write.token)) {
        return context.fail({
          kind: 'contract',
          ruleId: 'write-refused',
          rule: 'The storage takes the writes of the current holder, and reports them (contract, StorageLike)',
          evidence: `${node} emitted written with ${JSON.stringify(write)}, and not with the arguments of the write`,
          lookAt: 'what does `written` contain, according to the contract?',
        });
      }
      if (last !== undefined && write.token < last.token) {
        context.fail({
          kind: 'safety',
          ruleId: 'fence',
          rule: 'Fencing: no write is taken after one with a higher token (contract, StorageLike)',
          evidence: `${last.value} with token ${last.token} was taken at ${formatSeconds(last.atMs)}, and ${write.value} with token ${write.token} at ${formatSeconds(context.nowMs)}`,
          lookAt: 'who is able to notice that this writer is late?',
        });
      }
      last = { ...write, atMs: context.nowMs };
    },
  };
}

/** Creates the invariants of one run. */
export const invariants = ({ id }: Scenario<KvServerContract>): Invariant<KvServerContract>[] =>
  /^[CD]/.test(id) ? [recordCalls('get', 'put'), fence(), trackCausality()] : [recordCalls()];
