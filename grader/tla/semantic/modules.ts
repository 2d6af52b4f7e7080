/**
 * Loads the modules of a specification and builds their scopes: EXTENDS, INSTANCE with its
 * substitutions, and the overrides of the configuration.
 */
import { TlaError, withPlace } from '../errors.ts';
import type { Source, TlaLocation } from '../source.ts';
import type { Library } from '../stdlib/library.ts';
import { PROOF_MODULES } from '../stdlib/module-sources.ts';
import { parseModules } from '../syntax/parse.ts';
import type { DefinitionUnit, Expr, Field, InstanceUnit, Module, Unit } from '../syntax/tree.ts';
import type { CoreExpr, Definition, InstanceId, Local } from './core.ts';
import { describeConflict, recursivePositions, requireUndeclared } from './declarations.ts';
import { spendSteps } from './effort.ts';
import { checkLevels, requireLevel } from './level-check.ts';
import { paramAritiesOf, Resolver } from './resolve.ts';
import { type InstanceParam, Scope, type TlaSymbol } from './scope.ts';

/**
 * The context in which a module is loaded. Each INSTANCE loads its module again, with substitutions
 * for the constants and variables.
 */
interface LoadContext {
  /** Modules that are already loaded, so that each declares its variables once. */
  readonly scopes: Map<string, Scope>;
  readonly hiddenParams: readonly InstanceParam[];
  readonly enclosingModules: readonly string[];
  readonly instance?: InstanceId;
  substitute?(name: string, arity: number, at: TlaLocation, isVariable: boolean): TlaSymbol;
}

export interface Assumption {
  readonly name: string | undefined;
  readonly body: CoreExpr;
  readonly at: TlaLocation;
}

/** `Nat <- MyNat`, or `Nat <- [Module]MyNat` for the names of one module only. */
export interface Replacement {
  readonly name: string;
  readonly module: string | undefined;
  readonly resolveSymbol: (original: TlaSymbol) => TlaSymbol;
  /** The name on the right of `<-`. */
  readonly by?: string;
}

interface LoadedModule {
  readonly module: string;
  readonly scope: Scope;
  readonly context: LoadContext;
}

/** An expression that an INSTANCE puts in place of a constant or variable. */
interface Substitution {
  readonly instance: InstanceId;
  readonly name: string;
  readonly isVariable: boolean;
  readonly definition: Pick<Definition, 'body'>;
}

/** Each INSTANCE loads its module again, and even an empty one is kept. */
const LOAD_STEPS = 100;

class LazyDefinition implements Definition {
  readonly name: string;
  readonly at: TlaLocation;
  readonly params: readonly Local[];
  readonly variableOf: InstanceId | undefined;
  isNonRecursiveLet = false;
  readonly #resolve: () => CoreExpr;
  #body: CoreExpr | undefined;

  constructor(
    name: string,
    at: TlaLocation,
    params: readonly Local[],
    resolve: () => CoreExpr,
    variableOf?: InstanceId,
  ) {
    this.variableOf = variableOf;
    this.name = name;
    this.at = at;
    this.params = params;
    this.#resolve = resolve;
  }

  get body(): CoreExpr {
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
  readonly #parsedModules = new Map<string, Module>();
  /** The enclosing module of each submodule. */
  readonly #enclosingModules = new Map<Module, Module>();
  readonly #loadedModules: LoadedModule[] = [];
  readonly #rootModule: Module;
  readonly #rootContext: LoadContext = {
    scopes: new Map(),
    hiddenParams: [],
    enclosingModules: [],
  };
  readonly #overrides = new Map<TlaSymbol, () => TlaSymbol>();
  /** Definitions of instances that are overridden within their module, but not as `I!Name`. */
  readonly #moduleLocalOverrides = new Set<TlaSymbol>();
  #replacements: readonly Replacement[] = [];
  #instanceCount = 0;
  /** The scopes of modules that are still loading, to detect cyclic EXTENDS. */
  readonly #loadingScopes = new Set<Scope>();
  /** One check for each unit outside the library, so that errors in unused ones are reported. */
  readonly #checks = new Map<Unit, () => void>();
  readonly #substitutions: Substitution[] = [];
  readonly #instancesWithVariables = new Set<InstanceId>();

