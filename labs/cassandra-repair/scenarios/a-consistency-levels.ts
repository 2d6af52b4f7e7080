/** Part A: a client on either side of a partition, before and after the nodes detect it. */
import { CassandraError, type ServerScenario } from 'faultlab';
import type { CqlOptions } from 'faultlab/cassandra';
import { clauses } from '../checks/clauses.ts';
import {
  type CassandraContext,
  type CassandraServer,
  nodesRotatedBySeed,
  retryStep,
  waitForFailureDetection,
} from '../checks/ring.ts';
import { ShopWorkload, TEN_DAYS_S } from '../checks/shop.ts';
import type { LoadResult, Order, SaveOutcome } from '../contract.ts';

/** On a busy machine even a healthy replica can time out. */
const ATTEMPTS_MAX = 4;

interface Call {
  readonly name: 'save' | 'load';
  readonly arg: unknown;
  readonly onTimeout?: () => Promise<void>;
  /** If the first statement needs three replicas, it reaches two and times out. */
  readonly isPartitionUndetected?: boolean;
  /** The first statement is not sent, and ends with this error. */
  readonly firstError?: CassandraError['code'] | undefined;
}

/** Calls the submission, and lets it do nothing but send statements to the node `via`. */
async function callVia<T>(ctx: CassandraContext, via: CassandraServer, call: Call) {
  let hasTimedOut = false;
  let hasWriteTimedOut = false;
  let { firstError, isPartitionUndetected } = call;
  ctx.intercept(async ({ node, op, args }, perform) => {
    if (node !== via.name || op !== 'cql')
      throw new CassandraError({
        code: 'unreachable',
        message: `${node}: ${op}: this client has only cql, and only on ${via.name}`,
      });
    if (firstError !== undefined) {
      const code = firstError;
      firstError = undefined;
      ctx.note(`a statement of ${call.name} ends with ${code}`);
      throw new CassandraError({ code, message: `${node}: ${code}` });
    }
    const options = (args[1] ?? {}) as CqlOptions;
    const timesOut =
      isPartitionUndetected && ['ALL', 'THREE'].includes(options.consistency ?? 'ONE');
    isPartitionUndetected = false;
    const reply: Promise<unknown> = timesOut
      ? via.cql(String(args[0]), { ...options, consistency: 'QUORUM' })
      : perform();
    const rows = await reply.catch(async (error: CassandraError) => {
      hasTimedOut ||= error.code === 'timeout';
      hasWriteTimedOut ||= error.code === 'timeout' && /\b(insert|update)\b/i.test(String(args[0]));
      if (error.code === 'timeout') await call.onTimeout?.();
      throw error;
    });
    if (!timesOut) return rows;
    ctx.note(`a statement at ${options.consistency} times out, as it does until a cut is noticed`);
    throw new CassandraError({ code: 'timeout', message: `${node}: only two replicas answered` });
  });
  return {
    answer: await ctx.call<T>(call.name, [via.name, call.arg]),
    hasTimedOut,
    hasWriteTimedOut,
  };
}

/**
 * Repeats a call while a replica times out, up to `ATTEMPTS_MAX` times. Returns the last answer.
 */
async function callWithRetries<T>(
  ctx: CassandraContext,
  via: CassandraServer,
  call: Call,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const { answer, hasTimedOut } = await callVia<T>(ctx, via, call);
    if (!hasTimedOut || attempt === ATTEMPTS_MAX) return answer;
  }
}

async function expectSaved(
  ctx: CassandraContext,
  via: CassandraServer,
  order: Order,
  { isPartitionUndetected = false } = {},
): Promise<void> {
  const answer = await callWithRetries<SaveOutcome>(ctx, via, {
    name: 'save',
    arg: order,
    isPartitionUndetected,
  });
  const evidence = `save of order ${order.id} through ${via.name} gave ${JSON.stringify(answer)}`;
  ctx.check(answer === 'saved', clauses.majorityServes, evidence);
}

async function expectLoaded(
  ctx: CassandraContext,
  via: CassandraServer,
  { id, item }: { id: number; item?: string },
  {
    isIsolated = false,
    ...faults
  }: { isIsolated?: boolean } & Pick<Call, 'firstError' | 'isPartitionUndetected'> = {},
): Promise<void> {
  const answer = await callWithRetries<LoadResult>(ctx, via, {
    name: 'load',
    arg: id,
    ...faults,
  });
  const evidence = `order ${id} was ${item ? `last saved as "${item}"` : 'never saved'}; load through ${via.name} gave ${JSON.stringify(answer)}`;
  if (answer === 'unavailable') return ctx.check(isIsolated, clauses.majorityServes, evidence);
  ctx.check(
    item === undefined ? answer === 'absent' : (answer as Order | undefined)?.item === item,
    clauses.staleRead,
    evidence,
    {
      hint: 'must the replicas that answered the read include one that confirmed the write, and which write has the newest timestamp?',
    },
  );
  ctx.check(answer === 'absent' || answer.id === id, clauses.staleRead, evidence, {
    hint: 'which fields does an Order have, and which columns does the statement select?',
  });
}

