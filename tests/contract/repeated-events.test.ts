/** A trigger may repeat an event, and is still judged by its goal. Skipped without PostgreSQL. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { grade } from '../../grader/grading/grade.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { openBackend } from '../../grader/servers/backend.ts';

test.for([
  {
    lab: 'gitlab-2017',
    find: "{ do: 'load', megabytes: 40 },\n    { do: 'backup-on-app' }",
    replace: "{ do: 'stop-n2' }, { do: 'stop-n2' }",
    outcome: 'not-lost-to-load',
  },
  {
    lab: 'sentry-2015',
    find: 'return [',
    replace: "return [{ do: 'forgotten-slot' }, ",
    outcome: 'passed',
  },
])(
  '$lab: a repeated event ends in $outcome',
  { tags: ['long'] },
  async ({ lab, outcome, ...edit }, { skip }) => {
    await openBackend('postgres', 'local').catch((error: Error) => skip(error.message));
    const recordsDir = mkdtempSync(join(tmpdir(), 'faultlab-records-'));
    onTestFinished(() => rmSync(recordsDir, { recursive: true }));
    const report = await grade({
      lab,
      submission: solutionFolder(lab),
      edits: [{ file: 'trigger.ts', ...edit }],
      only: ['R1'],
      seeds: { list: [1] },
      recordsDir,
    });
    const [result] = report.parts.flatMap((part) => part.scenarios);
    const { verdict, firstBad } = result ?? {};
    expect(firstBad?.finding?.ruleId ?? verdict, JSON.stringify(firstBad)).toBe(outcome);
  },
);
