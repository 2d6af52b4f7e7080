/**
 * The client that submits jobs. It stores the inputs, calls `run`, and removes the outputs when
 * `run` resolves. Each output is compared with a sequential run of the same functions.
 */

import { type InvariantContext, randomName } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { expectResolved } from '../../kit/clients.ts';
import { formatSeconds } from '../../kit/format.ts';
import type { Job } from '../contract.ts';
import { COORDINATOR, FILES } from '../contract.ts';
import { ganttChart } from '../feedback/gantt-chart.ts';
import { mapped, reduced } from '../skeleton/jobs.ts';
import { attemptsOf, endedTasks, formatTask, type TaskAttempt } from './attempts.ts';
import type { MapReduceCluster } from './types.ts';

export interface JobSpec {
  readonly app?: Job['app'];
  /** How many words each input has; a map takes 4 ms for each. */
  readonly words: readonly number[];
  readonly reduces: number;
  /** How many different words there are. @default 200 */
  readonly vocabulary?: number;
}

export interface SubmittedJob {
  readonly job: Job;
  /** The expected text of each output file. */
  readonly expected: readonly string[];
  readonly submittedMs: number;
  /** The total running time of the map and of the reduce functions. */
  readonly workMs: { readonly map: number; readonly reduce: number };
  /** When `run` resolved, and the outputs were taken away. */
  doneMs?: number;
}

/** Input sizes for `maps` map tasks of the usual length, 200 ms. */
export const defaultInputs = (maps: number): number[] => Array.from({ length: maps }, () => 50);

/** The hint for an output file that exists but is wrong. */
export const WRONG_OUTPUT_HINT =
  'from which attempts did this task get its pairs, and who else wrote to the same file?';

/** All jobs of the run, in the order of submission. */
export const submittedJobsOf = (run: MapReduceCluster | InvariantContext): SubmittedJob[] =>
  run.state('ordered', () => []);

export class JobClient {
  readonly #cluster: MapReduceCluster;
  readonly #submissions: SubmittedJob[];

  constructor(cluster: MapReduceCluster) {
    this.#cluster = cluster;
    this.#submissions = submittedJobsOf(cluster);
    // If the coordinator crashed during a job, call `run` again once it has rebooted.
    cluster.onBoot((node) => {
      const last = this.#submissions.at(-1);
      if (node === COORDINATOR && last && last.doneMs === undefined)
        cluster.after(50, () => this.#call(last));
    });
  }

  /** The job that was submitted last. */
  get last(): SubmittedJob | undefined {
    return this.#submissions.at(-1);
  }

  submit({ app = 'count', words, reduces, vocabulary = 200 }: JobSpec): SubmittedJob {
    const cluster = this.#cluster;
    const { draw } = cluster;
    const number = this.#submissions.length + 1;
    const job: Job = {
      id: randomName(cluster, `job${number}`),
      app,
      inputs: words.map((_, i) => randomName(cluster, `input${100 * number + i}`)),
      outputs: Array.from({ length: reduces }, (_, i) => randomName(cluster, `output${i}`)),
    };
    const word = () => randomName(cluster, `word${draw.int(1, vocabulary)}`);
    const texts = words.map((count) => Array.from({ length: count }, word).join(' '));
    const parts = texts.map((text, task) => mapped(job, task, text));
    const pairs = job.outputs.map((_, reduce) => parts.flatMap((part) => part[reduce] ?? []));
    const submission: SubmittedJob = {
      job,
      expected: pairs.map((all) => reduced(job, all)),
      submittedMs: cluster.nowMs,
      workMs: { map: 4 * words.reduce((a, b) => a + b, 0), reduce: pairs.flat().length },
    };
    this.#submissions.push(submission);
    for (const [i, input] of job.inputs.entries())
      cluster.invoke(FILES, 'put', input, texts[i] ?? '');
    this.#call(submission);
    return submission;
  }

  #call(submission: SubmittedJob): void {
    const { job } = submission;
    this.#cluster.request(COORDINATOR, 'run', [job], (outcome) => {
      const rule =
        'run resolves when the job is done; it never rejects (contract, CoordinatorLike)';
      expectResolved(this.#cluster, outcome, `run of ${job.id}`, rule);
      this.#cluster.after(0, () => this.#collectOutputs(submission));
    });
  }

  /** Takes and checks the outputs of a job that the coordinator reports as done. */
  #collectOutputs(submission: SubmittedJob): void {
    if (submission.doneMs !== undefined) return;
    const cluster = this.#cluster;
    submission.doneMs = cluster.nowMs;
    const { job, expected } = submission;
    for (const [i, output] of job.outputs.entries()) {
      const text = cluster.invoke(FILES, 'take', output);
      const difference = differenceOf(expected[i] ?? '', text ?? undefined);
      if (difference !== undefined)
        cluster.fail({
          kind: 'safety',
          ruleId: 'output',
          rule: 'The outputs of a job are those of a sequential run (contract, CoordinatorLike.run)',
          evidence: `${job.id} was said to be done at ${formatSeconds(cluster.nowMs)}; ${output}, of reduce ${i}, ${difference?.description}${this.#describeAttempts(job, i)}`,
          ...this.#hintFor(job, i, text != null),
          picture: lastCalls(cluster, {
            title: 'that rename or remove a file',
            pick: ({ to }) => to === FILES,
          }),
        });
    }
    const left = (['map', 'reduce'] as const).flatMap((phase) => {
      const ended = endedTasks(attemptsOf(cluster), job.id, phase);
      const all = phase === 'map' ? job.inputs : job.outputs;
      return [...all.keys()].filter((task) => !ended.has(task)).map((task) => ({ phase, task }));
    });
    cluster.expect(left.length === 0, {
      kind: 'contract',
      ruleId: 'not-run',
      rule: 'Workers make the outputs, with the functions of the job (contract, Functions)',
      evidence: `${job.id} was said to be done, and no worker has run ${left.map(formatTask).join(', ')} to the end`,
      lookAt: 'which code calls the functions that each worker gets?',
    });
  }

  #reduceAttemptsOf(job: Job, task: number): TaskAttempt[] {
    return attemptsOf(this.#cluster).filter(
      (run) => run.job === job.id && run.phase === 'reduce' && run.task === task,
    );
  }

  #hintFor(job: Job, task: number, fileExists: boolean): { lookAt?: string } {
    if (this.#reduceAttemptsOf(job, task).length === 0) return {};
    return {
      lookAt: fileExists
        ? WRONG_OUTPUT_HINT
        : 'what did the file service reply to each write, and to the rename?',
    };
  }

  /** Describes on which workers a reduce task ran, and when. */
  #describeAttempts(job: Job, task: number): string {
    const attempts = this.#reduceAttemptsOf(job, task);
    if (attempts.length === 0) return '; that task never ran';
    return `; it ran on ${attempts.map(({ worker, fromMs }) => `${worker} from ${formatSeconds(fromMs)}`).join(', ')}`;
  }

  /**
   * The last job must be done within `withinMs` from now. `limitText` describes the bound.
   */
  expectDone(withinMs: number, limitText: string, lookAt?: string): SubmittedJob {
    const submission = this.last as SubmittedJob;
    const isDone = () => submission.doneMs !== undefined;
    if (this.#cluster.runUntil(isDone, withinMs)) return submission;
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'not-done',
      rule: `A job is done ${limitText} (handout, The contract)`,
      evidence: `${submission.job.id}, ordered at ${formatSeconds(submission.submittedMs)}, was not done at ${formatSeconds(this.#cluster.nowMs)}: ${this.#describeProgress(submission)}`,
      picture: ganttChart(this.#cluster, submission.submittedMs),
      ...(lookAt === undefined ? {} : { lookAt }),
    });
  }

  /** Describes how many tasks have finished, and which ones the coordinator reports as open. */
  #describeProgress({ job }: SubmittedJob): string {
    const cluster = this.#cluster;
    const attempts = attemptsOf(cluster);
    const counts = (['map', 'reduce'] as const).map((phase) => {
      const all = phase === 'map' ? job.inputs : job.outputs;
      return `${endedTasks(attempts, job.id, phase).size} of ${all.length} ${phase} tasks have run to the end`;
    });
    const state = cluster.inspect(COORDINATOR);
    const stateText =
      state?.job == null
        ? `${COORDINATOR} says that no job is under way`
        : `${COORDINATOR} says that of the ${state.phase} tasks these are open: ${state.open?.join(', ') || 'none'}`;
    return `${counts.join(', ')}; ${stateText}${cluster.describeSilence(...cluster.nodes.filter((node) => node !== FILES))}`;
  }
}

