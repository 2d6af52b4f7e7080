/**
 * Part A: the submission causes an anomaly. A trigger in the database ensures that it is a real
 * one.
 */
import type { ScenarioContext, ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { clauses } from '../checks/clauses.ts';

/**
 * SQL for a trigger that records each update, and rejects another isolation level or a change that
 * `rule` forbids.
 */
const auditTriggerSql = (table: string, level: string, rule = '') => `
  CREATE TABLE audit (id bigserial PRIMARY KEY, xid bigint NOT NULL);
  CREATE FUNCTION watch() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN
    IF current_setting('transaction_isolation') <> '${level}' THEN
      RAISE EXCEPTION 'this exercise is at ${level}, not at %', current_setting('transaction_isolation');
    END IF;
    ${rule}
    INSERT INTO audit (xid) VALUES (pg_current_xact_id()::text::bigint);
    RETURN new;
  END $$;
  CREATE TRIGGER watch BEFORE UPDATE ON ${table} FOR EACH ROW EXECUTE FUNCTION watch();`;

async function countCommitted({ cluster }: ScenarioContext): Promise<number> {
  const [row] = await cluster.primary.sql<{ n: number }>(
    'SELECT count(DISTINCT xid) AS n FROM audit',
  );
  return row?.n ?? 0;
}

const lostUpdate: ServerScenario = {
  id: 'A1',
  title: 'at READ COMMITTED two transactions add one each, and one is added',
  points: 15,
  nodes: 1,
  cluster: { sqlOnly: true },
  hint: 'what does each of the two know about the other when it writes?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    // The column is a 32-bit integer.
    const initial = (ctx.seed % 1000) * 7;
    await primary.sql(
      `CREATE TABLE counter (n int NOT NULL); INSERT INTO counter VALUES (${initial});`,
    );
    // An increment adds one to the value read, so reject any larger increase.
    const rule = `IF new.n > old.n + 1 THEN RAISE EXCEPTION 'from % to % is more than one', old.n, new.n; END IF;`;
    await primary.sql(auditTriggerSql('counter', 'read committed', rule));
    await ctx.call('lostUpdate');
    const [row] = await primary.sql<{ n: number }>('SELECT n FROM counter');
    const [count, added] = [await countCommitted(ctx), (row?.n ?? 0) - initial];
    const evidence = `${count} transactions have committed an update, and the counter went from ${initial} to ${row?.n}`;
    ctx.check(count >= 2 && added >= 1 && added < count, clauses.noLostUpdate, evidence);
  },
};

const ROSTERS = [
  { alice: true, bob: true, carol: false },
  { alice: false, "D'Arcy": true, "O'Neil": true },
  { alice: true, bob: true, carol: false, dave: true, erin: true },
];

const writeSkew: ServerScenario = {
  id: 'A2',
  title:
    'at REPEATABLE READ every transaction sees two doctors on call, and in the end there is none',
  points: 15,
  nodes: 1,
  cluster: { sqlOnly: true },
  hint: 'which rows does each of the two read, and which does it write?',
  async run(ctx) {
    const { primary } = ctx.cluster;
    await primary.sql('CREATE TABLE doctors (name text PRIMARY KEY, on_call boolean NOT NULL)');
    const roster = Object.entries(pickBySeed(ctx, ROSTERS));
    for (const row of roster) await primary.sql('INSERT INTO doctors VALUES ($1, $2)', row);
    const names = roster.filter(([, isOnCall]) => isOnCall).map(([name]) => name);
    ctx.note(`on call: ${names.join(', ')}`);
    const rule = `IF old.on_call AND NOT new.on_call AND (SELECT count(*) FROM doctors WHERE on_call) < 2
      THEN RAISE EXCEPTION 'nobody would be on call'; END IF;`;
    await primary.sql(auditTriggerSql('doctors', 'repeatable read', rule));
    await ctx.call('writeSkew');
    const doctors = await primary.sql<{ on_call: boolean }>('SELECT on_call FROM doctors');
    const onCall = doctors.filter(({ on_call }) => on_call).length;
    const committed = await countCommitted(ctx);
    // The trigger sees only updates, so a doctor who was deleted proves nothing.
    ctx.check(
      onCall === 0 && doctors.length >= roster.length && committed >= 2,
      clauses.noWriteSkew,
      `${doctors.length} doctors are left, and ${onCall} are on call; ${committed} transactions have committed an update`,
    );
  },
};

export default [lostUpdate, writeSkew];
