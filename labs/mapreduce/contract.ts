/**
 * The contract of the MapReduce lab: jobs, the file service, and what your classes offer. This file
 * is given: the grader uses its own copy. You decide what the coordinator and the workers say to
 * each other; see `messages.ts`.
 */
import type { NodeId } from 'faultlab/node';

/** The node on which your coordinator runs. */
export const COORDINATOR: NodeId = 'm1';
/**
 * The node of the file service. It never crashes and never loses a file, but it may be out of reach
 * for a while.
 */
export const FILES: NodeId = 'f1';

export interface Job {
  /** Unique among all jobs. */
  readonly id: string;
  /**
   * The application: `count` counts each word, and `index` lists the inputs that contain it.
   */
  readonly app: 'count' | 'index';
  /** The names of the input files. There is one map task for each. */
  readonly inputs: readonly string[];
  /**
   * The names of the output files, at least one. There is one reduce task for each. Earlier jobs
   * may have used the same names.
   */
  readonly outputs: readonly string[];
}

export type Phase = 'map' | 'reduce';

/** A key and a value. Map tasks produce pairs, and reduce tasks get them. */
export type Pair = readonly [key: string, value: string];

/** Offers the map and reduce functions. Each worker is given them, so you only call them. */
export interface Functions {
  /**
   * Runs a map task on the text of its input file. Returns a list of pairs for each reduce task:
   * `[3]` is for reduce task 3.
   */
  map(job: Job, task: number, text: string): Promise<readonly (readonly Pair[])[]>;
  /**
   * Runs a reduce task. `pairs` must be all pairs that the map tasks have produced for it, in
   * any order. Returns the text of the output file, which may be empty.
   */
  reduce(job: Job, task: number, pairs: readonly Pair[]): Promise<string>;
}

/** The most characters that one `write` can carry. Write a longer file piece by piece. */
export const WRITE_CHARS_MAX = 256;

/**
 * The requests that the file service `f1` answers. Each is atomic. A repeated request is carried
 * out again.
 */
export interface FileRpcs {
  read(args: {
    readonly name: string;
  }):
    | { readonly ok: true; readonly text: string }
    | { readonly ok: false; readonly error: 'no-file' };
  /**
   * Writes `text` at character offset `at`, overwriting what is there. Creates the file if it does
   * not exist.
   */
  write(args: {
    readonly name: string;
    readonly at: number;
    readonly text: string;
  }): { readonly ok: true } | { readonly ok: false; readonly error: 'too-long' };
  /**
   * Gives the file another name, in one step. It never replaces a file: if `to` exists, the answer
   * is `exists`.
   */
  rename(args: {
    readonly from: string;
    readonly to: string;
  }): { readonly ok: true } | { readonly ok: false; readonly error: 'no-file' | 'exists' };
  /** Also `ok` when there is no such file. */
  remove(args: { readonly name: string }): { readonly ok: true };
  /** All file names that begin with `prefix`, sorted. */
  list(args: { readonly prefix: string }): readonly string[];
}

/** Identifies a map or reduce task of a job. */
export interface TaskId {
  readonly job: string;
  readonly phase: Phase;
  readonly task: number;
}

/** What the given files report to the grader. Your code reports nothing. */
export interface Outputs {
  /** A function begins on this worker. `size` counts the words or the pairs that it was given. */
  begins: TaskId & { readonly size: number };
  /** A function has ended on this worker. `digest` is a hash of its result. */
  ends: TaskId & { readonly digest: number };
  /** A file of `f1` has a new content or a new name. `by` is the node that sent the request. */
  holds: { readonly name: string; readonly text: string; readonly by: NodeId };
}

/**
 * What `inspect` returns. The grader shows it in traces, and in the message about a job that is not
 * done.
 */
export interface CoordinatorState {
  /** The id of the current job; null when there is none. */
  readonly job: string | null;
  readonly phase: Phase | null;
  /** The tasks of this phase that are not done. */
  readonly open: readonly number[];
}

/** Your coordinator, on `m1`. */
export interface CoordinatorLike {
  /**
   * Waits until all output files of the job are there and complete. From then on they belong to
   * the caller, which takes them away. The caller submits one job after another.
   *
   * Part D: the coordinator may crash before this returns. The caller then calls again with the
   * same job, as soon as the coordinator is back. It never calls twice in one life of the
   * coordinator with the same job.
   */
  run(job: Job): Promise<void>;
  inspect(): CoordinatorState;
}
