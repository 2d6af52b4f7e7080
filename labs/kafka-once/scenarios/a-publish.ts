/** Part A: faults strike at an exact request of the producer. */
import type { KafkaError, ServerScenario } from 'faultlab';
import { ORDERS, TOPIC } from '../contract.ts';
import {
  asApplication,
  type Broker,
  errorOf,
  type KafkaDrill,
  makeTopic,
  PATIENTLY,
  readOrders,
  rotated,
  stateInWords,
  surely,
  THREE_BROKERS,
} from './common.ts';

/** For a producer that sees the trouble, and waits without sending. */
const STRIKE_AFTER_MS = 25_000;

const KEPT = {
  ruleId: 'confirmed-lost',
  rule: 'An order is in the log when publish has returned, and stays when one broker is lost (handout, The contract)',
  lookAt: 'what did the last answer promise: for which record, and on how many disks?',
};

const noAnswer = (node: string) => errorOf(node, 'NO_ANSWER', 'the connection broke');

/** Calls of `publish`, one at a time. */
class Till {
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
      evidence: async () => `publish has not returned; ${await stateInWords(drill)}`,
      lookAt: 'what does the broker answer, and can sending the same again ever change that?',
    };
    await drill.eventually(async () => !this.isBusy, stuck, PATIENTLY);
    await this.#call;
    await this.audit();
  }

  async publish(): Promise<void> {
    this.begin();
    await this.finish();
  }

  async audit(): Promise<void> {
    const log = await readOrders(this.#drill);
    const has = `the log has ${log.join(', ') || 'nothing'}`;
    const lost = this.#confirmed.find((order) => !log.includes(order));
    this.#drill.expect(lost === undefined, {
      ...KEPT,
      evidence: `${lost} was confirmed, and ${has}`,
    });
    this.#drill.expect(log.join() === this.#confirmed.join(), {
      ruleId: 'written-twice',
      rule: 'The log has each order once, in the order of the calls (handout, The contract)',
      evidence: has,
      lookAt: 'how could the leader have known that it had this record already?',
    });
  }
}

interface Outage {
  readonly before: (drill: KafkaDrill, leader: Broker) => void;
  /** The leader dies once it has answered like this, or `publish` has returned. */
  readonly lastWords: RegExp;
}

/** All of them, so that a leader is alone whoever it is. */
function partBrokers({ cluster: { brokers, links } }: KafkaDrill): void {
  for (const a of brokers) for (const b of brokers) if (a !== b) links.cut(a.name, b.name);
}

const ALONE_IN_SYNC: Outage = {
  before(drill, leader) {
    partBrokers(drill);
    drill.note(`the leader ${leader.name} is cut from the other brokers`);
  },
  lastWords: /^NOT_ENOUGH_REPLICAS/,
};

const CUT_OFF: Outage = {
  before(drill, leader) {
    partBrokers(drill);
    drill.cluster.links.isolate(leader.name);
    drill.note(`the leader ${leader.name} is cut from the other brokers and the controller`);
  },
  lastWords: /^(REQUEST_TIMED_OUT|NOT_ENOUGH_REPLICAS)/,
};

const UNHEARD: Outage = { before() {}, lastWords: /^OK$/ };

/** Begins a call, and resolves to the broker that has lost its disk meanwhile. */
async function loseLeader(
  drill: KafkaDrill,
  till: Till,
  { before, lastWords }: Outage,
): Promise<Broker> {
  let victim = await surely(drill, 'all replicas to be in sync', async () => {
    const state = await drill.cluster.stateOf(ORDERS);
    return state?.inSync.length === state?.replicas.length && drill.cluster.leaderOf(ORDERS);
  });
  let death: Promise<void> | undefined;
  const die = () => {
    death ??= victim.wipe().then(() => drill.note(`${victim.name} has lost its disk`));
    return death;
  };
  asApplication(drill, {
    async produce({ node }, perform) {
      const answer = perform();
      const words = await answer.then(
        () => 'OK',
        (error: KafkaError) => error.code,
      );
      if (death) return answer;
      if (words === 'OK') victim = drill.node(node);
      else drill.note(`${node} answers ${words}`);
      if (!lastWords.test(words)) return answer;
      await die();
      return words === 'OK' ? Promise.reject(noAnswer(node)) : answer;
    },
  });
  before(drill, victim);
  till.begin();
  const latestMs = drill.nowMs + STRIKE_AFTER_MS;
  await surely(
    drill,
    'the moment to strike',
    async () => death !== undefined || !till.isBusy || drill.nowMs > latestMs,
  );
  await die();
  drill.cluster.links.heal();
  return victim;
}

