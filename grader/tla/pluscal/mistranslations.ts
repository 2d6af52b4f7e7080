/**
 * Refuses an algorithm if the translation would change its meaning. These are bugs in the
 * official translator, whose output this one has to reproduce.
 */

import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';
import { parseExpression } from '../syntax/parse.ts';
import { needsParentheses } from './actions.ts';
import { join, type Snippet } from './snippet.ts';
import {
  type Algorithm,
  blocksOf,
  type Macro,
  mapSnippets,
  processesOf,
  type Routine,
  type Statement,
  type VariableDeclaration,
} from './tree.ts';

interface Mistranslation {
  readonly at: TlaLocation;
  readonly text: string;
}

/**
 * @param parsed the algorithm as it is written
 * @param expanded the algorithm after macro expansion, whose `calls` list the procedures that get
 * fairness
 * @throws {TlaError} with the first such place, and the way to write it
 */
export function refuseMistranslations(parsed: Algorithm, expanded: Algorithm): void {
  const [first] = [
    ...capturedNames(parsed),
    ...lostFairness(expanded),
    ...lossyTailCalls(expanded),
    ...missingParentheses(expanded),
  ].sort((a, b) => a.at.line - b.at.line);
  if (first !== undefined) throw new TlaError('meaning', first.text, first.at);
}

function flatten(statements: readonly Statement[]): Statement[] {
  return statements.flatMap((statement) => [
    statement,
    ...blocksOf(statement).flatMap((block) => flatten(block.statements)),
  ]);
}

/** The names in an expression, without those of fields. */
function namesIn(snippet: Snippet): string[] {
  const tokens = snippet.flat();
  return tokens.flatMap(({ kind, text }, i) =>
    kind === 'name' && tokens[i - 1]?.text !== '.' && tokens[i + 1]?.text !== '|->' ? text : [],
  );
}

/** The first bound variable of each `\A`, `\E` and CHOOSE in an expression. */
function boundNamesIn(snippet: Snippet): string[] {
  const tokens = snippet.flat().map(({ text }) => text);
  return tokens.filter((_, i) => ['\\A', '\\E', 'CHOOSE'].includes(tokens[i - 1] ?? ''));
}

function snippetsOf(statement: Statement): Snippet[] {
  const snippets: Snippet[] = [];
  mapSnippets(statement, (snippet) => {
    snippets.push(snippet);
    return snippet;
  });
  return snippets;
}

/** Macros are expanded as text, so names can be captured. */
function capturedNames({ macros, procedures, threads }: Algorithm): Mistranslation[] {
  const namesByMacro = new Map<
    string,
    { readonly freeNames: Set<string>; readonly bound: Set<string> }
  >();
  const captures: Mistranslation[] = [];
  const visit = ({ params, body }: Pick<Macro, 'params' | 'body'>) => {
    const [freeNames, bound] = [new Set<string>(), new Set<string>()];
    for (const statement of flatten(body)) {
      const snippets = snippetsOf(statement);
      const callee = statement.kind === 'macro' ? namesByMacro.get(statement.name) : undefined;
      const assigned = statement.kind === 'assign' ? statement.assignments : [];
      const used = [...snippets.flatMap(namesIn), ...assigned.map(({ name }) => name)];
      const binds = [
        ...snippets.flatMap(boundNamesIn),
        ...(statement.kind === 'with' ? [statement.name] : []),
      ];
      for (const name of [...used, ...(callee?.freeNames ?? [])])
        if (!params.includes(name)) freeNames.add(name);
      for (const name of [...binds, ...(callee?.bound ?? [])]) bound.add(name);
      if (statement.kind !== 'macro' || callee === undefined) continue;
      const { at, name: macro } = statement;
      const replaced = params.find((name) => callee.freeNames.has(name));
      const captured = used.find((name) => callee.bound.has(name) && !binds.includes(name));
      if (replaced !== undefined)
        captures.push({
          at,
          text: `the ${replaced} in macro ${macro} is replaced by the argument for this macro's ${replaced}: rename one of them`,
        });
      else if (captured !== undefined)
        captures.push({
          at,
          text: `the ${captured} in this argument becomes the ${captured} that macro ${macro} binds: rename one of them`,
        });
    }
    return { freeNames, bound };
  };
  for (const macro of macros) namesByMacro.set(macro.name, visit(macro));
  for (const { body } of [...procedures, ...threads]) visit({ params: [], body: body.statements });
  return captures;
}

