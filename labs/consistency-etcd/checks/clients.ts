/**
 * Models of clients that use serializable reads, and reject an answer that is older than a revision
 * that they remember.
 */

import { hasWrite } from '../../consistency/checks/history.ts';
import type { Operation } from '../../consistency/contract.ts';

/** Whether a read requires at least the revision of an earlier operation of the same client. */
export type SessionPolicy = (earlier: Operation, read: Operation) => boolean;

export const SESSION_POLICIES = {
  nothing: () => false,
  'their writes': hasWrite,
  'each key': (earlier, read) =>
    earlier.do.some(({ key }) => read.do.some((action) => action.key === key)),
  everything: () => true,
} satisfies Record<string, SessionPolicy>;

export function createClients(policy: SessionPolicy) {
  const observed: { operation: Operation; revision: number }[] = [];
  return {
    observe: (operation: Operation, revision: number) =>
      void observed.push({ operation, revision }),
    accepts: (read: Operation, atRevision: number) =>
      !observed.some(
        ({ operation, revision }) =>
          operation.client === read.client && revision > atRevision && policy(operation, read),
      ),
  };
}
