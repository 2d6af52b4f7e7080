/**
 * Grades the catalog of hostile and broken submissions. Each must end as the catalog says, and do
 * no harm.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { asSimulated } from '../lab/lab.ts';
import { loadLab } from '../lab/load.ts';
import { type Isolation, nodeOptions } from '../os/isolation.ts';
import { graderFiles } from '../os/program-files.ts';
import { sandboxPrefix } from '../os/sandbox.ts';
import type { Report } from '../results/report.ts';
import { openBundle } from '../runners/simulation/open.ts';
import { withSubmissionCopy } from '../submission/copy.ts';
import { loadSubmission } from '../submission/load.ts';
import { CASES, ESCAPE_ATTEMPTS } from '../testdata/hostile/cases.ts';
import { honest, LAB, type SubmissionWriter } from '../testdata/hostile/submissions.ts';
import { expectOutcome, reportOfRun } from '../testing/hostile.ts';
import { hasOfficial, hasSandbox } from '../testing/sandbox.ts';
import { problemReport } from './assemble.ts';
import { grade } from './grade.ts';

const SCENARIO = 'A1';
const lab = asSimulated(await loadLab(LAB));
const scenario = lab.parts.flatMap((part) => part.scenarios).find(({ id }) => id === SCENARIO);
if (scenario === undefined) throw new Error(`${LAB} has no ${SCENARIO}`);

const tempDir = mkdtempSync(join(tmpdir(), 'hostile-'));
afterAll(() => rmSync(tempDir, { recursive: true, force: true }));

let folderCount = 0;

/** Copies and loads a submission as a grading does, and returns its report. */
async function gradeSubmission(
  writeSubmission: SubmissionWriter,
  isHeavy: boolean,
): Promise<Report> {
  const folder = join(tempDir, String(folderCount++));
  mkdirSync(folder);
  writeSubmission(folder);
  return withSubmissionCopy(lab, folder, {}, async (copy) => {
    if (copy.problems.length > 0) return problemReport(lab, copy.problems);
    const request = { lab: LAB, submission: copy.folder, only: [SCENARIO], jobs: 1 };
    if (isHeavy) {
      const limits = { shrinkBudget: 0, runTimeoutMs: 5000, isolation: 'course' } as const;
      return grade({ ...request, seeds: { list: [1] }, ...limits });
    }
    return gradeInProcess(copy.folder);
  });
}

/** Runs one seed in this process, which takes only milliseconds. */
async function gradeInProcess(submission: string): Promise<Report> {
  const loaded = await loadSubmission(lab, submission);
  if ('problems' in loaded) return problemReport(lab, loaded.problems);
  const session = await openBundle(lab, loaded.loaded, { runTimeoutMs: 2500 });
  const { result } = await session.run(scenario as NonNullable<typeof scenario>, 1);
  session.close();
  return reportOfRun(lab, result);
}

// Each heavy case runs until it reaches a limit, which takes seconds.
describe.each([false, true])('a submission (heavy: %s) that', (areHeavy) => {
  const cases = CASES.filter(({ isHeavy = false }) => isHeavy === areHeavy);
  test.each(cases.map((testCase) => [testCase.no, testCase.description, testCase] as const))(
    '%i %s',
    { timeout: 0, tags: areHeavy ? ['long'] : [] },
    async (_caseNumber, _description, { writeSubmission, expected, isHeavy = false }) => {
      expectOutcome(await gradeSubmission(writeSubmission, isHeavy), expected);
    },
  );
});

test('an honest submission beside them passes', { timeout: 0 }, async () => {
  expectOutcome(await gradeSubmission(honest, false), { as: 'honest' });
});

/** Exits with 0 when the attempt was prevented. */
const escapeProgram = (attempt: string) => `
import child from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import threads from 'node:worker_threads';
let got = true;
try { got = (() => { ${attempt} })() !== false; } catch { got = false; }
process.exit(got ? 1 : 0);`;

/**
 * Runs the attempt as a worker of this isolation level. remote.test.ts covers `official`.
 */
function isBlocked(isolation: Isolation, attempt: string): boolean {
  const flags = [
    ...nodeOptions(isolation),
    '--input-type=module',
    '--eval',
    escapeProgram(attempt),
  ];
  const env = { TZ: 'UTC', LC_ALL: 'C', PATH: process.env.PATH ?? '' };
  const prefix = hasSandbox ? sandboxPrefix(graderFiles()) : [];
  const [file = '', ...args] = [...prefix, process.execPath, ...flags];
  return spawnSync(file, args, { env }).status === 0;
}

const applicableAttempts = ESCAPE_ATTEMPTS.filter(
  ({ needs }) => needs === undefined || hasOfficial,
);
test.each(
  applicableAttempts.map((testCase) => [testCase.no, testCase.description, testCase] as const),
)('outside its realm: %i %s', { timeout: 0 }, (_caseNumber, _description, { attempt, from }) => {
  expect(isBlocked('course', attempt)).toBe(from === 'course');
});
