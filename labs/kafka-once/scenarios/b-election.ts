/** Part B: the followers fall behind one after the other, and then the leader dies. */

import type { ServerScenario } from 'faultlab';
import { isDown } from '../../kit/incidents.ts';
import { clauses } from '../checks/clauses.ts';
import { expectLastingSettings } from '../checks/next-day.ts';
import {
  type Broker,
  createNoAnswerError,
  createTopic,
  expectEventually,
  type KafkaContext,
  readOrders,
  retryStep,
  rotateBySeed,
  ScenarioProducer,
  THREE_BROKERS,
} from '../checks/steps.ts';
import { ORDERS, TOPIC } from '../contract.ts';

/**
 * With six orders per step, the longer log's end offset sorts first if offsets are compared as
 * strings.
 */
const ordersPerStep = ({ seed }: KafkaContext) => (seed % 2 === 1 ? 4 : 6);
/** A repair may start three JVMs, one after the other. */
const REPAIR_TIMEOUT = { withinMs: 180_000 };

/** The orders on the disk of one broker. */
interface ReplicaLog {
  readonly node: Broker;
  readonly orders: readonly string[];
}

const readSettings = (ctx: KafkaContext) =>
  retryStep(ctx, 'the settings of the topic', () => ctx.node('n1').client.settings(TOPIC));

async function injectOutage(ctx: KafkaContext, fault: 'crash' | 'wipe') {
  const { cluster } = ctx;
  const [n1, n2, n3] = [ctx.node('n1'), ctx.node('n2'), ctx.node('n3')];
  // The followers are sorted by name. The seed decides which of the two has the longer log.
  const [replicas] = rotateBySeed<[Broker, Broker, Broker]>(
    ctx,
    [n1, n2, n3],
    [n2, n1, n3],
    [n3, n1, n2],
  );
  const [leader, second, third] = replicas;
  const [{ isNextAhead, isAheadDown }] = rotateBySeed(
    ctx,
    { isNextAhead: false, isAheadDown: false },
    { isNextAhead: true, isAheadDown: true },
    { isNextAhead: false, isAheadDown: true },
  );
  const [behind, ahead] = isNextAhead ? [third, second] : [second, third];
  await createTopic(ctx, [replicas.map(({ name }) => name)]);
  ctx.plant(
    `${TOPIC} has min.insync.replicas=1, so its leader acknowledges orders that only it has`,
    async () => (await readSettings(ctx))['min.insync.replicas'] === '1',
  );
  const producer = new ScenarioProducer(ctx, leader);
  const writeAndReplicateTo = async (node: Broker): Promise<ReplicaLog> => {
    await producer.produce(ordersPerStep(ctx));
    const orders = producer.orders;
    await retryStep(
      ctx,
      `${node.name} to have all orders`,
      async () => (await node.client.logEnd(ORDERS)) === orders.length,
    );
    return { node, orders };
  };
  await writeAndReplicateTo(behind);
  cluster.links.cut(leader.name, behind.name);
  const followerLog = await writeAndReplicateTo(ahead);
  cluster.links.cut(leader.name, ahead.name);
  const leaderLog = await writeAndReplicateTo(leader);
  ctx.plant(`${behind.name} has fallen behind, and later ${ahead.name}, so neither is in sync`);
  await leader[fault]();
  ctx.plant(
    `the leader ${leader.name} has ${fault === 'wipe' ? 'lost its disk' : 'crashed'}, and Kafka elects no replica that is not in sync`,
    isDown(leader),
  );
  if (isAheadDown) {
    await ahead.crash();
    ctx.plant(`${ahead.name} has crashed`, isDown(ahead));
  }
  cluster.links.heal();
  await retryStep(ctx, 'all to hear that there is no leader', async () => {
    for (const node of [behind, ahead]) {
      if ((await node.isRunning()) && (await node.client.partitions(TOPIC))[0]?.leader)
        return false;
    }
    return true;
  });
  return { leaderLog, followerLog };
}

/**
 * Loses the first request of each kind. `logEnd` fails only on the broker with the longest log, so
 * that a runbook which passes over that broker elects the wrong one.
 */
