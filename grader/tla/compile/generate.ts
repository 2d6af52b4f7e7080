/** Connects the compilers and assembles the source of the program. */

import { withPlace } from '../errors.ts';
import type { CoreExpr } from '../semantic/core.ts';
import { spendSteps, withEffortLimit } from '../semantic/effort.ts';
import type { TlaLocation } from '../source.ts';
import { ActionCompiler } from './actions.ts';
import { Analysis } from './analysis.ts';
import { AssignmentCompiler } from './assignments.ts';
import { BindingCompiler } from './bindings.ts';
import { Env, type Fragment, type Mode, renderFragment } from './code.ts';
import type { ActionContext } from './continuations.ts';
import { DefinitionCompiler } from './definitions.ts';
import { Emitter } from './emitter.ts';
import { ExpressionCompiler } from './expressions.ts';
import type { EnabledCompiler, ValueCompiler } from './interfaces.ts';
import { MultiplicityCompiler } from './multiplicity.ts';
import { NextStateCompiler } from './next-state.ts';
import { preludeFor } from './prelude.ts';
import type { ProgramParts } from './program.ts';
import { TemporalCompiler } from './temporal.ts';
import { TypeInference } from './type-inference.ts';

export interface GenerateOptions {
  readonly trackLocations: boolean;
  readonly splitsQuantifiers: boolean;
}

/** Returns the body of the program's function, and the objects that it refers to as `constants`. */
export const generate = (parts: ProgramParts, options: GenerateOptions) =>
  withEffortLimit(() => generateProgram(parts, options));

function generateProgram(
  parts: ProgramParts,
  options: GenerateOptions,
): { source: string; constants: readonly unknown[] } {
  const { variables, usesCaches } = parts;
  const emitter = new Emitter();
  const { expressions, actions, nextState, temporal } = createCompilers({
    ...options,
    emitter,
    analysis: new Analysis(),
    variables,
    usesCaches,
  });
  /** Appends a function without parameters to one of the program's lists. */
  const append = (
    list: string,
    { at }: CoreExpr,
    compileBody: (out: Fragment[]) => string,
  ): Fragment => {
    const out: Fragment[] = [];
    return render(at, () => [`${list}.push(()=>{`, out, `return ${compileBody(out)};});\n`]);
  };
  const compilePredicate = (node: CoreExpr, mode: Mode) =>
    append('predicates', node, (out) => expressions.compileCondition(node, Env.EMPTY, mode, out));
  const compileExpression = (node: CoreExpr, mode: Mode) =>
    append('expressions', node, (out) => expressions.compileValue(node, Env.EMPTY, mode, out).js);
  const functions = [
    render(parts.init[0]?.at, () => compileInit(parts, actions)),
    render(parts.next?.at, () => nextState.compileNext(parts.next)),
    'const predicates=[];const formulas=[];const expressions=[];',
    parts.statePredicates.map(({ node }) => compilePredicate(node, 'completeNext')),
    parts.actionPredicates.map(({ node }) => compilePredicate(node, 'step')),
    parts.temporal.map((node) =>
      append('formulas', node, (out) => temporal.compileFormula(node, Env.EMPTY, out)),
    ),
    parts.expressions.map((node) => compileExpression(node, 'step')),
    parts.stateExpressions.map((node) => compileExpression(node, 'completeNext')),
  ];
  const source = renderFragment([
    preludeFor(variables, [...emitter.slots.values()]),
    render(undefined, () => emitter.globals.functions),
    functions,
    'return {load,loadNext,clearNext,init,actions,predicates,formulas,expressions};',
  ]);
  return { source, constants: emitter.constants };
}

const [OPEN_BRACE, CLOSE_BRACE] = [123, 125];
/** Measured: V8 reads this many characters in one more scope in the time of a step. */
const SCOPE_CHARS_PER_STEP = 200;

/** The code of one formula. V8 looks names up through all scopes, so deep code counts as effort. */
function render(at: TlaLocation | undefined, compileFormula: () => Fragment): string {
  return withPlace(at, () => {
    const code = renderFragment(compileFormula());
    let [depth, depthSum] = [0, 0];
    for (let i = 0; i < code.length; i++) {
      const char = code.charCodeAt(i);
      if (char === OPEN_BRACE) depth++;
      else if (char === CLOSE_BRACE) depth--;
      depthSum += depth;
    }
    spendSteps(depthSum / SCOPE_CHARS_PER_STEP);
    return code;
  });
}

interface SharedSetup extends GenerateOptions {
  readonly emitter: Emitter;
  readonly analysis: Analysis;
  readonly variables: readonly string[];
  readonly usesCaches: boolean;
}

/** Each compiler uses only those created before it, except through the two forward references. */
function createCompilers(shared: SharedSetup) {
  const values: ValueCompiler = { compileValue: (...args) => expressions.compileValue(...args) };
  const enabled: EnabledCompiler = { compileEnabled: (...args) => actions.compileEnabled(...args) };
  const types = new TypeInference();
  const bindings = new BindingCompiler({ ...shared, expressions: values });
  const definitions = new DefinitionCompiler({ ...shared, types, bindings, expressions: values });
  const expressions = new ExpressionCompiler({ ...shared, types, bindings, definitions, enabled });
  const base = { ...shared, bindings, definitions, expressions };
  const multiplicity = new MultiplicityCompiler(base);
  const assignments = new AssignmentCompiler(base);
  const actions = new ActionCompiler({ ...base, multiplicity, assignments });
  const nextState = new NextStateCompiler({ ...base, actions });
  const temporal = new TemporalCompiler(base);
  return { expressions, actions, nextState, temporal };
}

function compileInit({ init: nodes, variables }: ProgramParts, actions: ActionCompiler): Fragment {
  const context: ActionContext = { isInit: true, isEnabledCheck: false };
  const at = nodes[0]?.at;
  const compileFrom = (i: number, status: string): Fragment => {
    const node = nodes[i];
    if (node !== undefined)
      return actions.compileAction(node, Env.EMPTY, status, context, (nextStatus) =>
        compileFrom(i + 1, nextStatus),
      );
    return [at === undefined ? '' : actions.requireAllAssigned(status, at), 'emit();'];
  };
  const resetCode = variables.map((_, i) => `c${i}=-1;v${i}=undefined;`).join('');
  return [
    `function init(){${resetCode}`,
    nodes.length === 0 ? '' : compileFrom(0, actions.unassigned),
    '}\n',
  ];
}
