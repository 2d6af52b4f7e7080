import { expect, test } from 'vitest';
import type { Scenario } from '../lab/scenario.ts';
import { nodeSource, openSession, scenarioOf } from '../testing/run.ts';
import { describeLeads } from './leads.ts';

/** The body begins in line 8. The program halves wrongly above 9, and rounds down. */
const files = nodeSource(`half(n: number) {
  const half = Math.floor(n / 2);
  if (n > 9) return this.c.emit('half', 0);
  return this.c.emit('half', half);
}`);

const halving = (id: string, n: number): Scenario => ({
  ...scenarioOf({
    nodes: 1,
    run(cluster) {
      cluster.onEmit((_node, _name, half) => {
        if (half !== n / 2) cluster.fail({ kind: 'safety', ruleId: 'r', rule: 'R', evidence: 'E' });
      });
      cluster.invoke('n1', 'half', n);
      cluster.run(10);
    },
  }),
  id,
});

async function leadsOf(id: string, ...parts: Scenario[][]): Promise<string[]> {
  const lab = { parts: parts.map((scenarios, i) => ({ id: 'AB'[i] ?? '', title: '', scenarios })) };
  const session = await openSession({ files, lab });
  const lines = await describeLeads(session, { scenario: id, seed: 1 });
  session.close();
  return lines;
}

test('the first lead is what only failed runs reach, with its counts', async () => {
  const lines = await leadsOf('A2', [halving('A1', 4), halving('A2', 10), halving('A3', 8)]);
  expect(lines.slice(4, 7)).toEqual([
    "node.ts:10  return this.c.emit('half', 0);",
    '    ran, last on n1 at 0.000 s',
    '    in 4 of 4 failed runs, and 0 of 2 passed',
  ]);
});

test('later parts are not compared, and it is said if no run passes', async () => {
  expect(await leadsOf('A1', [halving('A1', 10)], [halving('B1', 4)])).toEqual(
    expect.arrayContaining([expect.stringContaining('No similar run passes')]),
  );
});

test('a tie sets a run apart, even if the comparison comes out alike in the passed ones', async () => {
  const lines = await leadsOf('A2', [halving('A1', 4), halving('A2', 9), halving('A3', 8)]);
  expect(lines.slice(4, 7)).toEqual([
    'node.ts:10  n > 9',
    '    false (9, 9) with both sides equal, last on n1 at 0.000 s',
    '    in 4 of 4 failed runs, and 0 of 2 passed',
  ]);
});

test('a lead that passed runs reach just as often says so', async () => {
  const lines = await leadsOf('A2', [halving('A1', 4), halving('A2', 7)]);
  expect(lines).toContain('    in 4 of 4 failed runs, and 1 of 1 passed: it only ran late');
});

test('a run that passes has no leads', async () => {
  expect(await leadsOf('A1', [halving('A1', 4)])).toEqual([
    expect.stringContaining('seed 1 passes'),
  ]);
});
