/**
 * Runs the tests of the open lab, and holds their results. Each result has the hash of the code
 * that earned it, and only those with the hash of today's code are current. As in
 * `lab test --watch`, a save tests the failing step first, and all scenarios once that one passes.
 * A new test cancels the previous one.
 */
import { batch, computed, signal } from '@preact/signals';
import type { GradingProgress } from '../../../grading/options.ts';
import { type Report, type ScenarioResult, scenariosIn } from '../../../results/report.ts';
import { failuresIn, testedWith } from '../../../results/steps.ts';
import type { AppBackend, SourceHashes, TestOutcome } from '../../backend.ts';

export type Activity =
  | { readonly kind: 'idle' }
  | {
      readonly kind: 'testing';
      readonly only?: readonly string[];
      readonly done: number;
      readonly total: number;
    }
  | { readonly kind: 'shrinking'; readonly scenario: string }
  | { readonly kind: 'error'; readonly error: unknown };

/** Something that a test has found, with the sources that it ran on. */
interface Earned<Value> {
  readonly value: Value;
  readonly sources: SourceHashes;
}

export interface LabSessionOptions {
  readonly lab: string;
  readonly backend: Pick<AppBackend, 'test' | 'sources'>;
  /** The scenarios to which the page is narrowed, if it shows one assignment. */
  readonly scope?: () => readonly string[] | undefined;
  /** Called after each test, which may have changed the student's points. */
  readonly onTested: () => Promise<void>;
}

/** What a tab that tests tells the other tabs on its lab. */
export interface SessionSnapshot {
  readonly results: ReadonlyMap<string, Earned<ScenarioResult>>;
  readonly outcome: Earned<TestOutcome> | undefined;
  readonly fullReport: Earned<Report> | undefined;
  readonly requestedCode: string | undefined;
}

type Task = (signal: AbortSignal) => Promise<unknown>;

export class LabSession {
  readonly activity = signal<Activity>({ kind: 'idle' });
  /** The hash of today's code. Undefined while that is unknown, and then no result is current. */
  readonly code = signal<string | undefined>(undefined);
  readonly answers = signal<string | undefined>(undefined);
  /** Why the code is unknown: the server has ended, say. */
  readonly sourcesError = signal<unknown>(undefined);
  readonly #results = signal<ReadonlyMap<string, Earned<ScenarioResult>>>(new Map());
  readonly #outcome = signal<Earned<TestOutcome> | undefined>(undefined);
  /** Partial reports lack blocked parts and points for answers. */
  readonly #fullReport = signal<Earned<Report> | undefined>(undefined);

