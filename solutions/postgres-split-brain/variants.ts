/** Other correct solutions. */
import type { Variant } from 'faultlab';
import { replaceFunction, useIndependentSolution } from '../edits.ts';

const variants: readonly Variant[] = [
  {
    name: 'reads-it-as-a-standby',
    what: 'The old primary is fenced by starting it as a standby of nobody.',
    edit: [
      replaceFunction(
        'runbook.ts',
        `async function fence(old) {
  if (await old.isRunning()) await old.stop();
  await old.writeFile('standby.signal', '');
  await old.start();
}`,
      ),
    ],
  },
  {
    name: 'compares-commit-times',
    what: 'The old rows are loaded into the new primary, and one query finds the lost ones by their commit times.',
    edit: [
      replaceFunction(
        'runbook.ts',
        `async function salvage(old, newPrimary) {
  const rows = await old.sql('SELECT id, balance, pg_xact_commit_timestamp(xmin)::text AS at FROM accounts');
  await newPrimary.sql('CREATE TABLE salvaged (balance bigint, kind varchar(8), id bigint)');
  await newPrimary.sql(
    \`WITH pairs AS (
       SELECT o.*, pg_xact_commit_timestamp(a.xmin) AS other, pg_xact_commit_timestamp(a.xmin) = o.at AS same
       FROM json_to_recordset($1) AS o (id int, balance int, at timestamptz) LEFT JOIN accounts a USING (id))
     INSERT INTO salvaged SELECT balance, CASE WHEN other IS NULL THEN 'missing' ELSE 'conflict' END, id
     FROM pairs WHERE least(at, other) > (SELECT max(at) FROM pairs WHERE same)\`,
    [JSON.stringify(rows)],
  );
}`,
      ),
    ],
  },
  {
    name: 'leaves-it-to-pg-rewind',
    what: 'The old primary is switched off; pg_rewind recovers it and makes it a standby, which gets a slot.',
    edit: [
      { file: 'runbook.ts', find: 'await old.stop();', replace: "await old.stop('immediate');" },
      replaceFunction(
        'runbook.ts',
        `async function rejoin(old, newPrimary) {
  await newPrimary.sql("SELECT pg_create_physical_replication_slot($1, true)", [old.name]);
  await newPrimary.sql('CHECKPOINT');
  const { exitCode, output } = await old.run('pg_rewind', '-R', '-N', '-D', old.dataDir, '--source-server', old.conninfo(newPrimary.name));
  if (exitCode !== 0) throw new Error(output);
  await old.configure({ primary_slot_name: old.name });
  await old.start();
}`,
      ),
    ],
  },
  {
    name: 'independent',
    what: 'Written from the handout alone. Fences by restarting the old primary as a standby without an upstream, and finds changed rows by matching xmin with the commits that pg_waldump shows after the fork.',
    edit: useIndependentSolution('runbook.ts'),
  },
];

export default variants;
