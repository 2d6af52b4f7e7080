/** Builds a model from a specification and its configuration: what to explore and what to check. */

import { TlaError, withPlace } from './errors.ts';
import { type CoreExpr, type Definition, isRandom, reachableNodes } from './semantic/core.ts';
import { spendSteps, withEffortLimit } from './semantic/effort.ts';
import { requireLevel } from './semantic/level-check.ts';
import { type ExprLevel, levelOf } from './semantic/levels.ts';
import { type Assumption, Modules, type Replacement } from './semantic/modules.ts';
import {
  replacementsOf,
  requireAcyclicOverrides,
  requireConstantOverrides,
  unusedAssignmentNotes,
} from './semantic/replacements.ts';
import { paramAritiesOf } from './semantic/resolve.ts';
import type { TlaSymbol } from './semantic/scope.ts';
import { conjunctsOf, operandOfAlways } from './semantic/temporal.ts';
import type { Source, TlaLocation } from './source.ts';
import { Library } from './stdlib/library.ts';
import { type Config, type NameReference, parseConfig } from './syntax/config.ts';
import { parseModules } from './syntax/parse.ts';

/** A formula with the name under which it is reported. */
export interface NamedFormula {
  readonly name: string;
  readonly node: CoreExpr;
}

export interface Model {
  readonly modules: Modules;
  readonly variables: readonly string[];
  readonly init: readonly CoreExpr[];
  readonly next: CoreExpr | undefined;
  readonly constraints: readonly NamedFormula[];
  readonly actionConstraints: readonly NamedFormula[];
  /** Split into conjuncts, so that a violation can point to one. */
  readonly invariants: readonly NamedFormula[];
  /**
   * The conjuncts of properties that constrain initial states. Their `[][A]_v` conjuncts are in
   * `steps`.
   */
  readonly initial: readonly NamedFormula[];
  readonly steps: readonly NamedFormula[];
  /** The temporal conjuncts of the specification, which are mostly fairness conditions. */
  readonly assumed: readonly CoreExpr[];
  readonly temporal: readonly NamedFormula[];
  readonly view: CoreExpr | undefined;
  /** What a trace shows in place of the variables. */
  readonly alias: NamedFormula | undefined;
  readonly symmetry: CoreExpr | undefined;
  readonly postcondition: NamedFormula | undefined;
  readonly checkDeadlock: boolean;
  readonly assumptions: readonly Assumption[];
  /** A place where the model draws random values, if it does. */
  readonly randomAt: TlaLocation | undefined;
  /** Notes for the user about ignored parts of the configuration. */
  readonly notes: readonly string[];
}

export interface ModelSources {
  readonly specification: Source;
  readonly config: Source;
  /** The text of another module, by its name. */
  readonly read: (module: string) => Source | undefined;
  /**
   * A constant of the specification that stands for its next-state relation. Properties can then
   * apply `ENABLED` to that relation, even if it has no name of its own.
   */
  readonly nextAlias?: string;
}

/** @throws {TlaError} for the first error in the specification or its configuration */
export function loadModel({ specification, config: text, read, nextAlias }: ModelSources): Model {
  const [root, ...others] = parseModules(specification);
  const config = parseConfig(text);
  if (root === undefined) throw new Error('no module');
  const build = () => {
    const modules = new Modules([root, ...others], read, new Library());
    const builder = new ModelBuilder(modules, config, { source: text, line: 1, column: 1 });
    const aliases = nextAlias === undefined ? [] : [aliasOfNext(nextAlias, root.at, builder)];
    modules.applyReplacements([...replacementsOf(config, modules.root), ...aliases]);
    modules.requireConstantValues();
    requireAcyclicOverrides(config, modules);
    requireConstantOverrides(config, modules.root);
    modules.resolveAll();
    const model = builder.model();
    return { ...model, randomAt: findRandomDraw(model) };
  };
  return withEffortLimit(() => withPlace(root.at, build));
}

