/** `lab hunt [lab] [hunts]`: random runs beyond those of `lab test`, until one fails or the time is over. */
import { type Hunted, type HuntProgress, hunt } from '../../grader/grading/hunt.ts';
import { findScenario, huntsOf, pointsOfPart, type SimulatedLab } from '../../grader/lab/lab.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { failureLines, problemLines } from '../../grader/report/terminal.ts';
import { plural } from '../../grader/results/text.ts';
import { defineCommand } from '../command.ts';
import { JOBS, WITH_REFERENCE } from '../options.ts';
import { keepSchedule } from '../runs/schedules.ts';
import { UsageError } from '../terminal/errors.ts';
import { StatusLine } from '../terminal/progress.ts';
import type { Ui } from '../terminal/ui.ts';
import { requireSolution } from '../workspace/root.ts';
import {
  labOrLast,
  referencesOf,
  rememberedReferences,
  requireSimulation,
  split,
} from '../workspace/select.ts';
import { changeState, labState, readState, recordFailures } from '../workspace/state.ts';
import { findWorkspace, shown, startedFolder } from '../workspace/workspace.ts';

/** So that a hunt that is begun again looks elsewhere. */
const anySeed = () => 1 + Math.floor(Math.random() * 1_000_000) * 1000;

export const command = defineCommand({
  summary: 'try random runs beyond those of lab test, until one fails',
  arguments: {
    lab: { type: 'optional' },
    which: {
      type: 'any',
      help: 'hunts or scenarios: H1 or H1 C9 (default: all that your work is ready for)',
    },
  },
  options: {
    for: {
      type: 'duration',
      value: 'time',
      help: 'stop after this time: 90s, 10m or 2h (default: until Ctrl-C)',
    },
    seed: { type: 'count', value: 'seed', min: 0, help: 'the first seed (default: any)' },
    withReference: WITH_REFERENCE,
    solution: { type: 'flag', help: 'hunt in the reference solution instead of your work' },
    jobs: JOBS,
  },
  async run(ui, { lab: slug, which, ...options }) {
    const root = findWorkspace();
    const any = await labOrLast(root, slug).load();
    const lab = requireSimulation(any, () => {
      const what = `${any.slug} runs on real servers, where no second is simulated in a millisecond`;
      return new UsageError({ what, todo: `lab test ${any.slug} --seeds 20` });
    });
    const { solution: isOurs = false, seed: firstSeed = anySeed(), jobs } = options;
    const submission = isOurs ? requireSolution(lab.slug) : startedFolder(root, lab);
    const uses = isOurs
      ? referencesOf(lab)
      : rememberedReferences(root, lab, options.withReference);
    const hunts =
      which.length > 0 ? chosen(lab, which) : isOurs ? huntsOf(lab) : readyFor(root, lab);
    const ids = hunts.map(({ id }) => id).join(' ');
    const howLong = options.for === undefined ? 'until Ctrl-C' : `for ${timeOf(options.for)}`;
    ui.out(`Hunting in ${shown(submission)} ${howLong}, from seed ${firstSeed} on: ${ids}`);

    const controller = new AbortController();
    const stop = () => controller.abort();
    process.once('SIGINT', stop);
    const status = new StatusLine();
    const startedMs = performance.now();
    const { for: forS = Number.POSITIVE_INFINITY } = options;
    const isOver = () => performance.now() - startedMs >= forS * 1000;
    const found = await hunt({
      lab,
      hunts,
      submission,
      uses,
      firstSeed,
      isOver,
      signal: controller.signal,
      jobs,
      onProgress: (progress) =>
        status.show(() => `${words(progress, startedMs)}  ${progress.doing}`),
    }).finally(() => {
      status.clear();
      process.off('SIGINT', stop);
    });
    return tell(ui, { root, lab, found, startedMs, isOurs });
  },
});

