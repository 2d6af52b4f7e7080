/** Part A: faults are injected at an exact request of the producer. */
import type { KafkaError, ServerScenario } from 'faultlab';
import { clauses } from '../checks/clauses.ts';
import { describePartition } from '../checks/format.ts';
import { expectLastingSettings } from '../checks/next-day.ts';
import {
  type Broker,
  createKafkaError,
  createNoAnswerError,
  createTopic,
  type Interceptor,
  type KafkaContext,
  LONG_TIMEOUT,
  readOrders,
  rejectFirstRequests,
  restrictToClient,
  retryStep,
  rotateBySeed,
  THREE_BROKERS,
} from '../checks/steps.ts';
import { ORDERS, TOPIC } from '../contract.ts';

/**
 * The fault is injected after this long at the latest, in case the producer sees the problem and
 * waits without sending.
 */
const FAULT_DEADLINE_MS = 25_000;

/** Calls the submission's `publish`, one order at a time, and checks the log. */
class Publisher {
  readonly #acknowledged: string[] = [];
  readonly #ctx: KafkaContext;
  #call: Promise<void> = Promise.resolve();
  isBusy = false;

  constructor(ctx: KafkaContext) {
    this.#ctx = ctx;
  }

  begin(): void {
    const order = `order-${this.#acknowledged.length + 1}`;
    this.isBusy = true;
    this.#call = this.#ctx.call('publish', [order], { withinMs: 600_000 }).then(() => {
      this.#acknowledged.push(order);
      this.#ctx.note(`${order} is confirmed`);
    });
    void Promise.allSettled([this.#call]).then(() => {
      this.isBusy = false;
    });
  }

  /** Waits until the call has ended, or `hasProgressed` holds. */
  async expectProgress(hasProgressed = () => false): Promise<void> {
    const ctx = this.#ctx;
    const evidence = async () => `publish has not returned; ${await describePartition(ctx)}`;
    await ctx.eventually(
      async () => !this.isBusy || hasProgressed(),
      clauses.publishStuck,
      evidence,
      LONG_TIMEOUT,
    );
  }

  /** Waits for the call, and compares the log with the acknowledged orders. */
  async finish(): Promise<void> {
    await this.expectProgress();
    await this.#call;
    await this.verifyLog();
  }

  async publish(): Promise<void> {
    this.begin();
    await this.finish();
  }

  async verifyLog(): Promise<void> {
    const log = await readOrders(this.#ctx);
    const logContents = `the log has ${log.join(', ') || 'nothing'}`;
    const lost = this.#acknowledged.find((order) => !log.includes(order));
    const evidence = `${lost} was confirmed, and ${logContents}`;
    this.#ctx.check(lost === undefined, clauses.confirmedLost, evidence);
    this.#ctx.check(log.join() === this.#acknowledged.join(), clauses.writtenTwice, logContents);
  }
}

interface Outage {
  readonly inject: (ctx: KafkaContext, leader: Broker) => void;
  /** The leader dies once it has sent a matching answer, or `publish` has returned. */
  readonly crashOnReply: RegExp;
  /** How many matching answers it survives first. @default 0 */
  readonly repliesBeforeCrash?: number;
  /** The dead leader's machine is off, so requests go unanswered instead of being refused. */
  readonly isUnresponsive?: boolean;
}

/** Cuts all links between brokers, so that the leader is alone whichever broker it is. */
function partitionBrokers({ cluster: { brokers, links } }: KafkaContext): void {
  for (const a of brokers) for (const b of brokers) if (a !== b) links.cut(a.name, b.name);
}

const ISR_SHRINKS_TO_LEADER: Outage = {
  inject(ctx, leader) {
    partitionBrokers(ctx);
    ctx.note(`the leader ${leader.name} is cut from the other brokers`);
  },
  crashOnReply: /^NOT_ENOUGH_REPLICAS/,
  // Refusals tempt a producer to ask for fewer acknowledgements.
  repliesBeforeCrash: 4,
};

const LEADER_ISOLATED: Outage = {
  inject(ctx, leader) {
    partitionBrokers(ctx);
    ctx.cluster.links.isolate(leader.name);
    ctx.note(`the leader ${leader.name} is cut from the other brokers and the controller`);
  },
  crashOnReply: /^(REQUEST_TIMED_OUT|NOT_ENOUGH_REPLICAS)/,
};

const LOST_REPLY: Outage = { inject() {}, crashOnReply: /^OK$/, isUnresponsive: true };

