/**
 * The level of an expression, and the variables that it reads in each state. This is the one
 * analysis behind every cache, every assignment and the splitting of temporal formulas.
 *
 * A variable can be primed through a parameter, as in `Changed(v) == v' # v`. So the summary of a
 * definition records in which states each parameter is evaluated, and a call applies that to its
 * arguments.
 */

import { type CoreExpr, type CoreExprOf, childrenOf, type Definition, type Local } from './core.ts';
import { spendSteps } from './effort.ts';

export type ExprLevel = 'constant' | 'state' | 'action' | 'temporal';

export interface ExprDependencies {
  readonly level: ExprLevel;
  /** The variables that are read in the current state. */
  readonly current: ReadonlySet<number>;
  /** The variables that are read in the next state. */
  readonly next: ReadonlySet<number>;
  /** The free local variables. */
  readonly locals: ReadonlySet<Local>;
  readonly impure: boolean;
  /** Whether a subexpression has a different current state: `(ENABLED A)'` or `A \cdot B`. */
  readonly shiftsState: boolean;
}

/** The arguments that are passed by name to the operators around an expression. */
export interface ByNameArguments {
  argumentOf(local: Local): { readonly node: CoreExpr; readonly env: ByNameArguments } | undefined;
}

/** An operator that can be applied: a definition or a LAMBDA. */
export type Callee = Pick<Definition, 'params' | 'body'>;

/** A bit set of the contexts in which something is evaluated. */
type UsageMask = number;

const CURRENT = 1;
const NEXT = 2;
/** In the current or the next state, under an ENABLED that binds its primes. */
const ENABLED_CURRENT = 4;
const ENABLED_NEXT = 8;
/** In the state that an ENABLED quantifies over. */
const QUANTIFIED = 16;

const IN_CURRENT = CURRENT | ENABLED_CURRENT;
const IN_NEXT = NEXT | ENABLED_NEXT;

/** A pseudo-variable that gives a level to expressions without variables, such as `1'`. */
const STATE = -1;

interface Summary {
  /** Keyed by variable index or free local. An unused argument has the mask 0. */
  readonly uses: ReadonlyMap<number | Local, UsageMask>;
  /** How the LAMBDAs in it use their own parameters. */
  readonly lambdaUse: UsageMask;
  readonly temporal: boolean;
  readonly impure: boolean;
}

const EMPTY: Summary = { uses: new Map(), lambdaUse: 0, temporal: false, impure: false };

const summaries = new WeakMap<CoreExpr, Summary>();
const bodySummaries = new WeakMap<Definition, Summary>();

export function dependenciesOf(node: CoreExpr, env?: ByNameArguments): ExprDependencies {
  return toDependencies(summaryIn(node, env));
}

/** The dependencies of a definition's body, without its parameters. */
export function dependenciesOfBody(
  { params, body }: Callee,
  env?: ByNameArguments,
): ExprDependencies {
  return toDependencies(withArguments(withoutLocals(summaryOf(body), params), env));
}

export function levelOf(node: CoreExpr, env?: ByNameArguments): ExprLevel {
  return levelOfSummary(summaryIn(node, env));
}

/** A faster equivalent of `isClosed(dependenciesOf(node))`. */
export function isClosedExpression(node: CoreExpr): boolean {
  const { uses, temporal, impure } = summaryOf(node);
  for (const [key, use] of uses) if (typeof key !== 'number' || use !== 0) return false;
  return !temporal && !impure;
}

/** Whether an expression depends on nothing, so that it can be evaluated once. */
export function isClosed({ level, locals, impure }: ExprDependencies): boolean {
  return level === 'constant' && locals.size === 0 && !impure;
}

/** Whether an operator is certain to prime this parameter. */
export function primesParameter({ body }: Callee, param: Local): boolean {
  const { uses, lambdaUse } = summaryOf(body);
  return (lambdaUse & ~CURRENT) === 0 && ((uses.get(param) ?? 0) & NEXT) !== 0;
}

/**
 * How an argument can be passed. `value` may be computed whenever it is first needed. `eager` is
 * read under ENABLED, so its value has to be computed before that. `name` is read in another state.
 */
export type ParameterPassing = 'value' | 'eager' | 'name';

/** @param calleeEnv binds what the callee captures */
export function passingModesOf(
  { params, body }: Callee,
  args: readonly CoreExpr[],
  env: ByNameArguments,
  calleeEnv = env,
): ParameterPassing[] {
  const { uses } = summaryOf(body);
  const operators = args.filter(({ kind }) => kind === 'operator');
  const captured = withArguments(withoutLocals(summaryOf(body), params), calleeEnv);
  const { lambdaUse } = join([captured, ...operators.map((node) => summaryIn(node, env))]);
  return params.map((param, i): ParameterPassing => {
    if (param.arity > 0 && (lambdaUse & ~CURRENT) !== 0) return 'name';
    const use = (uses.get(param) ?? 0) | lambdaUse;
    const level = (use & ~CURRENT) === 0 ? 'constant' : levelOf(args[i] as CoreExpr, env);
    if (level === 'constant') return 'value';
    return (use & ~IN_CURRENT) === 0 && level === 'state' && param.arity === 0 ? 'eager' : 'name';
  });
}

