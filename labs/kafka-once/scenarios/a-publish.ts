/** Part A: faults are injected at an exact request of the producer. */
import type { KafkaError, ServerScenario } from 'faultlab';
import {
  type Broker,
  createTopic,
  errorOf,
  type KafkaDrill,
  LONG_TIMEOUT,
  readOrders,
  refusingFirst,
  restrictToClient,
  retryStep,
  rotated,
  THREE_BROKERS,
} from '../checks/steps.ts';
import { ORDERS, TOPIC } from '../contract.ts';
import { describePartition } from '../feedback/format.ts';

/**
 * The fault is injected after this long at the latest, in case the producer sees the problem and
 * waits without sending.
 */
const FAULT_AFTER_MS = 25_000;

const CONFIRMED_IS_KEPT = {
  ruleId: 'confirmed-lost',
  rule: 'An order is in the log when publish has returned, and stays when one broker is lost (handout, The contract)',
  lookAt: 'what did the last answer promise: for which record, and on how many disks?',
};

const noAnswer = (node: string) => errorOf(node, 'NO_ANSWER', 'the connection broke');

/** Calls the submission's `publish`, one order at a time, and checks the log. */
class Publisher {
  readonly #confirmed: string[] = [];
  readonly #drill: KafkaDrill;
  #call: Promise<void> = Promise.resolve();
  isBusy = false;

  constructor(drill: KafkaDrill) {
    this.#drill = drill;
  }

  begin(): void {
    const order = `order-${this.#confirmed.length + 1}`;
    this.isBusy = true;
    this.#call = this.#drill.call('publish', [order], { withinMs: 600_000 }).then(() => {
      this.#confirmed.push(order);
      this.#drill.note(`${order} is confirmed`);
    });
    void Promise.allSettled([this.#call]).then(() => {
      this.isBusy = false;
    });
  }

  /** Waits for the call, and compares the log with all that is confirmed. */
  async finish(): Promise<void> {
    const drill = this.#drill;
    const stuck = {
      ruleId: 'publish-stuck',
      rule: 'Orders are taken again after a fault, also with one broker lost (handout, The contract)',
      evidence: async () => `publish has not returned; ${await describePartition(drill)}`,
      lookAt: 'what does the broker answer, and can sending the same again ever change that?',
    };
    await drill.eventually(async () => !this.isBusy, stuck, LONG_TIMEOUT);
    await this.#call;
    await this.audit();
  }

  async publish(): Promise<void> {
    this.begin();
    await this.finish();
  }

  async audit(): Promise<void> {
    const log = await readOrders(this.#drill);
    const logContents = `the log has ${log.join(', ') || 'nothing'}`;
    const lost = this.#confirmed.find((order) => !log.includes(order));
    this.#drill.expect(lost === undefined, {
      ...CONFIRMED_IS_KEPT,
      evidence: `${lost} was confirmed, and ${logContents}`,
    });
    this.#drill.expect(log.join() === this.#confirmed.join(), {
      ruleId: 'written-twice',
      rule: 'The log has each order once, in the order of the calls (handout, The contract)',
      evidence: logContents,
      lookAt: 'how could the leader have known that it had this record already?',
    });
  }
}

interface Outage {
  readonly before: (drill: KafkaDrill, leader: Broker) => void;
  /** The leader dies once it has sent a matching answer, or `publish` has returned. */
  readonly fatalAnswer: RegExp;
}

/** Cuts all links between brokers, so that the leader is alone whichever broker it is. */
function partitionBrokers({ cluster: { brokers, links } }: KafkaDrill): void {
  for (const a of brokers) for (const b of brokers) if (a !== b) links.cut(a.name, b.name);
}

const ALONE_IN_SYNC: Outage = {
  before(drill, leader) {
    partitionBrokers(drill);
    drill.note(`the leader ${leader.name} is cut from the other brokers`);
  },
  fatalAnswer: /^NOT_ENOUGH_REPLICAS/,
};

const CUT_OFF: Outage = {
  before(drill, leader) {
    partitionBrokers(drill);
    drill.cluster.links.isolate(leader.name);
    drill.note(`the leader ${leader.name} is cut from the other brokers and the controller`);
  },
  fatalAnswer: /^(REQUEST_TIMED_OUT|NOT_ENOUGH_REPLICAS)/,
};

const LOST_ANSWER: Outage = { before() {}, fatalAnswer: /^OK$/ };

/** Begins a call, and resolves to the broker that has lost its disk meanwhile. */
async function loseLeader(
  drill: KafkaDrill,
  publisher: Publisher,
  { before, fatalAnswer }: Outage,
): Promise<Broker> {
  let victim = await retryStep(drill, 'all replicas to be in sync', async () => {
    const state = await drill.cluster.stateOf(ORDERS);
    return state?.inSync.length === state?.replicas.length && drill.cluster.leaderOf(ORDERS);
  });
  let death: Promise<void> | undefined;
  const die = () => {
    death ??= victim.wipe().then(() => drill.note(`${victim.name} has lost its disk`));
    return death;
  };
  restrictToClient(drill, {
    async produce({ node }, perform) {
      const answer = perform();
      const code = await answer.then(
        () => 'OK',
        (error: KafkaError) => error.code,
      );
      if (death) return answer;
      if (code === 'OK') victim = drill.node(node);
      else drill.note(`${node} answers ${code}`);
      if (!fatalAnswer.test(code)) return answer;
      await die();
      return code === 'OK' ? Promise.reject(noAnswer(node)) : answer;
    },
  });
  before(drill, victim);
  publisher.begin();
  const deadlineMs = drill.nowMs + FAULT_AFTER_MS;
  await retryStep(
    drill,
    'the moment to strike',
    async () => death !== undefined || !publisher.isBusy || drill.nowMs > deadlineMs,
  );
  await die();
  drill.cluster.links.heal();
  return victim;
}

