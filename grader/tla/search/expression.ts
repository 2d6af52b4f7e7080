/** Evaluates an expression along a behaviour, outside of a search. */
import { compile } from '../compile/compile.ts';
import { EMPTY_PARTS } from '../compile/program.ts';
import { fail } from '../errors.ts';
import type { CoreExpr } from '../semantic/core.ts';
import { StringValue } from '../values/atoms.ts';
import { format } from '../values/format.ts';
import { FunctionValue, type Value } from '../values/value.ts';
import type { Evaluator } from './evaluator.ts';
import type { Trace } from './finding.ts';

/** A state of a behaviour. */
export interface BehaviourState {
  readonly values: readonly Value[];
  /** 1 for an initial state. */
  readonly level: number;
}

/** Returns a function that evaluates the expression on a step. Its errors have locations. */
export function compileExpression(
  { model: { variables }, value, id }: Evaluator,
  node: CoreExpr,
): (state: BehaviourState, next: readonly Value[]) => Value {
  let level = 0;
  const host = {
    value,
    id,
    level: () => level,
    next: new Int32Array(variables.length),
    onState() {},
    countIntermediate() {},
    createCache: () => new Map(),
  };
  const parts = { ...EMPTY_PARTS, variables, expressions: [node] };
  const program = compile(parts, host, { trackLocations: true });
  return (state, next) => {
    level = state.level;
    program.load(Int32Array.from(state.values.map(id)));
    program.loadNext(Int32Array.from(next.map(id)));
    return program.expressions.get(node)?.() as Value;
  };
}

/**
 * Adds the value of an ALIAS to each step. As in TLC, the final state is its own successor.
 * @throws {TlaError} if the alias has no value in a state, or is not a record
 */
export function withAlias(trace: Trace, evaluator: Evaluator, alias: CoreExpr): Trace {
  const evaluate = compileExpression(evaluator, alias);
  const steps = trace.steps.map((step, i) => {
    const next = trace.steps[i + 1] ?? trace.steps[trace.loopsTo ?? i] ?? step;
    const record = evaluate({ values: step.values, level: i + 1 }, next.values);
    if (!(record instanceof FunctionValue && record.domain.isRecord))
      return fail(`a record is needed, not ${format(record)}`);
    const names = record.domain.keys.flatMap((key) => (key instanceof StringValue ? key.text : []));
    return { ...step, alias: { names, values: record.values } };
  });
  return { ...trace, steps };
}
