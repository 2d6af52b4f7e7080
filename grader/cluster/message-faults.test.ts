import { expect, expectTypeOf, test } from 'vitest';
import { nodeSource, runOnce } from '../testing/run.ts';
import type { Cluster } from './interface.ts';

/** n1 sends the numbers from 1 to `count` to n2, one every 50 ms. n2 emits what arrives. */
const pinger = (count: number) =>
  nodeSource(`async start() {
    this.c.serve('ping', (n) => { this.c.emit('out', n); return n; });
    for (let n = 1; this.c.id === 'n1' && n <= ${count}; n++) {
      this.c.call('n2', 'ping', n, { timeoutMs: 5000 }).catch(() => {});
      await sleep(50);
    }
  }`);

type Setup = (cluster: Cluster, arrivals: readonly unknown[]) => unknown;

async function runWith(setUp: Setup, count = 4) {
  const arrivals: unknown[] = [];
  const { result, trace } = await runOnce({
    files: pinger(count),
    keepTrace: true,
    run(cluster) {
      arrivals.length = 0;
      cluster.onEmit((_node, _name, value) => arrivals.push(value));
      setUp(cluster, arrivals);
      cluster.run(50 * count + 2000);
    },
  });
  const faults = trace?.filter(({ kind }) => kind === 'fault').map(({ text }) => text);
  return { arrivals, faults, result };
}

const PINGS = { request: 'ping' };
const ONCE = { times: 1 };

test.each<[string, Setup, number[]]>([
  ['`times` ends a fault', (c) => c.drop(PINGS, { times: 2 }), [3, 4]],
  ['`skip` lets messages pass first', (c) => c.drop(PINGS, { skip: 1, times: 1 }), [1, 3, 4]],
  ['`forMs` ends a fault', (c) => c.drop(PINGS, { forMs: 120 }), [4]],
  ['`until` ends a fault', (c) => c.drop(PINGS, { until: () => c.nowMs >= 50 }), [3, 4]],
  ['`end` ends a fault', (c) => c.after(70, c.drop({}).end), [3, 4]],
  ['lost replies leave requests alone', (c) => c.drop({ reply: true }), [1, 2, 3, 4]],
  ['another RPC is not selected', (c) => c.drop({ method: ['pong'] }), [1, 2, 3, 4]],
  ['another sender is not selected', (c) => c.drop({ from: 'n2' }), [1, 2, 3, 4]],
  ['a predicate selects', (c) => c.drop(({ body }) => body === 3), [1, 2, 4]],
  ['a delayed message is overtaken', (c) => c.delay(PINGS, 80, ONCE), [2, 1, 3, 4]],
  ['a copy arrives after its delay', (c) => c.duplicate(PINGS, 75, ONCE), [1, 2, 1, 3, 4]],
  ['held messages keep their order', (c) => c.hold(PINGS, { times: 2, forMs: 140 }), [3, 1, 2, 4]],
  ['a hold without an end delivers nothing', (c) => c.hold(PINGS), []],
  [
    'a hold ends on its condition without a further message',
    (c, arrivals) => c.hold(PINGS, { times: 1, until: () => arrivals.includes(4) }),
    [2, 3, 4, 1],
  ],
  [
    'a lost message uses up no other fault',
    (c) => [c.delay(PINGS, 900, ONCE), c.drop(PINGS, ONCE)],
    [3, 4, 2],
  ],
  [
    'a message on a cut link uses up no fault',
    (c) => [c.cut('n1', 'n2'), c.drop(PINGS, ONCE), c.after(20, () => c.heal())],
    [3, 4],
  ],
  [
    'the longest delay counts, and a copy follows it',
    (c) => [c.delay(PINGS, 900, ONCE), c.delay(PINGS, 5), c.duplicate(PINGS, 1, ONCE)],
    [2, 3, 4, 1, 1],
  ],
  [
    'all faults can be ended at once',
    (c) => [c.drop(PINGS, ONCE), c.hold({}), c.after(70, () => c.endMessageFaults())],
    [2, 3, 4],
  ],
])('%s', async (_claim, setUp, arrivals) => {
  expect((await runWith(setUp)).arrivals).toEqual(arrivals);
});

