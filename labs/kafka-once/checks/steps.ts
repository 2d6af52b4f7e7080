/**
 * Steps that all parts share: retries that outlast a leader change, and the scenario's own
 * producer.
 */
import { KafkaError, type Rule, type ScenarioContext, type ServerOf, sleep } from 'faultlab';
import { ORDERS, TOPIC } from '../contract.ts';
import { clauses } from './clauses.ts';
import { describePartition } from './format.ts';

export type KafkaContext = ScenarioContext<'kafka'>;
export type Broker = ServerOf<'kafka'>;
export type Interceptor = NonNullable<Parameters<KafkaContext['intercept']>[0]>;

/** n4 is a dedicated controller, and is exempt from faults. */
export const THREE_BROKERS = { nodes: 4, cluster: { hasDedicatedController: true } };

export const LONG_TIMEOUT = { withinMs: 30_000 };
const RETRY_DELAY_MS = 100;

/** Rotates the items by the seed: seeds 1, 2 and 3 begin with the first, second and third. */
export function rotateBySeed<T>({ seed }: KafkaContext, ...items: [T, T, T]): [T, T, T] {
  return items.map((_, i) => items.at((seed - 1 + i) % items.length)) as [T, T, T];
}

/** An error that the scenario returns instead of a broker's answer. */
export const createKafkaError = (node: string, code: string, message: string) =>
  new KafkaError({ code, message: `${node}: ${code}: ${message}` });

export const createNoAnswerError = (node: string) =>
  createKafkaError(node, 'NO_ANSWER', 'the connection broke');

/** Repeated attempts at a step. An attempt fails if it returns false or throws a `KafkaError`. */
class Retrier<T> {
  result: T | false = false;
  lastError = 'not yet';
  readonly #step: () => Promise<T | false>;

  constructor(step: () => Promise<T | false>) {
    this.#step = step;
  }

  readonly next = async (): Promise<boolean> => {
    this.result = await this.#step().catch((error) => {
      if (!(error instanceof KafkaError)) throw error;
      this.lastError = error.message;
      return false as const;
    });
    if (this.result === false) await sleep(RETRY_DELAY_MS);
    return this.result !== false;
  };
}

/** Retries a step of the scenario. The run is undecided if it never succeeds. */
export async function retryStep<T>(
  ctx: KafkaContext,
  description: string,
  step: () => Promise<T | false>,
): Promise<T> {
  const attempts = new Retrier(step);
  await ctx.assume(description, attempts.next, { ...LONG_TIMEOUT, seen: () => attempts.lastError });
  return attempts.result as T;
}

/** Retries a check of the partition. The run fails if it never succeeds. */
export async function expectEventually<T>(
  ctx: KafkaContext,
  clause: Rule,
  step: () => Promise<T | false>,
): Promise<T> {
  const attempts = new Retrier(step);
  await ctx.eventually(attempts.next, clause, () => describePartition(ctx), LONG_TIMEOUT);
  return attempts.result as T;
}

/** The orders that a consumer reads, once the leader's whole log is committed. */
export function readOrders(ctx: KafkaContext): Promise<string[]> {
  return expectEventually(ctx, clauses.ordersReadable, async () => {
    const end = await (await ctx.cluster.leaderOf(ORDERS)).client.logEnd(ORDERS);
    const records = await ctx.cluster.read(ORDERS);
    return records.length >= end && records.map(({ value }) => value);
  });
}

export async function createTopic(
  ctx: KafkaContext,
  replicas: readonly (readonly string[])[],
  topic = TOPIC,
): Promise<void> {
  const { client } = ctx.node('n1');
  await retryStep(ctx, `the topic ${topic} to be made`, async () => {
    if (!(await client.topics()).includes(topic)) await client.createTopic(topic, { replicas });
    return ctx.cluster.read({ topic, partition: 0 });
  });
}

/** The scenario's own producer. It writes each order exactly once. */
export class ScenarioProducer {
  /**
   * The orders of each partition. An order is added before it is sent, at the offset that it will
   * have.
   */
  readonly logs: string[][] = [];
  readonly #ctx: KafkaContext;
  readonly #leader: Broker;
  #id: number | undefined;

  constructor(ctx: KafkaContext, leader: Broker) {
    this.#ctx = ctx;
    this.#leader = leader;
  }

  get orders(): string[] {
    return this.logs.flat();
  }

  async produce(count: number, partition = 0): Promise<void> {
    const { name, client } = this.#leader;
    this.logs[partition] ??= [];
    for (let i = 0; i < count; i++) {
      const order = `order-${this.orders.length + 1}`;
      const sequence = this.logs[partition].push(order) - 1;
      await retryStep(this.#ctx, `${name} to acknowledge ${order}`, async () => {
        this.#id ??= await client.newProducerId();
        const producer = { id: this.#id, sequence };
        return client.produce({ topic: TOPIC, partition }, order, { acks: 'all', producer });
      });
    }
  }
}

/** The errors of a broker that has just started. */
const LOADING_ERRORS = {
  partitions: 'UNKNOWN_TOPIC_OR_PARTITION',
  newProducerId: 'COORDINATOR_LOAD_IN_PROGRESS',
  coordinator: 'COORDINATOR_NOT_AVAILABLE',
  heartbeat: 'COORDINATOR_LOAD_IN_PROGRESS',
  committed: 'COORDINATOR_LOAD_IN_PROGRESS',
  commit: 'COORDINATOR_LOAD_IN_PROGRESS',
  fetch: 'NOT_LEADER_OR_FOLLOWER',
};

/**
 * Interceptors that refuse the first request of each of these kinds, and pass the others to
 * `inner`. A broker that has just started sometimes does that; here it always happens, so that no
 * verdict depends on luck.
 */
export function rejectFirstRequests(
  ctx: KafkaContext,
  kinds: readonly (keyof typeof LOADING_ERRORS)[],
  inner: Readonly<Record<string, Interceptor>> = {},
): Record<string, Interceptor> {
  const rejectOnce = (kind: keyof typeof LOADING_ERRORS): Interceptor => {
    let count = 0;
    return async (request, perform) => {
      if (++count > 1) return inner[kind] ? inner[kind](request, perform) : perform();
      ctx.note(`${request.node} refuses the first ${kind} request`);
      throw createKafkaError(request.node, LOADING_ERRORS[kind], 'the broker is still loading');
    };
  };
  return Object.fromEntries(kinds.map((kind) => [kind, rejectOnce(kind)]));
}

const OPERATOR_REQUESTS = ['start', 'stop', 'restart', 'format', 'run', 'remove', 'writeFile'];

/**
 * Forbids the submission to change a machine from now on, and passes the named kinds of request
 * through `interceptors`.
 */
export function restrictToClient(
  ctx: KafkaContext,
  interceptors: Readonly<Record<string, Interceptor>> = {},
): void {
  ctx.intercept(async (request, perform) => {
    if (OPERATOR_REQUESTS.includes(request.op))
      throw new Error(
        `${request.op} is for an operator: in this part you only send requests to Kafka`,
      );
    const interceptor = Object.hasOwn(interceptors, request.op)
      ? interceptors[request.op]
      : undefined;
    return interceptor ? interceptor(request, perform) : perform();
  });
}
