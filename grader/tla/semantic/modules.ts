/**
 * Loads the modules of a specification and builds their scopes: EXTENDS, INSTANCE with its
 * substitutions, and the overrides of the configuration.
 */
import { isStackOverflow, TlaError, tooDeep } from '../errors.ts';
import type { Source, TlaLocation } from '../source.ts';
import type { Library } from '../stdlib/library.ts';
import { PROOF_MODULES } from '../stdlib/module-sources.ts';
import { parseModules } from '../syntax/parse.ts';
import type { DefinitionUnit, Expr, Field, InstanceUnit, Module, Unit } from '../syntax/tree.ts';
import type { Core, Definition, Instance, Local } from './core.ts';
import { meaningOf, recursiveOrders, requireUndeclared } from './declarations.ts';
import { checkLevels, requireLevel } from './level-check.ts';
import { paramsOf, Resolver } from './resolve.ts';
import { type Entity, type InstanceParam, Scope } from './scope.ts';

/**
 * The context in which a module is loaded. Each INSTANCE loads its module again, with substitutions
 * for the constants and variables.
 */
interface LoadContext {
  /** Modules that are already loaded, so that each declares its variables once. */
  readonly scopes: Map<string, Scope>;
  readonly hidden: readonly InstanceParam[];
  readonly within: readonly string[];
  readonly instance?: Instance;
  substitute?(name: string, arity: number, at: TlaLocation, isVariable: boolean): Entity;
}

export interface Assumption {
  readonly name: string | undefined;
  readonly body: Core;
  readonly at: TlaLocation;
}

/** `Nat <- MyNat`, or `Nat <- [Module]MyNat` for the names of one module only. */
export interface Replacement {
  readonly name: string;
  readonly module: string | undefined;
  readonly entity: () => Entity;
  /** The name on the right of `<-`. */
  readonly by?: string;
}

interface LoadedModule {
  readonly module: string;
  readonly scope: Scope;
  readonly load: LoadContext;
}

/** An expression that an INSTANCE puts in place of a constant or variable. */
interface Substitution {
  readonly instance: Instance;
  readonly name: string;
  readonly isVariable: boolean;
  readonly definition: Pick<Definition, 'body'>;
}

class LazyDefinition implements Definition {
  readonly name: string;
  readonly at: TlaLocation;
  readonly params: readonly Local[];
  readonly variableOf: Instance | undefined;
  isPlainLet = false;
  readonly #resolve: () => Core;
  #body: Core | undefined;

  constructor(
    name: string,
    at: TlaLocation,
    params: readonly Local[],
    resolve: () => Core,
    variableOf?: Instance,
  ) {
    this.variableOf = variableOf;
    this.name = name;
    this.at = at;
    this.params = params;
    this.#resolve = resolve;
  }

  get body(): Core {
    this.#body ??= this.#resolve();
    return this.#body;
  }
}

export class Modules {
  readonly variables: string[] = [];
  readonly assumptions: Assumption[] = [];
  readonly resolver: Resolver;
  readonly root: Scope;
  readonly #read: (name: string) => Source | undefined;
  readonly #library: Library;
  readonly #parsed = new Map<string, Module>();
  /** The enclosing module of each submodule. */
  readonly #outer = new Map<Module, Module>();
  readonly #loads: LoadedModule[] = [];
  readonly #rootModule: Module;
  readonly #rootLoad: LoadContext = { scopes: new Map(), hidden: [], within: [] };
  readonly #replaced = new Map<Entity, () => Entity>();
  /** Definitions of instances that are overridden within their module, but not as `I!Name`. */
  readonly #replacedWithin = new Set<Entity>();
  #replacements: readonly Replacement[] = [];
  #instances = 0;
  /** The scopes of modules that are still loading, to detect cyclic EXTENDS. */
  readonly #loading = new Set<Scope>();
  /** One check for each unit outside the library, so that errors in unused ones are reported. */
  readonly #checks = new Map<Unit, () => void>();
  readonly #substitutions: Substitution[] = [];
  readonly #instancesWithVariables = new Set<Instance>();

