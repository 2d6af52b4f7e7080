/**
 * Files that users stored with version 1 must load without loss in every later version. The
 * fixtures in testdata/version-1 were written by commit 6739a97, and must never be regenerated.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { commitmentOf, parseSeedSet } from '../grader/grading/seed-set.ts';
import type { SimulatedLab } from '../grader/lab/lab.ts';
import { readText } from '../grader/os/files.ts';
import { stateFile } from '../grader/os/workspace.ts';
import { mergeProgress, type State } from '../grader/progress/state.ts';
import { scenarioIdIn } from '../grader/questions/write-up.ts';
import { nodeIdsForSeed } from '../grader/sim/names.ts';
import { readAnswers } from './explain/answers.ts';
import {
  loadSavedFailure,
  readSavedFailure,
  resolvePlan,
  type SavedFailure,
} from './runs/failure-files.ts';
import { findLab } from './workspace/select.ts';
import { readState, readStateFile, updateState } from './workspace/state.ts';

const fixturePath = (name: string) => join(import.meta.dirname, 'testdata', 'version-1', name);
const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

let root: string;
const stderrSpy = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-version-1-'));
});
afterEach(() => {
  // Intact files load without a warning.
  expect(stderrSpy.mock.calls).toEqual([]);
  rmSync(root, { recursive: true, force: true });
});

it('progress', () => {
  mkdirSync(join(root, '.lab'));
  cpSync(fixturePath('state.json'), stateFile(root));
  const { labs } = readState(root);
  expect(Object.keys(labs)).toEqual(['kv-server', 'raft', 'kv-raft', 'clocks']);
  expect(labs['kv-server']).toMatchObject({
    best: { lab: 100, parts: { A: 15, B: 25, C: 30, D: 30 } },
    explain: { asked: 7, right: 2, first: 2 },
    hints: { B1: 1 },
  });
  expect(labs.raft?.failing?.C9).toEqual({ seed: 1, ruleId: 'durable-before-reply' });
  expect(labs['kv-raft']?.reference).toBe('raft');
  updateState(root, () => {});
  expect(readJson(stateFile(root))).toEqual(readJson(fixturePath('state.json')));
});

it('progress that was exported', () => {
  const localState: State = { version: 1, labs: {} };
  mergeProgress(localState, readStateFile(fixturePath('state.json')).state);
  expect(localState).toEqual(readJson(fixturePath('state.json')));
});

it.each([
  ['raft', 'C9', 10],
  ['clocks', 'B2', 5],
  ['kv-raft', 'B7', 9],
])('the shrunk run of %s %s', async (slug, scenario, stepCount) => {
  const name = `${slug}-${scenario}.json`;
  cpSync(fixturePath(name), join(root, '.lab', 'failures', name));
  const failure = loadSavedFailure(root, slug, scenario) as SavedFailure;
  const storedFailure = readJson(fixturePath(name));
  expect(failure).toEqual({ ...storedFailure, version: 3, byPlace: true });
  const lab = (await findLab(slug).load()) as SimulatedLab;
  const withFixedNames: SimulatedLab = { ...lab, randomize: { names: [], clockSkewMs: 0 } };
  const renamedActions: Record<string, string> = { ask: 'invoke', say: 'broadcast' };
  expect(resolvePlan(failure, withFixedNames)).toEqual(
    failure.plan.map((step) => ({ ...step, do: renamedActions[step.do] ?? step.do })),
  );
  expect(storedFailure.plan).toHaveLength(stepCount);
});

it('a shrunk run means the same nodes when the seed decides what they are called', async () => {
  const failure = { ...readSavedFailure(fixturePath('clocks-B2.json')), seed: 2 };
  const lab = (await findLab('clocks').load()) as SimulatedLab;
  const { nodes } = lab.parts.flatMap((part) => part.scenarios).find(({ id }) => id === 'B2')!;
  const names = nodeIdsForSeed(nodes, failure.seed, ['v']);
  const withRandomNames: SimulatedLab = { ...lab, randomize: { names: ['v'], clockSkewMs: 0 } };
  const [firstStep, offStep, messageStep] = resolvePlan(failure, withRandomNames);
  expect(firstStep).toEqual(failure.plan[0]);
  expect(offStep).toEqual({ atMs: 0, do: 'off', node: names[2] });
  expect(messageStep).toEqual({ atMs: 0, do: 'message', from: names[3], to: names[1] });
  expect(names.slice(1, 4)).not.toEqual(['v2', 'v3', 'v4']);
});

it('answers and write-up', () => {
  cpSync(fixturePath('explain.json'), join(root, 'explain.json'));
  const { answers } = readAnswers(root, 'kv-server');
  expect(answers['B1.reply-lost']).toEqual({ fingerprint: '311a6faa', tries: ['a'] });
  expect(Object.keys(answers)).toHaveLength(4);
  expect(scenarioIdIn(readText(fixturePath('explain.md')))).toBe('B1');
});

it('a seed set has the hash that was published', () => {
  expect(commitmentOf(parseSeedSet(readText(fixturePath('seeds.json'))))).toBe(
    'e4e136c26cc513f786d3b524a94d35633018f829dc7c0222f6ed4bd377105c1c',
  );
});
