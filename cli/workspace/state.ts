/**
 * Progress in `.lab/state.json`: readable, versioned, safe to copy to another machine. Scores are
 * the best ever reached with the default seeds; a lucky run of fewer seeds does not count.
 */
import { z } from 'zod';
import { readText, writeWhole } from '../../grader/os/files.ts';
import { stateFile } from '../../grader/os/workspace.ts';
import type { Report, ScenarioResult } from '../../grader/results/report.ts';
import { UsageError } from '../terminal/errors.ts';
import { keepDamaged, keepIfPossible, tellDamage } from './damage.ts';
import { open, type StoredFormat } from './kept.ts';
import { underLock } from './lock.ts';
import { shown } from './workspace.ts';

export interface LabState {
  startedAt?: string;
  /** Best points of the whole lab in one run, by part, by scenario. */
  best: { lab: number; parts: Record<string, number>; scenarios: Record<string, number> };
  /** Labs whose reference solution this one is tested on: the last `--with-reference`. */
  reference?: string;
  lastFailure?: { scenario: string; seed: number };
  /** `lab explain`: questions asked, answered correctly, and correctly at the first try. */
  explain?: { asked: number; right: number; first: number };
  /** By scenario: with which seed it failed last, and the rule that it broke. */
  failing?: Record<string, { seed: number; ruleId?: string }>;
  /** How many hints were read, by scenario, or by `rule` and its name. */
  hints: Record<string, number>;
}

export interface State {
  version: 1;
  /** The lab that was started or tested last. */
  last?: string;
  labs: Record<string, LabState>;
}

const count = z.int('a whole number from 0 on').nonnegative('a whole number from 0 on');
const text = z.string('text');
const points = z.record(text, count, 'points by name, such as { "A1": 5 }').default(() => ({}));
const seed = count;

/** Members that a later lab may have added stay as they are. */
const labSchema = z.looseObject(
  {
    startedAt: text.optional(),
    best: z
      .looseObject(
        { lab: count.default(0), parts: points, scenarios: points },
        'points: { "lab": 5, "parts": { … }, "scenarios": { … } }',
      )
      .prefault({}),
    reference: text.optional(),
    lastFailure: z
      .looseObject({ scenario: text, seed }, '{ "scenario": "A1", "seed": 1 }')
      .optional(),
    explain: z
      .looseObject(
        { asked: count, right: count, first: count },
        '{ "asked": 7, "right": 5, "first": 3 }',
      )
      .optional(),
    failing: z
      .record(
        text,
        z.looseObject({ seed, ruleId: text.optional() }, '{ "seed": 1 }'),
        'seeds by scenario, such as { "A1": { "seed": 1 } }',
      )
      .optional(),
    hints: points,
  },
  'what was reached in this lab: { … }',
);

const FORMAT: StoredFormat<State> = {
  schema: z.looseObject({
    version: z.literal(1),
    last: z.string('the name of a lab').optional(),
    labs: z.record(text, labSchema, 'labs by name: { … }').default(() => ({})),
  }),
  migrations: [],
};

/** What is whole in a file of progress. @throws {UsageError} when a later version of the lab wrote it */
export function openState(file: string): { state: State; damage: readonly string[] } {
  const opened = open(readText(file), FORMAT);
  if ('tooNew' in opened) {
    const todo = 'use the version of the lab that wrote it; this one leaves it as it is';
    throw new UsageError({ what: `${shown(file)} ${opened.tooNew}`, todo });
  }
  return { state: opened.value ?? noProgress(), damage: opened.damage };
}

const noProgress = (): State => ({ version: 1, labs: {} });

/** @throws {UsageError} for a file that cannot be read, or that a later version wrote */
export function readState(root: string): State {
  const { state, damage } = stateOf(root);
  const todo = 'correct it, or go on: before it is written again, a copy is kept beside it';
  tellDamage(stateFile(root), damage, { todo });
  return state;
}

function stateOf(root: string): ReturnType<typeof openState> {
  const file = stateFile(root);
  try {
    return openState(file);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return { state: noProgress(), damage: [] };
    if (code === undefined) throw error;
    const what = `${shown(file)} cannot be read: ${message}`;
    throw new UsageError({ what, todo: 'make it readable, or move it away: progress is in it' });
  }
}

export function labState(state: State, slug: string): LabState {
  state.labs[slug] ??= { best: { lab: 0, parts: {}, scenarios: {} }, hints: {} };
  return state.labs[slug];
}

/**
 * Reads, changes and writes the state, one command at a time. Where nothing can be written, the command
 * goes on, and says that its progress is not kept.
 */
export function changeState(root: string, change: (state: State) => void): State {
  const kept = keepIfPossible('progress', () => saveState(root, change));
  if (kept !== undefined) return kept;
  const state = readState(root);
  change(state);
  return state;
}

/** The same, for a change that is all that a command is for. @throws {Error} when it cannot be written */
export function saveState(root: string, change: (state: State) => void): State {
  const file = stateFile(root);
  return underLock(file, () => {
    const { state, damage } = stateOf(root);
    if (damage.length > 0) keepDamaged(file);
    change(state);
    writeWhole(file, `${JSON.stringify(state, null, 2)}\n`);
    return state;
  });
}

/** The points of a lab: those of its parts, each at its best, as they are worked on one after the other. */
export function pointsEarned(lab: LabState | undefined): number {
  if (lab === undefined) return 0;
  const { best } = lab;
  const ofParts = Object.values(best.parts).reduce((sum, points) => sum + points, 0);
  return Math.max(best.lab, ofParts);
}

/** Which scenarios fail now, the first of them, and with which seeds. */
export function recordFailures(
  lab: LabState,
  scenarios: readonly Pick<ScenarioResult, 'id' | 'verdict' | 'firstBad' | 'shrunk'>[],
): void {
  const failed = scenarios.find((s) => s.verdict === 'failed' && s.firstBad);
  if (failed?.firstBad) lab.lastFailure = { scenario: failed.id, seed: failed.firstBad.seed };
  else if (scenarios.some((s) => s.id === lab.lastFailure?.scenario)) delete lab.lastFailure;
  lab.failing ??= {};
  for (const { id, verdict, firstBad, shrunk } of scenarios) {
    delete lab.failing[id];
    if (verdict !== 'failed' || firstBad === undefined) continue;
    const ruleId = (shrunk?.finding ?? firstBad.finding)?.ruleId;
    lab.failing[id] = { seed: firstBad.seed, ...(ruleId === undefined ? {} : { ruleId }) };
  }
}

/** Keeps the best scores and the first failure of a run. */
export function recordReport(state: State, report: Report, countsAsScore: boolean): void {
  const lab = labState(state, report.lab);
  state.last = report.lab;
  const scenarios = report.parts.flatMap((p) => p.scenarios);
  recordFailures(lab, scenarios);
  if (!countsAsScore) return;
  const raise = (scores: Record<string, number>, name: string, points: number) => {
    scores[name] = Math.max(scores[name] ?? 0, points);
  };
  for (const { id, earned } of scenarios) raise(lab.best.scenarios, id, earned);
  for (const { id, earned } of report.parts) raise(lab.best.parts, id, earned);
  lab.best.lab = Math.max(lab.best.lab, report.earned);
}
