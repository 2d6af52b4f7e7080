/**
 * `lab test --watch`: reruns the failing scenario on each save, and runs the others only when a key
 * asks for them. It always restores the terminal when it ends.
 */
import { emitKeypressEvents } from 'node:readline';
import { watch as watchFiles } from 'chokidar';
import type { GradeOptions } from '../../grader/grading/options.ts';
import { replay } from '../../grader/grading/replay.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import type { Report, Verdict } from '../../grader/results/report.ts';
import { isSource } from '../../grader/submission/collect.ts';
import { SubmissionProblems } from '../../grader/submission/load.ts';
import { planFor, savedSchedule, updateSavedSchedules } from '../runs/schedules.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { countsAsScore } from '../workspace/select.ts';
import {
  changeState,
  labState,
  readState,
  recordFailures,
  recordReport,
} from '../workspace/state.ts';
import { displayPath } from '../workspace/workspace.ts';
import { FAILURES_SHOWN, gradeAndPrint, showOutcome } from './print.ts';
import { showHint } from './show-hint.ts';
import { resultWithin, showTypeErrors, typecheck } from './typecheck.ts';

type WatchRequest = Pick<GradeOptions, 'submission' | 'uses' | 'seeds' | 'only' | 'jobs'>;

/** Changes are debounced, because editors write a file in several steps. */
const DEBOUNCE_MS = 40;

export async function watch(
  ui: Ui,
  root: string,
  lab: Lab,
  request: WatchRequest,
): Promise<number> {
  const session = new WatchSession(ui, root, lab, request);
  try {
    return await session.run();
  } finally {
    await session.close();
  }
}

class WatchSession {
  readonly #ui: Ui;
  readonly #root: string;
  readonly #lab: Lab;
  readonly #request: WatchRequest;
  readonly #watcher;
  #focusedScenario: string | undefined;
  #running: AbortController | undefined;
  #saveTimer: NodeJS.Timeout | undefined;
  #quit: (code: number) => void = () => {};
  readonly #fail = (error: unknown): void => this.#reject(error);
  #reject: (error: unknown) => void = () => {};