/**
 * Waits for a new leader. If Kafka elects none, the scenario forces an unclean election, as an
 * operator would have to.
 */
async function waitForSuccessor(drill: KafkaDrill, lost: Broker): Promise<void> {
  await retryStep(drill, `${lost.name} to have a successor`, async () => {
    const state = await drill.cluster.stateOf(ORDERS);
    if (state === undefined) return false;
    const survivor = state.replicas.find((name) => name !== lost.name);
    if (survivor === undefined)
      drill.fail({
        ...CONFIRMED_IS_KEPT,
        evidence: `${lost.name} had the only copy of ${TOPIC}-0`,
      });
    if (state.leader) return state.leader !== lost.name;
    if ([...state.inSync, ...state.eligible].some((name) => name !== lost.name)) return false;
    drill.note('no survivor was in sync: an operator elects one all the same');
    await drill.node(survivor).client.electUnclean(ORDERS);
    return false;
  });
}

/**
 * Decides where the replicas go if the submission leaves that to Kafka, which would choose at
 * random. Each broker is then the one that is lost in some variant, also the one that a client
 * always asks.
 */
function placeLeaderBySeed(drill: KafkaDrill): void {
  drill.intercept(({ node, op, args }, perform) => {
    const [topic, options = {}] = args as Parameters<Broker['client']['createTopic']>;
    if (op !== 'createTopic' || topic !== TOPIC || options.replicas) return perform();
    const { replicationFactor, partitions = 1, settings = {} } = options;
    if (replicationFactor !== 3 || partitions !== 1) return perform();
    const replicas = [rotated(drill, 'n1', 'n2', 'n3')];
    return drill.node(node).client.createTopic(topic, { replicas, settings });
  });
}

const lostLeader: ServerScenario<'kafka'> = {
  id: 'A1',
  title: 'a confirmed order outlives its leader, and two brokers go on',
  points: 20,
  ...THREE_BROKERS,
  lookAt: 'who is "all" when the followers have fallen behind?',
  async run(drill) {
    placeLeaderBySeed(drill);
    await drill.call('createOrders');
    restrictToClient(drill);
    const publisher = new Publisher(drill);
    await publisher.audit();
    await publisher.publish();
    const [outage] = rotated(drill, ALONE_IN_SYNC, CUT_OFF, LOST_ANSWER);
    await waitForSuccessor(drill, await loseLeader(drill, publisher, outage));
    await publisher.finish();
    await publisher.publish();
  },
};

/** When a request reaches the broker. The producer gets the same error each time. */
type Arrival = 'at once' | 'never' | 'after publish has returned';

async function publishUnanswered(
  drill: KafkaDrill,
  publisher: Publisher,
  arrival: Arrival,
): Promise<void> {
  let deliver: (() => Promise<unknown>) | undefined;
  restrictToClient(drill, {
    async produce({ node }, perform) {
      restrictToClient(drill);
      deliver = () => perform().catch(() => {});
      if (arrival === 'at once') await deliver();
      drill.note(`a request gets no answer; it arrives ${arrival}`);
      throw noAnswer(node);
    },
  });
  await publisher.publish();
  if (arrival === 'after publish has returned') await deliver?.();
  await publisher.audit();
}

/** A timeout that the broker itself reports does not mean that the record was rejected. */
async function publishTimedOut(drill: KafkaDrill, publisher: Publisher): Promise<void> {
  restrictToClient(drill, {
    async produce({ node }, perform) {
      await perform();
      restrictToClient(drill);
      drill.note(`${node} appends a record, and answers REQUEST_TIMED_OUT`);
      throw errorOf(node, 'REQUEST_TIMED_OUT', 'The request timed out.');
    },
  });
  await publisher.publish();
}

/**
 * The errors of one order's attempts. Some of these codes, and so many failures in a row, tempt a
 * producer to start over.
 */
const ERRORS_IN_A_ROW = [
  'NO_ANSWER',
  'UNREACHABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'NO_ANSWER',
  'NO_ANSWER',
];

/** The first attempt is appended and gets no answer, and several more are refused. */
async function publishAfterManyErrors(drill: KafkaDrill, publisher: Publisher): Promise<void> {
  const codes = [...ERRORS_IN_A_ROW];
  restrictToClient(drill, {
    async produce({ node }, perform) {
      if (codes.length === ERRORS_IN_A_ROW.length) await perform();
      const code = codes.shift();
      if (code === undefined) return perform();
      drill.note(`an attempt ends with ${code}; the first one was appended`);
      throw errorOf(node, code, 'the request has failed');
    },
  });
  await publisher.publish();
}

const lostAnswers: ServerScenario<'kafka'> = {
  id: 'A2',
  title: 'an order is written once, though requests and answers are lost or late',
  points: 15,
  nodes: 1,
  lookAt: 'what is the same in a request and in its repetition?',
  async run(drill) {
    await createTopic(drill, [['n1']]);
    const publisher = new Publisher(drill);
    restrictToClient(drill, refusingFirst(drill, ['partitions', 'newProducerId']));
    await publisher.publish();
    for (const arrival of rotated<Arrival>(
      drill,
      'at once',
      'never',
      'after publish has returned',
    )) {
      await publishUnanswered(drill, publisher, arrival);
      await publisher.publish();
    }
    await publishTimedOut(drill, publisher);
    await publishAfterManyErrors(drill, publisher);
    await publisher.publish();
  },
};

export default [lostLeader, lostAnswers];
