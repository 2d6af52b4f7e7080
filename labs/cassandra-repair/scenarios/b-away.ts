/** Part B: a node was away for longer than hints are written. Do the others still have its tombstones? */
import { type ServerScenario, sleep } from 'faultlab';
import { KEYSPACE, type Order } from '../contract.ts';
import {
  castOf,
  expectMembers,
  handOver,
  type Node,
  noticeCut,
  type RingDrill,
  surely,
} from './ring.ts';
import { idsFrom, Shop, TEN_DAYS_S } from './shop.ts';

const HINT_WINDOW_MS = 1000;
const BEYOND_HINTS = { forMs: HINT_WINDOW_MS + 200 };
const SHORT_GRACE_S = 1;
const ONE_DAY_S = 86_400;
const TWO_DAYS_MS = 2 * ONE_DAY_S * 1000;
/** A row of the script, which is not judged. */
const PROBE_ID = 0;
const cluster = { yaml: { max_hint_window: `${HINT_WINDOW_MS}ms` } };

const withinGrace: ServerScenario<'cassandra'> = {
  id: 'B1',
  title: 'a node that was away for longer than hints last catches up, and keeps what only it has',
  points: 25,
  nodes: 3,
  cluster,
  byHand: true,
  lookAt: 'what has each side missed, and who would ever tell it?',
  async run(drill) {
    const cast = castOf(drill);
    const [away, via] = cast;
    const shop = await Shop.open(drill, via, {
      replicas: 3,
      graceSeconds: { carts: ONE_DAY_S, orders: TEN_DAYS_S },
    });
    await shop.write(idsFrom(1, 6), { via, consistency: 'ALL', when: 'at first' });
    const awaySince = new Date().toISOString();
    drill.cluster.links.isolate(away.name);
    await noticeCut(drill, away);
    await shop.write(idsFrom(11, 2), {
      via,
      consistency: 'QUORUM',
      when: `just after ${away.name} was cut off`,
    });
    await noticeCut(drill, away, BEYOND_HINTS);
    const when = `when ${away.name} had been cut off for longer than the hint window`;
    await shop.write([4, ...idsFrom(21, 4)], { via, consistency: 'QUORUM', when });
    await shop.delete(idsFrom(1, 3), { via, consistency: 'QUORUM', when });
    await shop.write(idsFrom(31, 2), { via: away, consistency: 'ONE', when });
    await away.crash();
    drill.cluster.links.heal();
    drill.note(`${away.name} was cut off while both sides took writes, and has lost its power`);
    await handOver(drill, { task: 'return', node: away.name, awaySince });
    await expectMembers(drill, cast);
    await shop.expectStored(cast);
  },
};

/** Compacts until the tombstones are gone: then the newest of them no longer hides an ancient write. */
async function forgetDeletions(
  drill: RingDrill,
  nodes: readonly [Node, Node],
  table: string,
): Promise<void> {
  const change = (statement: string) => nodes[0].cql(statement, { consistency: 'QUORUM' });
  await surely(drill, 'a last deletion', () =>
    change(`DELETE FROM ${table} WHERE id = ${PROBE_ID}`),
  );
  // Cassandra counts whole seconds.
  await sleep((SHORT_GRACE_S + 1) * 1000);
  await surely(drill, `the tombstones of ${table} to be dropped`, async () => {
    await Promise.all(nodes.map((node) => node.compact(table)));
    await change(
      `INSERT INTO ${table} (id, item) VALUES (${PROBE_ID}, 'sample') USING TIMESTAMP 1`,
    );
    const stores = await Promise.all(nodes.map((node) => node.held<Order>(table)));
    return stores.every((rows) => rows.some(({ id }) => id === PROBE_ID));
  });
}

const beyondGrace: ServerScenario<'cassandra'> = {
  id: 'B2',
  title: 'a node that was away for longer than tombstones last brings no deleted row back',
  points: 25,
  nodes: 3,
  cluster,
  byHand: true,
  lookAt: 'what on its disk could the others no longer contradict?',
  async run(drill) {
    const cast = castOf(drill);
    const [away, via, late] = cast;
    const { links } = drill.cluster;
    const brief = drill.seed % 2 ? 'orders' : 'carts';
    const graceSeconds = { carts: ONE_DAY_S, orders: TEN_DAYS_S, [brief]: SHORT_GRACE_S };
    const shop = await Shop.open(drill, via, { replicas: 3, graceSeconds });
    await shop.write(idsFrom(1, 6), { via, consistency: 'ALL', when: 'at first' });
    links.isolate(late.name);
    await noticeCut(drill, late, BEYOND_HINTS);
    await shop.write(idsFrom(11, 3), {
      via,
      consistency: 'QUORUM',
      when: `while ${late.name} was cut off`,
    });
    // Then only the ticket tells this scenario from B1.
    const passesDays = brief === 'carts';
    const awaySince = new Date(Date.now() - (passesDays ? TWO_DAYS_MS : 0)).toISOString();
    await away.crash();
    links.heal();
    drill.note(`${late.name} was cut off for a while; then ${away.name} has lost its power`);
    await Promise.all([noticeCut(drill, away, BEYOND_HINTS), drill.cluster.settled([via, late])]);
    await shop.delete(idsFrom(1, 3), {
      via,
      consistency: 'QUORUM',
      when: `while ${away.name} was down`,
    });
    await forgetDeletions(drill, [via, late], `${KEYSPACE}.${brief}`);
    drill.note(`rows were deleted, and ${brief} has dropped its tombstones`);
    if (passesDays) {
      await shop.setGrace(via, brief, ONE_DAY_S);
      drill.note(`${away.name} has been away for two days; the grace of ${brief} is one day`);
    }
    await handOver(drill, { task: 'return', node: away.name, awaySince });
    await expectMembers(drill, cast);
    await shop.expectStored(cast);
  },
};

export default [withinGrace, beyondGrace];
