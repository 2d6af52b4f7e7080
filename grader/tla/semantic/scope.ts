/** Symbol tables: what each name denotes, and where it is visible. */

import type { TlaLocation } from '../source.ts';
import type { Value } from '../values/value.ts';
import type { Definition, InstanceId, Local, Primitive } from './core.ts';
import { spendSteps } from './effort.ts';

/**
 * A parameter of `I(x) == INSTANCE M …`. Every definition of the instance takes it as a hidden
 * leading parameter. Within the instance it is looked up by `key`.
 */
export interface InstanceParam {
  readonly key: string;
  readonly name: string;
  readonly arity: number;
}

export interface ConstantSymbol {
  readonly kind: 'constant';
  readonly name: string;
  readonly arity: number;
  readonly at: TlaLocation;
}

export interface InstanceSymbol {
  readonly kind: 'instance';
  readonly name: string;
  readonly params: readonly InstanceParam[];
  readonly loadScope: () => Scope;
}

export type TlaSymbol =
  | { readonly kind: 'variable'; readonly index: number; readonly name: string }
  | {
      readonly kind: 'definition';
      readonly definition: Definition;
      readonly hiddenParams: readonly InstanceParam[];
    }
  | { readonly kind: 'local'; readonly local: Local }
  | { readonly kind: 'primitive'; readonly primitive: Primitive }
  | { readonly kind: 'value'; readonly value: Value }
  | ConstantSymbol
  | InstanceSymbol;

interface Entry {
  readonly symbol: TlaSymbol;
  /** The position in its module. Only later units see the entry; -1 makes it visible to all. */
  readonly order: number;
  readonly local: boolean;
  /** Whether it is a constant or variable, which an INSTANCE substitutes and does not export. */
  readonly declared: boolean;
}

/** Each INSTANCE declares all names of its module again, and they are kept. */
const ENTRY_STEPS = 8;

export class Scope {
  readonly #parent: Scope | undefined;
  /** Only the parent's entries with a lower `order` are visible. */
  readonly #parentOrderLimit: number;
  readonly #entries = new Map<string, Entry>();

  /** The enclosing modules, outermost first. Instantiating one of them would be a cycle. */
  readonly enclosingModules: readonly string[];
  /** The instance that this scope's module was loaded for; undefined for the root module. */
  readonly instance: InstanceId | undefined;

  constructor(
    parent?: Scope,
    orderLimit = Number.POSITIVE_INFINITY,
    enclosingModules: readonly string[] = parent?.enclosingModules ?? [],
    instance = parent?.instance,
  ) {
    this.instance = instance;
    this.enclosingModules = enclosingModules;
    this.#parent = parent;
    this.#parentOrderLimit = orderLimit;
  }

  find(name: string, orderLimit = Number.POSITIVE_INFINITY): TlaSymbol | undefined {
    const entry = this.#entries.get(name);
    if (entry !== undefined && entry.order < orderLimit) return entry.symbol;
    return this.#parent?.find(name, this.#parentOrderLimit);
  }

  /** Finds a symbol that is not visible because it is defined too late. */
  findDeclaredLater(name: string, orderLimit = Number.POSITIVE_INFINITY): TlaSymbol | undefined {
    const entry = this.#entries.get(name);
    return entry !== undefined && entry.order >= orderLimit
      ? entry.symbol
      : this.#parent?.findDeclaredLater(name, this.#parentOrderLimit);
  }

  /** Looks a name up in this scope only. */
  findOwn(name: string): TlaSymbol | undefined {
    return this.#entries.get(name)?.symbol;
  }

  isLocal(name: string): boolean {
    return this.#entries.get(name)?.local === true;
  }

  add(name: string, symbol: TlaSymbol, order = -1, local = false, declared = false): void {
    spendSteps(ENTRY_STEPS);
    this.#entries.set(name, { symbol, order, local, declared });
  }

  /** The entries that an extending module inherits. */
  exportedEntries(): { name: string; symbol: TlaSymbol; declared: boolean }[] {
    return [...this.#entries].flatMap(([name, { symbol, local, declared }]) =>
      local ? [] : [{ name, symbol, declared }],
    );
  }

  /** The names in this and the enclosing scopes, for spelling suggestions. */
  names(): string[] {
    const ownNames = [...this.#entries.keys()].filter((name) => !name.startsWith('\0'));
    return [...ownNames, ...(this.#parent?.names() ?? [])];
  }
}