/**
 * Checks a save through the isolated node. The nodes detect the partition after its first timeout.
 * With an even seed, the client's connection breaks before it sees that timeout.
 */
async function expectIsolatedSave(
  ctx: CassandraContext,
  isolated: CassandraServer,
  order: Order,
  { firstError }: Pick<Call, 'firstError'> = {},
): Promise<void> {
  const onTimeout = async () => {
    await waitForFailureDetection(ctx, isolated);
    if (ctx.seed % 2 === 1) return;
    ctx.note(`the connection to ${isolated.name} breaks while it waits for the others`);
    throw new CassandraError({
      code: 'no-answer',
      message: `${isolated.name}: the connection broke`,
    });
  };
  const { answer, hasTimedOut, hasWriteTimedOut } = await callVia<SaveOutcome>(ctx, isolated, {
    name: 'save',
    arg: order,
    onTimeout,
    firstError,
  });
  const isStored = (await isolated.localRows<Order>('shop.orders')).some(
    ({ id }) => id === order.id,
  );
  const evidence = `save of order ${order.id} through ${isolated.name}, which is cut off, gave ${JSON.stringify(answer)}; the order is stored on ${isStored ? `${isolated.name} only` : 'no node'}`;
  ctx.check(answer !== 'saved', clauses.savedAlone, evidence, {
    hint: 'how many replicas have confirmed it, and what would a load on the other side find?',
  });
  ctx.check(
    answer === 'refused'
      ? !isStored && !hasWriteTimedOut
      : answer === 'unknown' && (hasTimedOut || isStored),
    clauses.honestOutcome,
    evidence,
  );
}

const partition: ServerScenario<'cassandra'> = {
  id: 'A1',
  title: 'two of three replicas serve on, and nobody is told a lie',
  points: 25,
  nodes: 3,
  hint: 'which replicas does each statement reach?',
  async run(ctx) {
    const [isolated, left, right] = nodesRotatedBySeed(ctx);
    const orderOf = (id: number, product: string) => ({
      id,
      item: `${ctx.rng.int(2, 99)} ${product}`,
    });
    await ShopWorkload.open(ctx, left, { replicas: 3, graceSeconds: { orders: TEN_DAYS_S } });
    const first = orderOf(1, 'apples');
    await expectSaved(ctx, left, first);
    // A read at ALL copies the row to every replica, so that a weak consistency level fails because
    // of the partition and not because of a race.
    await retryStep(ctx, 'a read at ALL', () =>
      left.cql('SELECT * FROM shop.orders', { consistency: 'ALL' }),
    );
    await expectLoaded(ctx, isolated, first);
    await expectLoaded(ctx, right, { id: 2 });

    ctx.cluster.links.isolate(isolated.name);
    ctx.note(`${isolated.name} is cut off`);
    await expectIsolatedSave(ctx, isolated, orderOf(3, 'plums'));
    await waitForFailureDetection(ctx, isolated);
    ctx.note('all nodes have noticed the cut');
    await expectIsolatedSave(ctx, isolated, orderOf(4, 'figs'));
    await expectIsolatedSave(ctx, isolated, orderOf(5, 'kiwis'), { firstError: 'unreachable' });

    const second = orderOf(1, 'pears');
    await expectSaved(ctx, left, second, { isPartitionUndetected: true });
    for (const firstError of [undefined, 'timeout', 'no-answer', 'unreachable'] as const)
      await expectLoaded(ctx, isolated, second, { isIsolated: true, firstError });
    const onlyOnMajority = orderOf(6, "baker's rolls");
    await expectSaved(ctx, right, onlyOnMajority);
    await expectLoaded(ctx, isolated, onlyOnMajority, { isIsolated: true });
    await expectLoaded(ctx, left, onlyOnMajority);
    await expectLoaded(ctx, right, second, { isPartitionUndetected: true });
    const stored = await right.localRows<Order>('shop.orders');
    const evidence = `order 1 was saved as "${second.item}"; ${right.name} stores ${JSON.stringify(stored)}`;
    ctx.check(
      stored.some(({ item }) => item === second.item),
      clauses.savedAlone,
      evidence,
      { hint: 'where would another client find it?' },
    );

    const third = orderOf(1, 'limes');
    await retryStep(ctx, 'a write of another client', () =>
      right.cql('INSERT INTO shop.orders (id, item) VALUES (1, ?)', {
        values: [third.item],
        consistency: 'QUORUM',
      }),
    );
    ctx.note(`another client saves order 1 as "${third.item}"`);
    await expectLoaded(ctx, left, third);

    // Each client must overwrite the other's write, which catches timestamps that are too low
    // as well as too high.
    const fourth = orderOf(1, 'dates');
    await expectSaved(ctx, right, fourth);
    await expectLoaded(ctx, left, fourth);
  },
};

export default [partition];