interface Outcome {
  readonly root: string;
  readonly lab: SimulatedLab;
  readonly found: Hunted;
  readonly startedMs: number;
  readonly isOurs: boolean;
}

function tell(ui: Ui, { root, lab, found, startedMs, isOurs }: Outcome): number {
  if (found.type === 'unusable') {
    ui.out(...problemLines(found.problems, ui.style));
    return 1;
  }
  const { undecided } = found.progress;
  const doubts = undecided === 0 ? '' : `; ${plural(undecided, 'run')} could not be judged`;
  const sum = `${words(found.progress, startedMs)}${doubts}`;
  if (found.type === 'nothing') {
    const { lost } = found;
    if (lost !== undefined) {
      const again = `${ui.command} hunt ${lab.slug} ${lost.scenario} --seed ${lost.seed}`;
      ui.out(`A failure was being shrunk. To find it again: ${again}`);
      return 1;
    }
    ui.out(`Nothing found in ${sum}.`, 'That is no proof, but each further hunt looks elsewhere.');
    // Then it is the machine, or the grader, that is at fault.
    return 2 * undecided > found.progress.seeds ? 3 : 0;
  }
  const { result } = found;
  const style = isOurs ? { ...ui.style, replayArguments: '--solution' } : ui.style;
  ui.out('', ...failureLines(lab.slug, result, style), '', `Found in ${sum}.`);
  if (isOurs) return 1;
  const file = keepSchedule(root, lab.slug, result);
  changeState(root, (state) => recordFailures(labState(state, lab.slug), [result]));
  if (file !== undefined)
    ui.out(`Kept in ${shown(file)}: lab test --watch runs it first, on each save.`);
  return 1;
}

function chosen(lab: SimulatedLab, which: readonly string[]): Scenario[] {
  const allowed = huntsOf(lab).map(({ id }) => id);
  return which.flatMap(split).flatMap((word) => {
    const id = word.toUpperCase();
    const scenario = findScenario(lab, id);
    if (scenario !== undefined) return [scenario];
    const what = `${lab.slug} has no hunt ${JSON.stringify(word)}`;
    throw new UsageError({ what, value: id, allowed, todo: 'give some of these, or a scenario' });
  });
}

/** The hunts that expect nothing of parts which are not done yet. */
function readyFor(root: string, lab: SimulatedLab): Scenario[] {
  const { parts = {} } = readState(root).labs[lab.slug]?.best ?? {};
  const isDone = (id: string) =>
    lab.parts.every((part) => part.id !== id || (parts[id] ?? 0) >= pointsOfPart(part));
  const needs = new Map(lab.hunts?.map((hunt) => [hunt.id, hunt.needs]));
  const ready = huntsOf(lab).filter(({ id }) => (needs.get(id) ?? [id.charAt(0)]).every(isDone));
  if (ready.length > 0) return ready;
  const what = `no hunt of ${lab.slug} is for work in progress: what is not done yet would be found first`;
  const all = huntsOf(lab).map(({ id }) => id);
  const todo = `lab test ${lab.slug}; or hunt all the same: lab hunt ${lab.slug} ${all[0]}`;
  throw new UsageError({ what, todo });
}

/** `1,240 seeds, 3 h 12 min of virtual time, in 42 s`. */
function words({ seeds, virtualMs }: HuntProgress, startedMs: number): string {
  const tookS = (performance.now() - startedMs) / 1000;
  return `${seeds.toLocaleString('en')} seeds, ${timeOf(virtualMs / 1000)} of virtual time, in ${timeOf(tookS)}`;
}

function timeOf(seconds: number): string {
  const whole = Math.round(seconds);
  const [h, min, s] = [Math.floor(whole / 3600), Math.floor(whole / 60) % 60, whole % 60];
  if (h > 0) return min > 0 ? `${h} h ${min} min` : `${h} h`;
  if (min > 0) return s > 0 && min < 10 ? `${min} min ${s} s` : `${min} min`;
  return `${s} s`;
}
