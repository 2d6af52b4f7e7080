/**
 * Rewrites a specification in random ways that keep its meaning: a subformula gets a name, becomes
 * an argument or takes a variable as one, or is wrapped in a LET or a quantifier, and the whole
 * module becomes an instance. A checker must give the same answer for the result.
 */
import type { ModelSources } from '../model.ts';
import { seededRandom } from '../stdlib/tlc-context.ts';
import { parseConfig } from '../syntax/config.ts';
import { parseModules } from '../syntax/parse.ts';
import type { Expr, Module, Unit } from '../syntax/tree.ts';
import { declarationOf, printExpression, printUnit } from './print.ts';

/** The share of the subformulas that are rewritten. */
const REWRITE_PROBABILITY = 0.15;

/** Nodes that bind no names, so any operand can be extracted as an argument. */
const WITHOUT_BINDERS = new Set(
  'operation and or if prime enabled unchanged always eventually box angle fair tuple apply'.split(
    ' ',
  ),
);

export function rewriteRandomly(sources: ModelSources, seed: number): ModelSources {
  const random = seededRandom(seed);
  const [module] = parseModules(sources.specification) as [Module];
  const body = new Rewriter(random).rewriteUnits(module.units);
  const extended = module.extends.map(({ name }) => name).join(', ');
  const moduleText = (name: string, text: string) =>
    `---- MODULE ${name} ----\n${extended && `EXTENDS ${extended}`}\n${text}\n====\n`;
  const instance = random() < 0.3 ? wrapInInstance(module, sources, random) : undefined;
  const text =
    instance === undefined
      ? moduleText(module.name, body)
      : moduleText(module.name, instance) + moduleText('Inner', body);
  return { ...sources, specification: { ...sources.specification, text } };
}

/** A module that forwards each configured name to an instance of `Inner`, if possible. */
function wrapInInstance({ units }: Module, sources: ModelSources, random: () => number) {
  const { assignments, overrides, ...config } = parseConfig(sources.config);
  const variables = units.filter((unit) => unit.kind === 'variable');
  const constants = units.filter((unit) => unit.kind === 'constant');
  const isDeclared = ({ name }: { name: string }) => constants.some((unit) => unit.name === name);
  if (variables.length === 0 || overrides.length > 0 || !assignments.every(isDeclared)) return;
  const names = Object.values(config).flatMap((value) => (typeof value === 'object' ? value : []));
  const substitutions = variables.map(
    ({ name }) => `${name} <- ${random() < 0.5 ? name : `IdentityOp(${name})`}`,
  );
  const [parameter, argument] = random() < 0.5 ? ['', ''] : ['(unused)', '(1)'];
  return [
    ...constants.map((unit) => `CONSTANT ${declarationOf(unit)}`),
    `VARIABLES ${variables.map(({ name }) => name)}`,
    'IdentityOp(value) == value',
    `InnerInstance${parameter} == INSTANCE Inner WITH ${substitutions.join(', ')}`,
    ...new Set(names.map(({ name }) => `${name} == InnerInstance${argument}!${name}`)),
  ].join('\n');
}

interface RewriteContext {
  /** The bound names in scope; undefined if one of them cannot be passed as a value. */
  readonly scope: readonly string[] | undefined;
  readonly isFormula: boolean;
}

class Rewriter {
  readonly #random: () => number;
  readonly #lines = ['ApplyOp(Operator(_), operand) == Operator(operand)'];
  /**
   * Node kinds and definition names that mark a formula as temporal, or as containing `[][A]_v`.
   */
  readonly #temporalNames = new Set(['always', 'eventually', 'fair', '~>', 'Spec']);
  readonly #boxActionNames = new Set(['box', 'Spec']);
  readonly #variables: string[] = [];
  #nameCount = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  rewriteUnits(units: readonly Unit[]): string {
    for (const unit of units) {
      if (unit.kind === 'variable') this.#variables.push(unit.name);
      if (unit.kind === 'definition')
        for (const names of [this.#temporalNames, this.#boxActionNames])
          if (mentions(unit.body, names)) names.add(unit.name);
      const text = printUnit(unit, (body, binds) =>
        this.#rewrite(body, { scope: binds, isFormula: false }),
      );
      this.#lines.push(text);
    }
    return this.#lines.join('\n');
  }

  #rewrite(expr: Expr, context: RewriteContext): string {
    const { scope, isFormula } = context;
    // In [][A]_v and <><<A>>_v, the subscripted action cannot be replaced by a name.
    const mustStayInline = expr.kind === 'box' || expr.kind === 'angle' || expr.kind === 'lambda';
    const isOperator =
      expr.kind === 'operation' &&
      expr.args.length === 0 &&
      !isFormula &&
      !/^[a-z]/.test(expr.name);
    if (mustStayInline || isOperator || this.#random() >= REWRITE_PROBABILITY)
      return this.#print(expr, context);
    const name = `r${++this.#nameCount}`;
    const choice = Math.floor(this.#random() * 8);
    if (choice < 2 && WITHOUT_BINDERS.has(expr.kind)) {
      let operand: string | undefined;
      const body = this.#print(expr, { ...context, scope: undefined }, (part, text) => {
        const isValue =
          !['box', 'angle', 'lambda'].includes(part.kind) && !/^([A-Z]\w*|\W+)$/.test(text);
        if (operand !== undefined || !isValue || this.#random() < 0.3) return text;
        operand = text;
        return `${name}p`;
      });
      if (operand === undefined) return body;
      return choice === 0
        ? `(LET ${name}(${name}p) == ${body} IN ${name}(${operand}))`
        : `ApplyOp(LAMBDA ${name}p : ${body}, ${operand})`;
    }
    const text = this.#print(expr, context);
    if (choice < 4 && scope !== undefined) {
      const call = scope.length === 0 ? name : `${name}(${scope})`;
      this.#lines.push(`${call} == ${text}`);
      return call;
    }
    if (choice > 5 && this.#variables.length > 0) {
      const variable = this.#variables[Math.floor(this.#random() * this.#variables.length)];
      const body = text.replace(
        new RegExp(`(?<![.!"\\w])${variable}(?![\\w"]| (\\|->|:))`, 'g'),
        `${name}p`,
      );
      return `(LET ${name}(${name}p) == ${body} IN ${name}(LET ${name}v == ${variable} IN ${name}v))`;
    }
    const isQuantified = choice === 4 && isFormula;
    const isTemporal = isQuantified && mentions(expr, this.#temporalNames);
    if (isQuantified && !(isTemporal && mentions(expr, this.#boxActionNames)))
      return `(${isTemporal || this.#random() < 0.5 ? '\\A' : '\\E'} ${name} \\in {1} : ${text})`;
    return `(LET ${name} == ${text} IN ${name})`;
  }

  #print(expr: Expr, { scope }: RewriteContext, replace = (_: Expr, text: string) => text): string {
    const isFormula = expr.kind === 'and' || expr.kind === 'or' || expr.kind === 'always';
    return printExpression(expr, (part, binds) =>
      replace(
        part,
        this.#rewrite(part, { scope: scope && binds && [...scope, ...binds], isFormula }),
      ),
    );
  }
}

/** Whether a part of the tree has one of `names` as its kind or its name. */
function mentions(part: unknown, names: ReadonlySet<string>): boolean {
  if (typeof part !== 'object') return typeof part === 'string' && names.has(part);
  for (const key in part)
    if (key !== 'at' && mentions(part[key as keyof object], names)) return true;
  return false;
}