/** Begins a call, and resolves to the broker that has lost its disk meanwhile. */
async function wipeLeaderDuringPublish(
  ctx: KafkaContext,
  publisher: Publisher,
  { inject, crashOnReply, repliesBeforeCrash = 0, isUnresponsive }: Outage,
): Promise<Broker> {
  let victim = await retryStep(ctx, 'all replicas to be in sync', async () => {
    const state = await ctx.cluster.stateOf(ORDERS);
    return state?.inSync.length === state?.replicas.length && ctx.cluster.leaderOf(ORDERS);
  });
  let matchingReplies = 0;
  let wiping: Promise<void> | undefined;
  const wipeOnce = () => {
    wiping ??= victim.wipe().then(() => ctx.note(`${victim.name} has lost its disk`));
    return wiping;
  };
  restrictToClient(ctx, {
    async produce({ node }, perform) {
      if (wiping && isUnresponsive && node === victim.name) throw createNoAnswerError(node);
      const answer = perform();
      const code = await answer.then(
        () => 'OK',
        (error: KafkaError) => error.code,
      );
      if (wiping) return answer;
      if (code === 'OK') victim = ctx.node(node);
      else ctx.note(`${node} answers ${code}`);
      if (!crashOnReply.test(code) || matchingReplies++ < repliesBeforeCrash) return answer;
      await wipeOnce();
      return code === 'OK' ? Promise.reject(createNoAnswerError(node)) : answer;
    },
  });
  inject(ctx, victim);
  publisher.begin();
  const deadlineMs = ctx.nowMs + FAULT_DEADLINE_MS;
  await retryStep(
    ctx,
    'the moment to strike',
    async () => wiping !== undefined || !publisher.isBusy || ctx.nowMs > deadlineMs,
  );
  await wipeOnce();
  ctx.cluster.links.heal();
  return victim;
}

/**
 * Waits for a new leader. If Kafka elects none, the scenario forces an unclean election, as an
 * operator would have to.
 */
async function waitForNewLeader(ctx: KafkaContext, lost: Broker): Promise<void> {
  await retryStep(ctx, `${lost.name} to have a successor`, async () => {
    const state = await ctx.cluster.stateOf(ORDERS);
    if (state === undefined) return false;
    const survivor = state.replicas.find((name) => name !== lost.name);
    if (survivor === undefined)
      ctx.violate(clauses.confirmedLost, `${lost.name} had the only copy of ${TOPIC}-0`);
    if (state.leader) return state.leader !== lost.name;
    if ([...state.inSync, ...state.eligible].some((name) => name !== lost.name)) return false;
    ctx.note('no survivor was in sync: an operator elects one all the same');
    await ctx.node(survivor).client.electUnclean(ORDERS);
    return false;
  });
}

/**
 * Decides where the replicas go if the submission leaves that to Kafka, which would choose at
 * random. Every broker is then the victim for some seed, which catches a client that always
 * contacts the same one.
 */
function placeLeaderBySeed(ctx: KafkaContext): Interceptor {
  return ({ node, op, args }, perform) => {
    const [topic, options = {}] = args as Parameters<Broker['client']['createTopic']>;
    if (op !== 'createTopic' || topic !== TOPIC || options.replicas) return perform();
    const { replicationFactor, partitions = 1, settings = {} } = options;
    if (replicationFactor !== 3 || partitions !== 1) return perform();
    const replicas = [rotateBySeed(ctx, 'n1', 'n2', 'n3')];
    return ctx.node(node).client.createTopic(topic, { replicas, settings });
  };
}

/**
 * Calls `createOrders`. With an even seed, the answer that confirms the new topic is lost, and with
 * every third seed the first request for it. The first `configure` is always lost.
 */
async function createOrders(ctx: KafkaContext): Promise<void> {
  const placeLeader = placeLeaderBySeed(ctx);
  let losesAnswer = ctx.seed % 2 === 0;
  const requestsToLose = new Set(ctx.seed % 3 === 0 ? ['createTopic', 'configure'] : ['configure']);
  ctx.intercept(async (request, perform) => {
    if (requestsToLose.delete(request.op)) {
      ctx.note(`the first ${request.op} request is lost`);
      throw createNoAnswerError(request.node);
    }
    const answer = await placeLeader(request, perform);
    if (request.op !== 'createTopic' || !losesAnswer) return answer;
    losesAnswer = false;
    ctx.note('the topic is made, and the answer is lost');
    throw createNoAnswerError(request.node);
  });
  await ctx.call('createOrders');
  // If there is no topic, the first order shows that.
  const { client } = ctx.node('n1');
  expectLastingSettings(ctx, await client.settings(TOPIC).catch(() => ({})));
}

/**
 * Catches a submission that places the replicas itself and always gets its metadata from the same
 * follower.
 */
async function publishWithoutFollower(ctx: KafkaContext, publisher: Publisher): Promise<void> {
  const leader = await retryStep(ctx, 'a leader', () => ctx.cluster.leaderOf(ORDERS));
  const follower = rotateBySeed(ctx, 'n1', 'n2', 'n3').find((name) => name !== leader.name);
  const refuse: Interceptor = async ({ node }, perform) => {
    if (node === follower) throw createKafkaError(node, 'UNREACHABLE', 'connection refused');
    return perform();
  };
  ctx.note(`during one order, ${follower} gives the producer no metadata and no id`);
  restrictToClient(ctx, { partitions: refuse, newProducerId: refuse });
  await publisher.publish();
}

