/** The contract, from which the handout is generated. */
import type { Clause } from 'faultlab';

const DURING_REPAIR = 'For `repair`';
const AFTER_REPAIR = 'Afterwards';

export const clauses: readonly Clause[] = [
  {
    id: 'finishes',
    when: DURING_REPAIR,
    text: 'It finishes within a minute, and without an error, even when the reply to a request is lost.',
    rules: ['runbook-throws', 'runbook-hangs'],
  },
  {
    id: 'never-stops',
    when: DURING_REPAIR,
    text: 'If a minority has lost its disks and the others run, a majority of the voting members runs all the time.',
  },
  {
    id: 'member-serves',
    when: AFTER_REPAIR,
    text: 'Every node runs, and answers a linearizable read within 30 s.',
    rules: ['member-serves', 'servers-answer'],
  },
  {
    id: 'all-vote',
    when: AFTER_REPAIR,
    text: 'Every node is a voting member, and there is no other member.',
  },
  {
    id: 'survives-restart',
    when: AFTER_REPAIR,
    text: 'Both are true again after all nodes have crashed, and were started with the flags that you left.',
  },
  {
    id: 'loses-nothing',
    when: AFTER_REPAIR,
    text: 'Every member has every acknowledged write, and none that was refused. One complete copy always exists.',
    rules: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  { id: 'value-kept', when: AFTER_REPAIR, text: 'Each key has the value that was last written.' },
  {
    id: 'ids',
    when: AFTER_REPAIR,
    text: 'If a majority was healthy, its members keep their ids. The member that you replace has a new one.',
    rules: ['needless-outage', 'old-identity'],
  },
  { id: 'no-alarm', when: AFTER_REPAIR, text: 'No alarm is left.' },
  {
    id: 'room',
    when: AFTER_REPAIR,
    text: 'A database that was full takes at most half of the quota in [contract.ts](contract.ts).',
  },
  {
    id: 'cause-left',
    when: AFTER_REPAIR,
    text: 'If a database was full, every member has the flag `auto-compaction-retention`, with a value above 0.',
  },
];
