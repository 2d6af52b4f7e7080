/** A test counts as a score only if it runs at least the default number of seeds. */
import { expect, test } from 'vitest';
import { scenariosOf, seedCounts } from '../../grader/lab/lab.ts';
import { countsAsScore, findLab, splitList } from './select.ts';

const lab = await findLab('kv-server').load();
const maxSeeds = Math.max(
  ...lab.parts.flatMap(({ scenarios }) =>
    scenarios.map((scenario) => seedCounts(lab, scenario).test),
  ),
);

test.each([
  ['as the lab has it', { mode: 'test' }, true],
  ['more', { count: maxSeeds + 1 }, true],
  ['as many', { count: maxSeeds }, true],
  ['fewer', { count: maxSeeds - 1 }, false],
  ['a single one', { list: [7] }, false],
] as const)('seeds: %s', (_, seeds, isScored) => {
  expect(countsAsScore(lab, { seeds })).toBe(isScored);
});

test('the seeds of scenarios that do not run are irrelevant', () => {
  const seeds = { count: maxSeeds - 1 };
  const only = scenariosOf(lab)
    .filter((scenario) => seedCounts(lab, scenario).test < maxSeeds)
    .map(({ id }) => id);
  expect(only).not.toEqual([]);
  expect(countsAsScore(lab, { seeds, only })).toBe(true);
});

test('a list may have spaces for its commas, as PowerShell passes it', () => {
  expect(splitList('kv-server raft,paxos')).toEqual(['kv-server', 'raft', 'paxos']);
});
