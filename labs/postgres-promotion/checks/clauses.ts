/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

const FAILOVER = 'For `failover(cluster)`, when `n1` is dead for good and its disk is gone';
const WRITE = 'For `write(cluster, node, id, body)`';
const DURABLE = 'After `makeDurable(cluster)`, which is called while clients write to `n1`';

export const clauses = defineClauses({
  serversAnswer: {
    text: 'Every function finishes within a minute, and without an error. The servers answer afterwards.',
    headline: 'The servers answer after each call.',
    covers: ['runbook-throws', 'runbook-hangs'],
  },
  onePrimary: {
    when: FAILOVER,
    text: 'It promotes one of the running nodes, makes the other standbys of `n1` follow it, and returns its name. Not every running node is a standby of `n1`.',
    rules: {
      noPrimary: {
        text: 'failover returns the name of the new primary.',
        kind: 'contract',
        hint: 'which node takes writes from now on?',
      },
      notPromoted: { text: 'The new primary takes writes.', hint: 'when is a promotion over?' },
      notFollowing: {
        text: 'The other standbys follow the new primary.',
        hint: 'from whom does each of the others receive WAL, and does it replay it?',
      },
    },
  },
  losesNothing: {
    when: FAILOVER,
    text: 'Every acknowledged write that had reached a standby is on the new primary.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  slowWrite: {
    when: WRITE,
    text: 'It says within 3 s what is known.',
    headline: 'A write says something within 3 s.',
    kind: 'liveness',
  },
  okLost: {
    when: WRITE,
    text: '`ok` survives the loss of the primary, if the cluster is set up to wait for a standby.',
    source: 'contract, Outcome',
    hint: 'what else did the server say, and on how many nodes was it true?',
  },
  failThere: {
    when: WRITE,
    text: '`fail` has not happened on any node, and never will.',
    source: 'contract, Outcome',
    hint: 'had the statement reached the server when the connection broke, or when you stopped waiting? Can it still be sent after that?',
  },
  saysWhatIsKnown: {
    when: WRITE,
    text: 'It inserts into `payments (id, body)` on that node. When the outcome can be known, it is given: a statement that was refused, or never sent, is `fail`.',
    rules: {
      wrongOutcome: {
        text: 'A write inserts the id and the body that it is given, and says what can be known.',
        source: 'contract, Outcome',
      },
      noOutcome: {
        text: 'A write is ok, fail or unknown.',
        kind: 'contract',
        source: 'contract, Outcome',
        hint: 'which of the three is it?',
      },
      neverSent: {
        text: 'A write is sent to the node that is named.',
        hint: 'on which node does your client insert, and does it wait for the answer?',
      },
    },
  },
  oneNodeCommit: {
    when: DURABLE,
    text: 'A commit is flushed on two of three nodes before it is acknowledged. So with both standbys away none is, and nothing that was acknowledged is lost when `n1` dies.',
    headline: 'A commit is on two nodes before it is acknowledged.',
    hint: 'for whom did these commits wait?',
  },
  writesStand: {
    when: DURABLE,
    text: 'With any one standby away, writes continue within 15 s.',
    headline: 'With all nodes up, or one standby away, writes continue.',
    hint: 'which standbys may stand in for each other?',
  },
  durableNoMore: {
    when: DURABLE,
    text: 'After a `failover`, a commit on the new primary waits for the remaining standby, and is acknowledged while that runs.',
    hint: 'settings are not replicated: which node has got this one, and whom does it name?',
  },
  lasts: lastingClause('`failover` and `makeDurable`'),
});
