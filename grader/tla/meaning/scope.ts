/** What names stand for, and where they can be seen. */
import type { Place } from '../source.ts';
import type { Value } from '../values/value.ts';
import type { Definition, Local, Primitive } from './core.ts';

/**
 * A parameter of `I(x) == INSTANCE M …`. Each definition of such an instance takes it as a parameter of
 * its own, before others; within the instance it is passed on by its key.
 */
export interface Hidden {
  readonly key: string;
  readonly name: string;
  readonly arity: number;
}

export interface ConstantEntity {
  readonly kind: 'constant';
  readonly name: string;
  readonly arity: number;
  readonly at: Place;
}

export interface InstanceEntity {
  readonly kind: 'instance';
  readonly name: string;
  readonly params: readonly Hidden[];
  readonly open: () => Scope;
}

export type Entity =
  | { readonly kind: 'variable'; readonly index: number; readonly name: string }
  | {
      readonly kind: 'definition';
      readonly definition: Definition;
      readonly hidden: readonly Hidden[];
    }
  | { readonly kind: 'local'; readonly local: Local }
  | { readonly kind: 'primitive'; readonly primitive: Primitive }
  | { readonly kind: 'value'; readonly value: Value }
  | ConstantEntity
  | InstanceEntity;

interface Entry {
  readonly entity: Entity;
  /** Only what follows it can see it, unless it was declared RECURSIVE. */
  readonly order: number;
  readonly local: boolean;
  /** A constant or variable: an instance defines it, and does not hand it on. */
  readonly declared: boolean;
}

export class Scope {
  readonly #parent: Scope | undefined;
  /** What the parent has defined so far. */
  readonly #before: number;
  readonly #entries = new Map<string, Entry>();

  /** The modules around it, outermost first: an instance of one of them would have no end. */
  readonly within: readonly string[];

  constructor(
    parent?: Scope,
    before = Number.POSITIVE_INFINITY,
    within: readonly string[] = parent?.within ?? [],
  ) {
    this.within = within;
    this.#parent = parent;
    this.#before = before;
  }

  find(name: string, before = Number.POSITIVE_INFINITY): Entity | undefined {
    const entry = this.#entries.get(name);
    if (entry !== undefined && entry.order < before) return entry.entity;
    return this.#parent?.find(name, this.#before);
  }

  /** Something of this name that stands too late to be seen. */
  later(name: string, before = Number.POSITIVE_INFINITY): Entity | undefined {
    const entry = this.#entries.get(name);
    return entry !== undefined && entry.order >= before
      ? entry.entity
      : this.#parent?.later(name, this.#before);
  }

  /** Defined here, not around it. */
  own(name: string): Entity | undefined {
    return this.#entries.get(name)?.entity;
  }

  add(name: string, entity: Entity, order = -1, local = false, declared = false): void {
    this.#entries.set(name, { entity, order, local, declared });
  }

  /** What a module hands to those that extend it. */
  exported(): { name: string; entity: Entity; declared: boolean }[] {
    return [...this.#entries].flatMap(([name, { entity, local, declared }]) =>
      local ? [] : [{ name, entity, declared }],
    );
  }

  /** All that can be seen, to guess what was meant. */
  names(): string[] {
    const own = [...this.#entries.keys()].filter((name) => !name.startsWith('\0'));
    return [...own, ...(this.#parent?.names() ?? [])];
  }
}
