/** Pieces of generated JavaScript, and what names of the specification are called in it. */
import type { Core, Definition, Local, Type } from '../meaning/core.ts';

/** Text whose parts can still grow: a function that is needed later is put where it can be seen. */
export type Piece = string | Piece[];

export function textOf(piece: Piece): string {
  const parts: string[] = [];
  const collect = (part: Piece): void => {
    if (typeof part === 'string') parts.push(part);
    else for (const inner of part) collect(inner);
  };
  collect(piece);
  return parts.join('');
}

export interface Code {
  /** An expression without effects. */
  readonly js: string;
  readonly type: Type;
  /** A name or a literal, which costs nothing to repeat. */
  readonly simple: boolean;
}

/** A place for functions in a scope of the generated code. Inner scopes have higher numbers. */
export interface Block {
  readonly order: number;
  readonly functions: Piece[];
  readonly names: Map<Definition, Map<string, string>>;
}

/**
 * Which states an expression is about. `now` is in an action, whose next state is being built and whose
 * primed variables may have no value yet. `pair` is between two whole states. `next` and `whole` are
 * about the later of the two. `ask` and `free` are `now` and `next` below ENABLED, where the next state
 * is any state.
 */
export type Mode = 'now' | 'pair' | 'next' | 'whole' | 'ask' | 'free';

/** The mode below a prime; undefined where there can be none. */
export function primedMode(mode: Mode): Mode | undefined {
  return ({ now: 'next', pair: 'whole', ask: 'free' } as const)[mode as 'now'];
}

export type Binding =
  | { readonly kind: 'value'; readonly js: string; readonly type: Type; readonly block: Block }
  /** `js()` gives the value, and computes it once. */
  | { readonly kind: 'lazy' | 'operator'; readonly js: string; readonly block: Block }
  /** Stands for an expression, wherever it is used. */
  | { readonly kind: 'expression'; readonly node: Core; readonly env: Env }
  /** The value of a LET definition, in one mode. */
  | {
      readonly kind: 'known';
      readonly js: string;
      readonly type: Type;
      readonly mode: Mode;
      readonly block: Block;
    }
  /** A LET definition whose functions belong to `block`. A short one has a variable instead, in one mode. */
  | {
      readonly kind: 'home';
      readonly block: Block;
      readonly kept?: { readonly js: string; readonly mode: Mode };
    };

export class Env {
  static readonly EMPTY = new Env();
  readonly #parent: Env | undefined;
  readonly #key: Local | Definition | undefined;
  readonly #binding: Binding | undefined;

  constructor(parent?: Env, key?: Local | Definition, binding?: Binding) {
    this.#parent = parent;
    this.#key = key;
    this.#binding = binding;
  }

  with(key: Local | Definition, binding: Binding): Env {
    return new Env(this, key, binding);
  }

  find(key: Local | Definition): Binding | undefined {
    for (let env: Env | undefined = this; env !== undefined; env = env.#parent)
      if (env.#key === key) return env.#binding;
    return undefined;
  }
}
