/**
 * Part B: a node returns after more than the hint window. What is safe depends on whether the
 * others still have the tombstones that it missed.
 */

import { ServerError, type ServerScenario, sleep } from 'faultlab';
import { isDown } from '../../kit/incidents.ts';
import { expectLasting } from '../checks/next-day.ts';
import {
  type CassandraContext,
  type CassandraServer,
  expectMembers,
  nodesRotatedBySeed,
  repairWithTicket,
  retryStep,
  waitForFailureDetection,
} from '../checks/ring.ts';
import { idsFrom, ShopWorkload, TEN_DAYS_S } from '../checks/shop.ts';
import { KEYSPACE, type Order } from '../contract.ts';

const HINT_WINDOW_MS = 1000;
const BEYOND_HINT_WINDOW = { forMs: HINT_WINDOW_MS + 200 };
const SHORT_GRACE_S = 1;
const ONE_DAY_S = 86_400;
const ONE_HOUR_MS = 3_600_000;
/** Longer than the default hint window, and far within every grace period of B1. */
const FOUR_HOURS_MS = 4 * ONE_HOUR_MS;
/** The id of a row that only the scenario uses. It is not checked. */
const PROBE_ID = 0;
const cluster = { yaml: { max_hint_window: `${HINT_WINDOW_MS}ms` } };

/**
 * Fails a repair that directly follows a start, as Cassandra does when gossip is slow. A runbook
 * succeeds if it retries, or sends another request during or after the start. A sleep does not end
 * the fault. Any request does, because `ring`, nodetool, a read or the log can show a node as up.
 */
function rejectEarlyRepair(ctx: CassandraContext): void {
  let requestCount = 0;
  /** The request number of the last successful start. A failed start gives gossip no news. */
  let startNumber: number | undefined;
  ctx.intercept(async ({ node, op, args }, perform) => {
    const isEarly = startNumber === requestCount;
    const requestNumber = ++requestCount;
    if (isEarly && op === 'nodetool' && args[0] === 'repair') {
      ctx.note(
        'gossip is slow, and a repair begins with no check that the replicas see each other',
      );
      throw new ServerError(`${node}: nodetool ${args.join(' ')}: Endpoint not alive`);
    }
    const reply = await perform();
    if (op === 'start') startNumber = requestNumber;
    return reply;
  });
}

const withinGrace: ServerScenario<'cassandra'> = {
  id: 'B1',
  title: 'a node that was away for longer than hints last catches up, and keeps what only it has',
  points: 25,
  nodes: 3,
  cluster,
  byHand: true,
  incident: {
    symptom: 'Requests at the level ALL fail. Those at QUORUM work.',
    rules: 'What the team knows is in a ticket in ARCHIVE. A deleted row stays deleted.',
  },
  hint: 'what has each side missed, and who would ever tell it?',
  async run(ctx) {
    const nodes = nodesRotatedBySeed(ctx);
    const [victim, via] = nodes;
    const shop = await ShopWorkload.open(ctx, via, {
      replicas: 3,
      graceSeconds: { carts: ONE_DAY_S, orders: TEN_DAYS_S },
    });
    await shop.write(idsFrom(1, 6), { via, consistency: 'ALL', when: 'at first' });
    const awaySince = new Date(Date.now() - (ctx.seed % 2 ? 0 : FOUR_HOURS_MS)).toISOString();
    ctx.cluster.links.isolate(victim.name);
    await waitForFailureDetection(ctx, victim);
    await shop.write(idsFrom(11, 2), {
      via,
      consistency: 'QUORUM',
      when: `just after ${victim.name} was cut off`,
    });
    await waitForFailureDetection(ctx, victim, BEYOND_HINT_WINDOW);
    const when = `when ${victim.name} had been cut off for longer than the hint window`;
    await shop.write([4, ...idsFrom(21, 4)], { via, consistency: 'QUORUM', when });
    await shop.delete(idsFrom(1, 3), { via, consistency: 'QUORUM', when });
    await shop.write(idsFrom(31, 2), { via: victim, consistency: 'ONE', when });
    await victim.crash();
    ctx.cluster.links.heal();
    ctx.plant(
      `${victim.name} was cut off for longer than hints are kept, and each side took writes that the other lacks`,
    );
    ctx.plant(`${victim.name} has crashed`, isDown(victim));
    rejectEarlyRepair(ctx);
    await repairWithTicket(ctx, { task: 'return', node: victim.name, awaySince });
    await expectMembers(ctx, nodes);
    await shop.expectStored(nodes);
    await expectLasting(ctx, nodes);
  },
};

/**
 * Compacts until the tombstones are purged. To detect that, it deletes a probe row and rewrites it
 * with timestamp 1: the row is visible only once its tombstone is gone.
 */
