/** Part B: the followers fall behind one after the other, and then the leader dies. */
import type { ServerScenario } from 'faultlab';
import {
  type Broker,
  createTopic,
  expectEventually,
  type KafkaDrill,
  readOrders,
  retryStep,
  rotated,
  ScenarioProducer,
  THREE_BROKERS,
} from '../checks/steps.ts';
import { ORDERS, TOPIC } from '../contract.ts';

/** With six, the longer log's end offset sorts first if offsets are compared as strings. */
const ordersPerStep = ({ seed }: KafkaDrill) => (seed % 2 === 1 ? 4 : 6);
/** A repair may start three JVMs, one after the other. */
const REPAIR = { withinMs: 180_000 };
const SAFE_SETTINGS = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };

/** The orders on the disk of one broker. */
interface ReplicaLog {
  readonly node: Broker;
  readonly orders: readonly string[];
}

async function injectOutage(drill: KafkaDrill, fault: 'crash' | 'wipe') {
  const { cluster } = drill;
  const replicas = rotated(drill, drill.node('n1'), drill.node('n2'), drill.node('n3'));
  const [leader, second, third] = replicas;
  const [{ isNextAhead, isAheadDown }] = rotated(
    drill,
    { isNextAhead: false, isAheadDown: false },
    { isNextAhead: true, isAheadDown: true },
    { isNextAhead: false, isAheadDown: true },
  );
  const [behind, ahead] = isNextAhead ? [third, second] : [second, third];
  await createTopic(drill, [replicas.map(({ name }) => name)]);
  const producer = new ScenarioProducer(drill, leader);
  const writeAndReplicateTo = async (node: Broker): Promise<ReplicaLog> => {
    await producer.produce(ordersPerStep(drill));
    const orders = producer.all;
    await retryStep(
      drill,
      `${node.name} to have all orders`,
      async () => (await node.client.logEnd(ORDERS)) === orders.length,
    );
    return { node, orders };
  };
  await writeAndReplicateTo(behind);
  cluster.links.cut(leader.name, behind.name);
  const followerCopy = await writeAndReplicateTo(ahead);
  cluster.links.cut(leader.name, ahead.name);
  const leaderCopy = await writeAndReplicateTo(leader);
  drill.note(`${behind.name} has fallen behind, and later ${ahead.name}`);
  await leader[fault]();
  drill.note(`the leader ${leader.name} has lost its ${fault === 'wipe' ? 'disk' : 'power'}`);
  if (isAheadDown) {
    await ahead.crash();
    drill.note(`${ahead.name} has lost its power`);
  }
  cluster.links.heal();
  await retryStep(drill, 'all to hear that there is no leader', async () => {
    for (const node of [behind, ahead]) {
      if ((await node.isRunning()) && (await node.client.partitions(TOPIC))[0]?.leader)
        return false;
    }
    return true;
  });
  return { leaderCopy, followerCopy };
}

async function expectRepaired(drill: KafkaDrill, best: ReplicaLog): Promise<void> {
  const { cluster } = drill;
  const inSyncRule = {
    ruleId: 'three-in-sync',
    rule: 'All three brokers run, and are replicas in sync (handout, The contract)',
    lookAt: 'what does the missing broker need before it can copy the log?',
  };
  for (const node of cluster.brokers)
    drill.expect(await node.isRunning(), { ...inSyncRule, evidence: `${node.name} is down` });
  const log = await readOrders(drill);
  const firstLost = best.orders.find((order, offset) => log[offset] !== order);
  drill.expect(firstLost === undefined, {
    ruleId: 'best-copy-lost',
    rule: 'Every order that a disk still had is in the log, at its offset (handout, The contract)',
    evidence: `${best.node.name} had ${best.orders.length} acknowledged orders; now the log has ${log.length}, and ${firstLost} is the first that is gone`,
    lookAt: 'who became the leader, and what does a follower do whose log is longer?',
  });
  await expectEventually(
    drill,
    inSyncRule,
    async () => (await cluster.stateOf(ORDERS))?.inSync.length === cluster.brokers.length,
  );
  await expectSafe(drill);
}

async function expectSafe(drill: KafkaDrill): Promise<void> {
  // A broker applies metadata changes in order, so once it serves a new topic, it knows every
  // setting that the repair has changed.
  await createTopic(drill, [['n1']], 'probe');
  const settings = await retryStep(drill, 'the settings of the topic', () =>
    drill.node('n1').client.settings(TOPIC),
  );
  for (const [name, wanted] of Object.entries(SAFE_SETTINGS)) {
    drill.expect(settings[name] === wanted, {
      ruleId: 'safe-next-time',
      rule: 'The next loss of a broker costs no acknowledged order, and stops nothing (handout, The contract)',
      evidence: `${name} of ${TOPIC} is ${settings[name]}`,
      lookAt: 'with these settings, what would the same outage do tomorrow?',
    });
  }
}

const leaderDown: ServerScenario<'kafka'> = {
  id: 'B1',
  title: 'the last replica in sync is down, and no order is lost',
  points: 10,
  ...THREE_BROKERS,
  byHand: true,
  lookAt: 'why does Kafka elect none of the brokers that run?',
  async run(drill) {
    const { leaderCopy } = await injectOutage(drill, 'crash');
    await drill.repair(REPAIR);
    await expectRepaired(drill, leaderCopy);
  },
};

const leaderLost: ServerScenario<'kafka'> = {
  id: 'B2',
  title: 'the last replica in sync is gone, and the longest copy is kept',
  points: 20,
  ...THREE_BROKERS,
  byHand: true,
  lookAt: 'whom would Kafka elect, and whom would you?',
  async run(drill) {
    const { leaderCopy, followerCopy } = await injectOutage(drill, 'wipe');
    await drill.repair(REPAIR);
    await expectRepaired(drill, followerCopy);
    const all = leaderCopy.orders.length;
    drill.reportMetric(
      `${all - followerCopy.orders.length} of ${all} acknowledged orders were only on the lost disk`,
    );
  },
};

export default [leaderDown, leaderLost];
