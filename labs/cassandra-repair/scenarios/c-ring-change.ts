/**
 * Part C: ranges change their owner. Each row has one replica, so no other copy hides a mistake.
 */
import type { ServerScenario } from 'faultlab';
import { expectMembers, nameBySeed, repairWithTicket, rolesOf } from '../checks/ring.ts';
import { idsFrom, Shop, TEN_DAYS_S } from '../checks/shop.ts';

/** Enough rows to put some into every token range. */
const ROWS = 30;

const replacement: ServerScenario<'cassandra'> = {
  id: 'C1',
  title: 'a new node joins, an old one leaves, and each row is with its owner only',
  points: 25,
  nodes: 3,
  cluster: (seed) => ({ spare: nameBySeed(seed) }),
  byHand: true,
  mostlyWaits: true,
  lookAt: 'from whom does each new owner get its rows, and what becomes of the old copies?',
  async run(drill) {
    const [newcomer, leaving, staying] = rolesOf(drill);
    // This keyspace has three replicas by default, and Cassandra refuses to decommission a node
    // that a keyspace needs.
    await drill.cluster.changeSchema(
      "ALTER KEYSPACE system_distributed WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
    );
    const shop = await Shop.open(drill, staying, {
      replicas: 1,
      graceSeconds: { orders: TEN_DAYS_S },
    });
    await shop.write(idsFrom(1, ROWS), {
      via: staying,
      consistency: 'ALL',
      when: 'before the ring changed',
    });
    if (drill.seed % 3 === 2) newcomer.configure({ auto_bootstrap: 'false' });
    drill.note(
      `${leaving.name} is to leave; ${newcomer.name} is new, with settings that a colleague has copied`,
    );
    await repairWithTicket(drill, { task: 'retire', node: leaving.name, newcomer: newcomer.name });
    await expectMembers(drill, [staying, newcomer]);
    await shop.expectStored([staying, newcomer]);
  },
};

export default [replacement];