function findRandomDraw(model: Omit<Model, 'randomAt'>): TlaLocation | undefined {
  const { constraints, actionConstraints, invariants, initial, steps, temporal } = model;
  const formulas = [constraints, actionConstraints, invariants, initial, steps, temporal].flat();
  const roots = [
    ...model.init,
    model.next,
    ...model.assumed,
    ...formulas.map(({ node }) => node),
    ...model.assumptions.map(({ body }) => body),
    model.view,
    model.postcondition?.node,
  ].filter((node) => node !== undefined);
  for (const node of reachableNodes(roots))
    if (node.kind === 'primitive' && isRandom(node.primitive)) return node.at;
  return undefined;
}

function aliasOfNext(name: string, at: TlaLocation, builder: ModelBuilder): Replacement {
  const definition: Definition = {
    name,
    at,
    params: [],
    get body(): CoreExpr {
      return builder.specificationParts().next ?? { kind: 'literal', value: false, at };
    },
  };
  const symbol: TlaSymbol = { kind: 'definition', definition, hiddenParams: [] };
  return { name, module: undefined, resolveSymbol: () => symbol };
}

/** Each conjunct of an invariant becomes a function. */
const CONJUNCT_STEPS = 20;

type SpecificationParts = Pick<Model, 'init' | 'next' | 'assumed'>;

class ModelBuilder {
  readonly #modules: Modules;
  readonly #config: Config;
  /** The place of an error about a missing statement. */
  readonly #configStart: TlaLocation;
  #specificationParts: SpecificationParts | undefined;

  constructor(modules: Modules, config: Config, configStart: TlaLocation) {
    this.#configStart = configStart;
    this.#modules = modules;
    this.#config = config;
  }

  /** The specification, split into its initial predicate, its next-state relation and the rest. */
  specificationParts(): SpecificationParts {
    this.#specificationParts ??= this.#splitSpecification();
    return this.#specificationParts;
  }

