/**
 * Progress in `.lab/state.json`: readable, versioned, safe to copy to another machine. Scores are
 * reached with the default seeds; a lucky run of fewer seeds does not count. Results may be about
 * earlier code: `standing.ts` says which still hold.
 */

import * as z from 'zod';
import { readText, writeAtomically } from '../../grader/os/files.ts';
import { stateFile } from '../../grader/os/workspace.ts';
import { type BestPoints, updateBestPoints } from '../../grader/results/best-points.ts';
import { roundPoints } from '../../grader/results/points.ts';
import { type Report, type ScenarioResult, scenariosIn } from '../../grader/results/report.ts';
import { failuresIn } from '../../grader/results/steps.ts';
import { UsageError } from '../terminal/errors.ts';
import { backUpCorruptFile, trySave, warnOfCorruption } from './file-warnings.ts';
import { withFileLock } from './lock.ts';
import { parseStoredJson, type StoredFormat } from './stored-json.ts';
import { displayPath } from './workspace.ts';

export interface LabState {
  startedAt?: string;
  best: BestPoints;
  /** The results of the code that was tested last. */
  tested?: {
    /** The hash of its sources. */
    code: string;
    /** By scenario. */
    passed: Record<string, boolean>;
    /** By part. It is set by a test of the whole lab, after which all that is missing is blocked. */
    pointsForAnswers?: Record<string, number>;
  };
  /** The last value of `--with-reference`. */
  reference?: string;
  lastFailure?: { scenario: string; seed: number };
  /** `lab explain`: questions asked, answered correctly, and correctly at the first try. */
  explain?: { asked: number; right: number; first: number; code?: string };
  /** The last failing seed and its broken rule, by scenario. */
  failing?: Record<string, { seed: number; ruleId?: string }>;
  /** The number of hints read, keyed by scenario or by `rule <id>`. */
  hints: Record<string, number>;
}

export interface State {
  version: 1;
  /** The lab that was started or tested last. */
  last?: string;
  /** The name of the track that the student follows. */
  track?: string;
  labs: Record<string, LabState>;
}

const countSchema = z.int('a whole number from 0 on').nonnegative('a whole number from 0 on');
const textSchema = z.string('text');
const pointsSchema = z.number('a number from 0 on').nonnegative('a number from 0 on');
const recordSchema = (schema: z.ZodNumber) =>
  z.record(textSchema, schema, 'points by name, such as { "A1": 5 }').default(() => ({}));
const seedSchema = countSchema;

/** The objects are loose, so that fields from later versions are preserved. */
const labSchema = z.looseObject(
  {
    startedAt: textSchema.optional(),
    best: z
      .looseObject(
        {
          lab: pointsSchema.default(0),
          parts: recordSchema(pointsSchema),
          scenarios: recordSchema(pointsSchema),
        },
        'points: { "lab": 5, "parts": { … }, "scenarios": { … } }',
      )
      .prefault({}),
    tested: z
      .looseObject(
        {
          code: textSchema,
          passed: z.record(
            textSchema,
            z.boolean('true or false'),
            'verdicts, such as { "A1": true }',
          ),
          pointsForAnswers: z.record(textSchema, pointsSchema, 'points by part').optional(),
        },
        '{ "code": "…", "passed": { … } }',
      )
      .optional(),
    reference: textSchema.optional(),
    lastFailure: z
      .looseObject({ scenario: textSchema, seed: seedSchema }, '{ "scenario": "A1", "seed": 1 }')
      .optional(),
    explain: z
      .looseObject(
        { asked: countSchema, right: countSchema, first: countSchema, code: textSchema.optional() },
        '{ "asked": 7, "right": 5, "first": 3 }',
      )
      .optional(),
    failing: z
      .record(
        textSchema,
        z.looseObject({ seed: seedSchema, ruleId: textSchema.optional() }, '{ "seed": 1 }'),
        'seeds by scenario, such as { "A1": { "seed": 1 } }',
      )
      .optional(),
    hints: recordSchema(countSchema),
  },
  'what was reached in this lab: { … }',
);

const FORMAT: StoredFormat<State> = {
  schema: z.looseObject({
    version: z.literal(1),
    last: z.string('the name of a lab').optional(),
    track: z.string('the name of a track').optional(),
    labs: z.record(textSchema, labSchema, 'labs by name: { … }').default(() => ({})),
  }),
  migrations: [],
};

/** Reads the valid parts of a progress file. @throws {UsageError} if a later version wrote it */
export function readStateFile(
  file: string,
  read = readText,
): { state: State; parseErrors: readonly string[] } {
  const parsed = parseStoredJson(read(file), FORMAT);
  if ('versionError' in parsed) {
    const advice = 'use the version of the lab that wrote it; this one leaves it as it is';
    throw new UsageError({ problem: `${displayPath(file)} ${parsed.versionError}`, advice });
  }
  return { state: parsed.value ?? emptyState(), parseErrors: parsed.parseErrors };
}