/** How an output differs from what it should be. */
export interface Difference {
  /** A phrase that follows the name of the file: `lacks "tomi 4"`. */
  readonly description: string;
  /** The file is correct so far, but incomplete. */
  readonly isPartial: boolean;
}

/** Compares an output with the expected one, in any line order. Returns undefined if equal. */
export function differenceOf(expected: string, text: string | undefined): Difference | undefined {
  if (text === undefined) return { description: 'is not there', isPartial: false };
  const linesOf = (all: string) => all.split('\n').filter((line) => line !== '');
  const [expectedLines, actualLines] = [linesOf(expected), linesOf(text)];
  const left = new Map<string, number>();
  for (const line of expectedLines) left.set(line, (left.get(line) ?? 0) + 1);
  const extra = actualLines.filter((line) => {
    const count = left.get(line) ?? 0;
    left.set(line, count - 1);
    return count <= 0;
  });
  const [missing] = expectedLines.filter((line) => (left.get(line) ?? 0) > 0);
  if (missing === undefined && extra.length === 0) return undefined;
  const count = `has ${actualLines.length} lines instead of ${expectedLines.length}`;
  if (missing === undefined)
    return { description: `${count}: "${extra[0]}" is one too many`, isPartial: false };
  // The last line may have been cut off.
  const isPartial =
    actualLines.length <= expectedLines.length && extra.every((line) => text.endsWith(line));
  if (isPartial) return { description: `${count}`, isPartial };
  const [key = ''] = missing.split(' ');
  const instead = extra.find((line) => line.startsWith(`${key} `));
  const lacks = instead ? `has "${instead}" instead of "${missing}"` : `lacks "${missing}"`;
  return {
    description: actualLines.length === expectedLines.length ? lacks : `${count}, and ${lacks}`,
    isPartial,
  };
}

/** The client of a run, created on first use. */
export function jobClient(cluster: MapReduceCluster): JobClient {
  return cluster.state('orders', () => new JobClient(cluster));
}

/** How long a job may take once the last fault is over. */
export const RECOVERY_MS = 15_000;
export const RECOVERY_LIMIT_TEXT = 'within 15 s once nothing fails any more';

/**
 * How long a job may take when nothing fails: 1.5 times what its work takes on these workers, and a
 * second.
 */
export const faultFreeLimitMs = (
  { map, reduce }: { map: number; reduce: number },
  workers: number,
): number => 1000 + 1.5 * Math.ceil((map + reduce) / workers);

export const FAULT_FREE_LIMIT_TEXT =
  'on a calm cluster, within 1.5 times what its work takes, and 1 s';