  /** @param file the modules in the specification's file; the first is the root */
  constructor(
    file: readonly [Module, ...Module[]],
    read: (name: string) => Source | undefined,
    library: Library,
  ) {
    this.#read = read;
    this.#library = library;
    this.resolver = new Resolver({
      applyOverrides: (symbol, { isQualified }) =>
        isQualified && this.#moduleLocalOverrides.has(symbol)
          ? symbol
          : this.resolveOverrides(symbol),
      declare: (units, scope) => this.#declareLocal(units, scope),
      describeConflict: (name, scope) => describeConflict(name, scope, library),
      modulesDefining: (name) => library.modulesDefining(name),
    });
    const [rootModule] = file;
    for (const module of file.toReversed()) this.#register(module);
    this.#rootModule = rootModule;
    this.root = this.#load(rootModule.name, this.#rootContext, rootModule.at);
  }

  /** Applies the overrides of the configuration. Call it before anything is evaluated. */
  applyReplacements(replacements: readonly Replacement[]): void {
    this.#replacements = replacements;
    for (const loaded of [...this.#loadedModules]) this.#replaceIn(loaded);
  }

  #replaceIn({ module, scope, context }: LoadedModule): void {
    for (const replacement of this.#replacements) {
      const original = scope.findOwn(replacement.name);
      if (original === undefined) continue;
      const applies =
        replacement.module === undefined
          ? scope === this.root || this.#isSharedPrimitive(original, module)
          : replacement.module === module;
      if (applies) this.#overrides.set(original, () => replacement.resolveSymbol(original));
      else if (
        replacement.module === undefined &&
        this.#isInstanceCopy(original, replacement.name)
      ) {
        this.#overrides.set(original, () => this.#overrideIn(context, replacement, original));
        this.#moduleLocalOverrides.add(original);
      }
    }
  }

  /** Whether this is an instance's copy of a definition of the root module, not yet overridden. */
  #isInstanceCopy(symbol: TlaSymbol, name: string): boolean {
    const original = this.root.findOwn(name);
    if (symbol.kind !== 'definition' || original?.kind !== 'definition') return false;
    if (symbol === original || this.#overrides.has(symbol)) return false;
    return symbol.definition.at === original.definition.at;
  }

  /**
   * As in TLC, an override that is used within an instance is subject to its substitutions. So if
   * these change anything, the root module is loaded again on top of the instance's modules.
   */
  #overrideIn(
    context: LoadContext,
    { resolveSymbol, by }: Replacement,
    original: TlaSymbol,
  ): TlaSymbol {
    const isSubstituted = ([module, scope]: [string, Scope]) =>
      this.#rootContext.scopes.has(module) &&
      scope
        .exportedEntries()
        .some((entry) => entry.declared && entry.symbol !== this.root.findOwn(entry.name));
    if (by === undefined || ![...context.scopes].some(isSubstituted))
      return resolveSymbol(original);
    const { name, at } = this.#rootModule;
    const substitute = (declared: string) => this.root.findOwn(declared) as TlaSymbol;
    return (
      this.#load(name, { ...context, enclosingModules: [], substitute }, at).findOwn(by) ??
      resolveSymbol(original)
    );
  }

  /**
   * Whether an instantiated module shares a standard operator with the root module. An override
   * such as `Seq <- Short` then applies to both.
   */
  #isSharedPrimitive(symbol: TlaSymbol, module: string): boolean {
    if (symbol.kind !== 'primitive' || this.#overrides.has(symbol)) return false;
    const rootSymbol = this.root.findOwn(symbol.primitive.name);
    const isLibrary = this.#library.isLibrarySource(
      (this.#parsedModules.get(module) as Module).at.source,
    );
    return (
      !isLibrary && rootSymbol?.kind === 'primitive' && rootSymbol.primitive === symbol.primitive
    );
  }

  resolveOverrides(symbol: TlaSymbol): TlaSymbol {
    let current = symbol;
    const visited = new Set([symbol]);
    for (;;) {
      const next = this.#overrides.get(current)?.();
      if (next === undefined || visited.has(next)) return current;
      visited.add(next);
      current = next;
    }
  }

  /** @throws {TlaError} if the configuration gives a constant no value */
  requireConstantValues(): void {
    for (const { name, symbol } of this.root.exportedEntries()) {
      if (symbol.kind !== 'constant' || this.resolveOverrides(symbol).kind !== 'constant') continue;
      throw new TlaError(
        'meaning',
        `the constant ${name} has no value: write CONSTANT ${name} = … in the configuration`,
        symbol.at,
      );
    }
  }

