import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createColors } from 'picocolors';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { seedBatchesOf } from '../../grader/grading/hunt.ts';
import { scenarioOf } from '../../grader/testing/run.ts';
import mutants from '../../solutions/raft/mutants.ts';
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

async function run(
  lab: string,
  which: readonly string[],
  options: { seed?: number; for?: number; solution?: boolean },
) {
  const lines: string[] = [];
  const ui = {
    out: (...more: string[]) => void lines.push(...more),
    err: () => {},
    interactive: false,
    style: { colours: createColors(false), command: 'lab' },
    command: 'lab',
  };
  const code = await command.run(ui, { lab, which, jobs: 1, ...options });
  return { code, text: lines.join('\n') };
}

test('a hunt that finds nothing in its time says how far it has looked', async () => {
  const { code, text } = await run('raft', ['h1'], { seed: 1, for: 1 });
  expect(code).toBe(0);
  expect(text).toContain('for 1 s, from seed 1 on: H1');
  expect(text).toMatch(/Nothing found in [\d,]+ seeds?, .* of virtual time, in \d s/);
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
  const { code, text } = await run('raft', ['H1'], { seed: 1 });
  expect(code).toBe(1);
  expect(text).toContain('✗ H1  three nodes through a few kinds of faults');
  expect(text).toMatch(/Replay +lab replay raft H1 --seed \d+/);
  const file = join('.lab', 'failures', 'raft-H1.json');
  expect(text).toContain(`Kept in ${file}`);
  const saved = JSON.parse(readFileSync(file, 'utf8'));
  expect(readState(root).labs.raft?.failing).toEqual({
    H1: { seed: saved.seed, ruleId: saved.ruleId },
  });
});

test('an invalid hunt is rejected with a suggestion', async () => {
  await expect(run('raft', ['H99'], {})).rejects.toThrow(/no hunt "H99".*\n.*H1, H2/s);
  await expect(run('raft', [], {})).rejects.toThrow(/not done yet.*lab hunt raft H1/s);
  await expect(run('postgres-lag', [], {})).rejects.toThrow(/real servers.*lab test/s);
});

test('all hunts get about the same number of events, however long their runs are', () => {
  const [light, heavy] = ['H1', 'H2'].map((id) => ({ ...scenarioOf({ run: () => {} }), id }));
  if (light === undefined || heavy === undefined) throw new Error('no hunts');
  const seedBatches = seedBatchesOf([light, { ...heavy, sweep: ['write'] }], 7);
  const batches: string[] = [];
  for (let i = 0, events = 0; i < 14; i++) {
    const { scenario, seeds } = seedBatches.next(events).value;
    events = scenario === light ? 100 : 500;
    batches.push(`${scenario.id}:${seeds[0]}`);
  }
  expect(batches.slice(0, 8)).toEqual([
    'H1:7',
    'H2:7',
    'H1:17',
    'H1:27',
    'H1:37',
    'H1:47',
    'H1:57',
    'H2:8',
  ]);
});
