/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

export const clauses = defineClauses({
  finishes: {
    text: '`repair` finishes within a minute and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  primaryTouched: {
    text: 'The primary that stays, according to `inventory`, is not stopped.',
    hint: 'what did you need the restart for, and which statement does that without one?',
  },
  oldOverNew: {
    text: 'What only the new primary has changed is not lost.',
    hint: 'which of your steps writes to accounts on the new primary?',
  },
  notFenced: {
    text: '**Fenced:** once `repair` has returned, the old primary acknowledges no write. If it was down when `repair` began, it never acknowledges one, not even for a moment.',
    headline: 'Once it is fenced, the old primary takes no write, not even for a moment.',
    hint: 'at each start of the old primary, before the rewind and after it, what refuses writes?',
  },
  saved: {
    text: '**Saved:** the new primary has a table `salvaged (id, kind, balance)` with the rows that would otherwise be lost. These are the rows that only the old one has (`missing`), and those that both have changed since the two diverged (`conflict`).',
    rules: {
      nothingSalvaged: {
        text: 'What only the old primary has is saved before it is gone.',
        source: 'contract, Salvaged',
        hint: 'where are the rows written to the old primary after the two had diverged?',
      },
      rowsLost: {
        text: 'What only the old primary has is saved before it is gone.',
        source: 'contract, Salvaged',
      },
    },
  },
  wronglySalvaged: {
    text: 'Each of them has its kind, and the old one’s balance.',
    headline: 'A row is saved with its kind, and the balance of the old primary.',
    source: 'contract, Salvaged',
    hint: 'which nodes have this row, and from which did you take its balance?',
  },
  tooMuchSalvaged: {
    text: '`salvaged` has no other row.',
    source: 'contract, Salvaged',
    hint: 'who changed this row last, and did the other one change it too?',
  },
  notOneCluster: {
    text: '**One:** within 15 s, the old primary is a standby, and every node has the rows of the new one.',
    hint: 'was this node rewound, and what in its data directory then says that it is a standby, and of whom?',
  },
  copiedAll: {
    text: 'In part B, at most 20 MB travel to the old primary meanwhile.',
    headline: 'Coming back costs only what differs: at most 20 MB here.',
    hint: 'how much of the two data directories is the same?',
  },
  lasts: lastingClause('`repair`'),
});