test('a cluster is not calm until its held messages are released', async () => {
  const calmSinceMs: number[] = [];
  await runWith((c) => {
    c.hold(PINGS, { times: 1, forMs: 500 });
    for (const ms of [400, 600]) c.after(ms, () => calmSinceMs.push(c.calmSinceMs));
  });
  expect(calmSinceMs).toEqual([Number.POSITIVE_INFINITY, 500]);
});

test('a chance strikes its share, whichever other faults there are', async () => {
  const dropSome = (c: Cluster) => c.drop(PINGS, { chance: 0.3 });
  const alone = await runWith(dropSome, 200);
  const withOthers = await runWith(
    (c) => [c.drop({ reply: true }, { chance: 0.5 }), dropSome(c)],
    200,
  );
  expect(alone.arrivals.length).toBeGreaterThan(120);
  expect(alone.arrivals.length).toBeLessThan(160);
  expect(withOthers.arrivals).toEqual(alone.arrivals);
});

test.each<[Setup, string[]]>([
  [(c) => c.drop({ request: 'pong' }, { forMs: 100 }), []],
  [(c) => c.drop({ reply: true }, ONCE), ['the ping reply from n2 to n1 is lost']],
  [
    (c) => c.delay({ request: 'ping', to: 'n2' }, 30, { forMs: 100 }),
    ['ping requests to n2 take 30 ms', 'ping requests to n2 are no longer delayed'],
  ],
  [(c) => c.drop(({ body }) => body === 2), ['certain messages are lost']],
  [(c) => c.drop({ label: 'pings' }, { chance: 0.99 }), ['99 % of pings are lost']],
])('the trace shows a fault only once it has struck (%#)', async (setUp, words) => {
  const { faults } = await runWith(setUp);
  expect(faults).toEqual(words.map((text) => expect.stringContaining(text)));
});

test.each<[Setup, string]>([
  [(c) => c.drop({}, { chance: 30 }), 'drop: chance is 30; allowed: from 0 to 1'],
  [(c) => c.drop({ replies: true } as never), 'drop has no "replies"'],
  [(c) => c.hold({ to: 'n9' }), 'hold: there is no node "n9"'],
  [(c) => c.delay({}, () => Number.NaN), 'delay: the delay in ms is NaN'],
])('a fault with a wrong argument is refused (%#)', async (setUp, problem) => {
  const outcome = await runWith(setUp).then(({ result }) => JSON.stringify(result), String);
  expect(outcome.replaceAll('\\"', '"')).toContain(problem);
});

test('the contract types a selector', () => {
  type Bank = { rpcs: { charge(args: { cents: number }): boolean; ping(args: null): null } };
  expectTypeOf((cluster: Cluster<Bank>) => {
    cluster.drop({ reply: 'charge', where: ({ args, body }) => body && args.cents > 0 });
    cluster.drop({ method: 'charge', where: ({ args }) => args.cents > 0 });
    cluster.drop({ request: true, where: ({ method }) => method === 'ping' });
    cluster.drop({ to: 'n1', where: ({ method }) => method === 'ping' });
    // @ts-expect-error: the contract has no such RPC
    cluster.drop({ reply: 'refund' });
  }).toBeFunction();
});

test('a fault that is not told strikes all the same, and knows when it has ended', async () => {
  const { arrivals, faults } = await runWith((cluster) => {
    const fault = cluster.drop({ request: 'ping' }, { times: 2, isTold: false });
    expect(fault.isActive).toBe(true);
    cluster.run(60);
    expect(fault.isActive).toBe(false);
  });
  expect({ arrivals, faults }).toEqual({ arrivals: [3, 4], faults: [] });
});
