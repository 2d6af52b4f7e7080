/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { safeguardsClause } from '../../kit/redis-next-day.ts';
import { LAG_MAX_SECONDS } from '../contract.ts';

/** The longest that a Sentinel may wait after a repair, which is twice the default of Redis. */
export const DOWN_AFTER_MS_MAX = 60_000;

const APPEND = 'For `append`';
const HARDENED = 'After `harden`, for whichever server is the master, also after a restart';
const FAILED_OVER = 'When `repair` or `switchOver` returns';

export const clauses = defineClauses({
  finishes: {
    text: 'Each call finishes within a minute, and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  outcome: {
    when: APPEND,
    text: 'It resolves to an outcome of [contract.ts](contract.ts).',
    headline: 'append resolves to ok, fail or unknown.',
    kind: 'contract',
    hint: 'what does each path through append return?',
  },
  atMostOnce: {
    when: APPEND,
    text: 'It adds its entry to the list `ledger` at most once.',
    headline: 'No entry is in the ledger twice.',
    hint: 'what did you know about the first attempt when you made the second?',
  },
  okStays: {
    when: APPEND,
    text: 'After `ok`, the entry outlives the loss of any one machine.',
    headline: 'An entry that was ok outlives any one machine.',
    hint: 'on how many machines was the entry when append returned, and how did it know?',
  },
  failedIsAbsent: {
    when: APPEND,
    text: 'After `fail`, it is not in the ledger, and never will be.',
    headline: 'An entry that has failed is not in the ledger.',
    hint: 'which servers had got the write, and does anything undo it on all of them?',
  },
  appendWorks: {
    when: APPEND,
    kind: 'contract',
    text: 'While a master has one replica, and two Sentinels name it, one of four calls in a row is `ok`.',
    hint: 'which server got the entries, and how many replicas could confirm them?',
  },
  refusalFails: {
    when: APPEND,
    kind: 'contract',
    text: 'While the master refuses writes, one of four calls in a row is `fail`.',
    hint: 'which errors prove that nothing was written?',
  },
  oneReplicaSuffices: {
    when: HARDENED,
    text: 'With one replica, it takes writes.',
    headline: 'A master with one replica takes writes.',
  },
  lossBounded: {
    when: HARDENED,
    text: `When it has heard from no replica for over ${LAG_MAX_SECONDS} s, it refuses them. Redis counts whole seconds and checks once a second; that delay is allowed.`,
    headline: `A master that has heard no replica for over ${LAG_MAX_SECONDS} s refuses writes.`,
  },
  staysHardened: {
    when: HARDENED,
    text: 'Both still hold after `repair` and `switchOver`.',
    headline: 'A failover does not undo harden.',
    hint: 'which value did the setting have before the failover, and which one is in the file?',
  },
  oneMaster: {
    when: FAILED_OVER,
    text: 'All servers run. One is the master, and the other two are set to follow its `address`. Their links are up within 15 s.',
    rules: {
      knownAddress: {
        text: 'A replica follows the address by which its master is known.',
        hint: 'which of the two ports do the Sentinels name?',
      },
      replicaCopies: { text: 'Both replicas get a copy from the master.' },
    },
  },
  sentinelsAgree: {
    when: FAILED_OVER,
    text: 'Every Sentinel names the master, and gets answers from it within 15 s.',
    hint: 'how does a Sentinel learn of a new master, and did you wait for that?',
    rules: {
      sentinelsWatch: {
        text: 'Every Sentinel gets answers from the master.',
        hint: 'which settings does SENTINEL REMOVE forget, and how does a Sentinel log in?',
      },
    },
  },
  namedMaster: {
    when: FAILED_OVER,
    text: 'After `switchOver`, the master is the replica that was given.',
    hint: 'by what does a Sentinel choose, and how old is what it knows?',
  },
  losesNothing: {
    when: FAILED_OVER,
    text: 'The master has every acknowledged write, and none that was refused. One complete copy always exists.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  fitForNext: {
    when: FAILED_OVER,
    text: 'No server has `replica-priority` 0, or `min-replicas-to-write` above 1, and neither has its configuration file. Two Sentinels still make a quorum.',
    headline: 'Every server can take over at the next failure.',
  },
  causeLeft: {
    when: FAILED_OVER,
    text: `After \`repair\`, all servers have the same \`replica-priority\`, also in their files, and no Sentinel has a \`down-after-milliseconds\` above ${DOWN_AFTER_MS_MAX}.`,
  },
  safeguardOff: safeguardsClause,
});
