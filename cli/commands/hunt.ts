/**
 * `lab hunt [lab] [which]`: tries random seeds beyond those of `lab test`, until one fails or time
 * runs out.
 */
import { type HuntOutcome, type HuntProgress, hunt } from '../../grader/grading/hunt.ts';
import {
  huntsOf,
  runnableScenariosOf,
  type SimulatedLab,
  scenariosOf,
} from '../../grader/lab/lab.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { taskNamed } from '../../grader/progress/progress.ts';
import { ensureLabState, recordFailures } from '../../grader/progress/state.ts';
import { failureLines, ONE_SCREEN, problemLines } from '../../grader/report/terminal.ts';
import { plural } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { JOBS_OPTION, WITH_REFERENCE_OPTION } from '../options.ts';
import { saveFailure } from '../runs/failure-files.ts';
import { UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import type { Ui } from '../terminal/ui.ts';
import { readProgress } from '../workspace/progress.ts';
import { requireSolution } from '../workspace/root.ts';
import {
  referenceFoldersOf,
  requireSimulation,
  resolveLab,
  resolveReferences,
  selectScenarios,
  splitList,
} from '../workspace/select.ts';
import { hashSources } from '../workspace/source-hashes.ts';
import { updateState } from '../workspace/state.ts';
import { displayPath, findWorkspace, requireWorkFolder } from '../workspace/workspace.ts';

/** A random first seed makes each new hunt cover different runs. */
const randomFirstSeed = () => 1 + Math.floor(Math.random() * 1_000_000) * 1000;

export const command = defineCommand({
  summary: 'try random runs beyond those of lab test, until one fails',
  arguments: {
    lab: { type: 'optional' },
    which: {
      type: 'zeroOrMore',
      help: 'hunts, parts or scenarios: H1 or B C9 (default: all that your work is ready for)',
    },
  },
  options: {
    for: {
      type: 'duration',
      value: 'time',
      help: 'stop after this time: 90s, 10m or 2h (default: until Ctrl-C)',
    },
    seed: { type: 'count', value: 'seed', min: 0, help: 'the first seed (default: any)' },
    withReference: WITH_REFERENCE_OPTION,
    solution: { type: 'flag', help: 'hunt in the reference solution instead of your work' },
    jobs: JOBS_OPTION,
  },
  async run(ui, { lab: slug, which: selectorArgs, ...options }) {
    const root = findWorkspace();
    const anyLab = await resolveLab(root, slug);
    const lab = requireSimulation(anyLab, () => {
      const problem = `${anyLab.slug} runs on real servers, where no second is simulated in a millisecond`;
      return new UsageError({ problem, advice: `lab test ${anyLab.slug} --seeds 20` });
    });
    const { solution: isReference = false, seed: firstSeed = randomFirstSeed(), jobs } = options;
    const submission = isReference ? requireSolution(lab.slug) : requireWorkFolder(root, lab);
    const references = isReference
      ? referenceFoldersOf(lab)
      : resolveReferences(root, lab, options.withReference);
    const hunts =
      selectorArgs.length > 0
        ? selectHunts(lab, selectorArgs)
        : isReference
          ? huntsOf(lab)
          : await findEligibleHunts(root, lab);
    const ids = hunts.map(({ id }) => id).join(' ');
    const durationText =
      options.for === undefined ? 'until Ctrl-C' : `for ${formatDuration(options.for)}`;
    ui.out(
      `Hunting in ${displayPath(submission)} ${durationText}, from seed ${firstSeed} on: ${ids}`,
    );

    const controller = new AbortController();
    const stop = () => controller.abort();
    process.once('SIGINT', stop);
    const status = new StatusLine();
    const startedMs = performance.now();
    const { for: durationSeconds = Number.POSITIVE_INFINITY } = options;
    const isPastDeadline = () => performance.now() - startedMs >= durationSeconds * 1000;
    const code = hashSources(lab, { submission, uses: references });
    const outcome = await hunt({
      lab,
      hunts,
      submission,
      uses: references,
      firstSeed,
      isPastDeadline,
      signal: controller.signal,
      jobs,
      onProgress: (progress) =>
        status.show(() => `${formatProgress(progress, startedMs)}  ${progress.activity}`),
    }).finally(() => {
      status.clear();
      process.off('SIGINT', stop);
    });
    return printOutcome(ui, { root, lab, hunts, outcome, startedMs, isReference, code });
  },
});

interface HuntReport {
  readonly root: string;
  readonly lab: SimulatedLab;
  readonly hunts: readonly Scenario[];
  readonly outcome: HuntOutcome;
  readonly startedMs: number;
  readonly isReference: boolean;
  /** The hash of the sources that were hunted. */
  readonly code: string;
}

function printOutcome(ui: Ui, report: HuntReport): number {
  const { root, lab, hunts, outcome, startedMs, isReference, code } = report;
  if (outcome.type === 'build-failed') {
    ui.out(...problemLines(outcome.problems, ui.style));
    return 1;
  }
  const { undecided: undecidedCount } = outcome.progress;
  const undecidedNote =
    undecidedCount === 0 ? '' : `; ${plural(undecidedCount, 'run')} could not be judged`;
  const summary = `${formatProgress(outcome.progress, startedMs)}${undecidedNote}`;
  if (outcome.type === 'no-failure') {
    const { unshrunkFailure, undecidedHunts } = outcome;
    if (unshrunkFailure !== undefined) {
      const huntCommand = `${ui.command} hunt ${lab.slug} ${unshrunkFailure.scenario} --seed ${unshrunkFailure.seed}`;
      ui.out(`A failure was being shrunk. To find it again: ${huntCommand}`);
      return 1;
    }
    if (undecidedHunts.length === hunts.length) {
      ui.out(`The hunt ended before it had a result (${summary}). It says nothing about the code.`);
      return 3;
    }
    ui.out(`Nothing found in ${summary}.`);
    if (undecidedHunts.length > 0) {
      const ids = undecidedHunts.join(' ');
      ui.out(
        `Not reached in this time: ${ids}`,
        `To go on: ${ui.command} hunt ${lab.slug} ${ids}${isReference ? ' --solution' : ''}`,
      );
    } else ui.out('That is no proof, but each further hunt looks elsewhere.');
    // If most runs are undecided, the machine or the grader is at fault.
    return 2 * undecidedCount > outcome.progress.seeds ? 3 : 0;
  }
  const { result } = outcome;
  const style = isReference ? { ...ui.style, replayArguments: '--solution' } : ui.style;
  ui.out(
    '',
    ...failureLines(lab.slug, result, style, {
      budget: ONE_SCREEN,
      footer: ['', `Found in ${summary}.`],
    }),
  );
  if (isReference) return 1;
  const file = saveFailure(root, lab.slug, result);
  updateState(root, (state) => recordFailures(ensureLabState(state, lab.slug), [result], code));
  if (file !== undefined)
    ui.out(`Kept in ${displayPath(file)}: lab test --watch runs it first, on each save.`);
  return 1;
}

/**
 * Selects scenarios as `lab test` does. A hunt is selected by its id, or when all the parts that it
 * needs are selected.
 */
function selectHunts(lab: SimulatedLab, selectorArgs: readonly string[]): Scenario[] {
  const selectors = selectorArgs.flatMap(splitList);
  const isSelected = (id: string) => selectors.some((selector) => selector.toUpperCase() === id);
  const { hunts = [] } = lab;
  const ids = new Set([
    ...selectors.flatMap((selector) => idsSelectedBy(lab, selector)),
    ...hunts.filter(({ needs }) => needs.length > 0 && needs.every(isSelected)).map(({ id }) => id),
  ]);
  if (ids.size === 0) throw unknownHuntError(lab, selectorArgs.join(' '));
  return runnableScenariosOf(lab).filter(({ id }) => ids.has(id));
}

function idsSelectedBy(lab: SimulatedLab, selector: string): string[] {
  const id = selector.toUpperCase();
  if (lab.hunts?.some((hunt) => hunt.id === id)) return [id];
  const matchesPrefix = (text: string) => text.toUpperCase().startsWith(id);
  const isKnown =
    lab.parts.some((part) => part.id === id) ||
    scenariosOf(lab).some((scenario) => [scenario.id, scenario.title].some(matchesPrefix));
  if (!isKnown) throw unknownHuntError(lab, selector);
  return selectScenarios(lab, { scenario: selector }) ?? [];
}

function unknownHuntError(lab: SimulatedLab, selector: string): UsageError {
  return new UsageError({
    problem: `${lab.slug} has no hunt ${JSON.stringify(selector)}`,
    value: selector.toUpperCase(),
    allowed: huntsOf(lab).map(({ id }) => id),
    advice: 'give some of these, a part or a scenario',
  });
}

/** The hunts whose required parts the student has completed. */
async function findEligibleHunts(root: string, lab: SimulatedLab): Promise<Scenario[]> {
  const { parts = [] } = taskNamed(await readProgress(root), lab.slug) ?? {};
  const isDone = (id: string) => parts.every((part) => part.id !== id || part.best === part.points);
  const requiredPartsByHunt = new Map(lab.hunts?.map((hunt) => [hunt.id, hunt.needs]));
  const eligibleHunts = huntsOf(lab).filter(({ id }) =>
    (requiredPartsByHunt.get(id) ?? [id.charAt(0)]).every(isDone),
  );
  if (eligibleHunts.length > 0) return eligibleHunts;
  const problem = `no hunt of ${lab.slug} is for work in progress: what is not done yet would be found first`;
  const huntIds = huntsOf(lab).map(({ id }) => id);
  const advice = `lab test ${lab.slug}; or hunt all the same: lab hunt ${lab.slug} ${huntIds[0]}`;
  throw new UsageError({ problem, advice });
}

/** For example `1,240 seeds, 3 h 12 min of virtual time, in 42 s`. */
function formatProgress({ seeds, virtualMs }: HuntProgress, startedMs: number): string {
  const elapsedSeconds = (performance.now() - startedMs) / 1000;
  const seedsText = seeds === 1 ? '1 seed' : `${seeds.toLocaleString('en')} seeds`;
  return `${seedsText}, ${formatDuration(virtualMs / 1000)} of virtual time, in ${formatDuration(elapsedSeconds)}`;
}

function formatDuration(seconds: number): string {
  const wholeSeconds = Math.round(seconds);
  const [h, min, s] = [
    Math.floor(wholeSeconds / 3600),
    Math.floor(wholeSeconds / 60) % 60,
    wholeSeconds % 60,
  ];
  if (h > 0) return min > 0 ? `${h} h ${min} min` : `${h} h`;
  if (min > 0) return s > 0 && min < 10 ? `${min} min ${s} s` : `${min} min`;
  return `${s} s`;
}