/** Where Kafka finds no successor, the script does what an operator would have to do. */
async function succeed(drill: KafkaDrill, lost: Broker): Promise<void> {
  await surely(drill, `${lost.name} to have a successor`, async () => {
    const state = await drill.cluster.stateOf(ORDERS);
    if (state === undefined) return false;
    const survivor = state.replicas.find((name) => name !== lost.name);
    if (survivor === undefined)
      drill.fail({ ...KEPT, evidence: `${lost.name} had the only copy of ${TOPIC}-0` });
    if (state.leader) return state.leader !== lost.name;
    if ([...state.inSync, ...state.eligible].some((name) => name !== lost.name)) return false;
    drill.note('no survivor was in sync: an operator elects one all the same');
    await drill.node(survivor).client.electUnclean(ORDERS);
    return false;
  });
}

const lostLeader: ServerScenario<'kafka'> = {
  id: 'A1',
  title: 'a confirmed order outlives its leader, and two brokers go on',
  points: 20,
  ...THREE_BROKERS,
  lookAt: 'who is "all" when the followers have fallen behind?',
  async run(drill) {
    await drill.call('createOrders');
    asApplication(drill);
    const till = new Till(drill);
    await till.audit();
    await till.publish();
    const [outage] = rotated(drill, ALONE_IN_SYNC, CUT_OFF, UNHEARD);
    await succeed(drill, await loseLeader(drill, till, outage));
    await till.finish();
    await till.publish();
  },
};

/** When a request reaches the broker. The producer gets the same error each time. */
type Arrival = 'at once' | 'never' | 'after publish has returned';

async function publishUnanswered(drill: KafkaDrill, till: Till, arrival: Arrival): Promise<void> {
  let deliver: (() => Promise<unknown>) | undefined;
  asApplication(drill, {
    async produce({ node }, perform) {
      asApplication(drill);
      deliver = () => perform().catch(() => {});
      if (arrival === 'at once') await deliver();
      drill.note(`a request gets no answer; it arrives ${arrival}`);
      throw noAnswer(node);
    },
  });
  await till.publish();
  if (arrival === 'after publish has returned') await deliver?.();
  await till.audit();
}

/** An error of the broker itself is no refusal either. */
async function publishTimedOut(drill: KafkaDrill, till: Till): Promise<void> {
  asApplication(drill, {
    async produce({ node }, perform) {
      await perform();
      asApplication(drill);
      drill.note(`${node} appends a record, and answers REQUEST_TIMED_OUT`);
      throw errorOf(node, 'REQUEST_TIMED_OUT', 'The request timed out.');
    },
  });
  await till.publish();
}

const lostAnswers: ServerScenario<'kafka'> = {
  id: 'A2',
  title: 'an order is written once, though requests and answers are lost or late',
  points: 15,
  nodes: 1,
  lookAt: 'what is the same in a request and in its repetition?',
  async run(drill) {
    await makeTopic(drill, [['n1']]);
    const till = new Till(drill);
    for (const arrival of rotated<Arrival>(
      drill,
      'at once',
      'never',
      'after publish has returned',
    )) {
      await publishUnanswered(drill, till, arrival);
      await till.publish();
    }
    await publishTimedOut(drill, till);
  },
};

export default [lostLeader, lostAnswers];