/** Returns a function for the calls that a routine makes, directly or through other procedures. */
function callFinderFor({ procedures }: Algorithm) {
  const callsIn = ({ body }: Routine) =>
    flatten(body.statements).filter((statement) => statement.kind === 'call');
  const callsByName = new Map(procedures.map((procedure) => [procedure.name, callsIn(procedure)]));
  return (routine: Routine) => {
    const calls = callsIn(routine);
    const callees = new Set<string>();
    for (const { name } of calls) {
      if (!callees.has(name)) for (const call of callsByName.get(name) ?? []) calls.push(call);
      callees.add(name);
    }
    return calls;
  };
}

function lostFairness(algorithm: Algorithm): Mistranslation[] {
  const callsFrom = callFinderFor(algorithm);
  return processesOf(algorithm).flatMap((process) => {
    if (process.fairness === 'unfair') return [];
    const unfairCall = callsFrom(process).find(({ name }) => !process.calls.includes(name));
    if (unfairCall === undefined) return [];
    const text = `${unfairCall.name} is called only through a macro, so its steps are not fair, though ${process.name} is: call it outside the macro`;
    return [{ at: unfairCall.macro ?? unfairCall.at, text }];
  });
}

/** A tail call replaces the caller's frame, in which the parameters of an outer call are saved. */
function lossyTailCalls(algorithm: Algorithm): Mistranslation[] {
  const callsFrom = callFinderFor(algorithm);
  return algorithm.procedures.flatMap((procedure) => {
    const { name, params, body } = procedure;
    if (params.length === 0 || !callsFrom(procedure).some((call) => call.name === name)) return [];
    return flatten(body.statements).flatMap((call) => {
      if (call.kind !== 'call' || call.followedBy !== 'return' || call.name === name) return [];
      const text = `a call right before "return" does not restore the parameters of an outer call of ${name}: put a label before "return"`;
      return [{ at: call.at, text }];
    });
  });
}

/** In `x' = a /\ b`, the `b` is a guard. The translation adds parentheses only in some cases. */
function missingParentheses(algorithm: Algorithm): Mistranslation[] {
  const { variables, procedures, threads } = algorithm;
  const processes = processesOf(algorithm);
  const declarationsOf = (routine: Routine) => [...routine.params, ...routine.variables];
  // Other variables are functions of the process id, so their values are already bracketed.
  const globals = [
    ...variables,
    ...(processes.length === 0 ? procedures.flatMap(declarationsOf) : []),
  ];
  const singleProcessVariables = processes
    .filter(({ relation }) => relation === '=')
    .flatMap(declarationsOf);
  const names = new Set([...globals, ...singleProcessVariables].map(({ name }) => name));
  const assignments = [...procedures, ...threads]
    .flatMap(({ body }) => flatten(body.statements))
    .flatMap((statement) => wholeAssignmentsOf(statement, algorithm))
    .filter(({ name }) => names.has(name));
  const unparenthesized = [
    ...[...globals, ...assignments].filter(({ value }) => value && !needsParentheses(value)),
    ...singleProcessVariables,
  ];
  return unparenthesized
    .filter(({ value }) => value && bindsLooserThanEquals(value))
    .map(({ at, name }) => ({
      at,
      text: `${name} gets only the first operand of this value, and the rest becomes a condition: put the value in parentheses`,
    }));
}

/** The variables that a statement assigns without a subscript; a call assigns the parameters. */
function wholeAssignmentsOf(
  statement: Statement,
  { procedures }: Algorithm,
): Omit<VariableDeclaration, 'relation'>[] {
  const { at } = statement;
  if (statement.kind === 'assign')
    return statement.assignments.flatMap(({ name, subscript, value }) =>
      subscript.length === 0 ? { at, name, value } : [],
    );
  if (statement.kind !== 'call') return [];
  const params = procedures.find(({ name }) => name === statement.name)?.params ?? [];
  return params.map(({ name }, i) => ({ at, name, value: statement.args[i] }));
}

function bindsLooserThanEquals(value: Snippet): boolean {
  try {
    const root = parseExpression({ name: 'value', text: join('x = ', value).join('\n') });
    return root.kind !== 'operation' || root.name !== '=';
  } catch (error) {
    // A syntax error is reported when the translation is loaded.
    if (error instanceof TlaError) return false;
    throw error;
  }
}
