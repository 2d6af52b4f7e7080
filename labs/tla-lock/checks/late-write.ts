/**
 * Checks that the submission's invariants detect a write with a stale lease. Parts B and C share
 * it.
 */
import type { ModelCheck } from 'faultlab';
import { clauses } from './clauses.ts';

/**
 * Must precede any check whose failure would show a late write. It shows none itself, because
 * students should discover that counterexample with their own invariant and specification.
 */
export const findsLateWrite: ModelCheck = {
  protocol: 'LabUnfenced',
  constants: { Fenced: 'TRUE' },
  expect: 'break',
  clause: clauses.findsLateWrite,
  evidence: 'they accept a storage that takes every write',
  hint: 'what may the storage never have accepted? Does Lock.cfg name the invariant that says so?',
};
