/** The rules for steps that hold with a fence and without one. Parts A and C share them. */
import type { ModelCheck } from 'faultlab';

export const writesNeedLease: ModelCheck = {
  properties: ['OnlyWithLease'],
  expect: 'hold',
  ruleId: 'appends',
  rule: 'A write appends the client’s lease number to writes (contract)',
  evidence: 'your specification changes writes in another way',
};

export const leaseNumbersAreUnique: ModelCheck = {
  properties: ['EachLeaseIsNew'],
  expect: 'hold',
  ruleId: 'new-number',
  rule: 'Each lease has the next number, and granted counts them all (contract)',
  evidence: 'your specification breaks that',
};

export const expiryEnabled: ModelCheck = {
  properties: ['CanExpire'],
  expect: 'allow',
  ruleId: 'always-expires',
  rule: 'The lock service can end a lease at any time, and its holder does not learn of it (contract)',
  evidence: 'your specification has no such step',
};

export const acquireEnabled: ModelCheck = {
  properties: ['CanAcquire'],
  expect: 'allow',
  ruleId: 'given-actions',
  rule: 'Any client can acquire the free lock, and the holder can release it (contract)',
  evidence: 'a client cannot acquire the free lock',
  hint: 'is the given action still in Next, with only the conditions that it had?',
};

export const releaseEnabled: ModelCheck = {
  ...acquireEnabled,
  properties: ['CanRelease'],
  evidence: 'the holder cannot release the lock',
};
