/** Builds a model from a specification and its configuration: what to explore and what to check. */
import { Analysis } from './compile/analysis.ts';
import { TlaError } from './errors.ts';
import type { Core, Definition } from './semantic/core.ts';
import { type Assumption, Modules, type Replacement } from './semantic/modules.ts';
import { paramsOf } from './semantic/resolve.ts';
import type { Entity } from './semantic/scope.ts';
import type { Source, TlaLocation } from './source.ts';
import { Library } from './stdlib/library.ts';
import { type Config, type ConfigValue, type Named, parseConfig } from './syntax/config.ts';
import { parseModules } from './syntax/parse.ts';
import { modelValue, string } from './values/atoms.ts';
import { setOf, type Value } from './values/value.ts';

/** A formula with the name under which it is reported. */
export interface NamedFormula {
  readonly name: string;
  readonly node: Core;
}

export interface Model {
  readonly modules: Modules;
  readonly variables: readonly string[];
  readonly init: readonly Core[];
  readonly next: Core | undefined;
  readonly constraints: readonly NamedFormula[];
  readonly actionConstraints: readonly NamedFormula[];
  /** Split into conjuncts, so that a violation can point to one. */
  readonly invariants: readonly NamedFormula[];
  /** The conjuncts of properties that constrain initial states; `steps` has their `[][A]_v`. */
  readonly initial: readonly NamedFormula[];
  readonly steps: readonly NamedFormula[];
  /** The temporal conjuncts of the specification, which are mostly fairness conditions. */
  readonly assumed: readonly Core[];
  readonly temporal: readonly NamedFormula[];
  readonly view: Core | undefined;
  readonly symmetry: Core | undefined;
  readonly postcondition: NamedFormula | undefined;
  readonly checkDeadlock: boolean;
  readonly assumptions: readonly Assumption[];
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
   * say `ENABLED` of that relation, even if it has no name of its own.
   */
  readonly nextAlias?: string;
}

/** @throws {TlaError} for the first error in the specification or its configuration */
export function loadModel({ specification, config: text, read, nextAlias }: ModelSources): Model {
  const [root, ...others] = parseModules(specification);
  const config = parseConfig(text);
  if (root === undefined) throw new Error('no module');
  const modules = new Modules([root, ...others], read, new Library());
  const builder = new ModelBuilder(modules, config);
  const aliases = nextAlias === undefined ? [] : [aliasOfNext(nextAlias, root.at, builder)];
  modules.replace([...replacements(config, modules), ...aliases]);
  modules.requireValues();
  modules.readAll();
  return builder.model();
}

function aliasOfNext(name: string, at: TlaLocation, builder: ModelBuilder): Replacement {
  const definition: Definition = {
    name,
    at,
    params: [],
    get body(): Core {
      return builder.behaviour().next ?? { kind: 'literal', value: false, at };
    },
  };
  const entity: Entity = { kind: 'definition', definition, hidden: [] };
  return { name, module: undefined, entity: () => entity };
}

function configuredValue(value: ConfigValue): Value {
  if (typeof value !== 'object') return value;
  if ('string' in value) return string(value.string);
  if ('model' in value) return modelValue(value.model);
  return setOf(value.set.map(configuredValue));
}

function replacements(config: Config, modules: Modules): Replacement[] {
  const { root } = modules;
  const requireDeclared = (
    { name, at }: Named,
    module: string | undefined,
    value?: ConfigValue,
  ) => {
    if (module !== undefined || root.find(name) !== undefined) return;
    // `r1 = r1` only says that r1 is a model value.
    if (typeof value === 'object' && 'model' in value && value.model === name) return;
    throw new TlaError('meaning', `the specification has no ${name}`, at);
  };
  return [
    ...config.assignments.map((assignment): Replacement => {
      const { name, module, value } = assignment;
      requireDeclared(assignment, module, value);
      const entity: Entity = { kind: 'value', value: configuredValue(value) };
      return { name, module, entity: () => entity };
    }),
    ...config.overrides.map((override): Replacement => {
      const { name, module, by, at } = override;
      requireDeclared(override, module);
      const entity = root.find(by);
      const old = module === undefined ? root.find(name) : undefined;
      if (entity === undefined)
        throw new TlaError(
          'meaning',
          `the specification has no ${by} to put in place of ${name}`,
          at,
        );
      if (old !== undefined && paramsOf(old).length !== paramsOf(entity).length)
        throw new TlaError(
          'meaning',
          `${by} cannot stand in for ${name}: it has ${paramsOf(entity).length} parameters, not ${paramsOf(old).length}`,
          at,
        );
      return { name, module, entity: () => entity };
    }),
  ];
}

type Behaviour = Pick<Model, 'init' | 'next' | 'assumed'>;