/** The contexts in which any variable is read. */
function stateUseOf({ uses }: Summary): UsageMask {
  let combined = 0;
  for (const [key, use] of uses) if (typeof key === 'number') combined |= use;
  return combined;
}

function levelOfSummary(summary: Summary): ExprLevel {
  if (summary.temporal) return 'temporal';
  const use = stateUseOf(summary);
  return use & IN_NEXT ? 'action' : use === 0 ? 'constant' : 'state';
}

function toDependencies(summary: Summary): ExprDependencies {
  const [current, next, locals] = [new Set<number>(), new Set<number>(), new Set<Local>()];
  for (const [key, use] of summary.uses) {
    if (typeof key !== 'number') locals.add(key);
    else if (key !== STATE) {
      if (use & IN_CURRENT) current.add(key);
      if (use & IN_NEXT) next.add(key);
    }
  }
  const shiftsState = (stateUseOf(summary) & ENABLED_NEXT) !== 0;
  return {
    level: levelOfSummary(summary),
    current,
    next,
    locals,
    impure: summary.impure,
    shiftsState,
  };
}

// --- the algebra of summaries

const summaryOfRead = (key: number | Local, use: UsageMask): Summary => ({
  ...EMPTY,
  uses: new Map([[key, use]]),
});

function join(operands: readonly Summary[]): Summary {
  const nonEmpty = operands.filter((summary) => summary !== EMPTY);
  if (nonEmpty.length <= 1) return nonEmpty[0] ?? EMPTY;
  const uses = new Map<number | Local, UsageMask>();
  let lambdaUse = 0;
  for (const summary of nonEmpty) {
    spendSteps(summary.uses.size);
    lambdaUse |= summary.lambdaUse;
    for (const [key, use] of summary.uses) uses.set(key, (uses.get(key) ?? 0) | use);
  }
  const temporal = nonEmpty.some((summary) => summary.temporal);
  return { uses, lambdaUse, temporal, impure: nonEmpty.some((summary) => summary.impure) };
}

function withoutLocals(summary: Summary, locals: readonly Local[]): Summary {
  if (!locals.some((local) => summary.uses.has(local))) return summary;
  const uses = new Map(summary.uses);
  for (const local of locals) uses.delete(local);
  return { ...summary, uses };
}

/** Composes the contexts of an expression (`outer`) with those of a use within it (`inner`). */
function compose(outer: UsageMask, inner: UsageMask): UsageMask {
  let use = outer & CURRENT ? inner : 0;
  if (outer & NEXT) {
    if (inner & (CURRENT | NEXT)) use |= NEXT;
    if (inner & (ENABLED_CURRENT | ENABLED_NEXT)) use |= ENABLED_NEXT;
    use |= inner & QUANTIFIED;
  }
  const enabled = outer & (ENABLED_CURRENT | ENABLED_NEXT);
  if (enabled && inner & IN_CURRENT) use |= enabled;
  if ((enabled && inner & ~IN_CURRENT) || (outer & QUANTIFIED && inner)) use |= QUANTIFIED;
  return use;
}

function applyUsage(outer: UsageMask, summary: Summary): Summary {
  if (outer === CURRENT || summary === EMPTY) return summary;
  const uses = new Map([...summary.uses].map(([key, use]) => [key, compose(outer, use)]));
  return { ...(outer === 0 ? EMPTY : summary), uses };
}

/** The summary of `body` with arguments in place of some of its locals. */
function applyArguments(body: Summary, args: ReadonlyMap<Local, Summary>): Summary {
  const parts = [withoutLocals(body, [...args.keys()])];
  let lambdaUse = 0;
  for (const [param, arg] of args) {
    parts.push(applyUsage(body.uses.get(param) ?? 0, arg));
    if (param.arity > 0 && body.uses.has(param)) lambdaUse |= arg.lambdaUse & ~CURRENT;
  }
  const combined = join(parts);
  // Summaries do not track what is passed to an operator argument, so assume that any part of the
  // body may be passed to it.
  return lambdaUse === 0 ? combined : applyUsage(CURRENT | lambdaUse, combined);
}

function withArguments(summary: Summary, env: ByNameArguments | undefined): Summary {
  if (env === undefined) return summary;
  const args = new Map<Local, Summary>();
  for (const key of summary.uses.keys()) {
    if (typeof key === 'number') continue;
    const arg = env.argumentOf(key);
    if (arg !== undefined) args.set(key, summaryIn(arg.node, arg.env));
  }
  return args.size === 0 ? summary : applyArguments(summary, args);
}

// --- summaries of expressions

const summaryIn = (node: CoreExpr, env: ByNameArguments | undefined) =>
  withArguments(summaryOf(node), env);

function summaryOf(node: CoreExpr): Summary {
  let summary = summaries.get(node);
  if (summary === undefined) {
    summary = summarize(
      node,
      summaryOf,
      (callee) => bodySummaries.get(callee) ?? solveFixpoint(callee),
    );
    summaries.set(node, summary);
  }
  spendSteps(1 + summary.uses.size);
  return summary;
}

