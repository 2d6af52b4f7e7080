import { expect, test } from 'vitest';
import { nodeSource, runOnce } from '../testing/run.ts';
import { isNumbered } from '../trace/event.ts';
import type { Cluster } from './interface.ts';

/** n1 pings n2 10 ms after it boots. */
const files = nodeSource(`async start() {
  this.c.serve('ping', () => 'pong');
  await sleep(10);
  if (this.c.id === 'n1') this.c.call('n2', 'ping', 1).catch(() => {});
}`);

const runWith = (script: (cluster: Cluster) => void, keepTrace = true) =>
  runOnce({
    files,
    keepTrace,
    run(cluster) {
      cluster.run(1);
      script(cluster);
      cluster.run(5);
    },
  });

function crashWhilePaused(cluster: Cluster): void {
  cluster.pause('n2');
  cluster.run(100);
  cluster.crash('n2');
}

test.each<[string, (cluster: Cluster) => void, string]>([
  [
    'a request to a node that is down',
    (cluster) => {
      cluster.crash('n2');
      cluster.run(100);
    },
    'n1 → n2 ping is lost (n2 is down)',
  ],
  ['a request that waits for a paused node', crashWhilePaused, 'n1 → n2 ping is lost (n2 is down)'],
  [
    'a reply to a node that has restarted',
    (cluster) => {
      cluster.delay({ reply: true }, 52);
      cluster.runUntil(() => cluster.count('messages') === 2, 100);
      cluster.run(50);
      cluster.crash('n1');
      cluster.restart('n1');
    },
    'n2 → n1 ping reply is lost (n1 has restarted)',
  ],
])('the trace tells the end of %s', async (_, script, text) => {
  const { trace } = await runWith(script);
  expect(trace.flatMap((record) => (record.kind === 'discard' ? record.text : []))).toEqual([text]);
});

test('a discarded message changes neither the hash nor the numbers of events', async () => {
  const [traced, plain] = [await runWith(crashWhilePaused), await runWith(crashWhilePaused, false)];
  expect(traced.result).toEqual(plain.result);
  expect(isNumbered('discard')).toBe(false);
});
