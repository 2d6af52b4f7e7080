/** Reads and writes `.lab/state.json`, which is versioned, and safe to copy to another machine. */

import * as z from 'zod';
import { readText, writeAtomically } from '../../grader/os/files.ts';
import { stateFile } from '../../grader/os/workspace.ts';
import type { State } from '../../grader/progress/state.ts';
import { UsageError } from '../terminal/errors.ts';
import { backUpCorruptFile, trySave, warnOfCorruption } from './file-warnings.ts';
import { withFileLock } from './lock.ts';
import { parseStoredJson, type StoredFormat } from './stored-json.ts';
import { displayPath } from './workspace.ts';

const countSchema = z.int('a whole number from 0 on').nonnegative('a whole number from 0 on');
const textSchema = z.string('text');
const pointsSchema = z.number('a number from 0 on').nonnegative('a number from 0 on');
const recordSchema = (schema: z.ZodNumber) =>
  z.record(textSchema, schema, 'points by name, such as { "A1": 5 }').default(() => ({}));
const pointsByPartSchema = z.record(textSchema, pointsSchema, 'points by part').optional();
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
          pointsForAnswers: pointsByPartSchema,
          doesNotBuild: z.boolean().optional(),
        },
        '{ "code": "…", "passed": { … } }',
      )
      .optional(),
    reference: textSchema.optional(),
    wasUp: z.boolean('true or false').optional(),
    lastFailure: z
      .looseObject({ scenario: textSchema, seed: seedSchema }, '{ "scenario": "A1", "seed": 1 }')
      .optional(),
    explain: z
      .looseObject(
        {
          asked: countSchema,
          right: countSchema,
          first: countSchema,
          code: textSchema.optional(),
          points: pointsByPartSchema,
        },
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
