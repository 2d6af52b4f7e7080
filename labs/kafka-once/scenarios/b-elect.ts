/** Part B: the followers fall behind one after the other, and then the leader dies. */
import type { ServerScenario } from 'faultlab';
import { ORDERS, TOPIC } from '../contract.ts';
import {
  type Broker,
  Customers,
  demand,
  type KafkaDrill,
  makeTopic,
  readOrders,
  rotated,
  surely,
  THREE_BROKERS,
} from './common.ts';

const ORDERS_A_STEP = 4;
/** A repair may start three JVMs, one after the other. */
const REPAIR = { withinMs: 180_000 };
const SAFE = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };

/** What one disk has. */
interface Copy {
  readonly node: Broker;
  readonly orders: readonly string[];
}

async function outage(drill: KafkaDrill, fault: 'crash' | 'wipe') {
  const { cluster } = drill;
  const replicas = rotated(drill, drill.node('n1'), drill.node('n2'), drill.node('n3'));
  const [leader, second, third] = replicas;
  const [twist] = rotated(drill, 'none', 'the next in line is ahead', 'the one ahead is down');
  const [behind, ahead] = twist === 'the next in line is ahead' ? [third, second] : [second, third];
  await makeTopic(drill, [replicas.map(({ name }) => name)]);
  const customers = new Customers(drill, leader);
  const copyOn = async (node: Broker): Promise<Copy> => {
    await customers.order(ORDERS_A_STEP);
    const orders = customers.all;
    await surely(
      drill,
      `${node.name} to have all orders`,
      async () => (await node.client.logEnd(ORDERS)) === orders.length,
    );
    return { node, orders };
  };
  await copyOn(behind);
  cluster.links.cut(leader.name, behind.name);
  const ofFollower = await copyOn(ahead);
  cluster.links.cut(leader.name, ahead.name);
  const ofLeader = await copyOn(leader);
  drill.note(`${behind.name} has fallen behind, and later ${ahead.name}`);
  await leader[fault]();
  drill.note(`the leader ${leader.name} has lost its ${fault === 'wipe' ? 'disk' : 'power'}`);
  if (twist === 'the one ahead is down') {
    await ahead.crash();
    drill.note(`${ahead.name} has lost its power`);
  }
  cluster.links.heal();
  await surely(drill, 'all to hear that there is no leader', async () => {
    for (const node of [behind, ahead]) {
      if ((await node.isRunning()) && (await node.client.partitions(TOPIC))[0]?.leader)
        return false;
    }
    return true;
  });
  return { ofLeader, ofFollower };
}

async function expectRepaired(drill: KafkaDrill, best: Copy): Promise<void> {
  const { cluster } = drill;
  const whole = {
    ruleId: 'three-in-sync',
    rule: 'All three brokers run, and are replicas in sync (handout, The contract)',
    lookAt: 'what does the missing broker need before it can copy the log?',
  };
  for (const node of cluster.brokers)
    drill.expect(await node.isRunning(), { ...whole, evidence: `${node.name} is down` });
  const log = await readOrders(drill);
  const first = best.orders.find((order, offset) => log[offset] !== order);
  drill.expect(first === undefined, {
    ruleId: 'best-copy-lost',
    rule: 'Every order that a disk still had is in the log, at its offset (handout, The contract)',
    evidence: `${best.node.name} had ${best.orders.length} acknowledged orders; now the log has ${log.length}, and ${first} is the first that is gone`,
    lookAt: 'who became the leader, and what does a follower do whose log is longer?',
  });
  await demand(
    drill,
    whole,
    async () => (await cluster.stateOf(ORDERS))?.inSync.length === cluster.brokers.length,
  );
  await expectSafe(drill);
}

async function expectSafe(drill: KafkaDrill): Promise<void> {
  // A broker hears of changes in their order: once it serves a new topic, it knows all that the repair has set.
  await makeTopic(drill, [['n1']], 'probe');
  const settings = await surely(drill, 'the settings of the topic', () =>
    drill.node('n1').client.settings(TOPIC),
  );
  for (const [name, wanted] of Object.entries(SAFE)) {
    drill.expect(settings[name] === wanted, {
      ruleId: 'safe-next-time',
      rule: 'The next loss of a broker costs no acknowledged order, and stops nothing (handout, The contract)',
      evidence: `${name} of ${TOPIC} is ${settings[name]}`,
      lookAt: 'with these settings, what would the same outage do tomorrow?',
    });
  }
}

const onlyDown: ServerScenario<'kafka'> = {
  id: 'B1',
  title: 'the last replica in sync is down, and no order is lost',
  points: 10,
  ...THREE_BROKERS,
  byHand: true,
  lookAt: 'why does Kafka elect none of the brokers that run?',
  async run(drill) {
    const { ofLeader } = await outage(drill, 'crash');
    await drill.repair(REPAIR);
    await expectRepaired(drill, ofLeader);
  },
};

const gone: ServerScenario<'kafka'> = {
  id: 'B2',
  title: 'the last replica in sync is gone, and the longest copy is kept',
  points: 20,
  ...THREE_BROKERS,
  byHand: true,
  lookAt: 'whom would Kafka elect, and whom would you?',
  async run(drill) {
    const { ofLeader, ofFollower } = await outage(drill, 'wipe');
    await drill.repair(REPAIR);
    await expectRepaired(drill, ofFollower);
    const all = ofLeader.orders.length;
    drill.reportMetric(
      `${all - ofFollower.orders.length} of ${all} acknowledged orders were only on the lost disk`,
    );
  },
};

export default [onlyDown, gone];
