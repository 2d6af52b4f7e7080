/** The abstract syntax tree. Names are still unresolved: see `../semantic/`. */
import type { TlaLocation } from '../source.ts';

export interface Name {
  readonly name: string;
  readonly at: TlaLocation;
}

/** `x`, or `F(_, _)` with the arity 2. */
export interface Param extends Name {
  readonly arity: number;
}

/** `x, y \in S`, or `<<x, y>> \in S` as a tuple. */
export interface Bound {
  readonly names: readonly Name[];
  readonly tuple: boolean;
  readonly set: Expr;
}

/** `I(x)` in `I(x)!Next`. */
export interface PathPart extends Name {
  readonly args: readonly Expr[];
}

export interface Field extends Name {
  readonly value: Expr;
}

export interface Update {
  /** The keys of `![a].b`. */
  readonly path: readonly Expr[];
  readonly value: Expr;
  readonly at: TlaLocation;
}

/** A subexpression selector: the `1` in `Init!1`, or the `:` in `Theorem!:`. */
export type Selector = number | ':';

export type Expr = {
  readonly at: TlaLocation;
  /** `Name:: expr`, which `Definition!Name` can refer to. */
  readonly label?: string;
} & (
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'decimal'; readonly text: string }
  | { readonly kind: 'string'; readonly value: string }
  /** Any operator by its name or symbol, user-defined or not. */
  | {
      readonly kind: 'operation';
      readonly path: readonly PathPart[];
      readonly name: string;
      readonly args: readonly Expr[];
      readonly selectors: readonly Selector[];
    }
  | { readonly kind: 'and' | 'or' | 'set' | 'tuple' | 'times'; readonly items: readonly Expr[] }
  | {
      readonly kind: 'if';
      readonly test: Expr;
      readonly whenTrue: Expr;
      readonly whenFalse: Expr;
    }
  | {
      readonly kind: 'case';
      readonly arms: readonly { readonly test: Expr; readonly value: Expr }[];
      readonly other: Expr | undefined;
    }
  | { readonly kind: 'let'; readonly units: readonly Unit[]; readonly body: Expr }
  | {
      readonly kind: 'quantifier';
      readonly symbol: string;
      readonly bounds: readonly Bound[];
      /** The variables of an unbounded quantifier. */
      readonly unboundedNames: readonly Name[];
      readonly body: Expr;
    }
  | {
      readonly kind: 'choose';
      readonly names: readonly Name[];
      readonly tuple: boolean;
      readonly set: Expr | undefined;
      readonly body: Expr;
    }
  | { readonly kind: 'lambda'; readonly params: readonly Param[]; readonly body: Expr }
  | { readonly kind: 'filter'; readonly bound: Bound; readonly body: Expr }
  | { readonly kind: 'map'; readonly bounds: readonly Bound[]; readonly body: Expr }
  | { readonly kind: 'record' | 'records'; readonly fields: readonly Field[] }
  | { readonly kind: 'functions'; readonly from: Expr; readonly to: Expr }
  | {
      readonly kind: 'function';
      readonly bounds: readonly Bound[];
      readonly body: Expr;
      /** The name by which `f[x \in S] == …` may use itself. */
      readonly self: string | undefined;
    }
  | { readonly kind: 'apply'; readonly of: Expr; readonly args: readonly Expr[] }
  | { readonly kind: 'field'; readonly of: Expr; readonly name: string }
  | { readonly kind: 'except'; readonly of: Expr; readonly updates: readonly Update[] }
  /** `@` in an EXCEPT. */
  | { readonly kind: 'old' }
  | {
      readonly kind: 'prime' | 'enabled' | 'unchanged' | 'always' | 'eventually';
      readonly body: Expr;
    }
  /** `[A]_v` and `<<A>>_v`. */
  | { readonly kind: 'box' | 'angle'; readonly action: Expr; readonly subscript: Expr }
  | {
      readonly kind: 'fair';
      readonly strong: boolean;
      readonly action: Expr;
      readonly subscript: Expr;
    }
);

export type ExprOf<Kind extends Expr['kind']> = Extract<Expr, { readonly kind: Kind }>;

export interface DefinitionUnit extends Name {
  readonly kind: 'definition';
  readonly params: readonly Param[];
  readonly body: Expr;
  readonly local: boolean;
}

export interface InstanceUnit {
  readonly kind: 'instance';
  /** Undefined if the module's definitions are imported without a prefix. */
  readonly name: string | undefined;
  readonly params: readonly Param[];
  readonly module: string;
  readonly substitutions: readonly Field[];
  readonly local: boolean;
  readonly at: TlaLocation;
}

export interface AssumptionUnit {
  readonly kind: 'assumption';
  readonly name: string | undefined;
  readonly body: Expr;
  /** An AXIOM is not checked. */
  readonly axiom: boolean;
  readonly at: TlaLocation;
}

/** A theorem, which `Name!:` can refer to if it has a name. Its proof is skipped. */
export interface TheoremUnit {
  readonly kind: 'theorem';
  readonly name: string | undefined;
  readonly at: TlaLocation;
  readonly body: Expr;
}

export type Unit =
  | DefinitionUnit
  | InstanceUnit
  | AssumptionUnit
  | TheoremUnit
  /** RECURSIVE: may be used before its definition. */
  | ({ readonly kind: 'recursive' } & Param)
  | ({ readonly kind: 'constant' } & Param)
  | ({ readonly kind: 'variable' } & Name)
  | { readonly kind: 'module'; readonly module: Module; readonly at: TlaLocation };

export interface Module extends Name {
  readonly extends: readonly Name[];
  readonly units: readonly Unit[];
}
