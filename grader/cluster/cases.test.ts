import { expect, test } from 'vitest';
import type { Failure } from '../results/failure.ts';
import { outputsOf } from '../testing/run.ts';
import type { Cluster } from './interface.ts';

const FAILURE: Failure = { kind: 'safety', ruleId: 'r', rule: 'R', evidence: 'it broke' };

async function resultOf(secondCase: (cluster: Cluster) => void) {
  const { run } = await outputsOf('', {
    nodes: 1,
    run(cluster) {
      cluster.chart(100, [{ name: 'load', unit: '', of: 'level', read: () => 1 }]);
      for (const title of ['first', 'second'])
        cluster.runCase(title, () => {
          cluster.markChart(`a mark of the ${title}`);
          cluster.run(1000);
          if (title === 'second') secondCase(cluster);
        });
      cluster.fail(FAILURE);
    },
  });
  return run.result;
}

test('a failure names its case, and its chart has only the marks of that case', async () => {
  const { finding, chart } = await resultOf((cluster) => cluster.fail(FAILURE));
  expect(finding?.evidence).toMatch(/^in the case “second”: it broke/);
  expect(chart?.marks.map(({ text }) => text)).toEqual(['a mark of the second']);
});

test('a failure after the cases names none', async () => {
  expect((await resultOf(() => {})).finding?.evidence).toMatch(/^it broke/);
});