/** Summarizes a definition and all that it calls. Recursion makes this a least fixed point. */
function solveFixpoint(root: Definition): Summary {
  const estimates = new Map<Definition, Summary>();
  const inProgress = new Set<Definition>();
  let hasGrown = false;
  const summarizeBody = (callee: Definition): Summary => {
    // Without recursion the first estimates are exact.
    hasGrown ||= inProgress.has(callee);
    const cached = bodySummaries.get(callee) ?? estimates.get(callee);
    if (cached !== undefined) return cached;
    estimates.set(callee, EMPTY);
    inProgress.add(callee);
    const first = summarizeChild(callee.body);
    inProgress.delete(callee);
    estimates.set(callee, first);
    return first;
  };
  const summarizeChild = (node: CoreExpr): Summary =>
    summaries.get(node) ?? summarize(node, summarizeChild, summarizeBody);
  summarizeBody(root);
  while (hasGrown) {
    hasGrown = false;
    for (const [definition, before] of estimates) {
      const after = join([before, summarizeChild(definition.body)]);
      hasGrown ||= weightOf(after) > weightOf(before);
      estimates.set(definition, after);
    }
  }
  for (const [definition, summary] of estimates) bodySummaries.set(definition, summary);
  return summarizeBody(root);
}

/** A strictly monotone measure of a summary, used to detect the fixed point. */
function weightOf({ uses, lambdaUse, temporal, impure }: Summary): number {
  let weight = lambdaUse + Number(temporal) + Number(impure);
  for (const use of uses.values()) weight += 1 + use;
  return weight;
}

function summarize(
  node: CoreExpr,
  summarizeChild: (part: CoreExpr) => Summary,
  summarizeBody: (callee: Definition) => Summary,
  callStack: readonly Definition[] = [],
): Summary {
  const parts = childrenOf(node).map(({ part, binds }) =>
    withoutLocals(summarizeChild(part), binds),
  );
  const withStateRead = (use: UsageMask, operands = parts) =>
    applyUsage(use, join([...operands, summaryOfRead(STATE, CURRENT)]));
  switch (node.kind) {
    case 'variable':
      return summaryOfRead(node.index, CURRENT);
    case 'local':
    case 'invoke':
      return join([summaryOfRead(node.local, CURRENT), ...parts]);
    case 'call': {
      const { definition } = node;
      const args = new Map(definition.params.map((param, i) => [param, parts[i] as Summary]));
      const needsOperators = [...args].some(
        ([{ arity }, { lambdaUse }]) => arity > 0 && lambdaUse > CURRENT,
      );
      const body =
        needsOperators && !callStack.includes(definition)
          ? summarizeWithOperators(node, summarizeChild, summarizeBody, [...callStack, definition])
          : summarizeBody(definition);
      const call = applyArguments(body, args);
      // Under ENABLED, an instance's variable stays state-level even if a constant replaces it.
      return definition.variableOf === undefined ? call : withStateRead(CURRENT, [call]);
    }
    case 'operator': {
      const { uses, lambdaUse } = summarizeChild(node.body);
      const paramUse = node.params.reduce((use, param) => use | (uses.get(param) ?? 0), lambdaUse);
      return { ...join(parts), lambdaUse: paramUse };
    }
    case 'primitive': {
      const { impure, readsLevel } = node.primitive;
      return impure
        ? { ...(readsLevel ? withStateRead(CURRENT) : join(parts)), impure }
        : join(parts);
    }
    case 'prime':
      return withStateRead(NEXT);
    case 'unchanged':
      return withStateRead(CURRENT | NEXT);
    case 'box':
    case 'angle':
      return join([
        summarizeChild(node.action),
        withStateRead(CURRENT | NEXT, [summarizeChild(node.subscript)]),
      ]);
    case 'enabled':
      return withStateRead(ENABLED_CURRENT);
    case 'compose':
      return { ...withStateRead(IN_CURRENT | ENABLED_NEXT), impure: true };
    case 'always':
    case 'eventually':
    case 'leadsTo':
    case 'fair':
      return { ...join(parts), temporal: true };
    default:
      return join(parts);
  }
}

/** Summarizes a callee with its operator arguments inlined, as they may prime their operands. */
function summarizeWithOperators(
  { definition, args }: CoreExprOf<'call'>,
  summarizeChild: (part: CoreExpr) => Summary,
  summarizeBody: (callee: Definition) => Summary,
  callStack: readonly Definition[],
): Summary {
  const summarizeInBody = (node: CoreExpr): Summary => {
    const operator =
      node.kind === 'invoke' ? args[definition.params.indexOf(node.local)] : undefined;
    if (node.kind !== 'invoke' || operator?.kind !== 'operator')
      return summarize(node, summarizeInBody, summarizeBody, callStack);
    const operands = operator.params.map(
      (param, i) => [param, summarizeInBody(node.args[i] as CoreExpr)] as const,
    );
    return applyArguments(summarizeChild(operator.body), new Map(operands));
  };
  return summarizeInBody(definition.body);
}
