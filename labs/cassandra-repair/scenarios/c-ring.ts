/** Part C: ranges change their owner. Each row has one replica, so no other copy hides a mistake. */
import type { ServerScenario } from 'faultlab';
import { castOf, expectMembers, handOver, nameBySeed } from './ring.ts';
import { idsFrom, Shop, TEN_DAYS_S } from './shop.ts';

/** Enough for some in every range. */
const ROWS = 30;

const takesOver: ServerScenario<'cassandra'> = {
  id: 'C1',
  title: 'a new node joins, an old one leaves, and each row is with its owner only',
  points: 25,
  nodes: 3,
  cluster: (seed) => ({ spare: nameBySeed(seed) }),
  byHand: true,
  mostlyWaits: true,
  lookAt: 'from whom does each new owner get its rows, and what becomes of the old copies?',
  async run(drill) {
    const [newcomer, leaver, stayer] = castOf(drill);
    // It has three by default, and Cassandra lets no node go that a keyspace needs.
    await drill.cluster.changeSchema(
      "ALTER KEYSPACE system_distributed WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
    );
    const shop = await Shop.open(drill, stayer, {
      replicas: 1,
      graceSeconds: { orders: TEN_DAYS_S },
    });
    await shop.write(idsFrom(1, ROWS), {
      via: stayer,
      consistency: 'ALL',
      when: 'before the ring changed',
    });
    if (drill.seed % 3 === 2) newcomer.configure({ auto_bootstrap: 'false' });
    drill.note(
      `${leaver.name} is to leave; ${newcomer.name} is new, with settings that a colleague has copied`,
    );
    await handOver(drill, { task: 'retire', node: leaver.name, newcomer: newcomer.name });
    await expectMembers(drill, [stayer, newcomer]);
    await shop.expectStored([stayer, newcomer]);
  },
};

export default [takesOver];
