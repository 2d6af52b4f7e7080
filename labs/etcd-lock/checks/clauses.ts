/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const LOCK_HEADING = 'The lock';
const MIRROR_HEADING = 'The mirror, while a majority is healthy';

export const clauses: readonly Clause[] = [
  {
    id: 'free-is-granted',
    when: LOCK_HEADING,
    text: '`acquire` grants a lock that nobody holds.',
    rules: ['free-is-granted', 'no-hold'],
  },
  {
    id: 'one-holder',
    when: LOCK_HEADING,
    text: '`acquire` gives `undefined` for a lock that is held. There is at most one holder.',
  },
  { id: 'key-has-lease', when: LOCK_HEADING, text: 'The key `lock` has the holder’s lease.' },
  {
    id: 'tokens-grow',
    when: LOCK_HEADING,
    text: 'Each token is larger than those of all earlier holders.',
  },
  {
    id: 'renew-tells',
    when: LOCK_HEADING,
    text: '`renew` keeps the lease alive once, and says whether the lock is still held.',
  },
  {
    id: 'lock-lapses',
    when: LOCK_HEADING,
    text: 'A lock that is not renewed becomes free after `ttlSeconds`; the grader waits 30 s for that.',
  },
  {
    id: 'holder-writes',
    when: LOCK_HEADING,
    text: '`write` by the holder happens, and resolves to true.',
  },
  {
    id: 'write-stays',
    when: LOCK_HEADING,
    text: 'What a holder has written stays when its hold ends.',
  },
  {
    id: 'fenced',
    when: LOCK_HEADING,
    text: '`write` by a former holder does not happen, and resolves to false. A holder is a former one as soon as its lease has ended, even without a successor.',
  },
  { id: 'release-frees', when: LOCK_HEADING, text: '`release` frees the lock.' },
  {
    id: 'release-is-fenced',
    when: LOCK_HEADING,
    text: '`release` by a former holder does nothing.',
  },
  {
    id: 'finishes',
    when: LOCK_HEADING,
    text: 'These four finish within a minute, and without an error, even when a request fails. So they ask until they know.',
    rules: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  { id: 'mirror-ends', when: MIRROR_HEADING, text: '`mirror` never returns.' },
  {
    id: 'each-change-once',
    when: MIRROR_HEADING,
    text: 'The copy gets each change once, in order.',
  },
  {
    id: 'copy-follows',
    when: MIRROR_HEADING,
    text: 'Each change reaches the copy within 20 s, through a watch.',
  },
  {
    id: 'true-listing',
    when: MIRROR_HEADING,
    text: 'A reset gives the keys as they were at its revision.',
  },
  {
    id: 'never-goes-back',
    when: MIRROR_HEADING,
    text: 'A reset never takes the copy back to an earlier state.',
  },
  {
    id: 'needless-reset',
    when: MIRROR_HEADING,
    text: 'A reset is allowed at the beginning, and when the changes that the copy lacks have been compacted.',
  },
];
