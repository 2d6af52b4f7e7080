/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const LOCK_HEADING = 'The lock';
const MIRROR_HEADING = 'The mirror, while a majority is healthy';

export const clauses = defineClauses({
  freeIsGranted: {
    when: LOCK_HEADING,
    text: '`acquire` grants a lock that nobody holds.',
    hint: 'who has written that key, or why has nobody?',
    rules: {
      noHold: {
        text: 'acquire resolves to a lease and a token, or to undefined.',
        kind: 'contract',
        source: 'contract, LockHandle',
        hint: 'what does the holder need later, to prove who it is?',
      },
    },
  },
  oneHolder: {
    when: LOCK_HEADING,
    text: '`acquire` gives `undefined` for a lock that is held. There is at most one holder.',
  },
  keyHasLease: {
    when: LOCK_HEADING,
    text: 'The key `lock` has the holder’s lease.',
    hint: 'who may remove that key, and who does when its holder has died?',
  },
  tokensGrow: {
    when: LOCK_HEADING,
    text: 'Each token is larger than those of all earlier holders.',
    source: 'contract, LockHandle',
    hint: 'which number in etcd only grows, and is fixed at the moment when the lock is taken?',
  },
  renewTells: {
    when: LOCK_HEADING,
    text: '`renew` keeps the lease alive once, and says whether the lock is still held.',
  },
  lockLapses: {
    when: LOCK_HEADING,
    text: 'A lock that is not renewed becomes free after `ttlSeconds`; the grader waits 30 s for that.',
    hint: 'how long is the lease, and who keeps it alive?',
  },
  holderWrites: {
    when: LOCK_HEADING,
    text: '`write` by the holder happens, and resolves to true.',
    hint: 'was your request answered, and does its comparison fit the key of the lock?',
  },
  writeStays: {
    when: LOCK_HEADING,
    text: 'What a holder has written stays when its hold ends.',
    hint: 'which keys does etcd delete when a lease ends?',
  },
  fenced: {
    when: LOCK_HEADING,
    text: '`write` by a former holder does not happen, and resolves to false. A holder is a former one as soon as its lease has ended, even without a successor.',
    headline: 'A write of a former holder does not happen, and resolves to false.',
  },
  releaseFrees: {
    when: LOCK_HEADING,
    text: '`release` frees the lock.',
    hint: 'which request removes the key, and was it answered?',
  },
  releaseIsFenced: { when: LOCK_HEADING, text: '`release` by a former holder does nothing.' },
  finishes: {
    when: LOCK_HEADING,
    text: 'These four finish within a minute, and without an error, even when a request fails. So they ask until they know.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  mirrorEnds: {
    when: MIRROR_HEADING,
    text: '`mirror` never returns.',
    hint: 'what should happen when a watch is silent, or over?',
  },
  eachChangeOnce: {
    when: MIRROR_HEADING,
    text: 'The copy gets each change once, in order.',
    source: 'contract, Copy',
    hint: 'up to which revision was the copy complete, and at which did your watch begin?',
  },
  copyFollows: {
    when: MIRROR_HEADING,
    text: 'Each change reaches the copy within 20 s, through a watch.',
    hint: 'what has your watch last said, and can that member still tell you what you lack?',
  },
  trueListing: {
    when: MIRROR_HEADING,
    text: 'A reset gives the keys as they were at its revision.',
    hint: 'do the entries and the revision come from one answer?',
  },
  neverGoesBack: {
    when: MIRROR_HEADING,
    text: 'A reset never takes the copy back to an earlier state.',
    hint: 'which member gave this listing, and did it have to ask the others?',
  },
  needlessReset: {
    when: MIRROR_HEADING,
    text: 'A reset is allowed at the beginning, and when the changes that the copy lacks have been compacted.',
    headline: 'The copy is reset only when the changes that it lacks have been compacted.',
    source: 'contract, Copy',
    hint: 'what does a listing say about a key that came and went in the meantime?',
  },
});
