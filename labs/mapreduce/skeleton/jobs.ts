/**
 * The functions of the jobs: what a user of MapReduce would write. This file is given. A function
 * takes time in proportion to its input, and reports to the grader when it runs. The grader
 * compares each output with a sequential run of the same functions.
 */
import type { NodeContext } from 'faultlab/node';
import type { Functions, Job, Outputs, Pair, Phase } from './contract.ts';

interface App {
  map(input: string, words: readonly string[]): Pair[];
  reduce(values: readonly string[]): string;
}

const APPS: Readonly<Record<Job['app'], App>> = {
  /** How often each word occurs. */
  count: {
    map: (_input, words) => words.map((word) => [word, '1']),
    reduce: (values) => String(values.reduce((sum, value) => sum + Number(value), 0)),
  },
  /** In which inputs each word occurs. */
  index: {
    map: (input, words) => [...new Set(words)].map((word) => [word, input]),
    reduce: (values) => [...values].sort().join(' '),
  },
};

/** The cost of each word that a map task reads, and of each pair that a reduce task gets. */
export const COST_MS = { map: 4, reduce: 1 };

export const wordsOf = (text: string): string[] => text.match(/\S+/g) ?? [];

function hashOf(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) >>> 0;
  return hash;
}

/** The reduce task that gets this key. */
const partitionOf = (key: string, parts: number) => hashOf(key) % parts;

/** A hash of a function's result, by which the grader knows whether it is the right one. */
export const digestOf = (result: unknown): number => hashOf(JSON.stringify(result));

/** The pairs of one input, by reduce task. */
export const mapped = (job: Job, task: number, text: string): Pair[][] =>
  mappedWords(job, task, wordsOf(text));

function mappedWords({ app, inputs, outputs }: Job, task: number, words: string[]): Pair[][] {
  const parts: Pair[][] = outputs.map(() => []);
  for (const pair of APPS[app].map(inputs[task] ?? '', words))
    parts[partitionOf(pair[0], parts.length)]?.push(pair);
  return parts;
}

/** The text of an output file: a line for each key. */
export function reduced({ app }: Job, pairs: readonly Pair[]): string {
  const values = new Map<string, string[]>();
  for (const [key, value] of pairs) {
    const group = values.get(key);
    if (group) group.push(value);
    else values.set(key, [value]);
  }
  const keys = [...values.keys()].sort();
  return keys.map((key) => `${key} ${APPS[app].reduce(values.get(key) ?? [])}\n`).join('');
}

/** The functions as a worker runs them. */
export class JobFunctions implements Functions {
  readonly #node: Pick<NodeContext<Record<never, never>, Outputs>, 'emit' | 'work'>;

  constructor(node: Pick<NodeContext<Record<never, never>, Outputs>, 'emit' | 'work'>) {
    this.#node = node;
  }

  map(job: Job, task: number, text: string): Promise<Pair[][]> {
    const words = wordsOf(text);
    return this.#run(job, 'map', task, words.length, () => mappedWords(job, task, words));
  }

  reduce(job: Job, task: number, pairs: readonly Pair[]): Promise<string> {
    return this.#run(job, 'reduce', task, pairs.length, () => reduced(job, pairs));
  }

  async #run<T>({ id }: Job, phase: Phase, task: number, size: number, compute: () => T) {
    const run = { job: id, phase, task };
    this.#node.emit('begins', { ...run, size });
    await this.#node.work(size * COST_MS[phase]);
    const result = compute();
    this.#node.emit('ends', { ...run, digest: digestOf(result) });
    return result;
  }
}
