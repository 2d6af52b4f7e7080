import { expect, test } from 'vitest';
import type { Cluster } from '../../grader/cluster/interface.ts';
import { nodeSource, runOnce } from '../../grader/testing/run.ts';
import { lastCallsOf } from '../../labs/kit/calls.ts';

/** n2 answers its first call after 50 ms, and no other. */
const files = nodeSource(`
  count = 0;
  start() { this.c.serve('put', () => sleep(this.count++ === 0 ? 50 : 9000).then(() => true)); }
  put(args: unknown) { this.c.call('n2', 'put', args, { timeoutMs: 1000 }).catch(() => {}); }`);

async function diagramAfter(calls: readonly unknown[], keepTrace = true): Promise<string[]> {
  let lines = ['the scenario has not ended'];
  const run = (cluster: Cluster) => {
    cluster.duplicate({ reply: 'put' }, 10);
    for (const args of calls) {
      cluster.run(30);
      cluster.invoke('n1', 'put', args);
    }
    cluster.run(500);
    lines = lastCallsOf(cluster, 'n1');
  };
  await runOnce({ files, keepTrace, run });
  return lines;
}

test.for([
  [{ key: 'a,b' }, '{key: "a,b"}'],
  [null, 'null'],
])(
  'a late and doubled reply belongs to its own call, also among two of %j',
  async ([args, text]) => {
    expect(await diagramAfter([args, args])).toEqual([
      'Last calls of n1:',
      `  0.030 n1 → n2 put ${text} ⇒ true`,
      `  0.060 n1 → n2 put ${text} ⇒ no reply so far`,
    ]);
  },
);

test('a long value without spaces is cut, and fits the page', async () => {
  const lines = await diagramAfter(['x'.repeat(5000)]);
  expect(lines.filter((line) => line.length > 78)).toEqual([]);
  expect(lines.join(' ').replace(/ +/g, ' ')).toContain('… (5002 characters) ⇒ true');
});

test('a run without a trace has no diagram, and does not claim that there were no calls', async () => {
  expect(await diagramAfter([1], false)).toEqual([]);
  expect(await diagramAfter([])).toEqual(['Last calls of n1: none']);
});