class ModelBuilder {
  readonly #modules: Modules;
  readonly #config: Config;
  readonly #analysis = new Analysis();
  #behaviour: Behaviour | undefined;

  constructor(modules: Modules, config: Config) {
    this.#modules = modules;
    this.#config = config;
  }

  /** The specification, split into its initial predicate, its next-state relation and the rest. */
  behaviour(): Behaviour {
    this.#behaviour ??= this.#splitSpecification();
    return this.#behaviour;
  }

  #splitSpecification(): Behaviour {
    const config = this.#config;
    const init: Core[] = [];
    const assumed: Core[] = [];
    const next: Core[] = [];
    if (config.specification !== undefined)
      for (const part of this.#topLevelConjuncts(this.#resolveName(config.specification))) {
        if (!this.#analysis.of(part).temporal) init.push(part);
        else if (part.kind === 'always' && part.body.kind === 'box') next.push(part.body.action);
        else assumed.push(part);
      }
    if (config.init !== undefined) init.push(this.#resolveName(config.init));
    if (config.next !== undefined) next.push(this.#resolveName(config.next));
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
        config.specification?.at,
      );
    return { init, next: next[0], assumed };
  }

  model(): Model {
    const config = this.#config;
    const behaviour = this.behaviour();
    const invariants = config.invariants.flatMap((named) => this.#conjuncts(named));
    const properties = this.#properties();
    const toFormula = (named: Named): NamedFormula => ({
      name: named.name,
      node: this.#resolveName(named),
    });
    return {
      modules: this.#modules,
      variables: this.#modules.variables,
      ...behaviour,
      constraints: config.constraints.map(toFormula),
      actionConstraints: config.actionConstraints.map(toFormula),
      invariants: [...invariants, ...properties.invariants],
      initial: properties.initial,
      steps: properties.steps,
      temporal: properties.temporal,
      view: config.view === undefined ? undefined : this.#resolveName(config.view),
      symmetry: config.symmetry === undefined ? undefined : this.#resolveName(config.symmetry),
      postcondition:
        config.postcondition === undefined ? undefined : toFormula(config.postcondition),
      checkDeadlock: config.checkDeadlock,
      assumptions: this.#modules.assumptions,
      notes: config.ignored.map(({ name }) => `ALIAS ${name} is not used: traces show variables`),
    };
  }

  #resolveName({ name, at }: Named): Core {
    const entity = this.#modules.root.find(name);
    if (entity === undefined) throw new TlaError('meaning', `the specification has no ${name}`, at);
    const actual = this.#modules.replaced(entity);
    if (paramsOf(actual).length > 0)
      throw new TlaError('meaning', `${name} has parameters, and stands without them here`, at);
    return this.#modules.resolver.refer(actual, name, [], new Map(), this.#modules.root, at);
  }

  /** The conjuncts of a formula, with temporal definitions expanded. */
  #topLevelConjuncts(node: Core): Core[] {
    if (node.kind === 'and') return node.items.flatMap((item) => this.#topLevelConjuncts(item));
    if (node.kind === 'call' && node.args.length === 0 && this.#analysis.of(node).temporal)
      return this.#topLevelConjuncts(node.definition.body);
    return [node];
  }

  #conjuncts(named: Named): NamedFormula[] {
    const split = (node: Core): Core[] => {
      if (node.kind === 'and') return node.items.flatMap(split);
      if (node.kind === 'call' && node.args.length === 0) return split(node.definition.body);
      return [node];
    };
    return split(this.#resolveName(named)).map((node) => {
      this.#requireStatePredicate(node, named.name, named.at);
      return { name: named.name, node };
    });
  }

  #requireStatePredicate(node: Core, name: string, at: TlaLocation): void {
    const { next, temporal } = this.#analysis.of(node);
    if (next.size + Number(temporal) === 0) return;
    throw new TlaError(
      'meaning',
      `${name} is no invariant, as it ${temporal ? 'is a temporal formula' : 'has primed variables'}: put it under PROPERTY`,
      at,
    );
  }

  #properties() {
    const invariants: NamedFormula[] = [];
    const initial: NamedFormula[] = [];
    const steps: NamedFormula[] = [];
    const temporal: NamedFormula[] = [];
    for (const named of this.#config.properties)
      for (const node of this.#topLevelConjuncts(this.#resolveName(named))) {
        const { name } = named;
        if (!this.#analysis.of(node).temporal) initial.push({ name, node });
        else if (node.kind === 'always' && node.body.kind === 'box')
          steps.push({ name, node: node.body });
        else if (node.kind === 'always' && !this.#analysis.of(node.body).temporal) {
          this.#requireStatePredicate(node.body, name, named.at);
          invariants.push({ name, node: node.body });
        } else temporal.push({ name, node });
      }
    return { invariants, initial, steps, temporal };
  }
}
