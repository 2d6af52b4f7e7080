/** What a simulated lab offers beside its scenarios: a benchmark, and an example of own scenarios. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { addOwnScenarios, writeExampleScenarios } from '../../cli/workspace/own-scenarios.ts';
import { referencesOf } from '../../cli/workspace/select.ts';
import { startLab } from '../../cli/workspace/workspace.ts';
import { runBenchmark } from '../../grader/grading/benchmark.ts';
import { grade } from '../../grader/grading/grade.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated } from '../../grader/lab/lab.ts';
import { OWN_SCENARIOS_FILE } from '../../grader/lab/own-scenario.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { LONG } from './messages.ts';

const labs = (await Promise.all(course.map(({ load }) => load()))).filter(isSimulated);

describe.each(labs)('$slug', (lab) => {
  const { slug, benchmark } = lab;
  const reference = {
    lab: slug,
    submission: solutionFolder(slug),
    uses: referencesOf(lab, lab.uses?.join(',')),
  };

  if (benchmark !== undefined) {
    test('the figures to beat are those of the reference', LONG, async () => {
      const measurement = await runBenchmark(benchmark, reference);
      expect(measurement).toEqual({ kind: 'measured', figures: benchmark.reference });
    });
  }

  test('the reference passes the example of own scenarios', LONG, async () => {
    const root = mkdtempSync(join(tmpdir(), 'faultlab-own-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    startLab(root, lab);
    writeExampleScenarios(root, lab);
    const { lab: extended, ownScenarios } = await addOwnScenarios(root, lab);
    const only = extended.parts.at(-1)?.scenarios.map(({ id }) => id);
    const options = { ...reference, ownScenarios, only, seeds: { count: 2 }, jobs: 1 };
    const report = await grade(options);
    expect(report.parts).toMatchObject([{ id: 'M', verdict: 'passed', points: 0 }]);
    // An example that is written for this lab asserts something that the skeleton does not do.
    if (!existsSync(join(labFolder(slug), OWN_SCENARIOS_FILE))) return;
    const submission = join(root, 'work', slug);
    expect((await grade({ ...options, submission, shrinkBudget: 0 })).verdict).toBe('failed');
  });
});