  /** @param file the modules in the specification's file; the first is the root */
  constructor(
    file: readonly [Module, ...Module[]],
    read: (name: string) => Source | undefined,
    library: Library,
  ) {
    this.#read = read;
    this.#library = library;
    this.resolver = new Resolver({
      replaced: (entity, { isQualified }) =>
        isQualified && this.#replacedWithin.has(entity) ? entity : this.replaced(entity),
      declare: (units, scope) => this.#declareLocal(units, scope),
      meaningOf: (name, scope) => meaningOf(name, scope, library),
      libraryOf: (name) => library.modulesWith(name),
    });
    const [rootModule] = file;
    for (const module of file.toReversed()) this.#register(module);
    this.#rootModule = rootModule;
    this.root = this.#load(rootModule.name, this.#rootLoad, rootModule.at);
  }

  /** Applies the overrides of the configuration. Call it before anything is evaluated. */
  replace(replacements: readonly Replacement[]): void {
    this.#replacements = replacements;
    for (const loaded of [...this.#loads]) this.#replaceIn(loaded);
  }

  #replaceIn({ module, scope, load }: LoadedModule): void {
    for (const replacement of this.#replacements) {
      const old = scope.own(replacement.name);
      if (old === undefined) continue;
      const applies =
        replacement.module === undefined
          ? scope === this.root || this.#isShared(old, module)
          : replacement.module === module;
      if (applies) this.#replaced.set(old, replacement.entity);
      else if (replacement.module === undefined && this.#isCopy(old, replacement.name)) {
        this.#replaced.set(old, () => this.#overrideIn(load, replacement));
        this.#replacedWithin.add(old);
      }
    }
  }

  /** Whether this is an instance's copy of a definition of the root module, not yet overridden. */
  #isCopy(entity: Entity, name: string): boolean {
    const original = this.root.own(name);
    if (entity.kind !== 'definition' || original?.kind !== 'definition') return false;
    if (entity === original || this.#replaced.has(entity)) return false;
    return entity.definition.at === original.definition.at;
  }

  /**
   * As in TLC, an override that is used within an instance is subject to its substitutions. So if
   * these change anything, the root module is loaded again on top of the instance's modules.
   */
  #overrideIn(load: LoadContext, { entity, by }: Replacement): Entity {
    const isSubstituted = ([module, scope]: [string, Scope]) =>
      this.#rootLoad.scopes.has(module) &&
      scope
        .exported()
        .some((entry) => entry.declared && entry.entity !== this.root.own(entry.name));
    if (by === undefined || ![...load.scopes].some(isSubstituted)) return entity();
    const { name, at } = this.#rootModule;
    const substitute = (declared: string) => this.root.own(declared) as Entity;
    return this.#load(name, { ...load, within: [], substitute }, at).own(by) ?? entity();
  }

  /**
   * Whether an instantiated module shares a standard operator with the root module. An override
   * such as `Seq <- Short` then applies to both.
   */
  #isShared(entity: Entity, module: string): boolean {
    if (entity.kind !== 'primitive' || this.#replaced.has(entity)) return false;
    const ours = this.root.own(entity.primitive.name);
    const isLibrary = this.#library.owns((this.#parsed.get(module) as Module).at.source);
    return !isLibrary && ours?.kind === 'primitive' && ours.primitive === entity.primitive;
  }

  replaced(entity: Entity): Entity {
    let current = entity;
    const seen = new Set([entity]);
    for (;;) {
      const next = this.#replaced.get(current)?.();
      if (next === undefined || seen.has(next)) return current;
      seen.add(next);
      current = next;
    }
  }

  /** @throws {TlaError} if the configuration gives a constant no value */
  requireValues(): void {
    for (const { name, entity } of this.root.exported()) {
      if (entity.kind !== 'constant' || this.replaced(entity).kind !== 'constant') continue;
      throw new TlaError(
        'meaning',
        `the constant ${name} has no value: write CONSTANT ${name} = … in the configuration`,
        entity.at,
      );
    }
  }

