import { expect, test } from 'vitest';
import type { NodeHealth } from '../../grader/servers/harness/cluster/health.ts';
import type { WriteStats } from '../../grader/servers/harness/cluster/traffic.ts';
import { formatStatus } from './status-table.ts';

const nodes: NodeHealth[] = [
  { name: 'n1', role: 'down', takesWrites: false, figures: {}, remarks: ['its data is gone'] },
  {
    name: 'n2',
    role: 'leader',
    takesWrites: true,
    figures: { term: 3, revision: 120 },
    remarks: [],
  },
];
const counts = { acknowledged: 130, refused: 0, unknown: 4, longestGapMs: 1240, isWriting: true };

test('a cluster is a table, and a line about its writes', () => {
  expect(formatStatus({ nodes, tally: { ...counts, lost: [{ node: 'n2', count: 11 }] } })).toEqual([
    'node  role    term  revision',
    'n1    down    -     -         its data is gone',
    'n2    leader  3     120',
    '130 acknowledged (11 LOST on n2), 0 refused, 4 unknown; longest gap 1.2 s',
  ]);
});

test('without a read, it is not claimed that nothing is lost', () => {
  expect(formatStatus({ nodes, tally: { ...counts, lost: [] } }).at(-1)).toContain(
    '(losses not checked)',
  );
});

test('a loss is shown even if losses are not checked, and only once if all nodes agree', () => {
  const summaryOf = (losses: Pick<WriteStats, 'lost' | 'lastLostCount'>) =>
    formatStatus({ nodes, tally: { ...counts, ...losses } }).join(' ');
  expect(summaryOf({ lost: [], lastLostCount: 166 })).toContain('(166 LOST when last read)');
  const lost = ['n1', 'n5'].map((node) => ({ node, count: 9 }));
  expect(summaryOf({ lost })).toContain('(9 LOST on each of n1, n5)');
});
