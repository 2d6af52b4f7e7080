/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';

const DURING_REPAIR = 'For `repair`';
const AFTER_REPAIR = 'Afterwards';

export const clauses = defineClauses({
  finishes: {
    when: DURING_REPAIR,
    text: 'It finishes within a minute, and without an error, even when the reply to a request is lost.',
    covers: ['runbook-throws', 'runbook-hangs'],
  },
  neverStops: {
    when: DURING_REPAIR,
    text: 'If a minority has lost its disks and the others run, a majority of the voting members runs all the time.',
    hint: 'which members can take a write at that moment, and why did this one have to stop?',
  },
  memberServes: {
    when: AFTER_REPAIR,
    text: 'Every node runs, and answers a linearizable read within 30 s.',
    covers: ['servers-answer'],
  },
  allVote: {
    when: AFTER_REPAIR,
    text: 'Every node is a voting member, and there is no other member.',
  },
  survivesRestart: {
    when: AFTER_REPAIR,
    text: 'Both are true again after all nodes have crashed, and were started with the flags that you left.',
    headline:
      'After a crash and a restart of all nodes, each answers reads and is a voting member.',
  },
  losesNothing: {
    when: AFTER_REPAIR,
    text: 'Every member has every acknowledged write, and none that was refused. One complete copy always exists.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  valueKept: {
    when: AFTER_REPAIR,
    text: 'Each key has the value that was last written.',
    hint: 'did the members agree before your repair, and what did you take away?',
  },
  ids: {
    when: AFTER_REPAIR,
    text: 'If a majority was healthy, its members keep their ids. The member that you replace has a new one.',
    rules: {
      needlessOutage: {
        text: 'While a majority is healthy, its members stay.',
        hint: 'did the cluster have a quorum, and what did clients see while you rebuilt it?',
      },
      oldIdentity: {
        text: 'A member that has lost its data comes back under a new id.',
        hint: 'what had that member promised to the others, and where was it written down?',
      },
    },
  },
  noAlarm: {
    when: AFTER_REPAIR,
    text: 'No alarm is left.',
    hint: 'does an alarm end when its cause does, and was there room when it was cleared?',
  },
  room: {
    when: AFTER_REPAIR,
    text: 'A database that was full takes at most half of the quota in [contract.ts](contract.ts).',
    headline: 'The database of each member takes at most half of the quota.',
    hint: 'which step frees pages inside the file, and which one gives them back?',
  },
  causeLeft: {
    when: AFTER_REPAIR,
    text: 'If a database was full, every member has the flag `auto-compaction-retention`, with a value above 0.',
  },
});