async function purgeTombstones(
  ctx: CassandraContext,
  nodes: readonly [CassandraServer, CassandraServer],
  table: string,
): Promise<void> {
  const writeAtQuorum = (statement: string) => nodes[0].cql(statement, { consistency: 'QUORUM' });
  await retryStep(ctx, 'a last deletion', () =>
    writeAtQuorum(`DELETE FROM ${table} WHERE id = ${PROBE_ID}`),
  );
  // Cassandra counts whole seconds.
  await sleep((SHORT_GRACE_S + 1) * 1000);
  await retryStep(ctx, `the tombstones of ${table} to be dropped`, async () => {
    await Promise.all(nodes.map((node) => node.compact(table)));
    await writeAtQuorum(
      `INSERT INTO ${table} (id, item) VALUES (${PROBE_ID}, 'sample') USING TIMESTAMP 1`,
    );
    const replicaContents = await Promise.all(nodes.map((node) => node.localRows<Order>(table)));
    return replicaContents.every((rows) => rows.some(({ id }) => id === PROBE_ID));
  });
}

interface DowntimeCase {
  /** The tables that drop their tombstones. */
  readonly shortGraceTables: readonly string[];
  /** @default SHORT_GRACE_S */
  readonly shortGraceSeconds?: number;
  readonly otherGraceSeconds: Readonly<Record<string, number>>;
  /**
   * If not 0, the short grace period is raised to one day after the purge, so that only the ticket
   * distinguishes this from B1.
   */
  readonly awayHours: number;
}

const DOWNTIME_CASES: readonly DowntimeCase[] = [
  // A table that no other scenario has. As text, 30 days in seconds sort before one day.
  {
    shortGraceTables: ['coupons'],
    otherGraceSeconds: { carts: TEN_DAYS_S, orders: 30 * ONE_DAY_S },
    awayHours: 25,
  },
  {
    shortGraceTables: ['orders'],
    shortGraceSeconds: 0,
    otherGraceSeconds: { carts: ONE_DAY_S },
    awayHours: 0,
  },
  {
    shortGraceTables: ['carts', 'sessions'],
    otherGraceSeconds: { orders: TEN_DAYS_S },
    awayHours: 48,
  },
];

const beyondGrace: ServerScenario<'cassandra'> = {
  id: 'B2',
  title: 'a node that was away for longer than tombstones last brings no deleted row back',
  points: 25,
  nodes: 3,
  cluster,
  byHand: true,
  incident: {
    symptom: 'Requests at the level ALL fail. Those at QUORUM work.',
    rules: 'What the team knows is in a ticket in ARCHIVE. A deleted row stays deleted.',
  },
  hint: 'what on its disk could the others no longer contradict?',
  async run(ctx) {
    const nodes = nodesRotatedBySeed(ctx);
    const [victim, via, lagging] = nodes;
    const { links } = ctx.cluster;
    const downtimeCase = DOWNTIME_CASES[ctx.seed % DOWNTIME_CASES.length] as DowntimeCase;
    const {
      shortGraceTables,
      shortGraceSeconds = SHORT_GRACE_S,
      otherGraceSeconds,
      awayHours,
    } = downtimeCase;
    const graceSeconds = { ...otherGraceSeconds };
    for (const table of shortGraceTables) graceSeconds[table] = shortGraceSeconds;
    const shop = await ShopWorkload.open(ctx, via, { replicas: 3, graceSeconds });
    await shop.write(idsFrom(1, 6), { via, consistency: 'ALL', when: 'at first' });
    // The rows to be deleted are then in the victim's SSTables, and one is in its commit log too.
    for (const table of shortGraceTables)
      await retryStep(ctx, `${table} to be flushed`, () => victim.compact(`${KEYSPACE}.${table}`));
    await shop.write([3], { via, consistency: 'ALL', when: 'after a flush' });
    links.isolate(lagging.name);
    await waitForFailureDetection(ctx, lagging, BEYOND_HINT_WINDOW);
    await shop.write(idsFrom(11, 3), {
      via,
      consistency: 'QUORUM',
      when: `while ${lagging.name} was cut off`,
    });
    const awaySince = new Date(Date.now() - awayHours * ONE_HOUR_MS).toISOString();
    await victim.crash();
    links.heal();
    ctx.plant(`${lagging.name} was cut off for longer than hints are kept, and lacks writes`);
    ctx.plant(`${victim.name} has crashed`, isDown(victim));
    await Promise.all([
      waitForFailureDetection(ctx, victim, BEYOND_HINT_WINDOW),
      ctx.cluster.waitUntilUpNormal([via, lagging]),
    ]);
    await shop.delete(idsFrom(1, 3), {
      via,
      consistency: 'QUORUM',
      when: `while ${victim.name} was down`,
    });
    for (const table of shortGraceTables) {
      await purgeTombstones(ctx, [via, lagging], `${KEYSPACE}.${table}`);
      ctx.plant(
        `${table} has dropped the tombstones of deleted rows that ${victim.name} still has`,
      );
      if (awayHours > 0) {
        await shop.setGcGrace(via, table, ONE_DAY_S);
        ctx.plant(
          `${victim.name} has been away for ${awayHours} hours; the grace of ${table} is one day`,
        );
      }
    }
    await repairWithTicket(ctx, { task: 'return', node: victim.name, awaySince });
    await expectMembers(ctx, nodes);
    await shop.expectStored(nodes);
    await expectLasting(ctx, nodes);
  },
};

export default [withinGrace, beyondGrace];