  /**
   * Resolves all definitions, including unused ones.
   * @throws {TlaError} for the first error
   */
  resolveAll(): void {
    for (const assumption of this.assumptions) checkBody(assumption);
    // Resolving a definition can load an instance, which adds to this list.
    for (const check of this.#checks.values()) check();
    for (const { body } of this.assumptions) requireLevel(body, 'constant', 'ASSUME');
    for (const { definition, instance, name, isVariable } of this.#substitutions) {
      // A module without variables may be instantiated with variables for its constants.
      if (!isVariable && !this.#instancesWithVariables.has(instance)) continue;
      const subject = `the ${isVariable ? 'variable' : 'constant'} ${name} of an instance`;
      requireLevel(definition.body, isVariable ? 'state' : 'constant', subject);
    }
  }

  #deferCheck(unit: Unit, check: () => void): void {
    if (!this.#checks.has(unit) && !this.#library.isLibrarySource(unit.at.source))
      this.#checks.set(unit, check);
  }

  #register(module: Module, outer?: Module): void {
    this.#parsedModules.set(module.name, module);
    if (outer !== undefined) this.#enclosingModules.set(module, outer);
    for (const unit of module.units)
      if (unit.kind === 'module') this.#register(unit.module, module);
  }

  #findModule(name: string, at: TlaLocation): Module {
    const cached = this.#parsedModules.get(name);
    if (cached !== undefined) return cached;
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
      if (!this.#parsedModules.has(module.name)) this.#register(module);
    return first;
  }

  #load(name: string, context: LoadContext, at: TlaLocation, outerScope?: Scope): Scope {
    const cached = context.scopes.get(name);
    if (
      context.enclosingModules.includes(name) ||
      (cached !== undefined && this.#loadingScopes.has(cached))
    )
      throw new TlaError('meaning', `module ${name} is a part of itself`, at);
    if (cached !== undefined) return cached;
    const module = this.#findModule(name, at);
    spendSteps(LOAD_STEPS + module.units.length + context.enclosingModules.length);
    const outer = this.#enclosingModules.has(module) ? outerScope : undefined;
    const scope = new Scope(
      outer,
      undefined,
      [...context.enclosingModules, name],
      context.instance,
    );
    context.scopes.set(name, scope);
    this.#loadingScopes.add(scope);
    const isLibrary = this.#library.isLibrarySource(module.at.source);
    const natives = this.#library.natives(name, isLibrary);
    // If two modules define a name, SANY keeps the first definition.
    for (const extended of module.extends)
      for (const { name: key, symbol, declared } of this.#load(
        extended.name,
        context,
        extended.at,
        outerScope,
      ).exportedEntries())
        if (!this.#isUserDefinition(scope.findOwn(key)))
          scope.add(key, symbol, -1, false, declared);
    if (isLibrary)
      for (const [key, primitive] of natives) scope.add(key, { kind: 'primitive', primitive });
    const recursive = recursivePositions(module.units);
    module.units.forEach((unit, order) => {
      switch (unit.kind) {
        case 'module':
        case 'recursive':
          return;
        case 'constant':
          requireUndeclared(unit, scope, this.#library);
          scope.add(unit.name, this.#declareConstant(unit, context), order, false, true);
          return;
        case 'variable':
          requireUndeclared(unit, scope, this.#library);
          scope.add(unit.name, this.#declareVariable(unit, context), order, false, true);
          return;
        case 'instance':
          this.#declareInstance(unit, scope, context.hiddenParams, order);
          return;
        case 'assumption': {
          const inner = new Scope(scope, order);
          let resolved: CoreExpr | undefined;
          if (context.substitute === undefined && !unit.axiom)
            this.assumptions.push({
              name: unit.name,
              at: unit.at,
              get body() {
                resolved ??= resolver.resolve(unit.body, inner);
                return resolved;
              },
            });
          if (unit.name === undefined) return;
          const { name: unitName, body, at: declaredAt } = unit;
          const parts = { name: unitName, at: declaredAt, params: [], body, local: false };
          this.#define({ kind: 'definition', ...parts }, scope, context.hiddenParams, order);
          return;
        }
        case 'theorem': {
          const { name: unitName, at: declaredAt, body } = unit;
          this.#deferCheck(unit, () => {
            // The modules of the proof system are empty here, so their names cannot be resolved.
            if (PROOF_MODULES.some((proofs) => this.#parsedModules.has(proofs))) return;
            const resolve = () => resolver.resolve(body, new Scope(scope, order));
            if (context.hiddenParams.length === 0)
              checkBody(new LazyDefinition('', declaredAt, [], resolve));
          });
          if (unitName === undefined) return;
          const parts = { name: unitName, at: declaredAt, params: [], body, local: false };
          this.#define({ kind: 'definition', ...parts }, scope, context.hiddenParams, order);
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
              context.hiddenParams,
              order,
              recursive.get(unit.name),
            );
            this.#deferCheck(unit, () => checkBody(definition));
          }
        }
      }
    });
    const { resolver } = this;
    this.#loadingScopes.delete(scope);
    this.#loadedModules.push({ module: name, scope, context });
    this.#replaceIn({ module: name, scope, context });
    return scope;
  }

  #isUserDefinition(symbol: TlaSymbol | undefined): boolean {
    return (
      symbol?.kind === 'definition' && !this.#library.isLibrarySource(symbol.definition.at.source)
    );
  }

  #declareConstant(unit: Extract<Unit, { kind: 'constant' }>, context: LoadContext): TlaSymbol {
    const { name, arity, at } = unit;
    return context.substitute?.(name, arity, at, false) ?? { kind: 'constant', name, arity, at };
  }

  #declareVariable(
    { name, at }: { name: string; at: TlaLocation },
    context: LoadContext,
  ): TlaSymbol {
    const substituted = context.substitute?.(name, 0, at, true);
    if (substituted !== undefined) return substituted;
    this.variables.push(name);
    return { kind: 'variable', index: this.variables.length - 1, name };
  }

