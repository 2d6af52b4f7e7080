/** Generates jobs, and works out in a sequential run what each of their tasks must produce. */

import { randomName } from 'faultlab';
import type { Job, Pair, Phase } from '../contract.ts';
import { COST_MS, digestOf, mapped, reduced, wordsOf } from '../skeleton/jobs.ts';
import type { MapReduceCluster, RunState } from './types.ts';

export type JobSpec = InputSpec & {
  readonly app?: Job['app'];
  readonly reduces: number;
  /** Gives the outputs names that no earlier job had. */
  readonly hasNewOutputs?: boolean;
};

type InputSpec =
  | {
      /** How many random words each input has; a map takes 4 ms for each. */
      readonly words: readonly number[];
      /** How many different words there are. @default 200 */
      readonly vocabulary?: number;
    }
  | { readonly texts: readonly string[] }
  /** The job reads the same files as an earlier one. */
  | { readonly inputsOf: SubmittedJob };

export interface SubmittedJob {
  readonly job: Job;
  /** The text of each input file. */
  readonly texts: readonly string[];
  /** The pairs that each map task produces for each reduce task. */
  readonly pairs: readonly (readonly (readonly Pair[])[])[];
  /** The expected text of each output file. */
  readonly expectedOutputs: readonly string[];
  /** The digest of each task's result. */
  readonly digests: Readonly<Record<Phase, readonly number[]>>;
  readonly submittedMs: number;
  /** The total running time of the functions. */
  readonly workMs: number;
  /** When `run` resolved, and the outputs were taken away. */
  doneMs?: number;
}

/** Input sizes for `maps` map tasks. A map task of the default size takes 200 ms. */
export const inputSizes = (maps: number, words = 50): number[] =>
  Array.from({ length: maps }, () => words);

/** All jobs of the run, in the order of submission. */
export const submittedJobsOf = (run: RunState): SubmittedJob[] => run.state('jobs', () => []);

export const findJob = (run: RunState, id: string): SubmittedJob | undefined =>
  submittedJobsOf(run).findLast(({ job }) => job.id === id);

/** Generates the next job of a run. */
export function generateJob(cluster: MapReduceCluster, spec: JobSpec): SubmittedJob {
  const { app = 'count', reduces, hasNewOutputs = false } = spec;
  const jobNumber = submittedJobsOf(cluster).length + 1;
  const drawNames = (kind: string, count: number, first: number) =>
    Array.from({ length: count }, (_, i) => randomName(cluster, `${kind}${first + i}`));
  const texts = textsOf(cluster, spec);
  const job: Job = {
    id: randomName(cluster, `job${jobNumber}`),
    app,
    inputs:
      'inputsOf' in spec
        ? spec.inputsOf.job.inputs
        : drawNames('input', texts.length, 100 * jobNumber),
    outputs: drawNames('output', reduces, hasNewOutputs ? 100 * jobNumber : 0),
  };
  const pairs = texts.map((text, task) => mapped(job, task, text));
  const expectedOutputs = job.outputs.map((_, task) => reduced(job, pairsFor({ pairs }, task)));
  const wordCount = texts.reduce((sum, text) => sum + wordsOf(text).length, 0);
  const pairCount = pairs.flat().reduce((sum, { length }) => sum + length, 0);
  return {
    job,
    texts,
    pairs,
    expectedOutputs,
    digests: { map: pairs.map(digestOf), reduce: expectedOutputs.map(digestOf) },
    submittedMs: cluster.nowMs,
    workMs: COST_MS.map * wordCount + COST_MS.reduce * pairCount,
  };
}

/** All pairs that a reduce task must get. */
export const pairsFor = ({ pairs }: Pick<SubmittedJob, 'pairs'>, reduce: number): Pair[] =>
  pairs.flatMap((partitions) => partitions[reduce] ?? []);

/** The letters with which every random word of this run begins. A number follows them. */
export const wordPrefixOf = (cluster: MapReduceCluster): string => randomName(cluster, 'word');

function textsOf(cluster: MapReduceCluster, spec: InputSpec): readonly string[] {
  if ('texts' in spec) return spec.texts;
  if ('inputsOf' in spec) return spec.inputsOf.texts;
  const { words, vocabulary = 200 } = spec;
  const prefix = wordPrefixOf(cluster);
  const drawWord = () => `${prefix}${cluster.rng.int(1, vocabulary)}`;
  return words.map((count) => Array.from({ length: count }, drawWord).join(' '));
}
