import { expect, test } from 'vitest';
import { nodeSource, runOnce } from '../testing/run.ts';
import { type Client, type Driver, driverOf, type Sequence } from './driver.ts';
import type { Cluster } from './interface.ts';

const files = nodeSource(`
  async echo(value: number, ms: number) { if (ms > 0) await sleep(ms); return value; }
  async refuse() { throw new Error('no'); }
`);

async function resultOf(run: (driver: Driver, cluster: Cluster) => void) {
  const { result } = await runOnce({ files, run: (cluster) => run(driverOf(cluster), cluster) });
  expect(result.undecided).toBeUndefined();
  return result;
}

/** A call of 100 ms, a sleep of 100 ms, and the same call again. It logs when each has ended. */
function* twoCalls(client: Client, cluster: Cluster, log: unknown[] = []): Sequence<unknown> {
  try {
    yield* client.call('echo', 1, 100);
    log.push(cluster.nowMs);
    yield* client.sleep(100);
    log.push(cluster.nowMs);
    return yield* client.call('echo', 2, 100);
  } finally {
    log.push(`over at ${cluster.nowMs}`);
  }
}

test('a sequence takes its steps in order, and returns a result', () =>
  resultOf((driver, cluster) => {
    const log: unknown[] = [];
    const task = driver.start('n1', (client) => twoCalls(client, cluster, log));
    expect(task.call).toMatchObject({ method: 'echo', args: [1, 100] });
    expect(driver.idleNodes(cluster.nodes)).toEqual(['n2']);
    expect(driver.runUntilIdle(150)).toBeUndefined();
    expect([log, task.status, task.result]).toEqual([[100, 200, 'over at 300'], 'done', 2]);
  }));

test('a closed loop ends in time, and leaves out rounds while its node waits for another call', () =>
  resultOf((driver, cluster) => {
    const startsMs: number[] = [];
    driver.start('n1', (client) => client.call('echo', 0, 95));
    driver.repeat(['n1'], { forMs: 200, thinkMs: [10, 10], startWithinMs: 0 }, (client) => {
      startsMs.push(cluster.nowMs);
      return client.call('echo', 1, 30);
    });
    expect([driver.isCalling('n1'), driver.isCalling('n2')]).toEqual([true, false]);
    expect(driver.runUntilIdle(100)).toBeUndefined();
    expect(startsMs).toEqual([100, 140, 180]);
  }));

test('a sequence stands still while its node is paused', () =>
  resultOf((driver, cluster) => {
    const log: unknown[] = [];
    driver.start('n1', (client) => twoCalls(client, cluster, log));
    cluster.after(150, () => cluster.pause('n1'));
    cluster.after(1000, () => cluster.resume('n1'));
    cluster.run(2000);
    expect(log).toEqual([100, 1000, 'over at 1100']);
  }));

test.each([50, 150])(
  'a crash at %d ms ends a sequence, even if the node restarts at once',
  async (ms) => {
    await resultOf((driver, cluster) => {
      const log: unknown[] = [];
      const task = driver.start('n1', (client) => twoCalls(client, cluster, log));
      cluster.run(ms);
      cluster.crash('n1');
      cluster.restart('n1');
      cluster.run(1000);
      expect([log.at(-1), task.status, driver.tasks]).toEqual([`over at ${ms}`, 'crashed', []]);
    });
  },
);

test('a sequence can crash its own node', () =>
  resultOf((driver, cluster) => {
    const task = driver.start('n1', function* (client) {
      cluster.crash('n1');
      yield* client.sleep(1);
    });
    expect(task.status).toBe('crashed');
  }));

test('waiting for idle nodes returns the call that stalls, and never a sleep', () =>
  resultOf((driver, cluster) => {
    driver.start('n1', function* (client) {
      yield* client.sleep(5000);
      yield* client.call('echo', 1, 2000);
    });
    expect(driver.runUntilIdle(1000, ['n2'])).toBeUndefined();
    expect(driver.runUntilIdle(1000)).toMatchObject({ node: 'n1', activeAtMs: 5000 });
    expect(cluster.nowMs).toBe(6000);
  }));

test('a call that rejects fails the run, and an attempt does not', async () => {
  const findingOf = async (how: 'call' | 'attempt') => {
    const { finding } = await resultOf((driver) => {
      driver.start('n1', (client) => client[how]('refuse'));
      driver.runUntilIdle(10);
    });
    return finding;
  };
  expect(await findingOf('attempt')).toBeUndefined();
  expect((await findingOf('call'))?.evidence).toContain('the refuse of n1 was rejected with Error');
});

test('a loop of calls that take no time is a storm of events, and no hang', async () => {
  const { finding } = await resultOf((driver, cluster) => {
    driver.start('n1', function* (client) {
      for (;;) yield* client.call('echo', 1, 0);
    });
    cluster.run(1);
  });
  expect(finding?.kind).toBe('runaway');
});