  #define(
    unit: DefinitionUnit,
    scope: Scope,
    hiddenParams: readonly InstanceParam[],
    order: number,
    visibleFrom = order,
  ): LazyDefinition {
    const existing = scope.findOwn(unit.name);
    if (existing?.kind === 'definition' && existing.definition.at.source === unit.at.source)
      throw new TlaError(
        'meaning',
        `${unit.name} is defined twice: first in line ${existing.definition.at.line}`,
        unit.at,
      );
    requireUndeclared(unit, scope, this.#library);
    const inner = new Scope(scope, order);
    const instanceLocals = hiddenParams.map((item) => bindInstanceParam(item, inner));
    const ownParams = unit.params.map((param) => this.resolver.bind(param, inner));
    const definition = new LazyDefinition(
      unit.name,
      unit.at,
      [...instanceLocals, ...ownParams],
      () => this.resolver.resolve(unit.body, inner),
    );
    scope.add(unit.name, { kind: 'definition', definition, hiddenParams }, visibleFrom, unit.local);
    return definition;
  }

  /** Declares the definitions of a LET. */
  #declareLocal(units: readonly Unit[], scope: Scope): Definition[] {
    const definitions: Definition[] = [];
    const recursive = recursivePositions(units);
    units.forEach((unit, order) => {
      if (unit.kind === 'instance') this.#declareInstance(unit, scope, [], order);
      else if (unit.kind === 'definition') {
        const definition = this.#define(unit, scope, [], order, recursive.get(unit.name));
        definition.isNonRecursiveLet = !recursive.has(unit.name);
        definitions.push(definition);
      }
    });
    return definitions;
  }

  #declareInstance(
    unit: InstanceUnit,
    scope: Scope,
    outer: readonly InstanceParam[],
    order: number,
  ): void {
    const { name, params, local, module, at } = unit;
    const instance = ++this.#instanceCount;
    const prefix = `\0${instance}:`;
    const declared = new Set<string>();
    const aliasedVariables = new Set<TlaSymbol>();
    const ownParams = params.map(
      ({ name: param, arity }): InstanceParam => ({ key: `${prefix}${param}`, name: param, arity }),
    );
    const hiddenParams = [...outer, ...ownParams];
    /** The scope in which the substitutions are resolved. */
    const outerScope = new Scope(scope, order);
    let instanceScope: Scope | undefined;
    const loadScope = () => {
      if (instanceScope !== undefined) return instanceScope;
      instanceScope = this.#load(
        module,
        {
          scopes: new Map(),
          hiddenParams,
          enclosingModules: scope.enclosingModules,
          instance,
          substitute: (key, arity, declaredAt, isVariable) => {
            declared.add(key);
            return this.#resolveSubstitution({
              instance,
              aliasedVariables,
              key,
              arity,
              declaredAt,
              isVariable,
              unit,
              outerScope,
              hiddenParams,
              ownParams,
            });
          },
        },
        at,
        scope,
      );
      const unknown = unit.substitutions.find((field) => !declared.has(field.name));
      if (unknown === undefined) return instanceScope;
      throw new TlaError(
        'meaning',
        `${module} declares no constant or variable ${unknown.name}`,
        unknown.at,
      );
    };
    if (name === undefined) {
      for (const { name: key, symbol, declared: isDeclared } of loadScope().exportedEntries())
        if (!isDeclared && scope.findOwn(key) === undefined) scope.add(key, symbol, order, local);
      return;
    }
    requireUndeclared({ name, at }, scope, this.#library);
    this.#deferCheck(unit, loadScope);
    scope.add(name, { kind: 'instance', name, params: ownParams, loadScope }, order, local);
  }

  /** The symbol that replaces a constant or variable of an instantiated module. */
  #resolveSubstitution(request: {
    readonly instance: InstanceId;
    /** The outer variables that are already aliased by a variable of the instance. */
    readonly aliasedVariables: Set<TlaSymbol>;
    readonly key: string;
    readonly arity: number;
    readonly declaredAt: TlaLocation;
    readonly isVariable: boolean;
    readonly unit: InstanceUnit;
    readonly outerScope: Scope;
    readonly hiddenParams: readonly InstanceParam[];
    readonly ownParams: readonly InstanceParam[];
  }): TlaSymbol {
    const { key, arity, declaredAt, isVariable, unit, outerScope, hiddenParams, ownParams } =
      request;
    if (isVariable) this.#instancesWithVariables.add(request.instance);
    const substitution: Field | undefined = unit.substitutions.find((field) => field.name === key);
    const isParam = ownParams.some((item) => item.name === key);
    const aliasName = substitution === undefined ? key : plainName(substitution.value);
    if (aliasName !== undefined && !isParam && !ownParams.some((item) => item.name === aliasName)) {
      const symbol = outerScope.find(aliasName);
      const arityMatches = symbol !== undefined && paramAritiesOf(symbol).length === arity;
      if (arityMatches && !isVariable && symbol.kind === 'definition' && arity === 0) {
        const { definition } = symbol;
        this.#substitutions.push({ instance: request.instance, name: key, isVariable, definition });
      }
      if (arityMatches && !isVariable && symbol.kind !== 'variable') return symbol;
      // The instance's variables are distinct under its ENABLED, so no two may alias the same
      // variable.
      if (
        arityMatches &&
        isVariable &&
        symbol.kind === 'variable' &&
        !request.aliasedVariables.has(symbol)
      ) {
        request.aliasedVariables.add(symbol);
        return symbol;
      }
      if (symbol === undefined && substitution === undefined)
        throw new TlaError(
          'meaning',
          `${unit.module} declares ${key}, which has no meaning here: add WITH ${key} <- …`,
          unit.at,
        );
    }
    const inner = new Scope(outerScope);
    const instanceLocals = hiddenParams.map((item) => {
      const local = bindInstanceParam(item, inner);
      if (ownParams.includes(item)) inner.add(item.name, { kind: 'local', local });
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
    const resolve = (): CoreExpr => {
      if (arity === 0) return this.resolver.resolve(value, inner);
      const operator = this.resolver.operator(value, arity, inner);
      if (operator.kind !== 'operator') return operator;
      const args = params.map((local): CoreExpr => ({ kind: 'local', local, at: operator.at }));
      const { body, at } = operator;
      const callee = { name: key, at, params: operator.params, body };
      return { kind: 'call', definition: callee, args, at };
    };
    const allParams = [...instanceLocals, ...params];
    const definition = new LazyDefinition(
      key,
      substitution?.at ?? declaredAt,
      allParams,
      resolve,
      isVariable ? request.instance : undefined,
    );
    this.#substitutions.push({ instance: request.instance, name: key, isVariable, definition });
    return { kind: 'definition', definition, hiddenParams };
  }
}

function checkBody(formula: Pick<Definition, 'at' | 'body'>): void {
  withPlace(formula.at, () => checkLevels(formula.body));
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
