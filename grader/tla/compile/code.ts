/** Fragments of generated JavaScript, and the environment that maps TLA+ names to it. */

import type { CoreExpr, Definition, Local, Type } from '../semantic/core.ts';
import { spendSteps } from '../semantic/effort.ts';
import type { ByNameArguments } from '../semantic/levels.ts';

/** A tree of strings. An array can be extended after it is emitted, to add a declaration above. */
export type Fragment = string | Fragment[];

export function renderFragment(fragment: Fragment): string {
  const parts: string[] = [];
  const collect = (part: Fragment): void => {
    if (typeof part === 'string') parts.push(part);
    else for (const inner of part) collect(inner);
  };
  collect(fragment);
  return parts.join('');
}

export interface JsExpression {
  /** A JavaScript expression without side effects. */
  readonly js: string;
  readonly type: Type;
  /** Whether it is an identifier or a literal, and so can be repeated at no cost. */
  readonly simple: boolean;
}

/**
 * A scope of the generated code that functions can be added to. Inner scopes have a higher `order`.
 */
export interface FunctionScope {
  readonly order: number;
  readonly functions: Fragment[];
  readonly names: Map<Definition, Map<string, string>>;
}

/**
 * The states against which an expression is evaluated.
 *
 * - `current`: the current state, in an action. Primed variables may still be unassigned.
 * - `step`: a pair of complete states.
 * - `partialNext`, `completeNext`: the same two modes under a prime.
 * - `enabledCurrent`, `enabledNext`: `current` and `partialNext` under ENABLED, where the next
 *   state is existentially quantified.
 */
export type Mode =
  'current' | 'step' | 'partialNext' | 'completeNext' | 'enabledCurrent' | 'enabledNext';

/** The mode under a prime; undefined if a prime is illegal in `mode`. */
export function primedMode(mode: Mode): Mode | undefined {
  return ({ current: 'partialNext', step: 'completeNext', enabledCurrent: 'enabledNext' } as const)[
    mode as 'current'
  ];
}

export type Binding =
  | {
      readonly kind: 'value';
      readonly js: string;
      readonly type: Type;
      readonly scope: FunctionScope;
    }
  /** A memoized thunk, or the function of an operator argument. */
  | { readonly kind: 'lazy' | 'operator'; readonly js: string; readonly scope: FunctionScope }
  /** Passed by name: the expression is compiled at each use. */
  | { readonly kind: 'expression'; readonly node: CoreExpr; readonly env: Env }
  /** A LET definition that has been evaluated eagerly in `mode`. */
  | {
      readonly kind: 'letValue';
      readonly js: string;
      readonly type: Type;
      readonly mode: Mode;
      readonly scope: FunctionScope;
    }
  /**
   * A LET definition whose functions are declared in `scope`. A short one is inlined instead, and
   * caches its value for one mode in a variable.
   */
  | {
      readonly kind: 'letFunction';
      readonly scope: FunctionScope;
      /** Whether its value may be kept while the LET is evaluated, in the modes that allow it. */
      readonly canMemoize: boolean;
      readonly inlineCache?: { readonly js: string; readonly mode: Mode };
    };

/** To follow a link is much cheaper than to visit a node. */
const LINK_STEPS = 1 / 16;

/** An immutable environment: a linked list of bindings. */
export class Env implements ByNameArguments {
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

  /** Binds parameters by name to arguments that are written in `env`. */
  bindByName(params: readonly Local[], args: readonly CoreExpr[], env: Env): Env {
    return params.reduce<Env>(
      (inner, param, i) =>
        inner.with(param, { kind: 'expression', node: args[i] as CoreExpr, env }),
      this,
    );
  }

  argumentOf(local: Local): { readonly node: CoreExpr; readonly env: Env } | undefined {
    const binding = this.find(local);
    return binding?.kind === 'expression' ? binding : undefined;
  }

  find(key: Local | Definition): Binding | undefined {
    for (let env: Env | undefined = this; env !== undefined; env = env.#parent) {
      spendSteps(LINK_STEPS);
      if (env.#key === key) return env.#binding;
    }
    return undefined;
  }
}
