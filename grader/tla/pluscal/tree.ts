/** What an algorithm consists of, from its text to the actions that it becomes. */
import type { Place } from '../source.ts';
import type { Piece } from './piece.ts';

/** A place as the translator of the TLA+ tools counts it: with tabs up to the next multiple of 8. */
export interface Spot extends Place {
  readonly indent: number;
}

/** `x[i] := 1`. */
export interface Assignment {
  readonly name: string;
  /** `[i]`, or nothing. */
  readonly part: Piece;
  readonly value: Piece;
}

/** Statements that belong to the step before them, then those that begin with a label. */
export interface Block {
  readonly statements: readonly Statement[];
  readonly steps: readonly Step[];
}

/** What happens at once. */
export interface Step {
  readonly label: string;
  readonly at: Spot;
  readonly statements: readonly Statement[];
}

export type Statement = {
  readonly at: Spot;
  /** Where the macro was called that it comes from. */
  readonly macro?: Spot | undefined;
  readonly label?: string | undefined;
} & (
  | { readonly kind: 'assign'; readonly assignments: readonly Assignment[] }
  | { readonly kind: 'if'; readonly test: Piece; readonly blocks: readonly [Block, Block] }
  | { readonly kind: 'either'; readonly blocks: readonly Block[] }
  | { readonly kind: 'while'; readonly test: Piece; readonly blocks: readonly [Block] }
  | {
      readonly kind: 'with';
      readonly name: string;
      readonly relation: Relation;
      readonly value: Piece;
      readonly blocks: readonly [Block];
    }
  | { readonly kind: 'await' | 'print' | 'assert'; readonly value: Piece }
  | { readonly kind: 'skip' | 'return' }
  | { readonly kind: 'goto'; readonly to: string }
  | {
      readonly kind: 'call';
      readonly name: string;
      readonly args: readonly Piece[];
      /** A `return` or `goto` right after the call belongs to it. */
      readonly after: 'next' | 'return' | { readonly to: string };
    }
  | { readonly kind: 'macro'; readonly name: string; readonly args: readonly Piece[] }
);

export type StatementOf<Kind extends Statement['kind']> = Extract<
  Statement,
  { readonly kind: Kind }
>;

export type Relation = '=' | '\\in';

export interface Declaration {
  readonly name: string;
  readonly at: Spot;
  readonly relation: Relation;
  /** Without one, a variable begins as `defaultInitValue`. */
  readonly value: Piece | undefined;
}

export interface Macro {
  readonly name: string;
  readonly at: Spot;
  readonly params: readonly string[];
  readonly body: readonly Statement[];
}

/** What runs step by step: a procedure, a process, or an algorithm without processes. */
export interface Routine {
  readonly kind: 'procedure' | 'process' | 'main';
  /** Empty for `main`. */
  readonly name: string;
  readonly at: Spot;
  readonly params: readonly Declaration[];
  readonly variables: readonly Declaration[];
  readonly body: Block;
  /** Labels with a `+`: strongly fair. */
  readonly plus: readonly string[];
  /** Labels with a `-`: not fair. */
  readonly minus: readonly string[];
  /** Procedures, each once. */
  readonly calls: readonly string[];
}

export type Fairness = 'unfair' | 'wf' | 'sf';

export interface Process extends Routine {
  readonly kind: 'process';
  /** `=` for one process with this id, `\in` for one for each element. */
  readonly relation: Relation;
  readonly id: Piece;
  readonly fairness: Fairness;
}

export interface Algorithm {
  readonly name: string;
  readonly isFair: boolean;
  readonly variables: readonly Declaration[];
  readonly definitions: Piece;
  readonly macros: readonly Macro[];
  readonly procedures: readonly Routine[];
  /** Processes, or one `main`. */
  readonly threads: readonly Process[] | readonly [Routine];
  readonly hasLabels: boolean;
  /** Whether a `goto` is anywhere, and whether one of them goes to `Done`. */
  readonly jumps: 'none' | 'some' | 'done';
}

export const isProcess = (routine: Routine): routine is Process => routine.kind === 'process';

export const processesOf = ({ threads }: Algorithm): readonly Process[] =>
  (threads as readonly Routine[]).filter(isProcess);

export const blocksOf = (statement: Statement): readonly Block[] =>
  'blocks' in statement ? statement.blocks : [];

/** The statement with other blocks. */
export function mapBlocks(statement: Statement, change: (block: Block) => Block): Statement {
  if (!('blocks' in statement)) return statement;
  return { ...statement, blocks: statement.blocks.map(change) } as Statement;
}

/** The statement with other expressions; those of its blocks stay. */
export function mapPieces(statement: Statement, change: (piece: Piece) => Piece): Statement {
  switch (statement.kind) {
    case 'assign': {
      const assignments = statement.assignments.map(({ name, part, value }) => ({
        name,
        part: change(part),
        value: change(value),
      }));
      return { ...statement, assignments };
    }
    case 'if':
    case 'while':
      return { ...statement, test: change(statement.test) };
    case 'with':
    case 'await':
    case 'print':
    case 'assert':
      return { ...statement, value: change(statement.value) };
    case 'call':
    case 'macro':
      return { ...statement, args: statement.args.map(change) };
    default:
      return statement;
  }
}

/** Whether a label is inside, so that the statement takes more than one step. */
export function hasSteps(statement: Statement): boolean {
  return blocksOf(statement).some(
    ({ statements, steps }) => steps.length > 0 || statements.some(hasSteps),
  );
}
