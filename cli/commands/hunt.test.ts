import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import mutants from '../../solutions/raft/mutants.ts';
import { chooseRun } from '../runs/choose-run.ts';
import { requireSolution } from '../workspace/root.ts';
import { readState } from '../workspace/state.ts';
import { command } from './hunt.ts';

vi.setConfig({ testTimeout: 120_000 });

const originalCwd = process.cwd();
const root = mkdtempSync(join(tmpdir(), 'faultlab-'));
const folder = join(root, 'work', 'raft');

beforeAll(() => {
  writeFileSync(join(root, 'package.json'), '{"name": "faultlab"}');
  mkdirSync(folder, { recursive: true });
  cpSync(requireSolution('raft'), folder, { recursive: true });
  process.chdir(root);
});

afterAll(() => {
  process.chdir(originalCwd);
  rmSync(root, { recursive: true });
});

async function runHunt(
  lab: string,
  selectors: readonly string[],
  options: { seed?: number; for?: number; solution?: boolean },
) {
  const lines: string[] = [];
  const ui = {
    out: (...newLines: string[]) => void lines.push(...newLines),
    err: () => {},
    interactive: false,
    style: { colours: NO_COLOURS, command: 'lab' },
    command: 'lab',
  };
  const code = await command.run(ui, { lab, which: selectors, jobs: 1, ...options });
  return { code, text: lines.join('\n') };
}

test('a hunt that finds nothing in its time says how far it has looked', async () => {
  const { code, text } = await runHunt('raft', ['h14'], { seed: 1, for: 1 });
  expect(code).toBe(0);
  expect(text).toContain('for 1 s, from seed 1 on: H14');
  expect(text).toMatch(/Nothing found in [\d,]+ seeds?, .* of virtual time, in \d+ (s|min)/);
});

test('a failure is explained, shrunk, and saved for watch mode', async () => {
  const mutant = mutants.find(({ name }) => name === 'no-up-to-date-check');
  for (const { file, find, replace } of mutant?.edit ?? []) {
    const path = join(folder, file);
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace(find, () => replace),
    );
  }
  const { code, text } = await runHunt('raft', ['H14'], { seed: 1 });
  expect(code).toBe(1);
  expect(text).toContain('✗ H14 any mix of short faults, without reads');
  expect(text).toMatch(/Replay +lab replay raft H14 --seed \d+/);
  const file = join('.lab', 'failures', 'raft-H14.json');
  expect(text).toContain(`Kept in ${file}`);
  const savedFailure = JSON.parse(readFileSync(file, 'utf8'));
  expect(readState(root).labs.raft?.failing).toEqual({
    H14: { seed: savedFailure.seed, ruleId: savedFailure.ruleId },
  });
  // For a mutant nothing is saved, so its replay shrinks the run again.
  const choice = { seed: savedFailure.seed, shrunk: true };
  const { shrunk } = await chooseRun('raft', 'H14', { ...choice, mutant: mutant?.name });
  expect(shrunk?.plan).toEqual((await chooseRun('raft', 'H14', choice)).shrunk?.plan);
});

test('an invalid hunt is rejected with a suggestion', async () => {
  await expect(runHunt('raft', ['H99'], {})).rejects.toThrow(/no hunt "H99".*\n.*H5, H9/s);
  await expect(runHunt('raft', [], {})).rejects.toThrow(/not done yet.*lab hunt raft H5/s);
  await expect(runHunt('postgres-lag', [], {})).rejects.toThrow(/real servers.*lab test/s);
});

test('a part selects its scenarios, and those that the time did not reach are named', async () => {
  const { code, text } = await runHunt('crdt', ['c'], { seed: 1, for: 0, solution: true });
  expect(code).toBe(0);
  expect(text).toMatch(/from seed 1 on: C1( C\d+)+ H3\n/);
  expect(text).toMatch(/Not reached in this time: C2.*\nTo go on: lab hunt crdt C2.* --solution/);
});

test.each([
  [['A'], false],
  [['A', 'B'], true],
])('parts %j select a hunt only if it needs no other', async (parts, isSelected) => {
  const { text } = await withInterrupt(runHunt('kv-raft', parts, { solution: true }));
  expect(/ on: A1 .* H1\b/.test(text)).toBe(isSelected);
});

test('a hunt that has run nothing does not say that it found nothing', async () => {
  const { code, text } = await withInterrupt(runHunt('raft', ['H14'], { solution: true }));
  expect(code).toBe(3);
  expect(text).toContain('ended before it had a result');
  expect(text).not.toContain('Nothing found');
});

/** Presses Ctrl-C as soon as the hunt listens for it. */
function withInterrupt<T>(pendingHunt: Promise<T>): Promise<T> {
  const onListener = (event: string, listener: () => void) => {
    if (event === 'SIGINT') queueMicrotask(listener);
  };
  process.on('newListener', onListener);
  return pendingHunt.finally(() => process.off('newListener', onListener));
}
