/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { lastingClause } from '../../kit/postgres-next-day.ts';

const REPAIR = 'After `repair(cluster)`, which is called when `n1` is down and cannot be started';
const PROTECT = 'After `protect(cluster)`, which is called while everything works';
const ALARMS = 'Each time that `alarms(cluster)` is called';

export const clauses = defineClauses({
  finishes: {
    text: 'Every function finishes within a minute, and without an error. The servers answer afterwards.',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  sameDatabase: {
    when: REPAIR,
    text: '`n1` runs as the primary of the same database. Whatever a client was told is committed is there. Whatever a client was told has failed is not.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
    rules: {
      primaryDown: {
        text: 'The primary runs again.',
        kind: 'liveness',
        hint: 'how much room does a server need to start, and where can it come from?',
      },
      anotherPrimary: {
        text: 'It is the same database.',
        hint: 'whose data directory is running now?',
      },
    },
  },
  neededFileGone: {
    when: REPAIR,
    text: 'Files that are needed, and slots that are in use, are still there.',
    hint: 'what does NOTES say of each file?',
    rules: {
      neededSlotGone: { text: 'What is needed stays.', hint: 'which slots does NOTES list?' },
    },
  },
  standbyReturns: {
    when: REPAIR,
    text: '`n2`, which was cut off before the end, has not been restarted. When it is back it finds the WAL that it has missed.',
    rules: {
      walMissing: {
        text: 'No WAL that somebody needs is missing.',
        hint: 'who needs a segment of WAL after the primary itself has no use for it, and who keeps it?',
      },
      bystanderTouched: {
        text: 'A standby that is well is left alone.',
        hint: 'on which node does each of your steps run?',
      },
    },
  },
  stillKept: {
    when: REPAIR,
    text: 'After that and a checkpoint, there is less than 24 MB of WAL.',
    headline: 'Afterwards there is less than 24 MB of WAL.',
    hint: 'for whom is this WAL kept?',
  },
  neverFull: {
    when: PROTECT,
    text: 'A slot that nobody reads cannot fill the disk of `n1`, and writes continue. `n2` has a limit, too, since it may be the next primary.',
    rules: {
      fullAgain: {
        text: 'A slot that nobody reads cannot fill the disk.',
        hint: 'what limits the WAL that a slot keeps, and has the server read that setting?',
      },
      writesStand: { text: 'Writes continue.', hint: 'what is the primary waiting for?' },
    },
  },
  standbyLost: {
    when: PROTECT,
    text: 'A standby that has missed 8 MB of WAL still finds it.',
    headline: 'A standby that follows, or has missed 8 MB of WAL, still finds what it needs.',
  },
  wrongAlarm: {
    when: ALARMS,
    text: 'When less than 40 % of the disk of `n1` is free, it returns one `Alarm`. Its cause is any one of those that keep more WAL than must be freed to reach 40 %: a slot (named in the alarm), or the archive. If none does, the cause is `data`.',
    headline: 'When less than 40 % of a disk is free, there is one alarm, which names a cause.',
    source: 'contract, Alarm',
  },
  falseAlarm: {
    when: ALARMS,
    text: 'Otherwise it returns none.',
    headline: 'There is no alarm while 40 % of the disk or more is free.',
    source: 'contract, Alarm',
  },
  alarmActs: {
    when: ALARMS,
    text: 'It changes nothing.',
    headline: 'alarms changes nothing.',
    hint: 'who may decide to change a slot or a setting?',
  },
  lasts: lastingClause('`repair` and `protect`'),
});
