/** What all parts do: steps that outlast a change of the leader, and the orders of the script. */
import { type Drill, KafkaError, type ServerOf, sleep, type Violation } from 'faultlab';
import { ORDERS, TOPIC } from '../contract.ts';

export type KafkaDrill = Drill<'kafka'>;
export type Broker = ServerOf<'kafka'>;
type Interceptor = NonNullable<Parameters<KafkaDrill['intercept']>[0]>;

/** n4 is the controller, and nothing happens to it. */
export const THREE_BROKERS = { nodes: 4, cluster: { hasControllerApart: true } };

export const PATIENTLY = { withinMs: 30_000 };
const PAUSE_MS = 100;

/** The items in another order for each variant: seeds 1, 2, 3 begin with the first, second, third. */
export function rotated<T>({ seed }: KafkaDrill, ...items: [T, T, T]): [T, T, T] {
  return items.map((_, i) => items.at((seed - 1 + i) % items.length)) as [T, T, T];
}

/** An error that the script puts in place of a broker's answer. */
export const errorOf = (node: string, code: string, words: string) =>
  new KafkaError({ code, message: `${node}: ${code}: ${words}` });

/** A step that has not worked yet when it gives false, or when Kafka refuses it. */
class Attempts<T> {
  result: T | false = false;
  said = 'not yet';
  readonly #step: () => Promise<T | false>;

  constructor(step: () => Promise<T | false>) {
    this.#step = step;
  }

  readonly next = async (): Promise<boolean> => {
    this.result = await this.#step().catch((error) => {
      if (!(error instanceof KafkaError)) throw error;
      this.said = error.message;
      return false as const;
    });
    if (this.result === false) await sleep(PAUSE_MS);
    return this.result !== false;
  };
}

/** A step of the script: the run is undecided if it never works. */
export async function surely<T>(
  drill: KafkaDrill,
  what: string,
  step: () => Promise<T | false>,
): Promise<T> {
  const attempts = new Attempts(step);
  await drill.assume(what, attempts.next, { ...PATIENTLY, seen: () => attempts.said });
  return attempts.result as T;
}

/** A demand on the partition: the run fails if it is never met. */
export async function demand<T>(
  drill: KafkaDrill,
  broken: Omit<Violation, 'evidence'>,
  step: () => Promise<T | false>,
): Promise<T> {
  const attempts = new Attempts(step);
  await drill.eventually(
    attempts.next,
    { ...broken, evidence: () => stateInWords(drill) },
    PATIENTLY,
  );
  return attempts.result as T;
}

export async function stateInWords({ cluster }: KafkaDrill): Promise<string> {
  const state = await cluster.stateOf(ORDERS);
  if (state === undefined) return `there is no topic ${TOPIC}`;
  const { leader = 'nobody', replicas, inSync } = state;
  return `${TOPIC}-0 is on ${replicas.join(', ')} and led by ${leader}; in sync: ${inSync.join(', ') || 'nobody'}`;
}

/** What a consumer gets, once all that the leader has is committed. */
export function readOrders(drill: KafkaDrill): Promise<string[]> {
  const broken = {
    ruleId: 'orders-readable',
    rule: 'The partition has a leader, whose whole log can be read (handout, The contract)',
    lookAt: 'who may lead, and are enough replicas in sync to commit?',
  };
  return demand(drill, broken, async () => {
    const end = await (await drill.cluster.leaderOf(ORDERS)).client.logEnd(ORDERS);
    const records = await drill.cluster.read(ORDERS);
    return records.length >= end && records.map(({ value }) => value);
  });
}

export async function makeTopic(
  drill: KafkaDrill,
  replicas: readonly (readonly string[])[],
  topic = TOPIC,
): Promise<void> {
  const { client } = drill.node('n1');
  await surely(drill, `the topic ${topic} to be made`, async () => {
    if (!(await client.topics()).includes(topic)) await client.createTopic(topic, { replicas });
    return drill.cluster.read({ topic, partition: 0 });
  });
}

/** The producer of the script. It writes each order once. */
export class Customers {
  /** For each partition. An order is here before it is sent, at the offset that it will have. */
  readonly logs: string[][] = [];
  readonly #drill: KafkaDrill;
  readonly #leader: Broker;
  #id: number | undefined;

  constructor(drill: KafkaDrill, leader: Broker) {
    this.#drill = drill;
    this.#leader = leader;
  }

  get all(): string[] {
    return this.logs.flat();
  }

  async order(count: number, partition = 0): Promise<void> {
    const { name, client } = this.#leader;
    this.logs[partition] ??= [];
    for (let i = 0; i < count; i++) {
      const order = `order-${this.all.length + 1}`;
      const sequence = this.logs[partition].push(order) - 1;
      await surely(this.#drill, `${name} to acknowledge ${order}`, async () => {
        this.#id ??= await client.newProducerId();
        const producer = { id: this.#id, sequence };
        return client.produce({ topic: TOPIC, partition }, order, { acks: 'all', producer });
      });
    }
  }
}

const ON_MACHINES = ['start', 'stop', 'restart', 'format', 'run', 'remove', 'writeFile'];

/** From now on the submission cannot change a machine, and its requests of these kinds are watched. */
export function asApplication(
  drill: KafkaDrill,
  watched: Readonly<Record<string, Interceptor>> = {},
): void {
  drill.intercept(async (request, perform) => {
    if (ON_MACHINES.includes(request.op))
      throw new Error(
        `${request.op} is for an operator: in this part you only send requests to Kafka`,
      );
    const inner = Object.hasOwn(watched, request.op) ? watched[request.op] : undefined;
    return inner ? inner(request, perform) : perform();
  });
}
