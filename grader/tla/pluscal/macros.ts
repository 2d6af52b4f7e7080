/** Expands macro calls. */
import { TlaError } from '../errors.ts';
import { NestingLimit } from '../syntax/nesting.ts';
import { EXPANDED_TOKENS_MAX, STATEMENT_DEPTH_MAX } from './limits.ts';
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

/** @throws {TlaError} for a wrong call, and if the calls stand for too much text */
export function expandMacros(algorithm: Algorithm): Algorithm {
  const expander = new Expander();
  for (const macro of algorithm.macros) expander.define(macro);
  const expandRoutine = <Kind extends Routine>(routine: Kind): Kind => ({
    ...routine,
    body: { statements: expander.expandAll(routine.body.statements), steps: [] },
  });
  return {
    ...algorithm,
    procedures: algorithm.procedures.map(expandRoutine),
    threads: (algorithm.threads as readonly Process[]).map(expandRoutine),
  };
}

class Expander {
  readonly #macros = new Map<string, Macro>();
  readonly #nesting = new NestingLimit(STATEMENT_DEPTH_MAX);
  #tokenCount = 0;

  /** A macro may call those above it. */
  define(macro: Macro): void {
    this.#macros.set(macro.name, { ...macro, body: this.expandAll(macro.body) });
  }

  expandAll(statements: readonly Statement[]): Statement[] {
    return statements.flatMap((statement) =>
      statement.kind === 'macro'
        ? this.#expand(statement)
        : mapBlocks(statement, (block) => ({
            ...block,
            statements: this.#nesting.descend(statement.at, () => this.expandAll(block.statements)),
          })),
    );
  }

  #expand({ name, args, at, label }: StatementOf<'macro'>): Statement[] {
    const macro = this.#macros.get(name);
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
    const [first, ...rest] = body.map((statement) => this.#instantiate(statement, values, at));
    return first === undefined ? [] : [{ ...first, label }, ...rest];
  }

  #instantiate(
    statement: Statement,
    values: ReadonlyMap<string, Snippet>,
    macro: PcalLocation,
  ): Statement {
    this.#count(1, macro);
    const substituteArgs = (snippet: Snippet) => {
      for (const { text } of snippet.flat()) this.#count(sizeOf(values.get(text)), macro);
      return substitute(snippet, values, { parentheses: true });
    };
    const inner = mapBlocks(mapSnippets(statement, substituteArgs), ({ statements }) => ({
      statements: this.#nesting.descend(macro, () =>
        statements.map((next) => this.#instantiate(next, values, macro)),
      ),
      steps: [],
    }));
    if (inner.kind !== 'assign') return { ...inner, macro };
    const assignments = inner.assignments.map((assignment) => {
      this.#count(sizeOf(values.get(assignment.name)), macro);
      return substituteTarget(assignment, values, macro);
    });
    return { ...inner, macro, assignments };
  }

  #count(tokenCount: number, macro: PcalLocation): void {
    this.#tokenCount += tokenCount;
    if (this.#tokenCount > EXPANDED_TOKENS_MAX)
      throw new TlaError(
        'meaning',
        `with this call, the macros stand for more than ${EXPANDED_TOKENS_MAX} tokens: use a procedure, or an operator in "define"`,
        macro,
      );
  }
}

/** The size of an argument, or of a token that is no parameter. */
const sizeOf = (argument: Snippet | undefined) =>
  argument?.reduce((sum, line) => sum + Math.max(1, line.length), 0) ?? 1;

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
