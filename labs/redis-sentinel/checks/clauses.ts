/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';
import { safeguardsClause } from '../../kit/redis-next-day.ts';
import { LAG_MAX_SECONDS } from '../contract.ts';
import { DOWN_AFTER_MS_MAX } from './next-day.ts';

const APPEND = 'For `append`';
const HARDENED = 'After `harden`, for whichever server is the master, also after a restart';
const FAILED_OVER = 'When `repair` or `switchOver` returns';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    text: 'Each call finishes within a minute, and without an error. The servers answer afterwards.',
    rules: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  { id: 'outcome', when: APPEND, text: 'It resolves to an outcome of [contract.ts](contract.ts).' },
  {
    id: 'at-most-once',
    when: APPEND,
    text: 'It adds its entry to the list `ledger` at most once.',
  },
  {
    id: 'ok-stays',
    when: APPEND,
    text: 'After `ok`, the entry outlives the loss of any one machine.',
  },
  {
    id: 'failed-is-absent',
    when: APPEND,
    text: 'After `fail`, it is not in the ledger, and never will be.',
  },
  {
    id: 'append-works',
    when: APPEND,
    text: 'While a master has one replica, and two Sentinels name it, one of four calls in a row is `ok`.',
  },
  {
    id: 'refusal-fails',
    when: APPEND,
    text: 'While the master refuses writes, one of four calls in a row is `fail`.',
  },
  { id: 'one-replica-suffices', when: HARDENED, text: 'With one replica, it takes writes.' },
  {
    id: 'loss-bounded',
    when: HARDENED,
    text: `When it has heard from no replica for over ${LAG_MAX_SECONDS} s, it refuses them. Redis counts whole seconds and checks once a second; that delay is allowed.`,
  },
  {
    id: 'stays-hardened',
    when: HARDENED,
    text: 'Both still hold after `repair` and `switchOver`.',
  },
  {
    id: 'one-master',
    when: FAILED_OVER,
    text: 'All servers run. One is the master, and the other two are set to follow its `address`. Their links are up within 15 s.',
    rules: ['one-master', 'known-address', 'replica-copies'],
  },
  {
    id: 'sentinels-agree',
    when: FAILED_OVER,
    text: 'Every Sentinel names the master, and gets answers from it within 15 s.',
    rules: ['sentinels-agree', 'sentinels-watch'],
  },
  {
    id: 'named-master',
    when: FAILED_OVER,
    text: 'After `switchOver`, the master is the replica that was given.',
  },
  {
    id: 'loses-nothing',
    when: FAILED_OVER,
    text: 'The master has every acknowledged write, and none that was refused. One complete copy always exists.',
    rules: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  {
    id: 'fit-for-next',
    when: FAILED_OVER,
    text: 'No server has `replica-priority` 0, or `min-replicas-to-write` above 1, and neither has its configuration file. Two Sentinels still make a quorum.',
  },
  {
    id: 'cause-left',
    when: FAILED_OVER,
    text: `After \`repair\`, all servers have the same \`replica-priority\`, also in their files, and no Sentinel has a \`down-after-milliseconds\` above ${DOWN_AFTER_MS_MAX}.`,
  },
  safeguardsClause,
];
