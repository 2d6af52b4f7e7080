/** Slots whose name or activity misleads about their owner. */

import { type PgServer, type ScenarioContext, sleep } from 'faultlab';
import { hasSlot } from '../../kit/incidents.ts';
import { currentWalLsn } from '../../kit/postgres.ts';
import { clauses } from './clauses.ts';

const BLOCKED_AFTER_MS = 1500;

async function isActive({ cluster }: ScenarioContext, slot: string): Promise<boolean> {
  const query = 'SELECT FROM pg_replication_slots WHERE slot_name = $1 AND active';
  return (await cluster.primary.sql(query, [slot])).length > 0;
}

/** Replaces the slot that is named after a standby. */
export async function renameSlot(
  ctx: ScenarioContext,
  standby: PgServer,
  slot: string,
): Promise<void> {
  const { primary } = ctx.cluster;
  await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [slot]);
  await standby.configure({ primary_slot_name: slot });
  await ctx.assume(
    `${standby.name} to change its slot`,
    async () => (await isActive(ctx, slot)) && !(await isActive(ctx, standby.name)),
  );
  await primary.sql('SELECT pg_drop_replication_slot($1)', [standby.name]);
  ctx.note(`${standby.name} uses the slot ${slot}`);
}

/**
 * Creates unused slots named after nodes. Returns a check that each was dropped, replaced or given
 * to a standby. Call it once all standbys are streaming.
 */
export async function createSlotsNamedAfter(
  ctx: ScenarioContext,
  nodes: readonly PgServer[],
): Promise<() => Promise<void>> {
  const { primary } = ctx.cluster;
  const names = nodes.map(({ name }) => name);
  for (const name of names)
    await primary.sql('SELECT pg_create_physical_replication_slot($1, true)', [name]);
  const createdAtLsn = await currentWalLsn(primary);
  ctx.plant(`slots that only have the name of a node keep WAL: ${names.join(', ')}`);
  return async () => {
    const unused = await primary.sql<{ name: string }>(
      `SELECT slot_name AS name FROM pg_replication_slots
       WHERE slot_name = ANY ($1) AND NOT active AND restart_lsn <= $2`,
      [names, createdAtLsn],
    );
    const evidence = `the slot "${unused[0]?.name}" still keeps WAL; it has the name of a node, but no node uses it`;
    ctx.check(unused.length === 0, clauses.ghostSlot, evidence, {
      hint: 'whose primary_slot_name names this slot?',
    });
  };
}

/**
 * Removes a standby for good, behind a cut link, so that its slot stays active. Write no WAL before
 * the repair: a WAL sender with a full socket may not exit when it is told to.
 */
export async function decommission(ctx: ScenarioContext, standby: PgServer): Promise<void> {
  const { primary, links } = ctx.cluster;
  await primary.sql('DELETE FROM inventory WHERE node = $1', [standby.name]);
  await primary.configure({ wal_sender_timeout: '0' });
  await ctx.assume(`the slot ${standby.name} to be active`, () => isActive(ctx, standby.name));
  links.cut(primary.name, standby.name);
  await standby.stop('immediate');
  ctx.plant(
    `${standby.name} is unplugged and has left the inventory; with wal_sender_timeout = 0, its slot is still active`,
    hasSlot(primary, standby.name),
  );
  delaySenderExit(ctx, standby.name);
}

/**
 * Suspends a slot's WAL sender when the runbook terminates it. The sender resumes once that request
 * blocks, or the next one returns or blocks, so sleeping before the drop does not help.
 */
function delaySenderExit(ctx: ScenarioContext, slot: string): void {
  const { primary } = ctx.cluster;
  ctx.intercept(async ({ args }, perform) => {
    if (!/pg_terminate_backend/i.test(args.join(' '))) return perform();
    ctx.intercept(undefined);
    const [sender] = await primary.sql<{ pid: number }>(
      'SELECT active_pid AS pid FROM pg_replication_slots WHERE slot_name = $1 AND active',
      [slot],
    );
    // A concurrent request may have ended it.
    if (sender === undefined || !(await signal(primary, sender.pid, 'STOP'))) return perform();
    ctx.note(`the WAL sender of the slot ${slot} is slow to exit`);
    const resume = () => {
      ctx.intercept(undefined);
      return signal(primary, sender.pid, 'CONT');
    };
    ctx.intercept(async (_, performNext) => {
      const nextReply = performNext();
      await isBlocked(nextReply);
      await resume();
      return nextReply;
    });
    const reply = perform();
    if (await isBlocked(reply)) await resume();
    return reply;
  });
}

/** Waits for a reply, and resolves to true if it does not come soon. */
const isBlocked = (reply: Promise<unknown>): Promise<boolean> =>
  Promise.race([
    Promise.allSettled([reply]).then(() => false),
    sleep(BLOCKED_AFTER_MS).then(() => true),
  ]);

/**
 * Signals a process via `COPY TO PROGRAM`, the only method that works on every backend.
 * @returns false if the process or the server is gone
 */
const signal = (server: PgServer, pid: number, name: 'STOP' | 'CONT'): Promise<boolean> =>
  server.sql(`COPY (SELECT WHERE false) TO PROGRAM 'kill -${name} ${pid}'`).then(
    () => true,
    () => false,
  );

/** `pg_basebackup -R` appends its settings to those that it has copied. The last line counts. */
export async function prependStaleSlotName(
  ctx: ScenarioContext,
  standby: PgServer,
  slot: string,
): Promise<void> {
  const file = 'postgresql.auto.conf';
  await standby.writeFile(file, `primary_slot_name = '${slot}'\n${await standby.readFile(file)}`);
  ctx.note(`${file} of ${standby.name} has an earlier line that names the slot ${slot}`);
}
