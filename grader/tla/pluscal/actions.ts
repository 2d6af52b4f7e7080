/** Writes actions as TLA+, in the official translator's layout. */
import { TlaError } from '../errors.ts';
import {
  concat,
  generateSnippet,
  join,
  namesIn,
  type Snippet,
  substitute,
  textOf,
} from './snippet.ts';
import type { Block, LabelledStep, PlusCalAssignment, Statement, StatementOf } from './tree.ts';

export interface TranslationContext {
  /** All variables of the translation, in their order. */
  readonly variables: readonly string[];
  /** The process-local variables, which become functions of the process id. */
  readonly localVariables: ReadonlySet<string>;
  readonly lineWidth: number;
  /** The id of the current process; undefined in a uniprocess algorithm. */
  readonly self: Snippet | undefined;
}

const SHORT_NAME_LENGTH_MAX = 5;

export const indent = (width: number) => ' '.repeat(width);

/** Wraps a list of names to `width`. Each line but the last ends with a comma. */
function wrapNames(names: readonly string[], width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const [index, name] of names.entries()) {
    if (index > 0) line += ', ';
    if (line.length + name.length > width) {
      if (line !== '') lines.push(line);
      line = '';
    }
    line += name;
  }
  return [...lines, line];
}

/** Whether an expression needs parentheses after `x' =`, because of a loosely binding operator. */
export function needsParentheses(snippet: Snippet): boolean {
  const [line = ''] = textOf(snippet);
  let depth = 0;
  for (const { 0: token } of `${line} `.matchAll(TOKEN)) {
    if (/^(?:<<|[([{])$/.test(token)) depth++;
    else if (/^(?:>>|[)\]}])$/.test(token)) {
      if (depth === 0) return true;
      depth--;
    } else if (depth === 0 && LOW_PRECEDENCE_OPERATOR.test(token)) return true;
  }
  return false;
}

