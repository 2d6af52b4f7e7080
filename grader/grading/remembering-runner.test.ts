import { expect, test } from 'vitest';
import { loadLab } from '../lab/load.ts';
import type { AnswersFile } from '../questions/answers.ts';
import type { QuestionSheet } from '../questions/sheet.ts';
import type { Finding, SeedResult } from '../results/report.ts';
import type { Runner } from '../runners/runner.ts';
import { type Memory, recall, recallSheet } from './memory.ts';
import { rememberingRunner } from './remembering-runner.ts';

const lab = await loadLab('payments');
const failed = (kind: Finding['kind'], ruleId: string): Partial<SeedResult> => ({
  verdict: 'failed',
  finding: { kind, ruleId, rule: '', evidence: '', atMs: 0 },
});

/** The memories of several versions of the sources, which all build to the same code. */
function memories() {
  const ofCode = new Map<string, unknown>();
  return (): Memory => ({
    ofSources: new Map(),
    ofCode: () => ofCode,
    isCurrent: () => true,
    covers: () => true,
  });
}

/** Asks a new runner for these seeds, and returns those of its results and those that were run. */
async function ask(
  memory: Memory,
  seeds: number[],
  outcomes: Record<number, Partial<SeedResult>> = {},
  { scenario = 'A1', failedEventsMax = Infinity } = {},
) {
  const run: number[] = [];
  const real: Runner = {
    async runSeeds(_, seeds, { onSeed }) {
      run.push(...seeds);
      const passed = { verdict: 'passed', traceHash: '', virtualMs: 0, events: 10 } as const;
      const results = seeds.map((seed) => ({ ...passed, seed, ...outcomes[seed] }));
      results.forEach(onSeed);
      return results;
    },
    close() {},
  };
  const runner = rememberingRunner(memory, { lab, code: '', open: async () => real });
  const options = { shouldCheckDeterminism: false, failedEventsMax, onSeed() {} };
  const results = await runner.runSeeds(scenario, seeds, options);
  return { run, answered: results.map(({ seed }) => seed) };
}

test('only the seeds that are not remembered run, and all are answered in order', async () => {
  const memory = memories()();
  await ask(memory, [2, 4]);
  expect(await ask(memory, [1, 2, 3, 4, 5])).toEqual({ run: [1, 3, 5], answered: [1, 2, 3, 4, 5] });
  expect(memory.hasSufficed).toBe(false);
  expect((await ask(memory, [5, 1])).run).toEqual([]);
  expect(memory.hasSufficed).toBe(true);
});

test('remembered failures use up the budget of failed events', async () => {
  const memory = memories()();
  await ask(memory, [1, 2], { 1: failed('safety', 'a'), 2: failed('safety', 'a') });
  const asked = await ask(memory, [1, 2, 3], {}, { failedEventsMax: 20 });
  expect(asked).toEqual({ run: [], answered: [1, 2] });
});

test.each([
  ['a pass', {}, []],
  ['a failure', failed('safety', 'a'), [1]],
  ['a pass whose note names a line', { notes: ['at raft.ts:12'] }, [1]],
])('an edit of a comment repeats only what may name a line: %s', async (_, outcome, run) => {
  const nextVersion = memories();
  await ask(nextVersion(), [1], { 1: outcome });
  expect((await ask(nextVersion(), [1])).run).toEqual(run);
});

test('the pass of an own scenario does not outlast its file', async () => {
  const nextVersion = memories();
  await ask(nextVersion(), [1], {}, { scenario: 'M1' });
  expect((await ask(nextVersion(), [1], {}, { scenario: 'M1' })).run).toEqual([1]);
});

test.each([
  ['undecided', { verdict: 'undecided' } as const, [1]],
  ['endless', failed('runaway', 'endless-loop'), [1]],
  ['out of memory', failed('runaway', 'out-of-memory'), [1]],
  ['a storm of events', failed('runaway', 'event-storm'), []],
])('a run is repeated if it depends on the machine: %s', async (_, outcome, run) => {
  const memory = memories()();
  await ask(memory, [1], { 1: outcome });
  expect((await ask(memory, [1])).run).toEqual(run);
});

test('a seed is undecided if the remembered code can no longer be built', async () => {
  const runner = rememberingRunner(memories()(), { lab, code: '', open: async () => undefined });
  const results = await runner.runSeeds('A1', [1], { shouldCheckDeterminism: false, onSeed() {} });
  expect(results).toMatchObject([{ seed: 1, verdict: 'undecided' }]);
});

test('a value is not kept if the sources were saved while it was computed', async () => {
  const memory = { ...memories()(), isCurrent: () => false };
  await recall(memory, ['figure'], async () => 1);
  expect(await recall(memory, ['figure'], async () => 2)).toBe(2);
});

test.each([
  [{}, 1],
  [{ dependsOnMachine: true } as const, 2],
])('a new answer builds the sheet again only if it depends on the machine', async (more, count) => {
  const memory = memories()();
  let buildCount = 0;
  const build = async (): Promise<QuestionSheet> => {
    buildCount++;
    return { runs: [], questions: [], generatorErrors: [], ...more };
  };
  const answers: AnswersFile = { version: 1, lab: lab.slug, answers: {} };
  await recallSheet(memory, lab, {}, build);
  await recallSheet(memory, lab, { answers }, build);
  expect(buildCount).toBe(count);
});
