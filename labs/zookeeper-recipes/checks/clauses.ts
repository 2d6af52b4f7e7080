/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const READS = 'Reads and writes';
const LOCK = 'The lock';

export const clauses = defineClauses({
  finishes: {
    text: 'Each function finishes within a minute, and without an error.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  showsAnomaly: {
    when: READS,
    text: 'The history of the gets and sets of `/register` in `experiment` is not linearizable.',
  },
  countsOnce: {
    when: READS,
    text: '`increment` adds exactly 1, and resolves to the number that it has written.',
  },
  neverStale: { when: READS, text: '`read` never gives data that was replaced before the call.' },
  readAnswers: {
    when: READS,
    text: '`read` gives `undefined` only if one of its requests has ended with `connection-loss`.',
    hint: 'no connection was lost, so what made read give up?',
  },
  freeIsGranted: {
    when: LOCK,
    text: '`acquire` grants a lock that nobody holds. Of two that ask at once, one gets it.',
    hint: 'which znode made acquire give up, and whose is it?',
  },
  oneHolder: {
    when: LOCK,
    text: '`acquire` gives `undefined` while another live session holds the lock.',
    hint: 'what decides which of two znodes holds the lock, and can one client delete that of another?',
  },
  tokensGrow: {
    when: LOCK,
    text: 'Each token is a positive integer, larger than those of all earlier holders.',
  },
  noOrphans: {
    when: LOCK,
    text: 'When all holders have released the lock or lost their sessions, `/lock` has no children.',
    hint: 'which request created that znode, and who was to delete it?',
  },
  holderWrites: {
    when: LOCK,
    text: '`write` by the holder stores the value, and resolves to true.',
    hint: 'which tokens must the fence let through, and what does a failed compareAndSet prove?',
  },
  fenced: {
    when: LOCK,
    text: 'Once a later holder has written, `write` stores nothing, and resolves to false.',
    hint: 'who knows of the later holder at the moment at which the value is replaced?',
  },
});