function dropFirstRequests(ctx: KafkaContext, longestLog: ReplicaLog): void {
  const remaining = new Set(['partitions', 'logEnd', 'reassign', 'electUnclean', 'configure']);
  ctx.intercept(async ({ node, op }, perform) => {
    const isExempt = op === 'logEnd' && node !== longestLog.node.name;
    if (isExempt || !remaining.delete(op)) return perform();
    ctx.note(`the first ${op} request to ${node} is lost`);
    throw createNoAnswerError(node);
  });
}

/** The election succeeds, so a retry is refused with `ELECTION_NOT_NEEDED`. */
function dropElectionReply(ctx: KafkaContext): void {
  ctx.intercept(async ({ node, op }, perform) => {
    const reply = await perform();
    if (op !== 'electUnclean') return reply;
    ctx.intercept(undefined);
    ctx.note('the election succeeds, and the answer is lost');
    throw createNoAnswerError(node);
  });
}

async function expectRepaired(ctx: KafkaContext, longestLog: ReplicaLog): Promise<void> {
  const { cluster } = ctx;
  for (const node of cluster.brokers)
    ctx.check(await node.isRunning(), clauses.threeInSync, `${node.name} is down`);
  const log = await readOrders(ctx);
  const firstLost = longestLog.orders.find((order, offset) => log[offset] !== order);
  const evidence = `${longestLog.node.name} had ${longestLog.orders.length} acknowledged orders; now the log has ${log.length}, and ${firstLost} is the first that is gone`;
  ctx.check(firstLost === undefined, clauses.bestCopyLost, evidence);
  await expectEventually(
    ctx,
    clauses.threeInSync,
    async () => (await cluster.stateOf(ORDERS))?.inSync.length === cluster.brokers.length,
  );
  await expectSafeSettings(ctx);
}

async function expectSafeSettings(ctx: KafkaContext): Promise<void> {
  // A broker applies metadata changes in order, so once it serves a new topic, it knows every
  // setting that the repair has changed.
  await createTopic(ctx, [['n1']], 'probe');
  const settings = await readSettings(ctx);
  const evidence = `min.insync.replicas of ${TOPIC} is ${settings['min.insync.replicas']}`;
  ctx.check(settings['min.insync.replicas'] === '2', clauses.safeNextTime, evidence, {
    hint: 'with this setting, what would the same outage do tomorrow?',
  });
  expectLastingSettings(ctx, settings);
}

const leaderDown: ServerScenario<'kafka'> = {
  id: 'B1',
  title: 'the last replica in sync is down, and no order is lost',
  points: 10,
  ...THREE_BROKERS,
  byHand: true,
  incident: {
    symptom: 'Producers of orders get errors, and consumers get nothing new.',
    rules: 'No setting of the topic is left less safe than it was.',
  },
  hint: 'why does Kafka elect none of the brokers that run?',
  async run(ctx) {
    const { leaderLog } = await injectOutage(ctx, 'crash');
    if (ctx.seed % 3 === 0) dropFirstRequests(ctx, leaderLog);
    await ctx.repair(REPAIR_TIMEOUT);
    await expectRepaired(ctx, leaderLog);
  },
};

const leaderLost: ServerScenario<'kafka'> = {
  id: 'B2',
  title: 'the last replica in sync is gone, and the longest copy is kept',
  points: 20,
  ...THREE_BROKERS,
  byHand: true,
  incident: {
    symptom: 'Producers of orders get errors, and consumers get nothing new.',
    rules: 'No setting of the topic is left less safe than it was.',
  },
  hint: 'whom would Kafka elect, and whom would you?',
  async run(ctx) {
    const { leaderLog, followerLog } = await injectOutage(ctx, 'wipe');
    if (ctx.seed % 3 === 0) dropFirstRequests(ctx, followerLog);
    if (ctx.seed % 3 === 1) dropElectionReply(ctx);
    await ctx.repair(REPAIR_TIMEOUT);
    await expectRepaired(ctx, followerLog);
    const all = leaderLog.orders.length;
    ctx.reportMetric(
      `${all - followerLog.orders.length} of ${all} acknowledged orders were only on the lost disk`,
    );
  },
};

export default [leaderDown, leaderLost];
