/**
 * The caller of jobs. It stores the inputs, calls `run`, and takes the outputs away when `run` resolves. Each output is
 * compared with a sequential run of the same functions.
 */
import { type Cluster, type InvariantContext, randomName } from 'faultlab';
import { lastCalls } from '../kit/calls.ts';
import { resolved } from '../kit/clients.ts';
import { s } from '../kit/words.ts';
import type { CoordinatorState, Job } from './contract.ts';
import { COORDINATOR, FILES } from './contract.ts';
import { bars, endedTasks, nameOf, type Ran, runsOf } from './runs.ts';
import { mapped, reduced } from './skeleton/jobs.ts';

export interface Wanted {
  readonly app?: Job['app'];
  /** How many words each input has; a map takes 4 ms for each. */
  readonly words: readonly number[];
  readonly reduces: number;
  /** How many different words there are. @default 200 */
  readonly vocabulary?: number;
}

export interface Order {
  readonly job: Job;
  /** By output. */
  readonly expected: readonly string[];
  readonly orderedMs: number;
  /** The functions alone take so long, one after the other. */
  readonly workMs: { readonly map: number; readonly reduce: number };
  /** When `run` resolved, and the outputs were taken away. */
  doneMs?: number;
}

/** Map tasks of the usual length, 200 ms. */
export const usual = (maps: number): number[] => Array.from({ length: maps }, () => 50);

/** For an output file that is there, but wrong. */
export const WHOSE_PAIRS =
  'from which attempts did this task get its pairs, and who else wrote to the same file?';

/** All jobs so far, in the order in which they were ordered. */
export const ordered = (at: Cluster | InvariantContext): Order[] => at.state('ordered', () => []);

export class Orders {
  readonly #cluster: Cluster;
  readonly #all: Order[];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#all = ordered(cluster);
    // A caller that waited when the coordinator crashed calls again.
    cluster.onBoot((node) => {
      const last = this.#all.at(-1);
      if (node === COORDINATOR && last && last.doneMs === undefined)
        cluster.after(50, () => this.#call(last));
    });
  }

  /** The last job that was ordered. */
  get last(): Order | undefined {
    return this.#all.at(-1);
  }

  order({ app = 'count', words, reduces, vocabulary = 200 }: Wanted): Order {
    const cluster = this.#cluster;
    const { draw } = cluster;
    const number = this.#all.length + 1;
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
    const order: Order = {
      job,
      expected: pairs.map((all) => reduced(job, all)),
      orderedMs: cluster.nowMs,
      workMs: { map: 4 * words.reduce((a, b) => a + b, 0), reduce: pairs.flat().length },
    };
    this.#all.push(order);
    texts.forEach((text, i) => void cluster.invoke(FILES, 'put', job.inputs[i], text));
    this.#call(order);
    return order;
  }