  /** The results that today's code has earned. Points and verdicts come from these alone. */
  readonly results = computed<ReadonlyMap<string, ScenarioResult>>(
    () =>
      new Map(
        [...this.#results.value].flatMap(([id, earned]) =>
          this.#ifCurrent(earned) ? [[id, earned.value] as const] : [],
        ),
      ),
  );
  /** The outcome of the last test, if that ran on today's code. */
  readonly outcome = computed(() => this.#ifCurrent(this.#outcome.value));
  /** The last report on all scenarios, if it is about today's code. */
  readonly fullReport = computed(() => this.#ifCurrent(this.#fullReport.value));
  /** Whatever code these ran on: a failure stays readable while its cause is being mended. */
  readonly lastOutcome = computed(() => this.#outcome.value?.value);
  /** They stay readable during an edit, until today's code is known to build. */
  readonly buildProblems = computed(() => {
    const activity = this.activity.value;
    const hasBuilt =
      this.results.value.size > 0 || (activity.kind === 'testing' && activity.done > 0);
    return (hasBuilt ? this.outcome : this.lastOutcome).value?.report.problems ?? [];
  });
  readonly lastParts = computed(() => this.#fullReport.value?.value.parts ?? []);
  /** How many scenarios have only a result of earlier code. */
  readonly outdatedCount = computed(() => this.#results.value.size - this.results.value.size);
  /** The scenario whose details are shown. */
  readonly selected = signal<string | undefined>(undefined);
  readonly #options: LabSessionOptions;
  #abortController: AbortController | undefined;
  /** The most recently requested test; cleared when it finishes. */
  #pendingTask: Task | undefined;
  #isSuspended = false;
  /** The code for which a test was last asked for, even if it was stopped. */
  #requestedCode: string | undefined;
  #refreshCount = 0;
  /** The last automatic selection. Any other selection was made by the student, and is kept. */
  #autoSelectedId: string | undefined;

  constructor(options: LabSessionOptions) {
    this.#options = options;
  }

  lastResultOf(scenario: string): ScenarioResult | undefined {
    return this.#results.value.get(scenario)?.value;
  }

  /** It reads signals. */
  get snapshot(): SessionSnapshot {
    return {
      results: this.#results.value,
      outcome: this.#outcome.value,
      fullReport: this.#fullReport.value,
      requestedCode: this.#requestedCode,
    };
  }

  /** Takes over the results of another tab, unless this one is testing. */
  adopt({ results, outcome, fullReport, requestedCode }: SessionSnapshot): void {
    if (this.isBusy) return;
    this.#requestedCode = requestedCode;
    batch(() => {
      this.#results.value = results;
      this.#outcome.value = outcome;
      this.#fullReport.value = fullReport;
      if (fullReport) this.#autoSelect(failuresIn(fullReport.value)[0]?.id);
    });
  }

  /** It reads a signal. */
  get isBusy(): boolean {
    return ['testing', 'shrinking'].includes(this.activity.value.kind);
  }

  /** Finds out what the sources are now. */
  async refresh(): Promise<SourceHashes | undefined> {
    const count = ++this.#refreshCount;
    const [answer] = await Promise.allSettled([this.#options.backend.sources(this.#options.lab)]);
    const sources = answer.status === 'fulfilled' ? answer.value : undefined;
    if (count !== this.#refreshCount) return sources;
    batch(() => {
      this.code.value = sources?.code;
      this.answers.value = sources?.answers;
      // Errors are new objects each time, and the first is as good as the next.
      if (answer.status === 'fulfilled') this.sourcesError.value = undefined;
      else this.sourcesError.value ??= answer.reason;
    });
    if (sources === undefined) this.#requestedCode = undefined;
    return sources;
  }

  /** Whether the code has changed since a test was last asked for. */
  get hasUntestedCode(): boolean {
    return this.code.peek() !== undefined && this.code.peek() !== this.#requestedCode;
  }

  /** Tests one scenario, or all. */
  test(scenario?: string): Promise<void> {
    return this.#start((signal) =>
      this.#grade(scenario === undefined ? undefined : [scenario], signal),
    );
  }

  /**
   * Tests all scenarios. If the selected one did not pass, reruns its step first and stops
   * unless that passes.
   */
  retest(): Promise<void> {
    const selectedResult = this.#selectedResult();
    if (selectedResult === undefined || selectedResult.verdict === 'passed') return this.test();
    return this.#start(async (signal) => {
      const step = testedWith(this.lastParts.peek(), selectedResult.id);
      const report = await this.#grade(step, signal);
      const [failure] = failuresIn(report);
      if (report.verdict === 'passed') await this.#grade(undefined, signal);
      else if (failure && this.#selectedResult()?.verdict === 'passed')
        this.#autoSelect(failure.id);
    });
  }

  /** While the session is suspended no test runs. The last requested one starts on resume. */
  setSuspended(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    if (this.#pendingTask !== undefined) void this.#start(this.#pendingTask);
  }

  stop(): void {
    this.#pendingTask = undefined;
    this.#abortController?.abort();
    this.activity.value = { kind: 'idle' };
  }

  async #start(task: Task): Promise<void> {
    this.#abortController?.abort();
    this.#pendingTask = task;
    this.#requestedCode = this.code.peek();
    if (this.#isSuspended) return;
    this.#abortController = new AbortController();
    const { signal } = this.#abortController;
    const outcome = await task(signal).then(
      (): Activity => ({ kind: 'idle' }),
      (error): Activity => ({ kind: 'error', error }),
    );
    if (signal.aborted) return;
    this.#pendingTask = undefined;
    this.activity.value = outcome;
  }

  async #grade(only: readonly string[] | undefined, signal: AbortSignal): Promise<Report> {
    signal.throwIfAborted();
    const { lab, backend, scope, onTested } = this.#options;
    this.activity.value = { kind: 'testing', only, done: 0, total: 0 };
    const sources = await this.refresh();
    signal.throwIfAborted();
    if (sources === undefined) throw this.sourcesError.peek() ?? new Error('Test again.');
    this.#requestedCode = sources.code;
    this.#autoSelectedId = this.selected.peek();
    const onProgress = (progress: GradingProgress) => {
      if (signal.aborted) return;
      if (progress.type === 'scenario') {
        this.#cacheResults([progress.result], sources);
        const isFirstFailure =
          progress.result.verdict === 'failed' && this.#selectedResult()?.verdict !== 'failed';
        if (only === undefined && isFirstFailure) this.#autoSelect(progress.result.id);
      } else if (progress.type === 'seeds')
        this.activity.value = { kind: 'testing', only, done: progress.done, total: progress.total };
      else if (progress.type === 'shrinking')
        this.activity.value = { kind: 'shrinking', scenario: progress.scenario };
    };
    const outcome = await backend.test(lab, { only: only ?? scope?.(), signal, onProgress });
    signal.throwIfAborted();
    batch(() => this.#recordOutcome(outcome, { isFullRun: only === undefined, sources }));
    await onTested();
    return outcome.report;
  }

  #recordOutcome(
    outcome: TestOutcome,
    { isFullRun, sources }: { isFullRun: boolean; sources: SourceHashes },
  ): void {
    const { report } = outcome;
    this.#outcome.value = { value: outcome, sources };
    if (report.problems.length > 0) return;
    const results = scenariosIn(report);
    if (isFullRun) {
      // A blocked part was not run, so its earlier results must go.
      this.#results.value = new Map();
      this.#fullReport.value = { value: report, sources };
      this.#autoSelect(failuresIn(report)[0]?.id);
    }
    this.#cacheResults(results, sources);
  }

  #ifCurrent<Value>(earned: Earned<Value> | undefined): Value | undefined {
    return earned && earned.sources.code === this.code.value ? earned.value : undefined;
  }

  #selectedResult(): ScenarioResult | undefined {
    return this.#results.peek().get(this.selected.peek() ?? '')?.value;
  }

  #autoSelect(scenario: string | undefined): void {
    if (this.selected.peek() !== this.#autoSelectedId) return;
    this.#autoSelectedId = scenario;
    this.selected.value = scenario;
  }

  #cacheResults(results: readonly ScenarioResult[], sources: SourceHashes): void {
    const cache = new Map(this.#results.peek());
    for (const value of results) cache.set(value.id, { value, sources });
    this.#results.value = cache;
  }
}
