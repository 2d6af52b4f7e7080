/** `lab replay [lab] [scenario]`: repeats one run and prints its events. */

import type { TraceLine } from '../../grader/grading/replay.ts';
import { legendOf } from '../../grader/lab/load.ts';
import { detailLines, diagramLines, problemLines } from '../../grader/report/terminal.ts';
import { explainNotation } from '../../grader/results/legend.ts';
import { exitCodeOf } from '../../grader/results/report.ts';
import { pictureOf } from '../../grader/results/timeline.ts';
import { nodeIdsFor } from '../../grader/runners/simulation/run.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { defineCommand } from '../command.ts';
import {
  type ChosenRun,
  chooseRun,
  RUN_OPTIONS,
  type RunChoice,
  replayChosenRun,
  resolveLabAndScenario,
  shownSourcesOf,
} from '../runs/choose-run.ts';
import { loadSavedFailure } from '../runs/failure-files.ts';
import { ObsoleteFailureError, showObsoleteFailure } from '../runs/obsolete-failure.ts';
import { describeDivergence, saveRecording } from '../runs/recording.ts';
import { drawSpaceTimeDiagram } from '../runs/space-time-diagram.ts';
import { stepThrough } from '../runs/steps.ts';
import { filterEvents, formatOutcome, formatTrace, isFiltered } from '../runs/trace.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { findWorkspace } from '../workspace/workspace.ts';

const CANNOT_SHRINK_MESSAGE = 'Nothing smaller than the run as drawn breaks the same rule.';
const NO_FAILURE_MESSAGE = 'No rule is broken in this run: there is nothing to shrink.';
const PASSES_NOW_MESSAGE = 'This saved run no longer breaks any rule.';

export const command = defineCommand({
  summary: 'repeat one run, event by event',
  arguments: {
    lab: { type: 'optional', help: 'the lab, or a file of .lab/failures (default: the last lab)' },
    scenario: { type: 'optional', help: 'default: the one that failed last' },
  },
  options: {
    seed: RUN_OPTIONS.seed,
    shrunk: { type: 'flag', help: 'run the smallest plan of that seed that still fails' },
    solution: RUN_OPTIONS.solution,
    mutant: RUN_OPTIONS.mutant,
    submission: RUN_OPTIONS.submission,
    program: RUN_OPTIONS.program,
    from: { type: 'count', value: 'ms', min: 0, help: 'print from this virtual time on' },
    until: { type: 'count', value: 'ms', min: 0, help: 'print up to this virtual time' },
    node: { type: 'text', value: 'id', help: 'print only what concerns this node' },
    follow: {
      type: 'text',
      value: 'text',
      help: 'print only events that mention this: a key, a command, an index',
    },
    without: {
      type: 'text',
      value: 'texts',
      help: 'leave out events that mention these: appendEntries,timer,disk',
    },
    text: { type: 'flag', help: 'draw the run: a lane for each node, messages as arrows' },
    step: {
      type: 'flag',
      help: 'stop at each event, and show its path through your code and what it changed',
    },
    full: { type: 'flag', help: 'print every event' },
  },
  async run(ui, { lab: slug, scenario: id, ...options }) {
    try {
      const run = await chooseRunFromArgs(slug, id, options);
      requireNode(run, options.node);
      const replay = await replayChosenRun(run);
      const { trace, result } = replay;
      const lines = options.text
        ? drawSpaceTimeDiagram(filterEvents(trace, options), replay.nodes, options)
        : formatTrace(trace, options);
      const sources = run.isOwnWork ? shownSourcesOf(run, replay) : {};
      if (options.step) await stepThrough(ui, filterEvents(trace, options), sources);
      else ui.out(...lines);
      // The verdict comes last, so that a long diagnosis cannot push it off the screen.
      const diagram = options.step || isFiltered(options) ? [] : pictureOf(result.finding ?? {});
      const outcome = [...diagramLines(diagram).slice(1), ...formatOutcome(replay, ui)];
      const notation = explainNotation(await legendOf(run.lab), [...lines, ...outcome]);
      ui.out('', ...outcome, ...detailLines('Notation', notation, ui.style));
      if (run.shrunk && result.verdict === 'passed') ui.out(PASSES_NOW_MESSAGE);
      if (options.shrunk && run.shrunk === undefined)
        ui.out(result.verdict === 'passed' ? NO_FAILURE_MESSAGE : CANNOT_SHRINK_MESSAGE);
      if (
        (options.mutant ?? options.submission ?? options.program) === undefined &&
        !options.solution
      )
        compareWithLastReplay(ui, run, trace);
      return exitCodeOf(result);
    } catch (error) {
      if (error instanceof ObsoleteFailureError) return showObsoleteFailure(ui, error);
      if (!(error instanceof SubmissionBuildError)) throw error;
      ui.out(...problemLines(error.problems, ui.style));
      return 1;
    }
  },
});

function requireNode({ lab, scenario, shrunk, options: { seed } }: ChosenRun, node?: string): void {
  const nodeIds = nodeIdsFor(lab, scenario, seed, { plan: shrunk?.plan });
  if (node === undefined || nodeIds.includes(node)) return;
  const problem = `${scenario.id} has no node ${JSON.stringify(node)} with seed ${seed}`;
  throw new UsageError({ problem, allowed: nodeIds, advice: 'give one of these names' });
}

/** `lab replay raft C2`, `lab replay .lab/failures/raft-C2.json`, or just `lab replay`. */
async function chooseRunFromArgs(
  firstArg: string | undefined,
  secondArg: string | undefined,
  options: RunChoice,
): Promise<ChosenRun> {
  const { slug, id, savedFailure } = await resolveLabAndScenario(firstArg, secondArg);
  if (savedFailure) return chooseRun(slug, id, { ...options, savedFailure });
  // With no arguments, replay the run that `lab test` last showed, which may be a shrunk one.
  const isShrunk =
    firstArg === undefined && loadSavedFailure(findWorkspace(), slug, id) !== undefined;
  return chooseRun(slug, id, { shrunk: isShrunk && options.seed === undefined, ...options });
}

/** Prints where the trace differs from the last replay of this run, and saves it for the next. */
function compareWithLastReplay(
  ui: Ui,
  { options, shrunk }: ChosenRun,
  trace: readonly TraceLine[],
): void {
  const root = findWorkspace();
  const suffix = shrunk === undefined ? '' : '-shrunk';
  const name = `${options.lab}-${options.scenario}-${options.seed}${suffix}`;
  const difference = describeDivergence(root, name, trace);
  if (difference !== undefined) ui.out('', ...difference);
  saveRecording(root, name, trace);
}
