/**
 * `lab test --watch`: reruns the failing step on each save. When that passes, it tests all and
 * goes on to the next failure. It always restores the terminal when it ends.
 */

import { emitKeypressEvents } from 'node:readline';
import { failuresIn, stepWith, testedWith } from '../../grader/results/steps.ts';
import { isUserError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { openMemory } from '../workspace/memory.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { readProgress } from '../workspace/progress.ts';
import { watchSaves } from '../workspace/saves.ts';
import { displayPath } from '../workspace/workspace.ts';
import { replaySavedFailures } from './saved-failures.ts';
import { runTest, type TestRequest } from './test-run.ts';

/**
 * The keyboard actions on the failing scenario, keyed by their label in the footer, such as `hint`.
 */
export type ScenarioActions = Readonly<Record<string, (scenario: string) => Promise<unknown>>>;

/** `request.lab` excludes the student's own scenarios, which are reloaded for each run. */
export async function watch(
  ui: Ui,
  request: TestRequest,
  actions: ScenarioActions,
): Promise<number> {
  const session = new WatchSession(ui, request, actions);
  try {
    return await session.run();
  } finally {
    session.close();
  }
}

class WatchSession {
  readonly #ui: Ui;
  readonly #request: TestRequest;
  readonly #actions: ScenarioActions;
  /** The scenario that each save reruns, with the others of its step. */
  #focusedScenario: string | undefined;
  /** The first failure of each step, when all were last tested. */
  #failingIds: readonly string[] = [];
  #currentTask: AbortController | undefined;
  #stopWatching: () => void = () => {};
  #quit: (code: number) => void = () => {};
  #reject: (error: unknown) => void = () => {};

  constructor(ui: Ui, request: TestRequest, actions: ScenarioActions) {
    this.#ui = ui;
    this.#request = request;
    this.#actions = actions;
  }

  run(): Promise<number> {
    const exitCode = new Promise<number>((resolve, reject) => {
      this.#quit = resolve;
      this.#reject = reject;
    });
    const { lab, options } = this.#request;
    this.#stopWatching = watchSaves(lab, options, {
      onSave: () => this.#test(this.#focusedScenario),
      onError: ({ message }) =>
        this.#ui.err(
          `lab: saves may go unnoticed: ${message}`,
          '  do: set CHOKIDAR_USEPOLLING=1, and start again',
        ),
    });
    process.once('SIGINT', this.#onSignal);
    process.once('SIGTERM', this.#onSignal);
    if (this.#ui.interactive) {
      emitKeypressEvents(process.stdin);
      process.stdin.setRawMode(true);
      process.stdin.on('keypress', this.#onKey);
      process.stdin.resume();
    }
    this.#test(undefined);
    return exitCode;
  }

  close(): void {
    this.#stopWatching();
    this.#currentTask?.abort();
    process.off('SIGINT', this.#onSignal);
    process.off('SIGTERM', this.#onSignal);
    if (this.#ui.interactive) {
      process.stdin.off('keypress', this.#onKey);
      process.stdin.setRawMode(false);
      process.stdin.pause();
    }
  }

  readonly #onSignal = (): void => this.#quit(0);

  readonly #onKey = (_: string | undefined, key: { name?: string; ctrl?: boolean }): void => {
    const [focusedId, failingIds] = [this.#focusedScenario, this.#failingIds];
    if ((key.ctrl && key.name === 'c') || key.name === 'q') this.#quit(0);
    else if (key.name === 'a') this.#test(undefined);
    else if (key.name === 'return' || key.name === 'enter') this.#test(focusedId);
    else if (focusedId === undefined) return;
    else if (key.name === 'n') {
      const step = testedWith(this.#request.lab.parts, focusedId);
      this.#test(failingIds[failingIds.findIndex((id) => step.includes(id)) + 1] ?? failingIds[0]);
    } else if (this.#currentTask === undefined) {
      const action = Object.entries(this.#actions).find(([label]) => label[0] === key.name)?.[1];
      if (action !== undefined) this.#startTask(() => action(focusedId));
    }
  };

  #test(scenario: string | undefined): void {
    this.#startTask(async (signal) => {
      const hasPassed = scenario !== undefined && (await this.#grade(scenario, signal));
      if (scenario === undefined || hasPassed) await this.#grade(undefined, signal);
    });
  }

  /** Aborts any running task, which is now stale, then runs this one and prints the footer. */
  #startTask(task: (signal: AbortSignal) => Promise<unknown>): void {
    this.#currentTask?.abort();
    const controller = new AbortController();
    this.#currentTask = controller;
    this.#ui.out('');
    task(controller.signal)
      .catch((error) => {
        // A mistake in my.scenarios.ts can be fixed by the next save.
        if (isUserError(error)) this.#ui.out(error.message);
        else if (!controller.signal.aborted) throw error;
      })
      .then(() => {
        if (controller.signal.aborted) return;
        this.#currentTask = undefined;
        this.#printFooter();
      })
      .catch(this.#reject);
  }

  /** Tests the step of one scenario, or all, and returns whether they passed. */
  async #grade(scenario: string | undefined, signal: AbortSignal): Promise<boolean> {
    const ui = this.#ui;
    const { root } = this.#request;
    const { lab, ownScenarios } = await addOwnScenarios(root, this.#request.lab);
    const time = new Date().toTimeString().slice(0, 8);
    const { only: selection } = this.#request.options;
    const stepIds =
      scenario && testedWith(lab.parts, scenario).filter((id) => selection?.includes(id) ?? true);
    const title = (scenario && stepWith(lab.parts, scenario)?.title) ?? scenario;
    ui.out(ui.style.colours.dim(`${time}  ${lab.slug} ${title ?? 'all scenarios'}`));
    const options = { ...this.#request.options, only: stepIds || selection, ownScenarios, signal };
    const request = {
      ...this.#request,
      lab,
      options: { ...options, memory: await openMemory(root, lab.slug, options) },
      isAfterSave: true,
      isBeforeAll: scenario !== undefined,
    };
    await replaySavedFailures(ui, request, scenario);
    signal.throwIfAborted();
    const report = await runTest(ui, request);
    if (report.problems.length > 0) return false;
    const failedIds = failuresIn(report).map(({ id }) => id);
    const isFirstOfStep = (id: string) =>
      testedWith(lab.parts, id).find((other) => failedIds.includes(other)) === id;
    if (scenario === undefined) this.#failingIds = failedIds.filter(isFirstOfStep);
    this.#focusedScenario = failedIds[0] ?? scenario;
    if (report.verdict !== 'passed') return false;
    ui.out('');
    if (scenario === undefined)
      ui.out(...formatNextSteps(suggestNextSteps(await readProgress(root), lab.slug), ui));
    return true;
  }

  #printFooter(): void {
    const failureLabels = [
      ...Object.keys(this.#actions),
      ...(this.#failingIds.length > 1 ? ['next'] : []),
      'all',
    ];
    const labels = [...(this.#focusedScenario === undefined ? [] : failureLabels), 'quit'];
    const keys = ['enter again', ...labels.map((label) => `${label[0]} ${label}`)].join(' · ');
    const folder = displayPath(this.#request.options.submission);
    this.#ui.out(
      '',
      this.#ui.interactive ? `watching   ${keys}` : `watching ${folder}   Ctrl-C quits`,
    );
  }
}