  /**
   * Resolves all definitions, including unused ones.
   * @throws {TlaError} for the first error
   */
  readAll(): void {
    for (const assumption of this.assumptions) checkBody(assumption);
    // Resolving a definition can load an instance, which adds to this list.
    for (const check of this.#checks.values()) check();
    for (const { body } of this.assumptions) requireLevel(body, 'constant', 'ASSUME');
    for (const { definition, instance, name, isVariable } of this.#substitutions) {
      // A module without variables may be instantiated with variables for its constants.
      if (!isVariable && !this.#instancesWithVariables.has(instance)) continue;
      const user = `the ${isVariable ? 'variable' : 'constant'} ${name} of an instance`;
      requireLevel(definition.body, isVariable ? 'state' : 'constant', user);
    }
  }

  #checkLater(unit: Unit, check: () => void): void {
    if (!this.#checks.has(unit) && !this.#library.owns(unit.at.source))
      this.#checks.set(unit, check);
  }

  #register(module: Module, outer?: Module): void {
    this.#parsed.set(module.name, module);
    if (outer !== undefined) this.#outer.set(module, outer);
    for (const unit of module.units)
      if (unit.kind === 'module') this.#register(unit.module, module);
  }

  #module(name: string, at: TlaLocation): Module {
    const known = this.#parsed.get(name);
    if (known !== undefined) return known;
    const source = this.#read(name) ?? this.#library.source(name);
    if (source === undefined)
      throw new TlaError(
        'meaning',
        `there is no module ${name}: no ${name}.tla beside the specification, and none in the library`,
        at,
      );
    const [first, ...others] = parseModules(source);
    if (first?.name !== name)
      throw new TlaError('meaning', `${source.name} holds module ${first?.name}, not ${name}`, at);
    for (const module of [first, ...others])
      if (!this.#parsed.has(module.name)) this.#register(module);
    return first;
  }

  #load(name: string, load: LoadContext, at: TlaLocation, outerScope?: Scope): Scope {
    const known = load.scopes.get(name);
    if (load.within.includes(name) || (known !== undefined && this.#loading.has(known)))
      throw new TlaError('meaning', `module ${name} is a part of itself`, at);
    if (known !== undefined) return known;
    const module = this.#module(name, at);
    const outer = this.#outer.has(module) ? outerScope : undefined;
    const scope = new Scope(outer, undefined, [...load.within, name], load.instance);
    load.scopes.set(name, scope);
    this.#loading.add(scope);
    const isLibrary = this.#library.owns(module.at.source);
    const natives = this.#library.natives(name, isLibrary);
    // If two modules define a name, SANY keeps the first definition.
    for (const extended of module.extends)
      for (const { name: key, entity, declared } of this.#load(
        extended.name,
        load,
        extended.at,
        outerScope,
      ).exported())
        if (!this.#isUserDefinition(scope.own(key))) scope.add(key, entity, -1, false, declared);
    if (isLibrary)
      for (const [key, primitive] of natives) scope.add(key, { kind: 'primitive', primitive });
    const recursive = recursiveOrders(module.units);
    module.units.forEach((unit, order) => {
      switch (unit.kind) {
        case 'module':
        case 'recursive':
          return;
        case 'constant':
          requireUndeclared(unit, scope, this.#library);
          scope.add(unit.name, this.#constant(unit, load), order, false, true);
          return;
        case 'variable':
          requireUndeclared(unit, scope, this.#library);
          scope.add(unit.name, this.#variable(unit, load), order, false, true);
          return;
        case 'instance':
          this.#instance(unit, scope, load.hidden, order);
          return;
        case 'assumption': {
          const inner = new Scope(scope, order);
          let resolved: Core | undefined;
          if (load.substitute === undefined && !unit.axiom)
            this.assumptions.push({
              name: unit.name,
              at: unit.at,
              get body() {
                resolved ??= resolver.resolve(unit.body, inner);
                return resolved;
              },
            });
          if (unit.name === undefined) return;
          const { name: called, body, at: declaredAt } = unit;
          const parts = { name: called, at: declaredAt, params: [], body, local: false };
          this.#define({ kind: 'definition', ...parts }, scope, load.hidden, order);
          return;
        }
        case 'theorem': {
          const { name: called, at: declaredAt, body } = unit;
          this.#checkLater(unit, () => {
            // The modules of the proof system are empty here, so their names cannot be resolved.
            if (PROOF_MODULES.some((proofs) => this.#parsed.has(proofs))) return;
            const resolve = () => resolver.resolve(body, new Scope(scope, order));
            if (load.hidden.length === 0)
              checkBody(new LazyDefinition('', declaredAt, [], resolve));
          });
          if (called === undefined) return;
          const parts = { name: called, at: declaredAt, params: [], body, local: false };
          this.#define({ kind: 'definition', ...parts }, scope, load.hidden, order);
          return;
        }
        case 'definition': {
          const native = natives.get(unit.name);
          if (native !== undefined && native.params.length === unit.params.length)
            scope.add(unit.name, { kind: 'primitive', primitive: native }, order, unit.local);
          else {
            const definition = this.#define(
              unit,
              scope,
              load.hidden,
              order,
              recursive.get(unit.name),
            );
            this.#checkLater(unit, () => checkBody(definition));
          }
        }
      }
    });
    const { resolver } = this;
    this.#loading.delete(scope);
    this.#loads.push({ module: name, scope, load });
    this.#replaceIn({ module: name, scope, load });
    return scope;
  }

  #isUserDefinition(entity: Entity | undefined): boolean {
    return entity?.kind === 'definition' && !this.#library.owns(entity.definition.at.source);
  }

  #constant(unit: Extract<Unit, { kind: 'constant' }>, load: LoadContext): Entity {
    const { name, arity, at } = unit;
    return load.substitute?.(name, arity, at, false) ?? { kind: 'constant', name, arity, at };
  }

  #variable({ name, at }: { name: string; at: TlaLocation }, load: LoadContext): Entity {
    const substituted = load.substitute?.(name, 0, at, true);
    if (substituted !== undefined) return substituted;
    this.variables.push(name);
    return { kind: 'variable', index: this.variables.length - 1, name };
  }

  #define(
    unit: DefinitionUnit,
    scope: Scope,
    hidden: readonly InstanceParam[],
    order: number,
    visibleFrom = order,
  ): LazyDefinition {
    const before = scope.own(unit.name);
    if (before?.kind === 'definition' && before.definition.at.source === unit.at.source)
      throw new TlaError(
        'meaning',
        `${unit.name} is defined twice: first in line ${before.definition.at.line}`,
        unit.at,
      );
    requireUndeclared(unit, scope, this.#library);
    const inner = new Scope(scope, order);
    const passed = hidden.map((item) => bindInstanceParam(item, inner));
    const own = unit.params.map((param) => this.resolver.bind(param, inner));
    const definition = new LazyDefinition(unit.name, unit.at, [...passed, ...own], () =>
      this.resolver.resolve(unit.body, inner),
    );
    scope.add(unit.name, { kind: 'definition', definition, hidden }, visibleFrom, unit.local);
    return definition;
  }

  /** Declares the definitions of a LET. */
  #declareLocal(units: readonly Unit[], scope: Scope): Definition[] {
    const definitions: Definition[] = [];
    const recursive = recursiveOrders(units);
    units.forEach((unit, order) => {
      if (unit.kind === 'instance') this.#instance(unit, scope, [], order);
      else if (unit.kind === 'definition') {
        const definition = this.#define(unit, scope, [], order, recursive.get(unit.name));
        definition.isPlainLet = !recursive.has(unit.name);
        definitions.push(definition);
      }
    });
    return definitions;
  }

  #instance(
    unit: InstanceUnit,
    scope: Scope,
    outer: readonly InstanceParam[],
    order: number,
  ): void {
    const { name, params, local, module, at } = unit;
    const instance = ++this.#instances;
    const prefix = `\0${instance}:`;
    const declared = new Set<string>();
    const aliased = new Set<Entity>();
    const own = params.map(
      ({ name: param, arity }): InstanceParam => ({ key: `${prefix}${param}`, name: param, arity }),
    );
    const hidden = [...outer, ...own];
    /** The scope in which the substitutions are resolved. */
    const outerScope = new Scope(scope, order);
    let opened: Scope | undefined;
    const open = () => {
      if (opened !== undefined) return opened;
      opened = this.#load(
        module,
        {
          scopes: new Map(),
          hidden,
          within: scope.within,
          instance,
          substitute: (key, arity, declaredAt, isVariable) => {
            declared.add(key);
            return this.#substitution({
              instance,
              aliased,
              key,
              arity,
              declaredAt,
              isVariable,
              unit,
              outerScope,
              hidden,
              own,
            });
          },
        },
        at,
        scope,
      );
      const unknown = unit.substitutions.find((field) => !declared.has(field.name));
      if (unknown === undefined) return opened;
      throw new TlaError(
        'meaning',
        `${module} declares no constant or variable ${unknown.name}`,
        unknown.at,
      );
    };
    if (name === undefined) {
      for (const { name: key, entity, declared: isDeclared } of open().exported())
        if (!isDeclared && scope.own(key) === undefined) scope.add(key, entity, order, local);
      return;
    }
    requireUndeclared({ name, at }, scope, this.#library);
    this.#checkLater(unit, open);
    scope.add(name, { kind: 'instance', name, params: own, open }, order, local);
  }

  /** The entity that replaces a constant or variable of an instantiated module. */
  #substitution(what: {
    readonly instance: Instance;
    /** The variables that stand directly for one of the instance. */
    readonly aliased: Set<Entity>;
    readonly key: string;
    readonly arity: number;
    readonly declaredAt: TlaLocation;
    readonly isVariable: boolean;
    readonly unit: InstanceUnit;
    readonly outerScope: Scope;
    readonly hidden: readonly InstanceParam[];
    readonly own: readonly InstanceParam[];
  }): Entity {
    const { key, arity, declaredAt, isVariable, unit, outerScope, hidden, own } = what;
    if (isVariable) this.#instancesWithVariables.add(what.instance);
    const substitution: Field | undefined = unit.substitutions.find((field) => field.name === key);
    const param = own.some((item) => item.name === key);
    const plain = substitution === undefined ? key : plainName(substitution.value);
    if (plain !== undefined && !param && !own.some((item) => item.name === plain)) {
      const entity = outerScope.find(plain);
      const fits = entity !== undefined && paramsOf(entity).length === arity;
      if (fits && !isVariable && entity.kind === 'definition' && arity === 0) {
        const { definition } = entity;
        this.#substitutions.push({ instance: what.instance, name: key, isVariable, definition });
      }
      if (fits && !isVariable && entity.kind !== 'variable') return entity;
      // Two variables of the instance stay apart under its ENABLED, so only one can be an alias.
      if (fits && isVariable && entity.kind === 'variable' && !what.aliased.has(entity)) {
        what.aliased.add(entity);
        return entity;
      }
      if (entity === undefined && substitution === undefined)
        throw new TlaError(
          'meaning',
          `${unit.module} declares ${key}, which has no meaning here: add WITH ${key} <- …`,
          unit.at,
        );
    }
    const inner = new Scope(outerScope);
    const passed = hidden.map((item) => {
      const local = bindInstanceParam(item, inner);
      if (own.includes(item)) inner.add(item.name, { kind: 'local', local });
      return local;
    });
    const params = Array.from({ length: arity }, (_, i) => ({ name: `a${i + 1}`, arity: 0 }));
    const value: Expr = substitution?.value ?? {
      kind: 'operation',
      path: [],
      name: key,
      args: [],
      selectors: [],
      at: unit.at,
    };
    const resolve = (): Core => {
      if (arity === 0) return this.resolver.resolve(value, inner);
      const operator = this.resolver.operator(value, arity, inner);
      if (operator.kind !== 'operator') return operator;
      const args = params.map((local): Core => ({ kind: 'local', local, at: operator.at }));
      const { body, at } = operator;
      const called = { name: key, at, params: operator.params, body };
      return { kind: 'call', definition: called, args, at };
    };
    const all = [...passed, ...params];
    const definition = new LazyDefinition(
      key,
      substitution?.at ?? declaredAt,
      all,
      resolve,
      isVariable ? what.instance : undefined,
    );
    this.#substitutions.push({ instance: what.instance, name: key, isVariable, definition });
    return { kind: 'definition', definition, hidden };
  }
}

function checkBody(formula: Pick<Definition, 'at' | 'body'>): void {
  try {
    checkLevels(formula.body);
  } catch (error) {
    throw isStackOverflow(error) ? tooDeep(formula.at) : error;
  }
}

function bindInstanceParam({ key, name, arity }: InstanceParam, scope: Scope): Local {
  const local = { name, arity };
  scope.add(key, { kind: 'local', local });
  return local;
}

function plainName(expr: Expr): string | undefined {
  if (expr.kind !== 'operation') return;
  return expr.path.length + expr.args.length + expr.selectors.length === 0 ? expr.name : undefined;
}
