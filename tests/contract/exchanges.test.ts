import { expect, test } from 'vitest';
import { nodeSource, runOnce } from '../../grader/testing/run.ts';
import { describeOutcome, exchangesOf, mentions } from '../../labs/kit/exchanges.ts';

test.each([
  ['stays down', 20, false, 'true (not received: n1 crashed)'],
  ['restarts before the reply is sent', 20, true, 'true (not received: n1 crashed)'],
  ['has the reply already', 500, true, 'true'],
])('the outcome of a call whose caller crashes and %s', async (_, afterMs, restarts, outcome) => {
  const { trace } = await runOnce({
    files: nodeSource(`
      start() { this.c.serve('put', () => sleep(100).then(() => true)); }
      put() { return this.c.call('n2', 'put', {}, { timeoutMs: 1000 }); }`),
    keepTrace: true,
    run(cluster) {
      cluster.run(100);
      cluster.request('n1', 'put', [], () => {});
      cluster.run(afterMs);
      cluster.crash('n1');
      if (restarts) cluster.restart('n1');
      cluster.run(1000);
    },
  });
  expect(exchangesOf(trace).map((call) => describeOutcome(call))).toEqual([outcome]);
});

test.each(['domi', '', 'say "hi"', 'a\nb', 'a\\b', 'a|b'])('only its holder mentions %j', (key) => {
  expect(mentions({ key }, key)).toBe(true);
  expect(mentions(JSON.stringify({ key }), key)).toBe(true);
  expect(mentions({ key: 'domi3', value: ['a', 'b', '"quoted"'] }, key)).toBe(false);
});
