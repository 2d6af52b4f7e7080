/** A specification with its configuration: what has to be explored, and what has to hold. */
import { Analysis } from './compile/facts.ts';
import { TlaError } from './errors.ts';
import type { Core } from './meaning/core.ts';
import { type Assumption, Modules, type Replacement } from './meaning/modules.ts';
import { paramsOf } from './meaning/resolve.ts';
import type { Entity } from './meaning/scope.ts';
import type { Place, Source } from './source.ts';
import { Library } from './stdlib/library.ts';
import { type Config, type ConfigValue, type Named, parseConfig } from './syntax/config.ts';
import { parseModules } from './syntax/parse.ts';
import { modelValue, string } from './values/atoms.ts';
import { setOf, type Value } from './values/value.ts';

/** A formula with the name by which people know it. */
export interface Claim {
  readonly name: string;
  readonly node: Core;
}

export interface Model {
  readonly modules: Modules;
  readonly variables: readonly string[];
  readonly init: readonly Core[];
  readonly next: Core | undefined;
  readonly constraints: readonly Claim[];
  readonly actionConstraints: readonly Claim[];
  /** Conjunct by conjunct, so that a violation can say which. */
  readonly invariants: readonly Claim[];
  /** What properties say about initial states, and about each step. */
  readonly initial: readonly Claim[];
  readonly steps: readonly Claim[];
  /** Temporal formulas that are assumed: fairness, mostly. */
  readonly assumed: readonly Core[];
  readonly temporal: readonly Claim[];
  readonly view: Core | undefined;
  readonly symmetry: Core | undefined;
  readonly postcondition: Claim | undefined;
  readonly checkDeadlock: boolean;
  readonly assumptions: readonly Assumption[];
  /** What was left out, for people. */
  readonly notes: readonly string[];
}

export interface ModelSources {
  readonly specification: Source;
  readonly config: Source;
  /** The text of another module, by its name. */
  readonly read: (module: string) => Source | undefined;
}

/** @throws {TlaError} for the first mistake in the specification or its configuration */
export function loadModel({ specification, config: text, read }: ModelSources): Model {
  const [root, ...others] = parseModules(specification);
  const config = parseConfig(text);
  if (root === undefined) throw new Error('no module');
  const modules = new Modules([root, ...others], read, new Library());
  modules.replace(replacements(config, modules));
  modules.requireValues();
  modules.readAll();
  return new Reader(modules, config).model();
}

function configuredValue(value: ConfigValue): Value {
  if (typeof value !== 'object') return value;
  if ('string' in value) return string(value.string);
  if ('model' in value) return modelValue(value.model);
  return setOf(value.set.map(configuredValue));
}

function replacements(config: Config, modules: Modules): Replacement[] {
  const { root } = modules;
  const known = ({ name, at }: Named, module: string | undefined, value?: ConfigValue) => {
    if (module !== undefined || root.find(name) !== undefined) return;
    // `r1 = r1` only says that r1 is a model value.
    if (typeof value === 'object' && 'model' in value && value.model === name) return;
    throw new TlaError('meaning', `the specification has no ${name}`, at);
  };
  return [
    ...config.assignments.map((assignment): Replacement => {
      const { name, module, value } = assignment;
      known(assignment, module, value);
      const entity: Entity = { kind: 'value', value: configuredValue(value) };
      return { name, module, entity: () => entity };
    }),
    ...config.overrides.map((override): Replacement => {
      const { name, module, by, at } = override;
      known(override, module);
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

class Reader {
  readonly #modules: Modules;
  readonly #config: Config;
  readonly #analysis = new Analysis();

  constructor(modules: Modules, config: Config) {
    this.#modules = modules;
    this.#config = config;
  }

  model(): Model {
    const config = this.#config;
    const init: Core[] = [];
    const assumed: Core[] = [];
    const next: Core[] = [];
    if (config.specification !== undefined)
      for (const part of this.#parts(this.#named(config.specification))) {
        if (!this.#analysis.of(part).temporal) init.push(part);
        else if (part.kind === 'always' && part.body.kind === 'box') next.push(part.body.action);
        else assumed.push(part);
      }
    if (config.init !== undefined) init.push(this.#named(config.init));
    if (config.next !== undefined) next.push(this.#named(config.next));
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
    const invariants = config.invariants.flatMap((named) => this.#conjuncts(named));
    const properties = this.#properties();
    const claim = (named: Named): Claim => ({ name: named.name, node: this.#named(named) });
    return {
      modules: this.#modules,
      variables: this.#modules.variables,
      init,
      next: next[0],
      constraints: config.constraints.map(claim),
      actionConstraints: config.actionConstraints.map(claim),
      invariants: [...invariants, ...properties.invariants],
      initial: properties.initial,
      steps: properties.steps,
      assumed,
      temporal: properties.temporal,
      view: config.view === undefined ? undefined : this.#named(config.view),
      symmetry: config.symmetry === undefined ? undefined : this.#named(config.symmetry),
      postcondition: config.postcondition === undefined ? undefined : claim(config.postcondition),
      checkDeadlock: config.checkDeadlock,
      assumptions: this.#modules.assumptions,
      notes: config.ignored.map(({ name }) => `ALIAS ${name} is not used: traces show variables`),
    };
  }

  #named({ name, at }: Named): Core {
    const entity = this.#modules.root.find(name);
    if (entity === undefined) throw new TlaError('meaning', `the specification has no ${name}`, at);
    const actual = this.#modules.replaced(entity);
    if (paramsOf(actual).length > 0)
      throw new TlaError('meaning', `${name} has parameters, and stands without them here`, at);
    return this.#modules.resolver.refer(actual, name, [], new Map(), this.#modules.root, at);
  }

  /** The conjuncts of a formula, through the names of its parts. */
  #parts(node: Core): Core[] {
    if (node.kind === 'and') return node.items.flatMap((item) => this.#parts(item));
    if (node.kind === 'call' && node.args.length === 0 && this.#analysis.of(node).temporal)
      return this.#parts(node.definition.body);
    return [node];
  }

  #conjuncts(named: Named): Claim[] {
    const split = (node: Core): Core[] => {
      if (node.kind === 'and') return node.items.flatMap(split);
      if (node.kind === 'call' && node.args.length === 0) return split(node.definition.body);
      return [node];
    };
    return split(this.#named(named)).map((node) => {
      this.#isAboutOneState(node, named.name, named.at);
      return { name: named.name, node };
    });
  }

  #isAboutOneState(node: Core, name: string, at: Place): void {
    const { next, temporal } = this.#analysis.of(node);
    if (next.size + Number(temporal) === 0) return;
    throw new TlaError(
      'meaning',
      `${name} is no invariant, as it ${temporal ? 'is a temporal formula' : 'has primed variables'}: put it under PROPERTY`,
      at,
    );
  }

  #properties() {
    const invariants: Claim[] = [];
    const initial: Claim[] = [];
    const steps: Claim[] = [];
    const temporal: Claim[] = [];
    for (const named of this.#config.properties)
      for (const node of this.#parts(this.#named(named))) {
        const { name } = named;
        if (!this.#analysis.of(node).temporal) initial.push({ name, node });
        else if (node.kind === 'always' && node.body.kind === 'box')
          steps.push({ name, node: node.body });
        else if (node.kind === 'always' && !this.#analysis.of(node.body).temporal) {
          this.#isAboutOneState(node.body, name, named.at);
          invariants.push({ name, node: node.body });
        } else temporal.push({ name, node });
      }
    return { invariants, initial, steps, temporal };
  }
}
