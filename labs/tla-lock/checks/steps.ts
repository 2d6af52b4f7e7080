/** The rules for steps that hold with a fence and without one. Parts A and C share them. */
import type { ModelCheck } from 'faultlab';
import { clauses } from './clauses.ts';

export const writesNeedLease: ModelCheck = {
  properties: ['OnlyWithLease'],
  expect: 'hold',
  clause: clauses.appends,
  evidence: 'your specification changes writes in another way',
};

export const leaseNumbersAreUnique: ModelCheck = {
  properties: ['EachLeaseIsNew'],
  expect: 'hold',
  clause: clauses.newNumber,
  evidence: 'your specification breaks that',
};

export const expiryEnabled: ModelCheck = {
  properties: ['CanExpire'],
  expect: 'allow',
  clause: clauses.alwaysExpires,
  evidence: 'your specification has no such step',
};

export const acquireEnabled: ModelCheck = {
  properties: ['CanAcquire'],
  expect: 'allow',
  clause: clauses.givenActions,
  evidence: 'a client cannot acquire the free lock',
  hint: 'is the given action still in Next, with only the conditions that it had?',
};

export const releaseEnabled: ModelCheck = {
  ...acquireEnabled,
  properties: ['CanRelease'],
  evidence: 'the holder cannot release the lock',
};
