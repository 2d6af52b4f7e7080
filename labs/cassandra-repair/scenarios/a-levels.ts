/** Part A: a client on either side of a partition, before and after the nodes have noticed it. */
import { CassandraError, type ServerScenario } from 'faultlab';
import type { Loaded, Order, Saved } from '../contract.ts';
import { castOf, type Node, noticeCut, type RingDrill, surely } from './ring.ts';
import { Shop, TEN_DAYS_S } from './shop.ts';

/** On a busy machine a healthy replica can be late, too. */
const TRIES_MAX = 4;

/** Calls the submission, which gets statements through to one node, and can do nothing else. */
async function callVia<T>(
  drill: RingDrill,
  via: Node,
  call: { name: 'save' | 'load'; arg: unknown; onTimeout?: () => Promise<void> },
) {
  let wasLate = false;
  drill.intercept(async ({ node, op }, perform) => {
    if (node !== via.name || op !== 'cql')
      throw new CassandraError({
        code: 'unreachable',
        message: `${node}: ${op}: this client has only cql, and only on ${via.name}`,
      });
    return perform().catch(async (error: CassandraError) => {
      wasLate ||= error.code === 'timeout';
      if (error.code === 'timeout') await call.onTimeout?.();
      throw error;
    });
  });
  return { answer: await drill.call<T>(call.name, [via.name, call.arg]), wasLate };
}

/** The answer of a call in which no replica was late. */
async function answerOf<T>(
  drill: RingDrill,
  via: Node,
  name: 'save' | 'load',
  arg: unknown,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    const { answer, wasLate } = await callVia<T>(drill, via, { name, arg });
    if (!wasLate || tries === TRIES_MAX) return answer;
  }
}

const SERVES = {
  ruleId: 'majority-serves',
  rule: 'While a node reaches two of three replicas, itself included, save and load succeed (handout, The contract)',
  lookAt: 'for how many replicas does this statement wait?',
};

async function expectSaved(drill: RingDrill, via: Node, order: Order): Promise<void> {
  const answer = await answerOf<Saved>(drill, via, 'save', order);
  drill.expect(answer === 'saved', {
    ...SERVES,
    evidence: `save of order ${order.id} through ${via.name} gave ${JSON.stringify(answer)}`,
  });
}

async function expectLoaded(
  drill: RingDrill,
  via: Node,
  { id, item }: { id: number; item?: string },
  { isAlone = false } = {},
): Promise<void> {
  const answer = await answerOf<Loaded>(drill, via, 'load', id);
  const evidence = `order ${id} was ${item ? `last saved as "${item}"` : 'never saved'}; load through ${via.name} gave ${JSON.stringify(answer)}`;
  if (answer === 'unavailable') return drill.expect(isAlone, { ...SERVES, evidence });
  drill.expect(
    item === undefined ? answer === 'absent' : (answer as Order | undefined)?.item === item,
    {
      ruleId: 'stale-read',
      rule: 'A load that answers gives what was last saved (handout, The contract)',
      evidence,
      lookAt: 'must the replicas that answered the read include one that confirmed the write?',
    },
  );
}

/**
 * A save through the node that is cut off. The nodes notice the cut after its first timeout. With an even seed the
 * client does not even hear of that timeout.
 */
async function expectHonest(drill: RingDrill, alone: Node, order: Order): Promise<void> {
  const onTimeout = async () => {
    await noticeCut(drill, alone);
    if (drill.seed % 2 === 1) return;
    drill.note(`the connection to ${alone.name} breaks while it waits for the others`);
    throw new CassandraError({ code: 'no-answer', message: `${alone.name}: the connection broke` });
  };
  const { answer, wasLate } = await callVia<Saved>(drill, alone, {
    name: 'save',
    arg: order,
    onTimeout,
  });
  const isStored = (await alone.held<Order>('shop.orders')).some(({ id }) => id === order.id);
  const evidence = `save of order ${order.id} through ${alone.name}, which is cut off, gave ${JSON.stringify(answer)}; the order is stored on ${isStored ? `${alone.name} only` : 'no node'}`;
  drill.expect(answer !== 'saved', {
    ruleId: 'saved-alone',
    rule: 'Every later load that answers finds an order that was saved (handout, The contract)',
    evidence,
    lookAt: 'how many replicas have confirmed it, and what would a load on the other side find?',
  });
  drill.expect(answer === 'refused' ? !isStored : answer === 'unknown' && (wasLate || isStored), {
    ruleId: 'honest-outcome',
    rule: 'save says refused if no replica was asked to store the order, and unknown if some may have it (handout, The contract)',
    evidence,
    lookAt: 'which errors has this call seen, and what does each say about the replicas?',
  });
}

const partition: ServerScenario<'cassandra'> = {
  id: 'A1',
  title: 'two of three replicas serve on, and nobody is told a lie',
  points: 25,
  nodes: 3,
  lookAt: 'which replicas does each statement reach?',
  async run(drill) {
    const [alone, left, right] = castOf(drill);
    const orderOf = (id: number, what: string) => ({
      id,
      item: `${drill.draw.int(2, 99)} ${what}`,
    });
    await Shop.open(drill, left, { replicas: 3, graceSeconds: { orders: TEN_DAYS_S } });
    const first = orderOf(1, 'apples');
    await expectSaved(drill, left, first);
    // A read at ALL brings the row to every replica, so that a weak level fails in the partition, not by a race.
    await surely(drill, 'a read at ALL', () =>
      left.cql('SELECT * FROM shop.orders', { consistency: 'ALL' }),
    );
    await expectLoaded(drill, alone, first);
    await expectLoaded(drill, right, { id: 2 });

    drill.cluster.links.isolate(alone.name);
    drill.note(`${alone.name} is cut off`);
    await expectHonest(drill, alone, orderOf(3, 'plums'));
    await noticeCut(drill, alone);
    drill.note('all nodes have noticed the cut');
    await expectHonest(drill, alone, orderOf(4, 'figs'));

    const second = orderOf(1, 'pears');
    await expectSaved(drill, left, second);
    await expectLoaded(drill, alone, second, { isAlone: true });
    await expectLoaded(drill, right, second);
    const stored = await right.held<Order>('shop.orders');
    drill.expect(
      stored.some(({ item }) => item === second.item),
      {
        ruleId: 'saved-alone',
        rule: 'An order that was saved is in shop.orders, on two replicas (handout, The contract)',
        evidence: `order 1 was saved as "${second.item}"; ${right.name} stores ${JSON.stringify(stored)}`,
        lookAt: 'where would another client find it?',
      },
    );

    const third = orderOf(1, 'limes');
    await surely(drill, 'a write of another client', () =>
      right.cql('INSERT INTO shop.orders (id, item) VALUES (1, ?)', {
        values: [third.item],
        consistency: 'QUORUM',
      }),
    );
    drill.note(`another client saves order 1 as "${third.item}"`);
    await expectLoaded(drill, left, third);
  },
};

export default [partition];
