/**
 * A lab that was written inside a checkout of commit 411b252 keeps working. `public-api.test.ts`
 * checks that its imports exist. These tests cover those that are more than an alias.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Drill, FailedRun } from 'faultlab';
import { expect, onTestFinished, test } from 'vitest';
import { nodeSource, runOnce } from '../../grader/testing/run.ts';
import { loadNoOpPrograms } from '../contract/contract.ts';
import * as kit from './api-411b252/checkout.ts';

test('expectAlone compares what was `given`', async () => {
  const { result } = await runOnce({
    files: nodeSource(''),
    run(cluster) {
      kit.expectAlone(cluster, 'get a', { given: 1, expected: 1 }, 'why?');
      kit.expectAlone(cluster, 'get b', { given: 2, expected: 3 }, 'why?');
    },
  });
  expect(result.finding?.evidence).toContain('get b gave 2, not 3');
});

test('resultOf accepts undefined, and no other wrong type', async () => {
  let results: unknown[] = [];
  const { result } = await runOnce({
    files: nodeSource(''),
    run(cluster) {
      results = [kit.resultOf(cluster, 'cas', undefined, 'cas')];
      for (const value of [undefined, 'a', 7])
        results.push(kit.resultOf(cluster, 'get', value, 'get'));
    },
  });
  expect(results).toStrictEqual([{ done: undefined }, { value: undefined }, { value: 'a' }]);
  expect(result.finding?.ruleId).toBe('unknown-result');
});

test('forwards reads the state of a replica, not its outputs', async () => {
  const { result } = await runOnce({
    files: nodeSource(`
      applied = 2;
      inspect() { return { applied: this.applied }; }
      async start() { this.c.emit('ready', {}); await sleep(100); this.applied = 1; }`),
    invariants: [kit.forwards()],
    run: (cluster) => cluster.run(1000),
  });
  expect(result.finding?.evidence).toContain('had applied up to 2 and is at 1');
});

test('stepping calls its hooks, and drops the reply that `losesAnswer` picks', async () => {
  let interceptor: Parameters<Drill<'redis'>['intercept']>[0];
  const drill: Pick<Drill<'redis'>, 'intercept' | 'note'> = {
    intercept(next) {
      interceptor = next;
    },
    note() {},
  };
  const send = async (command: string) =>
    interceptor?.({ node: 'n1', op: 'command', args: [command] }, async () => 'OK');
  const steps: string[] = [];
  const hooks: kit.Between = {
    before: ({ text }) => steps.push(`before ${text}`),
    after: ({ text }) => steps.push(`after ${text}`),
    losesAnswer: kit.firstWith('SET'),
  };
  await kit.stepping(drill as Drill<'redis'>, hooks, async () => {
    await expect(send('GET')).resolves.toBe('OK');
    await expect(send('SET')).rejects.toMatchObject({ code: 'no-answer' });
  });
  expect(steps).toEqual(['before GET', 'after GET', 'before SET', 'after SET']);
});

/** A run in which a client resolves a put that the server has refused. */
async function runRefusedPut(): Promise<FailedRun> {
  const { result, trace } = await runOnce({
    files: nodeSource(`
      start() { this.c.serve('request', () => ({ ok: false })); }
      put(key) {
        const request = { client: 'c1', seq: 1, operation: { kind: 'put', key } };
        return this.c.call('n1', 'request', request, { timeoutMs: 500 });
      }`),
    nodes: { n: 1, c: 1 },
    keepTrace: true,
    run(cluster) {
      cluster.run(100);
      cluster.request('c1', 'put', ['a'], () => {});
      cluster.run(1000);
      cluster.fail({ kind: 'safety', ruleId: 'not-logged', rule: 'A rule', evidence: 'seen' });
    },
  });
  const about = { nodes: ['c1'], keys: [], operations: [], sinceMs: 0, storyFromMs: 0, atMs: 0 };
  return { finding: result.finding!, about, trace, epochMs: 0 };
}

test('the close-ups of a store return its cause as `lookAt`', async () => {
  const run = await runRefusedPut();
  const store = new kit.StoreTrace(run);
  const lookAt = kit.causeIn(store, store.calls);
  expect(lookAt).toContain('no server has said ok to this put');
  for (const closeUp of [kit.storeCloseUp(run, store), kit.contradiction(store, store.calls)])
    expect(closeUp).toEqual({ title: expect.any(String), moments: expect.any(Array), lookAt });
});

test('a StoreTrace takes a function as its summary, and has its deprecated methods', async () => {
  const summary = { seq: 9, operation: { kind: 'short' } };
  const store = new kit.StoreTrace(await runRefusedPut(), () => summary);
  expect(store.told(store.exchanges)[0]?.text).toContain('#9 short');
  expect(store.heardWords('n1', 0, 1000)).toContain('answered by nobody');
});

test('the contract reads the no-op programs of `idle.ts`', async () => {
  const solution = mkdtempSync(join(tmpdir(), 'faultlab-'));
  onTestFinished(() => rmSync(solution, { recursive: true }));
  writeFileSync(join(solution, 'idle.ts'), 'export default { refuses: {} };');
  expect(await loadNoOpPrograms(solution)).toEqual({ refuses: {} });
});

test('lastCalls summarizes with `gist`', async () => {
  let lines: string[] = [];
  await runOnce({
    files: nodeSource(`
      start() { this.c.serve('echo', (text) => text); }
      ask() { return this.c.call('n2', 'echo', 'long', { timeoutMs: 500 }); }`),
    invariants: [kit.keepCalls()],
    keepTrace: true,
    run(cluster) {
      cluster.run(100);
      cluster.request('n1', 'ask', [], () => {});
      cluster.run(1000);
      lines = kit.lastCalls(cluster, { title: 'of n1', pick: () => true, gist: () => 'short' });
    },
  });
  expect(lines[1]).toContain('echo "short" ⇒ "short"');
});
