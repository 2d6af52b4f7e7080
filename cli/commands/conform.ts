/**
 * `lab conform <lab>`: checks that each event in the runs of a submission is a step that the
 * specification allows.
 */

import { type CatalogEntry, course, outages, syllabus } from '../../grader/lab/catalog.ts';
import type { Conformance } from '../../grader/lab/conformance.ts';
import { isSimulated, scenariosOf } from '../../grader/lab/lab.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { plural } from '../../grader/results/text.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import { loadSubmission } from '../../grader/submission/load.ts';
import { defineCommand } from '../command.ts';
import { type ChosenRun, chooseRun, RUN_OPTIONS } from '../runs/choose-run.ts';
import { checkConformance, formatDeviation, formatLabelledLines } from '../runs/conformance.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { findLab } from '../workspace/select.ts';

/** The suggested replay starts this long before the offending event. */
const REPLAY_LEAD_MS = 300;

export const command = defineCommand({
  summary: 'check runs of your solution against a specification',
  arguments: {
    lab: { type: 'required', help: 'a lab that has a specification' },
    which: { type: 'zeroOrMore', help: 'parts, scenarios or hunts: A B4 H1 (default: all parts)' },
  },
  options: RUN_OPTIONS,
  async run(ui, { lab: slug, which: selectors, ...choice }) {
    const specification = await specificationOf(slug);
    const lab = await findLab(slug).load();
    const scenariosMatching = (id: string): readonly { id: string }[] =>
      lab.parts.find((part) => part.id === id.toUpperCase())?.scenarios ?? [{ id }];
    const selectedScenarios =
      selectors.length === 0 ? scenariosOf(lab) : selectors.flatMap(scenariosMatching);
    return checkRuns(
      ui,
      specification,
      await Promise.all(selectedScenarios.map(({ id }) => chooseRun(slug, id, choice))),
    );
  },
});

async function specificationOf(slug: string): Promise<Conformance> {
  const entry = course.find((candidate) => candidate.slug === slug);
  const specification = entry && (await conformanceOf(entry));
  if (specification === undefined) {
    const entries = [...syllabus, ...outages];
    const specifications = await Promise.all(entries.map(conformanceOf));
    const allowed = entries
      .filter((_, i) => specifications[i] !== undefined)
      .map((candidate) => candidate.slug);
    const problem = `there is no specification for runs of ${JSON.stringify(slug)}`;
    const advice = allowed[0] === undefined ? 'lab list' : `lab conform ${allowed[0]}`;
    throw new UsageError({ problem, allowed, advice });
  }
  if (course.some((candidate) => candidate.slug === specification.lab)) return specification;
  const problem = `the specification is in the lab ${specification.lab}, which this copy of the course lacks`;
  throw new UsageError({ problem, advice: 'ask your instructor for a copy with that lab' });
}

async function conformanceOf({ load }: CatalogEntry): Promise<Conformance | undefined> {
  const lab = await load();
  return isSimulated(lab) ? lab.conformance : undefined;
}

/** Checks the runs of one submission up to the first deviation. Returns the exit code. */
async function checkRuns(
  ui: Ui,
  specification: Conformance,
  runs: readonly ChosenRun[],
): Promise<number> {
  const { lab, options } = runs[0] as ChosenRun;
  const submission = await loadSubmission(lab, options.submission, options);
  if ('problems' in submission) {
    ui.out(...problemLines(submission.problems, ui.style));
    return 1;
  }
  const { colours, command: commandName } = ui.style;
  const session = await openBundle(lab, submission.loaded);
  const verdicts = new Set<string>();
  try {
    for (const {
      scenario,
      options: { seed },
      command: replay,
    } of runs) {
      // For a scenario with variations, this finds the plan that fails, as a replay does.
      const { plan } = await session.run(scenario, seed);
      const run = await session.run(scenario, seed, { plan, keepTrace: true, keepStacks: true });
      const { steps, deviation } = checkConformance(specification, run);
      const summary = `${scenario.id.padEnd(4)}seed ${seed}: ${plural(steps, 'step')} allowed`;
      if (deviation !== undefined) {
        const untilMs = Math.ceil(deviation.event.atMs);
        const replayCommand = `${commandName} ${replay} --from ${Math.max(0, untilMs - REPLAY_LEAD_MS)} --until ${untilMs}`;
        ui.out(
          `${colours.red('✗')} ${summary}, and the next is not`,
          ...formatDeviation(deviation, submission.loaded),
          ...formatLabelledLines('Replay', [colours.cyan(replayCommand)]),
        );
        return 1;
      }
      const { verdict } = run.result;
      verdicts.add(verdict);
      if (verdict === 'passed') ui.out(`${colours.green('✓')} ${summary}`);
      else
        ui.out(
          `${colours.yellow('?')} ${summary}, but the scenario ${verdict === 'failed' ? 'fails' : 'is undecided'}`,
        );
    }
  } finally {
    session.close();
  }
  if (!verdicts.has('failed')) return verdicts.has('undecided') ? 3 : 0;
  ui.out(
    '',
    'The specification says what may happen, not what has to.',
    `${commandName} test ${lab.slug} says why a scenario fails.`,
  );
  return 1;
}
