/** Sample outputs for pages. Each comes from a real run, so it shows what a reader will see. */
import { join } from 'node:path';
import { grade } from '../../grader/grading/grade.ts';
import type { SeedChoice } from '../../grader/grading/options.ts';
import { asSimulated, findScenario, type Lab } from '../../grader/lab/lab.ts';
import { legendOf } from '../../grader/lab/load.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { labFolder, solutionFolder } from '../../grader/os/paths.ts';
import { chartLines } from '../../grader/report/chart.ts';
import { failureLines, ONE_SCREEN, type Style } from '../../grader/report/terminal.ts';
import type { Report } from '../../grader/results/report.ts';
import { openSession } from '../../grader/runners/simulation/open.ts';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import { describeStubs } from '../grading/stubs.ts';
import { referenceFoldersOf } from '../workspace/select.ts';
import { codeBlock, consoleBlock } from './markdown.ts';

const STYLE: Style = { colours: NO_COLOURS, command: 'npx lab' };

const referencesFor = (lab: Lab) => referenceFoldersOf(lab, lab.uses?.join(','));

interface SampleOptions {
  readonly submission: string;
  readonly scenarioId: string;
  readonly seeds?: SeedChoice;
  readonly edits?: Mutant['edit'];
}

function gradeSample(
  lab: Lab,
  { scenarioId, seeds = { mode: 'test' }, ...rest }: SampleOptions,
): Promise<Report> {
  return grade({
    lab: lab.slug,
    only: [scenarioId],
    seeds,
    jobs: 1,
    uses: referencesFor(lab),
    ...rest,
  });
}

export async function firstFailureBlock(lab: Lab): Promise<string> {
  const scenarioId = lab.parts[0]?.scenarios[0]?.id ?? '';
  const submission = join(labFolder(lab.slug), 'skeleton');
  const failure = failureOf('the skeleton', await gradeSample(lab, { submission, scenarioId }));
  const run = {
    submission,
    uses: referencesFor(lab),
    scenario: scenarioId,
    seed: failure.firstBad?.seed ?? 1,
  };
  // The skeleton folder doubles as the workspace root, so there is no saved progress.
  const context = { legend: await legendOf(lab), stubs: await describeStubs(submission, lab, run) };
  return consoleBlock(
    `npx lab test ${lab.slug} ${scenarioId}`,
    failureLines(lab.slug, failure, STYLE, { ...context, budget: ONE_SCREEN }),
  );
}

const failureOf = (program: string, report: Report) => {
  const result = report.parts.flatMap((part) => part.scenarios)[0];
  if (result?.verdict !== 'failed')
    throw new Error(`a block is to show how ${program} fails, but it does not`);
  return result;
};

/** The chart of the reference with one seed, as `lab test` draws it for a single scenario. */
export async function chartBlock(lab: Lab, scenarioId: string): Promise<string> {
  const session = await openSession(asSimulated(lab), solutionFolder(lab.slug));
  const scenario = findScenario(session.lab, scenarioId) as Scenario;
  const { chart } = (await session.run(scenario, 1)).result;
  session.close();
  if (chart === undefined) throw new Error(`${lab.slug} ${scenarioId} draws no chart`);
  return consoleBlock(
    `npx lab test ${lab.slug} --scenario ${scenarioId} --seed 1`,
    chartLines(chart),
  );
}

/** The message for a mutant, as a student with that bug sees it. */
export async function failureBlock(lab: Lab, mutant: Mutant | undefined): Promise<string> {
  if (mutant === undefined)
    throw new Error(`${lab.slug} has no mutant to show: give one of them isExample: true`);
  const submission = solutionFolder(lab.slug);
  const report = await gradeSample(lab, {
    submission,
    scenarioId: mutant.killedBy,
    edits: mutant.edit,
  });
  const legend = await legendOf(lab);
  return codeBlock(
    'text',
    failureLines(lab.slug, failureOf(mutant.name, report), STYLE, { legend, budget: ONE_SCREEN }),
  );
}