const TOKEN = /"(?:\\.|[^"\\])*"|<<|>>|\|-|-\||\/\\|\\[ oX]|./g;
const LOW_PRECEDENCE_OPERATOR = /^(?:[=#<>\\]|\|-|-\||\/\\)$/;

/**
 * Primes the variables that the step has assigned, and subscripts process-local ones with `self`.
 */
export function withPrimesAndSelf(
  snippet: Snippet,
  changed: ReadonlySet<string>,
  localVariables: ReadonlySet<string>,
  self: Snippet | undefined,
): Snippet {
  const replacements = new Map<string, Snippet>();
  for (const { text, kind } of namesIn(snippet)) {
    if (replacements.has(text)) continue;
    const isPrimed = kind === 'name' && changed.has(text);
    const isLocal = self !== undefined && (kind === 'builtin' || localVariables.has(text));
    if (!isPrimed && !isLocal) continue;
    const name = generateSnippet(isPrimed ? `${text}'` : text);
    replacements.set(text, isLocal ? concat(name, toSubscript(self)) : name);
  }
  return replacements.size === 0
    ? snippet
    : substitute(snippet, replacements, { parentheses: false });
}

function toSubscript(self: Snippet): Snippet {
  return concat(concat(generateSnippet('['), self), generateSnippet(']'));
}

export class ActionWriter {
  readonly #context: TranslationContext;

  constructor(context: TranslationContext) {
    this.#context = context;
  }

  /** The definition of an action, followed by a blank line. */
  writeAction(head: string, { statements }: LabelledStep): string[] {
    const start = `${head} == `;
    const changed = new Set<string>();
    const lines = this.#writeConjunction(statements, changed, `${start}/\\ `);
    const unchanged = this.#unchangedVariables(changed);
    if (unchanged.length > 0)
      return [...lines, ...this.#writeUnchanged(unchanged, `${indent(start.length)}/\\ `), ''];
    if (statements.length > 1) return [...lines, ''];
    // A list of one needs no bullet.
    const [first = '', ...rest] = lines;
    return [
      start + first.slice(start.length + 3),
      ...rest.map((line) => (line.length > 3 ? line.slice(3) : line)),
      '',
    ];
  }

  #writeConjunction(
    statements: readonly Statement[],
    changed: Set<string>,
    first: string,
  ): string[] {
    const next = `${indent(first.length - 3)}/\\ `;
    return statements.flatMap((statement, index) =>
      this.#writeStatement(statement, changed, index === 0 ? first : next),
    );
  }

  /** The variables that are not in `changed`; with `others`, only those that are in `others`. */
  #unchangedVariables(changed: ReadonlySet<string>, others?: ReadonlySet<string>): string[] {
    const { variables } = this.#context;
    return variables.filter((name) => !changed.has(name) && (others?.has(name) ?? true));
  }

  #writeUnchanged(names: readonly string[], prefix: string): string[] {
    const [firstName, second] = names;
    if (firstName === undefined) return [];
    if (second === undefined)
      return [
        prefix +
          (firstName.length > SHORT_NAME_LENGTH_MAX
            ? `UNCHANGED ${firstName}`
            : `${firstName}' = ${firstName}`),
      ];
    const start = `${prefix}UNCHANGED << `;
    const lines = wrapNames(names, this.#context.lineWidth - start.length);
    return lines.map(
      (line, index) =>
        (index === 0 ? start : indent(start.length)) +
        line +
        (index === lines.length - 1 ? ' >>' : ''),
    );
  }

  #withPrimesAndSelf(snippet: Snippet, changed: ReadonlySet<string>): Snippet {
    return withPrimesAndSelf(snippet, changed, this.#context.localVariables, this.#context.self);
  }

  #writeStatement(statement: Statement, changed: Set<string>, prefix: string): string[] {
    switch (statement.kind) {
      case 'assign':
        return this.#writeAssignment(statement, changed, prefix);
      case 'if':
        return this.#writeIf(statement, changed, prefix);
      case 'either':
        return this.#writeEither(statement, changed, prefix);
      case 'with':
        return this.#writeWith(statement, changed, prefix);
      case 'await':
        return join(prefix, this.#withPrimesAndSelf(statement.value, changed));
      case 'print':
        return join(`${prefix}PrintT(`, this.#withPrimesAndSelf(statement.value, changed), ')');
      case 'assert':
        return this.#writeAssert(statement, changed, prefix);
      case 'skip':
        return [`${prefix}TRUE`];
      default:
        throw new Error(`${statement.kind} has no translation of its own`);
    }
  }

  #writeAssert(
    { at, macro, value }: StatementOf<'await' | 'print' | 'assert'>,
    changed: ReadonlySet<string>,
    prefix: string,
  ): string[] {
    const start = `${prefix}Assert(`;
    const caller =
      macro === undefined ? '' : ` of macro called at line ${macro.line}, column ${macro.indent}`;
    const message = `"Failure of assertion at line ${at.line}, column ${at.indent}${caller}.")`;
    const lines = join(start, this.#withPrimesAndSelf(value, changed), ', ');
    if ((lines.at(-1) ?? '').length + message.length >= this.#context.lineWidth)
      return [...lines, indent(start.length) + message];
    return [...lines.slice(0, -1), `${lines.at(-1)}${message}`];
  }

  // --- assignments

  #writeAssignment(
    { at, assignments }: StatementOf<'assign'>,
    changed: Set<string>,
    prefix: string,
  ) {
    const partsByName = Map.groupBy(assignments, ({ name }) => name);
    const names = [...partsByName.keys()].sort(byCodePoint);
    const bullet = names.length > 1 ? '/\\ ' : '';
    const lines = names.flatMap((name, index) => {
      const parts = partsByName.get(name) ?? [];
      if (!this.#context.variables.includes(name))
        throw new TlaError('meaning', `${name} is no variable of this algorithm`, at);
      if (changed.has(name))
        throw new TlaError(
          'meaning',
          `${name} is assigned to twice in one step: put a label in between`,
          at,
        );
      if (parts.length > 1 && parts.some(({ subscript }) => subscript.length === 0))
        throw new TlaError(
          'meaning',
          `this assigns to ${name} twice at once: with || assign to its parts, as in ${name}[1] := …`,
          at,
        );
      const start = index === 0 ? prefix : indent(prefix.length);
      return this.#writeUpdate(name, parts, start + bullet, changed);
    });
    for (const name of names) changed.add(name);
    return lines;
  }

  #writeUpdate(
    name: string,
    parts: readonly PlusCalAssignment[],
    start: string,
    changed: ReadonlySet<string>,
  ): string[] {
    const { localVariables, self } = this.#context;
    const isLocal =
      self !== undefined && (localVariables.has(name) || name === 'pc' || name === 'stack');
    const [firstAssignment] = parts;
    if (!isLocal && parts.length === 1 && firstAssignment?.subscript.length === 0) {
      const value = this.#withPrimesAndSelf(firstAssignment.value, changed);
      const [open, close] = needsParentheses(value) ? ['(', ')'] : ['', ''];
      return join(`${start}${name}' = ${open}`, value, close);
    }
    const head = `${start}${name}' = [${name} EXCEPT `;
    return parts.flatMap(({ subscript, value }, index) =>
      join(
        `${index === 0 ? head : indent(head.length)}!`,
        ...(isLocal ? ['[', self, ']'] : []),
        this.#withPrimesAndSelf(subscript, changed),
        ' = ',
        this.#withPrimesAndSelf(value, changed),
        index === parts.length - 1 ? ']' : ',',
      ),
    );
  }

  // --- blocks

  #writeIf({ test, blocks }: StatementOf<'if'>, changed: Set<string>, prefix: string): string[] {
    const [whenTrue, whenFalse] = blocks;
    const [changedThen, changedElse] = [new Set(changed), new Set(changed)];
    const margin = indent(prefix.length + 3);
    const bullet = `${margin}     /\\ `;
    const first = join(`${prefix}IF `, this.#withPrimesAndSelf(test, changed));
    const thenLines = this.#writeConjunction(
      whenTrue.statements,
      changedThen,
      `${margin}THEN /\\ `,
    );
    const elseLines =
      whenFalse.statements.length === 0
        ? [`${margin}ELSE /\\ TRUE`]
        : this.#writeConjunction(whenFalse.statements, changedElse, `${margin}ELSE /\\ `);
    merge(changed, changedThen, changedElse);
    return [
      ...first,
      ...thenLines,
      ...this.#writeUnchanged(this.#unchangedVariables(changedThen, changedElse), bullet),
      ...elseLines,
      ...this.#writeUnchanged(this.#unchangedVariables(changedElse, changedThen), bullet),
    ];
  }

  #writeEither({ blocks }: StatementOf<'either'>, changed: Set<string>, prefix: string): string[] {
    const branches = blocks.map((block: Block, index) => {
      const changedInBranch = new Set(changed);
      const start = index === 0 ? prefix : indent(prefix.length);
      return {
        changedInBranch,
        lines: this.#writeConjunction(block.statements, changedInBranch, `${start}\\/ /\\ `),
      };
    });
    merge(changed, ...branches.map(({ changedInBranch }) => changedInBranch));
    const bullet = `${indent(prefix.length + 3)}/\\ `;
    return branches.flatMap(({ changedInBranch, lines }) => {
      const names = this.#unchangedVariables(changedInBranch, changed);
      const unchangedLines =
        names.length > 1
          ? [`${bullet}UNCHANGED <<${names.join(', ')}>>`]
          : this.#writeUnchanged(names, bullet);
      return [...lines, ...unchangedLines];
    });
  }

  #writeWith(
    { name, relation, value, blocks }: StatementOf<'with'>,
    changed: Set<string>,
    prefix: string,
  ): string[] {
    const [{ statements }] = blocks;
    const set = this.#withPrimesAndSelf(value, changed);
    const first =
      relation === '='
        ? join(`${prefix}LET ${name} == `, set, ' IN')
        : join(`${prefix}\\E ${name} \\in `, set, ':');
    const bullet = statements.length > 1 ? '/\\ ' : '';
    return [
      ...first,
      ...this.#writeConjunction(statements, changed, indent(prefix.length + 2) + bullet),
    ];
  }
}

/** Compares by code point, as the TLA+ tools sort. */
export const byCodePoint = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0);

function merge(changed: Set<string>, ...others: readonly ReadonlySet<string>[]): void {
  for (const other of others) for (const name of other) changed.add(name);
}
