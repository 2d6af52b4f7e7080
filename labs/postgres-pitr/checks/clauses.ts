/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

const REPAIR = 'After `repair(cluster)`';
const BACKUP = 'For `backup` and `restore`';

export const clauses = defineClauses({
  finishes: {
    text: 'Every function finishes within a minute, and without an error, except that a `backup` that fails may throw. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  clientsWait: {
    text: 'Clients continue to work all the while, and wait for 5 s at most.',
    kind: 'liveness',
  },
  losesNothing: {
    text: 'No acknowledged write is lost: after `repair` all are on `n1`, and after `restore` all that had reached the archive.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
  },
  rowsChanged: {
    when: REPAIR,
    text: 'What the cleanup deleted or changed is as it was just before.',
    headline: 'Rows are as the clients wrote them.',
    hint: 'which rows are there, but not as they were?',
  },
  oldOverNew: {
    when: REPAIR,
    text: 'What clients have changed is as they wrote it last, be it before the cleanup, after it, or during the repair.',
    hint: 'who wrote this row last when you changed it: the accident, or a client?',
  },
  notArchived: {
    when: BACKUP,
    text: '`backup(cluster)` takes a base backup. It is called again and again, and one that fails leaves the last good backup whole. Afterwards the log reaches the archive.',
    headline: 'After a backup the log gets into the archive.',
    hint: 'what does pg_stat_archiver say, before your backup and after it?',
  },
  restored: {
    when: BACKUP,
    text: '`restore(cluster)` is called when both `n1` and `n2` have lost their disks, and only the archive’s folder is left. From that it builds a server, waits until it takes writes, and returns its name. That server archives its log, as `n1` did.',
    rules: {
      notOpen: { text: 'When restore returns, the server takes writes.' },
      noServer: {
        text: 'restore returns the name of the node that has the data.',
        kind: 'contract',
        hint: 'which node takes writes from now on?',
      },
    },
  },
  lasts: lastingClause('`repair`, `backup` and `restore`'),
});