  #call(order: Order): void {
    const { job } = order;
    this.#cluster.request(COORDINATOR, 'run', [job], (outcome) => {
      const rule =
        'run resolves when the job is done; it never rejects (contract, CoordinatorLike)';
      resolved(this.#cluster, outcome, `run of ${job.id}`, rule);
      this.#cluster.after(0, () => this.#take(order));
    });
  }

  /** The job is said to be done. */
  #take(order: Order): void {
    if (order.doneMs !== undefined) return;
    const cluster = this.#cluster;
    order.doneMs = cluster.nowMs;
    const { job, expected } = order;
    for (const [i, output] of job.outputs.entries()) {
      const text = cluster.invoke(FILES, 'take', output) as string | null | undefined;
      const wrong = differenceOf(expected[i] ?? '', text ?? undefined);
      if (wrong !== undefined)
        cluster.fail({
          kind: 'safety',
          ruleId: 'output',
          rule: 'The outputs of a job are those of a sequential run (contract, CoordinatorLike.run)',
          evidence: `${job.id} was said to be done at ${s(cluster.nowMs)}; ${output}, of reduce ${i}, ${wrong?.words}${this.#howRun(job, i)}`,
          ...this.#questionAbout(job, i, text != null),
          picture: lastCalls(cluster, {
            title: 'that rename or remove a file',
            pick: ({ to }) => to === FILES,
          }),
        });
    }
    const left = (['map', 'reduce'] as const).flatMap((phase) => {
      const ended = endedTasks(runsOf(cluster), job.id, phase);
      const all = phase === 'map' ? job.inputs : job.outputs;
      return [...all.keys()].filter((task) => !ended.has(task)).map((task) => ({ phase, task }));
    });
    cluster.expect(left.length === 0, {
      kind: 'contract',
      ruleId: 'not-run',
      rule: 'Workers make the outputs, with the functions of the job (contract, Functions)',
      evidence: `${job.id} was said to be done, and no worker has run ${left.map(nameOf).join(', ')} to the end`,
      lookAt: 'which code calls the functions that each worker gets?',
    });
  }

  #runsOf(job: Job, task: number): Ran[] {
    return runsOf(this.#cluster).filter(
      (run) => run.job === job.id && run.phase === 'reduce' && run.task === task,
    );
  }

  #questionAbout(job: Job, task: number, isThere: boolean): { lookAt?: string } {
    if (this.#runsOf(job, task).length === 0) return {};
    return {
      lookAt: isThere
        ? WHOSE_PAIRS
        : 'what did the file service reply to each write, and to the rename?',
    };
  }

  /** Where the reduce task ran. */
  #howRun(job: Job, task: number): string {
    const runs = this.#runsOf(job, task);
    if (runs.length === 0) return '; that task never ran';
    return `; it ran on ${runs.map(({ worker, fromMs }) => `${worker} from ${s(fromMs)}`).join(', ')}`;
  }

  /** Waits for the last job that was ordered, this long from now on. */
  settle(withinMs: number, limit: string, lookAt?: string): Order {
    const order = this.last as Order;
    const isDone = () => order.doneMs !== undefined;
    if (this.#cluster.runUntil(isDone, withinMs)) return order;
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'not-done',
      rule: `A job is done ${limit} (handout, The contract)`,
      evidence: `${order.job.id}, ordered at ${s(order.orderedMs)}, was not done at ${s(this.#cluster.nowMs)}: ${this.#open(order)}`,
      picture: bars(this.#cluster, order.orderedMs),
      ...(lookAt === undefined ? {} : { lookAt }),
    });
  }

  /** What is missing, and what the coordinator says of it. */
  #open({ job }: Order): string {
    const cluster = this.#cluster;
    const runs = runsOf(cluster);
    const counts = (['map', 'reduce'] as const).map((phase) => {
      const all = phase === 'map' ? job.inputs : job.outputs;
      return `${endedTasks(runs, job.id, phase).size} of ${all.length} ${phase} tasks have run to the end`;
    });
    const state = cluster.inspect(COORDINATOR) as Partial<CoordinatorState> | undefined;
    const said =
      state?.job == null
        ? `${COORDINATOR} says that no job is under way`
        : `${COORDINATOR} says that of the ${state.phase} tasks these are open: ${state.open?.join(', ') || 'none'}`;
    return `${counts.join(', ')}; ${said}${cluster.describeSilence(...cluster.nodes.filter((node) => node !== FILES))}`;
  }
}

/** How an output differs from what it should be. */
export interface Difference {
  /** To stand behind its name: `lacks "tomi 4"`. */
  readonly words: string;
  /** Nothing in it is wrong, but there is more to come. */
  readonly isHalf: boolean;
}

/** Undefined when the output is right. The order of its lines is free. */
export function differenceOf(expected: string, text: string | undefined): Difference | undefined {
  if (text === undefined) return { words: 'is not there', isHalf: false };
  const linesOf = (all: string) => all.split('\n').filter((line) => line !== '');
  const [right, found] = [linesOf(expected), linesOf(text)];
  const left = new Map<string, number>();
  for (const line of right) left.set(line, (left.get(line) ?? 0) + 1);
  const extra = found.filter((line) => {
    const count = left.get(line) ?? 0;
    left.set(line, count - 1);
    return count <= 0;
  });
  const [missing] = right.filter((line) => (left.get(line) ?? 0) > 0);
  if (missing === undefined && extra.length === 0) return undefined;
  const count = `has ${found.length} lines instead of ${right.length}`;
  if (missing === undefined)
    return { words: `${count}: "${extra[0]}" is one too many`, isHalf: false };
  // The last line may have been cut off.
  const isHalf = found.length <= right.length && extra.every((line) => text.endsWith(line));
  if (isHalf) return { words: `${count}`, isHalf };
  const [key = ''] = missing.split(' ');
  const instead = extra.find((line) => line.startsWith(`${key} `));
  const lacks = instead ? `has "${instead}" instead of "${missing}"` : `lacks "${missing}"`;
  return { words: found.length === right.length ? lacks : `${count}, and ${lacks}`, isHalf };
}

/** The caller of jobs in a run; made on first use. */
export function orders(cluster: Cluster): Orders {
  return cluster.state('orders', () => new Orders(cluster));
}
