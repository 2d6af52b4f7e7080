/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const ANOMALIES = 'The anomalies';
const TRANSACT = 'For `transact`, while an administrator may end sessions at any moment';

export const clauses = defineClauses({
  finishes: {
    text: 'Every function finishes within a minute, and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  noLostUpdate: {
    when: ANOMALIES,
    text: '**`lostUpdate(cluster)`**: the table `counter (n)` has one row. At READ COMMITTED, at least two transactions commit an increment of one each, and the counter grows by less than their sum.',
    headline: 'The goal: lose an update, so that more increments commit than the counter shows.',
    source: 'Adya 1999, P-4',
    hint: 'when did the second transaction read what it writes back?',
  },
  noWriteSkew: {
    when: ANOMALIES,
    text: '**`writeSkew(cluster)`**: in the table `doctors (name, on_call)`, at least two are on call at first. At REPEATABLE READ, each transaction that commits sees two on call before it takes one off. In the end none is on call.',
    headline: 'The goal: break the invariant, though every transaction keeps it.',
    source: 'Berenson et al. 1995, A5B',
    hint: 'who is on call at first, when does the last transaction take its snapshot, and when does the first one commit?',
  },
  asAsked: {
    when: TRANSACT,
    text: 'If the transaction commits, the result is a list: the same operations, in the same order, with what the reads saw (`[]` where there is no list).',
    rules: {
      notAsAsked: { text: 'Operations are performed, and returned, in the order given.' },
      malformed: {
        text: 'transact returns the requested operations with what they read, or aborted, or unknown.',
        kind: 'contract',
        source: 'contract, TransactionEnd',
      },
    },
  },
  committedLost: {
    when: TRANSACT,
    text: 'What is returned as a list has happened.',
    source: 'contract, TransactionEnd',
    hint: 'what does COMMIT do after a statement has failed, or who has overwritten the list?',
  },
  abortedThere: {
    when: TRANSACT,
    text: '`aborted` has not happened and never will.',
    source: 'contract, TransactionEnd',
    hint: 'had COMMIT been sent when the error came?',
  },
  happenedTwice: {
    when: TRANSACT,
    text: '`unknown` may have happened, once. Nothing happens twice.',
    hint: 'after which errors may a transaction be tried again?',
  },
  serializable: {
    when: TRANSACT,
    text: 'The history of all calls is serializable.',
    rules: {
      notSerializable: {
        text: 'Transactions behave as if run one after another, each as a whole.',
        source: 'Adya 1999, PL-3',
      },
      twoStates: {
        text: 'Transactions behave as if run one after another.',
        source: 'Adya 1999, PL-3',
        hint: 'at which level does a transaction run that only reads?',
      },
    },
  },
  givesUp: {
    when: TRANSACT,
    text: 'Of 100 transactions, at least 90 commit (B1), or 70 while sessions are being ended (B2). With eight clients on two lists, all of them do (B3).',
    headline: 'Enough of the transactions commit.',
    kind: 'liveness',
    hint: 'what should follow a serialization failure, and how often?',
  },
  deadlockIsFinal: {
    when: TRANSACT,
    text: 'Two that append to the same lists in opposite order both commit (B4).',
    headline: 'Two transactions that wait for each other both commit in the end.',
    hint: 'with which SQLSTATE does the server end a deadlock, and what should follow it?',
  },
});
