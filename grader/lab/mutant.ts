/**
 * Mutants, variants and idlers: wrong submissions that must be found, right ones that must not be accused,
 * and those that do no work and must earn nothing.
 */
import type { NodeContext } from '../node.ts';

/** A known, real bug: an edit of the reference solution, and the scenarios that must fail for it. */
export interface Mutant {
  /** kebab-case: `vote-not-persisted`. */
  readonly name: string;
  /** What the student did, as one would say it in a code review. */
  readonly bug: string;
  /** The scenario that was built to kill it. Others may, too. */
  readonly killedBy: string;
  /** The id in the catalogue of bugs: E01, R02, S03 … */
  readonly id?: string;
  /** Each `find` must occur exactly once in the file. An empty one stands for the whole file. */
  readonly edit: readonly {
    readonly file: string;
    readonly find: string;
    readonly replace: string;
  }[];
  /** Often made: the handout of the lab lists it among the common mistakes. */
  readonly common?: boolean;
  /** The handout shows the failing message that it causes. One per lab. */
  readonly shown?: boolean;
  /** Not distinguishable from the reference in this code base, and why; then `killedBy` is ''. */
  readonly equivalent?: string;
}

/** A correct submission that decides differently from the reference; no scenario may fail it. */
export interface Variant {
  /** kebab-case. */
  readonly name: string;
  /** What it does differently. */
  readonly what: string;
  readonly edit: Mutant['edit'];
  /** By scenario: the demand of the handout that this variant does not meet. */
  readonly mayFail?: Readonly<Record<string, string>>;
}

/**
 * A program that looks like one and does no work: the solution with some of its answers replaced. Each
 * answer is a value, or an arrow function that gets the node's context and then the arguments. It runs
 * inside the node, so it can use only what it is given.
 */
export interface NoOpProgram {
  /** What the grader gets when it calls these methods. */
  readonly methods?: Readonly<Record<string, unknown>>;
  /** What other nodes get when they call these RPCs. */
  readonly handlers?: Readonly<Record<string, unknown>>;
  /** Scenarios that ask for what is missing, when not all do: `['D', 'E4']` is a part, and one more. */
  readonly askedIn?: readonly string[];
  /** The scenarios that it passes, each with the reason why these points are earned. */
  readonly earns?: Readonly<Record<string, string>>;
}

/**
 * By what they do: `{ 'refuses everything': { … } }`. Every lab has `does nothing`, `never answers`,
 * `remembers nothing` and `sends nothing`, and may say what these earn.
 */
export type NoOpPrograms = Readonly<Record<string, NoOpProgram>>;

/** The context of a node in an {@link NoOpProgram}, whatever its RPCs are. */
// biome-ignore lint/suspicious/noExplicitAny: of any lab
export type AnyContext = NodeContext<any, any>;

/** A mutant with one replacement, as most are: `put` instead of `find`. */
export interface Planted extends Pick<Mutant, 'bug' | 'id' | 'common' | 'shown'> {
  /** {@link Mutant.killedBy} */
  readonly by: string;
  readonly find: string;
  readonly put: string;
}

/** For lists of mutants: `const plant = plantIn('raft.ts'); plant('no-fsync', { … })`. */
export function mutantsIn(file: string): (name: string, bug: Planted) => Mutant {
  return (name, { by, find, put, ...rest }) => {
    return { name, killedBy: by, edit: [{ file, find, replace: put }], ...rest };
  };
}

/** Identity, for typing. */
export function defineMutants(mutants: readonly Mutant[]): readonly Mutant[] {
  return mutants;
}