  #splitSpecification(): SpecificationParts {
    const config = this.#config;
    const init: CoreExpr[] = [];
    const assumed: CoreExpr[] = [];
    const next: CoreExpr[] = [];
    if (config.specification !== undefined)
      for (const part of conjunctsOf(this.#resolveName(config.specification))) {
        const [level, invariant] = [levelOf(part), operandOfAlways(part)];
        if (level === 'action') throw bareActionError(config.specification, part);
        if (level !== 'temporal') init.push(part);
        else if (part.kind === 'always' && part.body.kind === 'box') next.push(part.body.action);
        else if (invariant === undefined || levelOf(invariant) === 'temporal') assumed.push(part);
        else
          throw new TlaError(
            'meaning',
            `${config.specification.name} restricts its behaviours with a [] besides [][Next]_vars: move the condition into Init and Next, or into a CONSTRAINT`,
            part.at,
          );
      }
    if (config.init !== undefined)
      init.push(this.#resolveWithMaxLevel('state', 'INIT', config.init));
    if (config.next !== undefined)
      next.push(this.#resolveWithMaxLevel('action', 'NEXT', config.next));
    if (next.length > 1)
      throw new TlaError(
        'meaning',
        `${config.specification?.name} has two next-state relations [][…]_v: write one`,
        next[1]?.at,
      );
    if (next.length === 0 && this.#modules.variables.length > 0)
      throw new TlaError(
        'meaning',
        config.specification === undefined
          ? 'the configuration has to say what to check: SPECIFICATION Spec, or INIT and NEXT'
          : `${config.specification.name} has no next-state relation [][Next]_vars`,
        config.specification?.at ?? config.init?.at ?? this.#configStart,
      );
    if (init.length === 0 && this.#modules.variables.length > 0)
      throw new TlaError(
        'meaning',
        config.specification === undefined
          ? 'the configuration has NEXT, and needs INIT as well'
          : `${config.specification.name} has no initial predicate`,
        (config.specification ?? config.next)?.at,
      );
    return { init, next: next[0], assumed };
  }

  model(): Omit<Model, 'randomAt'> {
    const config = this.#config;
    const specificationParts = this.specificationParts();
    const invariants = config.invariants.flatMap((reference) => this.#conjuncts(reference));
    const properties = this.#classifyProperties();
    const resolverFor = (statement: string, maxLevel: ExprLevel) => (reference: NameReference) => ({
      name: reference.name,
      node: this.#resolveWithMaxLevel(maxLevel, statement, reference),
    });
    return {
      modules: this.#modules,
      variables: this.#modules.variables,
      ...specificationParts,
      constraints: config.constraints.map(resolverFor('CONSTRAINT', 'state')),
      actionConstraints: config.actionConstraints.map(resolverFor('ACTION_CONSTRAINT', 'action')),
      invariants: [...invariants, ...properties.invariants],
      initial: properties.initial,
      steps: properties.steps,
      temporal: properties.temporal,
      view: config.view && this.#resolveWithMaxLevel('state', 'VIEW', config.view),
      alias: config.alias && resolverFor('ALIAS', 'action')(config.alias),
      symmetry:
        config.symmetry && this.#resolveWithMaxLevel('constant', 'SYMMETRY', config.symmetry),
      postcondition:
        config.postcondition && resolverFor('POSTCONDITION', 'constant')(config.postcondition),
      checkDeadlock: config.checkDeadlock,
      assumptions: this.#modules.assumptions,
      notes: unusedAssignmentNotes(config, this.#modules.root),
    };
  }

  #resolveWithMaxLevel(maxLevel: ExprLevel, statement: string, reference: NameReference): CoreExpr {
    const node = this.#resolveName(reference);
    requireLevel(node, maxLevel, statement);
    return node;
  }

  #resolveName({ name, at }: NameReference): CoreExpr {
    const symbol = this.#modules.root.find(name);
    if (symbol === undefined) throw new TlaError('meaning', `the specification has no ${name}`, at);
    const actual = this.#modules.resolveOverrides(symbol);
    if (paramAritiesOf(actual).length > 0)
      throw new TlaError('meaning', `${name} has parameters, and stands without them here`, at);
    return this.#modules.resolver.buildReference(
      actual,
      name,
      [],
      new Map(),
      this.#modules.root,
      at,
    );
  }

  #conjuncts(reference: NameReference): NamedFormula[] {
    const conjuncts: CoreExpr[] = [];
    const split = (node: CoreExpr): void => {
      spendSteps(CONJUNCT_STEPS);
      if (node.kind === 'and') node.items.forEach(split);
      else if (node.kind === 'call' && node.args.length === 0) split(node.definition.body);
      else conjuncts.push(node);
    };
    withPlace(reference.at, () => split(this.#resolveName(reference)));
    return conjuncts.map((node) => {
      this.#requireStatePredicate(node, reference.name, reference.at);
      return { name: reference.name, node };
    });
  }

  #requireStatePredicate(node: CoreExpr, name: string, at: TlaLocation): void {
    const level = levelOf(node);
    if (level === 'constant' || level === 'state') return;
    throw new TlaError(
      'meaning',
      `${name} is no invariant, as it ${level === 'temporal' ? 'is a temporal formula' : 'has primed variables'}: put it under PROPERTY`,
      at,
    );
  }

  #classifyProperties() {
    const invariants: NamedFormula[] = [];
    const initial: NamedFormula[] = [];
    const steps: NamedFormula[] = [];
    const temporal: NamedFormula[] = [];
    for (const reference of this.#config.properties)
      for (const node of conjunctsOf(this.#resolveName(reference))) {
        const { name } = reference;
        const [level, alwaysOperand] = [levelOf(node), operandOfAlways(node)];
        if (level === 'action') throw bareActionError(reference, node);
        if (level !== 'temporal') initial.push({ name, node });
        else if (alwaysOperand === undefined || levelOf(alwaysOperand) === 'temporal')
          temporal.push({ name, node });
        else
          (levelOf(alwaysOperand) === 'action' ? steps : invariants).push({
            name,
            node: alwaysOperand,
          });
      }
    return { invariants, initial, steps, temporal };
  }
}

function bareActionError({ name }: NameReference, { at }: CoreExpr): TlaError {
  return new TlaError(
    'meaning',
    `${name} has an action where a temporal formula belongs: write [][A]_vars`,
    at,
  );
}