const lostLeader: ServerScenario<'kafka'> = {
  id: 'A1',
  title: 'a confirmed order outlives its leader, and two brokers go on',
  points: 20,
  ...THREE_BROKERS,
  hint: 'who is "all" when the followers have fallen behind?',
  async run(ctx) {
    await createOrders(ctx);
    const publisher = new Publisher(ctx);
    await publisher.verifyLog();
    await publishWithoutFollower(ctx, publisher);
    // Seed 2 checks min.insync.replicas of a topic whose creation got no answer.
    const [outage] = rotateBySeed(ctx, LEADER_ISOLATED, ISR_SHRINKS_TO_LEADER, LOST_REPLY);
    await waitForNewLeader(ctx, await wipeLeaderDuringPublish(ctx, publisher, outage));
    await publisher.finish();
    await publisher.publish();
  },
};

/** When a request reaches the broker. The producer gets the same error each time. */
type Arrival = 'at once' | 'never' | 'after publish has returned';

async function publishUnanswered(
  ctx: KafkaContext,
  publisher: Publisher,
  arrival: Arrival,
): Promise<void> {
  let deliver: (() => Promise<unknown>) | undefined;
  restrictToClient(ctx, {
    async produce({ node }, perform) {
      restrictToClient(ctx);
      deliver = () => perform().catch(() => {});
      if (arrival === 'at once') await deliver();
      ctx.note(`a request gets no answer; it arrives ${arrival}`);
      throw createNoAnswerError(node);
    },
  });
  await publisher.publish();
  if (arrival === 'after publish has returned') await deliver?.();
  await publisher.verifyLog();
}

/** A timeout that the broker itself reports does not mean that the record was rejected. */
async function publishTimedOut(ctx: KafkaContext, publisher: Publisher): Promise<void> {
  restrictToClient(ctx, {
    async produce({ node }, perform) {
      await perform();
      restrictToClient(ctx);
      ctx.note(`${node} appends a record, and answers REQUEST_TIMED_OUT`);
      throw createKafkaError(node, 'REQUEST_TIMED_OUT', 'The request timed out.');
    },
  });
  await publisher.publish();
}

/** The log ends up as if the leader alone had appended the record, and its successor lacked it. */
async function publishUnreplicated(ctx: KafkaContext, publisher: Publisher): Promise<void> {
  const code = 'NOT_ENOUGH_REPLICAS_AFTER_APPEND';
  restrictToClient(ctx, {
    async produce({ node }) {
      restrictToClient(ctx);
      ctx.note(`${node} answers ${code}, and the record is lost, as after a change of leader`);
      throw createKafkaError(node, code, 'too few replicas have the record');
    },
  });
  await publisher.publish();
}

/**
 * The errors of one order's attempts. Some of these codes, and so many failures in a row, tempt a
 * producer to start over.
 */
const CONSECUTIVE_ERRORS = [
  'NO_ANSWER',
  'UNREACHABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'NO_ANSWER',
  'NO_ANSWER',
];

/** The first attempt is appended and gets no answer, and several more are refused. */
async function publishAfterManyErrors(ctx: KafkaContext, publisher: Publisher): Promise<void> {
  const codes = [...CONSECUTIVE_ERRORS];
  restrictToClient(ctx, {
    async produce({ node }, perform) {
      if (codes.length === CONSECUTIVE_ERRORS.length) await perform();
      const code = codes.shift();
      if (code === undefined) return perform();
      ctx.note(`an attempt ends with ${code}; the first one was appended`);
      throw createKafkaError(node, code, 'the request has failed');
    },
  });
  publisher.begin();
  // The time limit begins anew with each error, as a producer may back off.
  for (let remaining = codes.length; remaining > 0; remaining--)
    await publisher.expectProgress(() => codes.length < remaining);
  await publisher.finish();
}

const lostReplies: ServerScenario<'kafka'> = {
  id: 'A2',
  title: 'an order is written once, though requests and answers are lost or late',
  points: 15,
  nodes: 1,
  hint: 'what is the same in a request and in its repetition?',
  async run(ctx) {
    await createTopic(ctx, [['n1']]);
    const publisher = new Publisher(ctx);
    restrictToClient(ctx, rejectFirstRequests(ctx, ['partitions', 'newProducerId']));
    await publisher.publish();
    for (const arrival of rotateBySeed<Arrival>(
      ctx,
      'at once',
      'never',
      'after publish has returned',
    )) {
      await publishUnanswered(ctx, publisher, arrival);
      await publisher.publish();
    }
    await publishTimedOut(ctx, publisher);
    await publishUnreplicated(ctx, publisher);
    await publishAfterManyErrors(ctx, publisher);
    await publisher.publish();
  },
};

export default [lostLeader, lostReplies];