const emptyState = (): State => ({ version: 1, labs: {} });

/** @throws {UsageError} for a file that cannot be read, or that a later version wrote */
export function readState(root: string): State {
  const { state, parseErrors } = loadStateOrEmpty(root);
  const advice = 'correct it, or go on: before it is written again, a copy is kept beside it';
  warnOfCorruption(stateFile(root), parseErrors, { advice });
  return state;
}

function loadStateOrEmpty(root: string): ReturnType<typeof readStateFile> {
  const file = stateFile(root);
  try {
    return readStateFile(file);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return { state: emptyState(), parseErrors: [] };
    if (code === undefined) throw error;
    const problem = `${displayPath(file)} cannot be read: ${message}`;
    throw new UsageError({
      problem,
      advice: 'make it readable, or move it away: progress is in it',
    });
  }
}

export function ensureLabState(state: State, slug: string): LabState {
  state.labs[slug] ??= { best: { lab: 0, parts: {}, scenarios: {} }, hints: {} };
  return state.labs[slug];
}

/**
 * Updates the state under a file lock. If it cannot be written, this warns and returns the changed
 * state anyway.
 */
export function updateState(root: string, change: (state: State) => void): State {
  const savedState = trySave('progress', () => updateStateOrThrow(root, change));
  if (savedState !== undefined) return savedState;
  const state = readState(root);
  change(state);
  return state;
}

/** Like `updateState`, but throws if the state cannot be written. */
export function updateStateOrThrow(root: string, change: (state: State) => void): State {
  const file = stateFile(root);
  return withFileLock(file, () => {
    const { state, parseErrors } = loadStateOrEmpty(root);
    if (parseErrors.length > 0) backUpCorruptFile(file);
    change(state);
    writeAtomically(file, `${JSON.stringify(state, null, 2)}\n`);
    return state;
  });
}

/**
 * The points of a lab. The best result of each part counts, as students test one part at a time.
 */
export function pointsEarned(lab: LabState | undefined): number {
  if (lab === undefined) return 0;
  const { best } = lab;
  const partsTotal = roundPoints(Object.values(best.parts).reduce((a, b) => a + b, 0));
  return Math.max(best.lab, partsTotal);
}

/** The results of the code with this hash. Those of other code are dropped. */
function resultsOf(lab: LabState, code: string): NonNullable<LabState['tested']> {
  if (lab.tested?.code !== code) lab.tested = { code, passed: {} };
  return lab.tested;
}

/** Records the failing scenarios with their seeds. The first one becomes `lastFailure`. */
export function recordFailures(
  lab: LabState,
  scenarios: readonly Pick<ScenarioResult, 'id' | 'verdict' | 'firstBad' | 'shrunk'>[],
  code: string,
): void {
  const { passed } = resultsOf(lab, code);
  const firstFailure = scenarios.find((s) => s.verdict === 'failed' && s.firstBad);
  if (firstFailure?.firstBad)
    lab.lastFailure = { scenario: firstFailure.id, seed: firstFailure.firstBad.seed };
  else if (scenarios.some((s) => s.id === lab.lastFailure?.scenario)) delete lab.lastFailure;
  lab.failing ??= {};
  for (const { id, verdict, firstBad, shrunk } of scenarios) {
    delete lab.failing[id];
    if (verdict !== 'failed' || firstBad === undefined) continue;
    passed[id] = false;
    const ruleId = (shrunk?.finding ?? firstBad.finding)?.ruleId;
    lab.failing[id] = { seed: firstBad.seed, ...(ruleId === undefined ? {} : { ruleId }) };
  }
}

interface TestConditions {
  /** The hash of the sources, from before the test began. */
  readonly code: string;
  readonly countsAsScore: boolean;
  /** All scenarios were asked for. */
  readonly isWhole: boolean;
}

/** Records the verdicts of a report, and raises the best scores. */
export function recordReport(state: State, report: Report, test: TestConditions): void {
  const lab = ensureLabState(state, report.lab);
  state.last = report.lab;
  const passed = scenariosIn(report).filter(({ verdict }) => verdict === 'passed');
  recordFailures(lab, [...failuresIn(report), ...passed], test.code);
  if (!test.countsAsScore) return;
  updateBestPoints(lab.best, report);
  const results = resultsOf(lab, test.code);
  for (const { id } of passed) results.passed[id] = true;
  if (!test.isWhole || scenariosIn(report).some(({ verdict }) => verdict === 'undecided')) return;
  // A blocked part earns nothing, even if its scenarios have passed when they were run alone.
  for (const id of Object.keys(results.passed))
    results.passed[id] &&= passed.some((scenario) => scenario.id === id);
  results.pointsForAnswers = Object.fromEntries(
    report.parts.flatMap(({ id, explain }) => (explain ? [[id, explain.earned]] : [])),
  );
}
