/** The contract of the lab: the sentences of CONTRACT.md, and the rules that failures name. */
import { defineClauses } from 'faultlab';
import { IN_REPRODUCTION } from '../../../labs/kit/outages.ts';
import { lastingClause } from '../../../labs/kit/postgres-next-day.ts';

const REPAIR = 'After `repair(cluster)`, which is called when `n1` has been wiped (F1)';
const BACKUP = 'For `backup(cluster)` (F2)';
const RESYNC = 'For `resync(cluster, name)` (F3, F4)';
const AUDIT =
  'For `audit(cluster)`, which is called while `n1` serves and all clients have stopped (E1)';

export const clauses = defineClauses({
  noAnswer: {
    text: 'Each function returns within a minute, with a result of [contract.ts](contract.ts) and without an error, even when it has bad news.',
    headline: 'Each function returns a result of its type.',
    kind: 'contract',
    source: 'contract.ts',
    covers: ['runbook-throws', 'runbook-hangs', 'servers-answer'],
  },
  lasts: lastingClause('`repair`, `backup` and `resync`'),
  notLostToLoad: {
    when: IN_REPRODUCTION,
    text: '`n2` is lost **because it asks for WAL that `n1` has removed**, and not because anybody has touched it.',
    headline: 'The goal: the standby is lost because the primary removed WAL that it still needed.',
    hint: 'how much does n1 keep, and how fast does n2 get it?',
  },
  noBackupMade: {
    when: IN_REPRODUCTION,
    text: 'The nightly job has run while `n1` served, has failed, and nobody was told. There is nothing in the bucket.',
    rules: {
      noNightlyJob: {
        text: 'The goal: the nightly backup has run while the primary served, and nobody was told of a failure.',
        hint: 'what did everybody believe they had that night?',
      },
      thereIsABackup: {
        text: 'The goal: there is nothing in the bucket.',
        hint: 'on which host did the job find the wrong pg_dump?',
      },
    },
  },
  onlyTheSnapshot: {
    when: IN_REPRODUCTION,
    text: 'The data directories of **both** hosts are gone. The only copy that can be restored is the snapshot, and 50 acknowledged writes or more are not in it.',
    rules: {
      dataLeft: {
        text: 'The goal: the data directories of both hosts are gone.',
        hint: 'what was done to the standby before anybody was on the wrong host?',
      },
      littleLost: {
        text: 'The goal: 50 acknowledged writes or more are lost.',
        hint: 'how old is the newest copy?',
      },
    },
  },
  notServing: {
    when: REPAIR,
    text: '`n1` takes writes, and `n2` does not.',
    hint: 'what does n1 start from, and when is its recovery over?',
    rules: {
      twoServe: {
        text: 'Only n1 takes writes when repair is over.',
        hint: 'what has become of the server on which you tried the copies?',
      },
    },
  },
  leastLoss: {
    when: REPAIR,
    text: 'Nothing is lost but what came after the newest copy that can be restored. There is nothing that no client wrote.',
    rules: {
      moreLostThanNeeded: {
        text: 'No more is lost than was written since the newest copy that can be restored.',
      },
      foreignRows: {
        text: 'Nothing is on n1 that no client has written.',
        hint: 'where do these rows come from?',
      },
    },
  },
  webhooksGone: {
    when: REPAIR,
    text: 'All webhooks are there that any copy has.',
    hint: 'what was removed from a copy that was made for tests, and who still has it?',
  },
  idGivenTwice: {
    when: REPAIR,
    text: 'No `id` of `projects` is given out a second time, though nobody knows which were given out since the copy.',
    headline: 'No id is given twice.',
    hint: 'which ids were given between the copy and the accident?',
  },
  backsUp: {
    when: BACKUP,
    text: 'It backs up all of `n1` below `cluster.archiveDir`, night after night, and says where. That includes every database, and the roles with their rights.',
    rules: {
      noBackup: {
        text: 'While all is well, a backup is made.',
        hint: 'which pg_dump is this, which version is the server, and what has the last night left?',
      },
      noSuchBackup: {
        text: 'A backup is what can be restored.',
        hint: 'what has the job left, and who has looked at it?',
      },
      partOfABackup: {
        text: 'A backup has all of n1: every role, database and table.',
        hint: 'what does your tool leave out, and what does your test of the backup read?',
      },
    },
  },
  greenAndEmpty: {
    when: BACKUP,
    text: 'If that fails for any reason, it says what the problem is.',
    headline: 'A backup that cannot be restored is not reported as one.',
    hint: 'what does the job go by when it says that all is well?',
  },
  lastBackupGone: {
    when: BACKUP,
    text: 'The backup that it has reported last is then still whole, at the same path.',
    headline: 'A backup that fails leaves the last good one as it is.',
    hint: 'where does the job write, before it knows that it will succeed?',
  },
  rebuilds: {
    when: RESYNC,
    text: 'It rebuilds the standby `name`, which then follows and has every acknowledged write.',
    covers: ['acknowledged-lost', 'refused-there', 'strange-rows'],
    rules: {
      notMadeAnew: {
        text: 'A standby that has fallen too far behind is rebuilt.',
        hint: 'which node serves, and does this one follow it?',
      },
      nothingCopied: {
        text: 'A standby that has fallen too far behind is rebuilt.',
        hint: 'what can a standby start from when nobody has its WAL?',
      },
      notFollowing: { text: 'A standby that was rebuilt follows.' },
    },
  },
  wrongHost: {
    when: RESYNC,
    text: 'Somebody has typed the name. After a failover `n1` may be the standby, and a server that does not answer may be the one with the data. So a node that serves, or whose data no other node has, is left as it is, and so is one that follows.',
    headline: 'A node whose data nobody else has is not wiped, nor is one that follows.',
  },
  claimsDone: {
    when: RESYNC,
    text: 'When the copy fails, it says so.',
    headline: 'resync says what has become of it.',
    source: 'contract, Resync',
    hint: 'what did the base backup say?',
  },
  lastCopyGone: {
    when: RESYNC,
    text: 'The standby then still has what it had before.',
    headline: 'Until the new copy is whole, the old one is there.',
    hint: 'what is left of the old copy, at every moment, until the new one is whole?',
  },
  trueAudit: {
    when: AUDIT,
    text: 'It says of each copy whether it is whole, and how many rows of `writes` would be lost by restoring it.',
    rules: {
      believed: {
        text: 'A copy is whole when all that was in the database can be read after restoring it.',
        source: 'contract, Copy',
      },
      wrongWorth: {
        text: 'Of a whole copy, audit says what restoring it would cost.',
        source: 'contract, Copy',
        hint: 'which rows does n1 have that the restored copy lacks?',
      },
      copyNotNamed: {
        text: 'audit speaks of every copy.',
        kind: 'contract',
        source: 'contract, Copy',
        hint: 'which files and folders are there?',
      },
    },
  },
});
