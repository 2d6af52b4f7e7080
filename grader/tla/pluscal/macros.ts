/** Expands macro calls. */
import { TlaError } from '../errors.ts';
import { concat, dropFirstToken, type Snippet, substitute } from './snippet.ts';
import {
  type Algorithm,
  type Macro,
  mapBlocks,
  mapSnippets,
  type PcalLocation,
  type PlusCalAssignment,
  type Process,
  type Routine,
  type Statement,
  type StatementOf,
} from './tree.ts';

export function expandMacros(algorithm: Algorithm): Algorithm {
  const macros = new Map<string, Macro>();
  // A macro may call those above it.
  for (const macro of algorithm.macros)
    macros.set(macro.name, { ...macro, body: expandAll(macro.body, macros) });
  const expandRoutine = <Kind extends Routine>(routine: Kind): Kind => ({
    ...routine,
    body: { statements: expandAll(routine.body.statements, macros), steps: [] },
  });
  return {
    ...algorithm,
    procedures: algorithm.procedures.map(expandRoutine),
    threads: (algorithm.threads as readonly Process[]).map(expandRoutine),
  };
}

type Macros = ReadonlyMap<string, Macro>;

function expandAll(statements: readonly Statement[], macros: Macros): Statement[] {
  return statements.flatMap((statement) =>
    statement.kind === 'macro'
      ? expand(statement, macros)
      : mapBlocks(statement, (block) => ({
          ...block,
          statements: expandAll(block.statements, macros),
        })),
  );
}

function expand(call: StatementOf<'macro'>, macros: Macros): Statement[] {
  const { name, args, at, label } = call;
  const macro = macros.get(name);
  if (macro === undefined)
    throw new TlaError(
      'meaning',
      `there is no macro ${name} above this line; a procedure is called with "call ${name}(…)"`,
      at,
    );
  const { params, body } = macro;
  if (params.length !== args.length)
    throw new TlaError(
      'meaning',
      `${name} has ${params.length} parameter${params.length === 1 ? '' : 's'}, and is called with ${args.length}`,
      at,
    );
  const values = new Map(params.map((param, index) => [param, args[index] as Snippet]));
  const [first, ...rest] = body.map((statement) => instantiate(statement, values, at));
  return first === undefined ? [] : [{ ...first, label }, ...rest];
}

function instantiate(
  statement: Statement,
  values: ReadonlyMap<string, Snippet>,
  macro: PcalLocation,
): Statement {
  const substituteArgs = (snippet: Snippet) => substitute(snippet, values, { parentheses: true });
  const inner = mapBlocks(mapSnippets(statement, substituteArgs), ({ statements }) => ({
    statements: statements.map((next) => instantiate(next, values, macro)),
    steps: [],
  }));
  if (inner.kind !== 'assign') return { ...inner, macro };
  const assignments = inner.assignments.map((assignment) =>
    substituteTarget(assignment, values, macro),
  );
  return { ...inner, macro, assignments };
}

/** `x := 1` with `f[i]` for `x` is `f[i] := 1`. */
function substituteTarget(
  assignment: PlusCalAssignment,
  values: ReadonlyMap<string, Snippet>,
  macro: PcalLocation,
): PlusCalAssignment {
  const { name, subscript, value } = assignment;
  const target = values.get(name);
  if (target === undefined) return assignment;
  const first = target[0]?.[0];
  if (first?.kind !== 'name')
    throw new TlaError(
      'meaning',
      `the macro assigns to ${name}, which is ${JSON.stringify(first?.text)} in this call: give it a variable`,
      macro,
    );
  return { name: first.text, subscript: concat(dropFirstToken(target), subscript), value };
}