  constructor(ui: Ui, root: string, lab: Lab, request: WatchRequest) {
    this.#ui = ui;
    this.#root = root;
    this.#lab = lab;
    this.#request = request;
    const last = readState(root).labs[lab.slug]?.lastFailure?.scenario;
    const isWanted = last !== undefined && (request.only?.includes(last) ?? true);
    this.#focusedScenario = isWanted ? last : undefined;
    this.#watcher = watchFiles(request.submission, {
      ignoreInitial: true,
      ignored: (path) => path.includes('node_modules'),
    });
  }

  run(): Promise<number> {
    const ended = new Promise<number>((resolve, reject) => {
      this.#quit = resolve;
      this.#reject = reject;
    });
    this.#watcher.on('all', (event, path) => {
      if (!isSource(path) || event === 'addDir' || event === 'unlinkDir') return;
      clearTimeout(this.#saveTimer);
      this.#saveTimer = setTimeout(() => this.#test(this.#focusedScenario), DEBOUNCE_MS);
    });
    this.#watcher.on('error', this.#fail);
    process.once('SIGINT', this.#onSignal);
    process.once('SIGTERM', this.#onSignal);
    if (this.#ui.interactive) {
      emitKeypressEvents(process.stdin);
      process.stdin.setRawMode(true);
      process.stdin.on('keypress', this.#onKey);
      process.stdin.resume();
    }
    // A save before the initial scan has ended raises no event, so the first run waits for it.
    this.#watcher.once('ready', () => this.#test(undefined));
    return ended;
  }

  async close(): Promise<void> {
    clearTimeout(this.#saveTimer);
    this.#running?.abort();
    process.off('SIGINT', this.#onSignal);
    process.off('SIGTERM', this.#onSignal);
    if (this.#ui.interactive) {
      process.stdin.off('keypress', this.#onKey);
      process.stdin.setRawMode(false);
      process.stdin.pause();
    }
    await this.#watcher.close();
  }

  readonly #onSignal = (): void => this.#quit(0);

  readonly #onKey = (_: string | undefined, key: { name?: string; ctrl?: boolean }): void => {
    if ((key.ctrl && key.name === 'c') || key.name === 'q') this.#quit(0);
    else if (key.name === 'a') this.#test(undefined);
    else if (key.name === 'return' || key.name === 'enter') this.#test(this.#focusedScenario);
    else if (key.name === 'h') this.#printHint();
  };

  /** Tests one scenario, or all; a run still under way is out of date and is aborted. */
  #test(scenario: string | undefined): void {
    this.#running?.abort();
    const controller = new AbortController();
    this.#running = controller;
    this.#grade(scenario, controller.signal).catch((error) => {
      if (!controller.signal.aborted) this.#fail(error);
    });
  }

  async #grade(scenario: string | undefined, signal: AbortSignal): Promise<void> {
    const ui = this.#ui;
    const time = new Date().toTimeString().slice(0, 8);
    ui.out('', ui.style.colours.dim(`${time}  ${this.#lab.slug} ${scenario ?? 'all scenarios'}`));
    const types = typecheck(this.#request.submission, signal, this.#lab.given);
    // Failures that hunts have found are replayed here, because no scenario reproduces them.
    const hunts = isSimulated(this.#lab) ? (this.#lab.hunts ?? []) : [];
    for (const { id } of hunts) {
      const verdict = await this.#replaySavedSchedule(id);
      if (verdict !== 'passed') continue;
      changeState(this.#root, (state) =>
        recordFailures(labState(state, this.#lab.slug), [{ id, verdict }]),
      );
    }
    await this.#replaySavedSchedule(scenario ?? this.#focusedScenario);
    if (signal.aborted) return;
    const only = scenario === undefined ? {} : { only: [scenario] };
    const first =
      scenario === undefined && this.#focusedScenario ? { first: [this.#focusedScenario] } : {};
    const options = { ...this.#request, ...only, ...first, signal };
    const report = await gradeAndPrint(ui, this.#lab, options);
    const errors = await resultWithin(types, 500);
    if (signal.aborted) return;
    this.#running = undefined;
    const isScored = countsAsScore(this.#lab, this.#request.seeds);
    changeState(this.#root, (state) => recordReport(state, report, isScored));
    updateSavedSchedules(this.#root, report, this.#request.seeds);
    showTypeErrors(ui, report, errors ?? [], displayPath(this.#request.submission));
    if (report.problems.length > 0 || report.verdict !== 'passed' || scenario === undefined) {
      showOutcome(ui, report, FAILURES_SHOWN);
    }
    this.#moveFocus(report, scenario);
    this.#printFooter(scenario !== undefined && report.verdict === 'passed');
  }

  /**
   * Replays the shrunk run of the last failure, which gives a verdict long before all seeds have
   * run.
   */
  async #replaySavedSchedule(scenario: string | undefined): Promise<Verdict | undefined> {
    const saved = scenario && savedSchedule(this.#root, this.#lab.slug, scenario);
    if (!saved) return undefined;
    const { submission, uses } = this.#request;
    const { seed } = saved;
    const plan = planFor(saved, this.#lab);
    const options = { lab: this.#lab.slug, submission, scenario, seed, plan };
    const { result } = await replay({ ...options, ...(uses ? { uses } : {}) }).catch((error) => {
      // Build problems are ignored here, because the grading that follows reports them.
      if (error instanceof SubmissionProblems) return { result: undefined };
      throw error;
    });
    if (result === undefined) return undefined;
    const isSame = result.finding?.ruleId === saved.ruleId;
    const outcome =
      result.verdict === 'passed'
        ? 'passes now'
        : isSame
          ? 'breaks the same rule'
          : `now: ${result.finding?.rule ?? result.undecided}`;
    this.#ui.out(`the shrunk run of ${scenario}, seed ${seed}: ${outcome}`);
    return result.verdict;
  }

  /** A scenario that passes stays in focus until the student asks for all. */
  #moveFocus(report: Report, scenario: string | undefined): void {
    if (scenario !== undefined || report.problems.length > 0) return;
    const firstNotPassed = report.parts
      .flatMap((p) => p.scenarios)
      .find((s) => s.verdict !== 'passed');
    this.#focusedScenario = firstNotPassed?.id;
  }

  #printFooter(passesNow: boolean): void {
    const ui = this.#ui;
    const what = this.#focusedScenario ?? 'all';
    if (passesNow)
      ui.out('', ui.style.colours.green(`${what} passes now. Press a to test all scenarios.`));
    const keys = [
      `enter ${what} again`,
      this.#focusedScenario ? 'a all' : '',
      this.#focusedScenario ? 'h hint' : '',
      'q quit',
    ];
    const line = ui.interactive ? keys.filter(Boolean).join(' · ') : 'Ctrl-C quits';
    ui.out('', `watching ${displayPath(this.#request.submission)}   ${line}`);
  }

  #printHint(): void {
    const scenario = this.#focusedScenario;
    if (scenario === undefined || this.#running) return;
    try {
      showHint(this.#ui, this.#root, this.#lab, { scenario });
      this.#printFooter(false);
    } catch (error) {
      if (error instanceof UsageError) this.#ui.out(error.message);
      else this.#fail(error);
    }
  }
}
