/**
 * The checksums with which the TLA+ tools detect a stale translation. Both are CRC-32: one over the
 * lines of the translation, the other over a dump of the algorithm's syntax tree, with the layout
 * and annotations of the official translator (`pcal/AST.java` and `pcal/Validator.java` in
 * tlaplus/tlaplus). Each translator therefore accepts the other's checksums.
 */

import { byCodePoint } from './actions.ts';
import { ControlFlow, endOf, initialValue, startOf } from './control-flow.ts';
import type { Snippet, SourceWord } from './snippet.ts';
import {
  type Algorithm,
  type Block,
  hasSteps,
  type LabelledStep,
  type PlusCalAssignment,
  type Process,
  processesOf,
  type Relation,
  type Routine,
  type Statement,
  type StatementOf,
  type VariableDeclaration,
} from './tree.ts';

/**
 * In a uniprocess algorithm, the official translator attributes the body's fairness labels and
 * calls to the last procedure.
 */
export function withTranslatorQuirks(algorithm: Algorithm): Algorithm {
  const { procedures, threads } = algorithm;
  const last = procedures.at(-1);
  const [main] = threads;
  if (last === undefined || main?.kind !== 'main') return algorithm;
  const annotated: Routine = {
    ...last,
    plus: [...last.plus, ...main.plus],
    minus: [...last.minus, ...main.minus],
    calls: [...new Set([...last.calls, ...main.calls])],
  };
  return { ...algorithm, procedures: [...procedures.slice(0, -1), annotated] };
}

/** CRC-32 as in zip files. It is implemented here, because the checker also runs in a browser. */
function checksum(text: string): string {
  let sum = 0xffffffff;
  for (const byte of new TextEncoder().encode(text)) {
    sum ^= byte;
    for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
  }
  return (~sum >>> 0).toString(16);
}

export const translationChecksum = (lines: readonly string[]) => checksum(lines.join(''));

/** @param algorithm the algorithm after renaming */
export function algorithmChecksum(algorithm: Algorithm, usesPc: boolean): string {
  if (algorithm.isFair) return checksum('fair');
  return checksum(render(new AstPrinter(algorithm, usesPc).print(), 0));
}

/** Lines in `parts` are indented by the width of `start`. */
interface Group {
  readonly start: string;
  readonly parts: readonly Part[];
}

/** A `\n` by itself is followed by the indentation. */
type Part = string | Group;

const group = (start: string, ...parts: readonly Part[]): Group => ({ start, parts });

const lines = (...all: readonly (Part | readonly Part[])[]): Group =>
  group('', ...all.flatMap((line, index) => (index > 0 ? ['\n', line] : [line])).flat());

const list = (items: readonly Part[]): Group =>
  group('<<', ...items.flatMap((item, index) => (index > 0 ? [', ', '\n', item] : [item])), '>>');

function render(part: Part, indent: number): string {
  if (part === '\n') return `\n${' '.repeat(indent)}`;
  if (typeof part === 'string') return part;
  const inner = indent + part.start.length;
  return part.start + part.parts.map((next) => render(next, inner)).join('');
}

const quoted = (names: readonly string[]) => `<<${names.map((name) => `"${name}"`).join(', ')}>>`;

const formatRelation = (relation: Relation) => (relation === '=' ? '"="' : '"\\\\in"');

function formatWords(snippet: Snippet): string {
  let text = '<< ';
  let isFirst = true;
  for (const [index, line] of snippet.entries()) {
    if (index > 0) text += '\n';
    for (const word of line) {
      text += isFirst ? formatWord(word) : `, ${formatWord(word)}`;
      isFirst = false;
    }
  }
  return `${text} >>`;
}

function formatWord({ kind, text, column }: SourceWord): string {
  if (kind === 'string') return `"\\"", "${text.slice(1, -1)}", "\\""`;
  if (text === '\\/') return `"(col${column}) \\\\/"`;
  if (text === '/\\') return `"(col${column}) /\\\\"`;
  return text.startsWith('\\') ? `"\\${text}"` : `"${text}"`;
}

class AstPrinter {
  readonly #algorithm: Algorithm;
  readonly #flow: ControlFlow;

  constructor(algorithm: Algorithm, usesPc: boolean) {
    this.#algorithm = algorithm;
    this.#flow = new ControlFlow(algorithm.procedures, usesPc);
  }

  print(): Part {
    const { name, variables, definitions, procedures, threads } = this.#algorithm;
    const processes = processesOf(this.#algorithm);
    const main = processes.length === 0 ? threads[0] : undefined;
    const declarations = list(variables.map(declaration));
    const routines = list(procedures.map((procedure) => this.#procedure(procedure)));
    if (main !== undefined)
      return lines(
        '[type     |-> "uniprocess", ',
        ` name  |-> "${name}", `,
        [group(' decls  |-> ', declarations), ','],
        [group(' defs   |-> ', formatWords(definitions)), ','],
        [group(' prcds  |-> ', routines), ','],
        [group(' body  |-> ', this.#steps(main)), ']'],
      );
    return lines(
      '[type    |-> "multiprocess", ',
      ` name  |-> "${name}", `,
      [group(' decls |-> ', declarations), ','],
      [group(' defs  |-> ', formatWords(definitions)), ','],
      [group(' prcds |-> ', routines), ','],
      [group(' procs |-> ', list(processes.map((process) => this.#process(process)))), ']'],
    );
  }

  #procedure(procedure: Routine): Part {
    const { name, params, variables } = procedure;
    return lines(
      `[name   |-> "${name}", `,
      labels(procedure),
      [group(' params |-> ', list(params.map(declaration))), ','],
      [group(' decls  |-> ', list(variables.map(declaration))), ','],
      [group(' body   |-> ', this.#steps(procedure)), ']'],
    );
  }

  #process(process: Process): Part {
    const { name, fairness, relation, id, variables } = process;
    return lines(
      `[name   |-> "${name}",`,
      ` fairness |-> "${fairness}", ${labels(process)}`,
      ` eqOrIn |-> ${formatRelation(relation)},`,
      ` id     |-> ${formatWords(id)},`,
      [group(' decls  |-> ', list(variables.map(declaration))), ','],
      [group(' body   |-> ', this.#steps(process)), ']'],
    );
  }

  #steps(routine: Routine): Part {
    this.#flow.enter(routine);
    return this.#sequence(routine.body.steps, endOf(routine));
  }

  #sequence(steps: readonly LabelledStep[], next: string): Part {
    return list(
      steps.map(({ label, statements }, index) => {
        const after = steps[index + 1]?.label ?? next;
        const inner = group(' stmts |-> ', this.#statements(statements, after, label));
        return lines(`[label |-> "${label}",`, [inner, ']']);
      }),
    );
  }

  /** The official translator dumps the tree after it has rewritten the ends of steps. */
  #statements(statements: readonly Statement[], next: string, label: string): Part {
    return list(
      statements.map((statement, index) => {
        if (statement.kind === 'while') return this.#loop(statement, label);
        const isLast = index === statements.length - 1;
        return isLast ? this.#last(statement, next) : this.#plain(statement);
      }),
    );
  }

  #loop({ test, blocks }: StatementOf<'while'>, label: string): Part {
    const [body] = blocks;
    const inner = this.#statements(body.statements, startOf(body) ?? label, label);
    return lines(
      '[type    |-> "while", ',
      ` test    |-> ${formatWords(test)},`,
      [group(' labDo   |-> ', this.#sequence(body.steps, label)), ','],
      [group(' unlabDo |-> ', inner), ']'],
    );
  }

  #last(statement: Statement, next: string): Part {
    const { kind } = statement;
    if (kind !== 'if' && kind !== 'either' && kind !== 'with') return this.#plain(statement);
    if (kind !== 'with' && hasSteps(statement)) return this.#branchesWithLabels(statement, next);
    const [ended] = this.#flow.ending([statement], next).statements;
    return this.#plain(ended ?? statement);
  }

  #branchesWithLabels(statement: StatementOf<'if'> | StatementOf<'either'>, next: string): Part {
    const before = (block: Block) =>
      block.statements.length === 0
        ? list([])
        : this.#all(this.#flow.closed(block.statements, startOf(block) ?? next).statements);
    const after = (block: Block) => this.#sequence(block.steps, next);
    if (statement.kind === 'if') {
      const [whenTrue, whenFalse] = statement.blocks;
      return lines(
        '[type      |-> "labelIf",',
        ` test      |-> ${formatWords(statement.test)},`,
        [group(' unlabThen |-> ', before(whenTrue)), ','],
        [group(' labThen   |-> ', after(whenTrue)), ','],
        [group(' unlabElse |-> ', before(whenFalse)), ','],
        [group(' labElse   |-> ', after(whenFalse)), ']'],
        '',
      );
    }
    const clauses = statement.blocks.map((block) =>
      lines(
        [group('[unlabOr |-> ', before(block)), ','],
        [group(' labOr   |-> ', after(block)), ']'],
        '',
      ),
    );
    return lines('[type    |-> "labelEither",', [group(' clauses |-> ', list(clauses)), ']'], '');
  }

  #all(statements: readonly Statement[]): Part {
    return list(statements.map((statement) => this.#plain(statement)));
  }

  #plain(statement: Statement): Part {
    switch (statement.kind) {
      case 'assign': {
        const sorted = [...statement.assignments].sort((a, b) => byCodePoint(a.name, b.name));
        return lines('[type |-> "assignment",', [
          group(' ass  |-> ', list(sorted.map(assignment))),
          ']',
        ]);
      }
      case 'if': {
        const [whenTrue, whenFalse] = statement.blocks;
        return lines(
          '[type    |-> "if", ',
          ` test    |-> ${formatWords(statement.test)},`,
          [group(' then |-> ', this.#all(whenTrue.statements)), ','],
          [group(' else |-> ', this.#all(whenFalse.statements)), ']'],
        );
      }
      case 'either': {
        const branches = statement.blocks.flatMap(({ statements }, index) => [
          ...(index > 0 ? [', ', '\n'] : []),
          this.#all(statements),
        ]);
        return lines('[type |-> "either", ', [
          group(' ors  |-> ', group('<< ', ...branches, ' >>')),
          ']',
        ]);
      }
      case 'with':
        return lines(
          '[type   |-> "with", ',
          ` var    |-> "${statement.name}",`,
          ` eqOrIn |-> ${formatRelation(statement.relation)},`,
          ` exp    |-> ${formatWords(statement.value)},`,
          [group(' do     |-> ', this.#all(statement.blocks[0].statements)), ']'],
        );
      case 'await':
        return lines('[type |-> "when", ', ` exp |-> ${formatWords(statement.value)}]`);
      case 'print':
      case 'assert':
        return lines(
          `[type |-> "${statement.kind}", `,
          ` exp |-> ${formatWords(statement.value)}]`,
        );
      case 'return':
        return `[type |-> "return", from |-> "${this.#flow.routineName}"]`;
      case 'goto':
        return `[type |-> "goto",  to |-> "${statement.to}"]`;
      case 'call':
        return this.#call(statement);
      default:
        return `[type |-> "${statement.kind}"]`;
    }
  }

  #call({ name, args, after }: StatementOf<'call'>): Part {
    const values = list(args.map(formatWords));
    const callee = ` to       |-> "${name}",`;
    if (after === 'next')
      return lines('[type     |-> "call",', ' returnTo |-> "",', callee, [
        group(' args     |-> ', values),
        ']',
      ]);
    const [type, origin] =
      after === 'return'
        ? ['callReturn', ` from     |-> "${this.#flow.routineName}",`]
        : ['callGoto', ` after    |-> "${after.to}",`];
    return lines(
      `[type     |-> "${type}",`,
      origin,
      callee,
      group('args     |-> ', values, ']', '\n'),
    );
  }
}

const labels = ({ minus, plus, calls }: Routine) =>
  `minusLabels |-> ${quoted(minus)}, plusLabels |->${quoted(plus)}, proceduresCalled |->${quoted(calls)},`;

const declaration = (declared: VariableDeclaration) =>
  `[var |-> "${declared.name}", eqOrIn |-> ${formatRelation(declared.relation)}, val |-> ${formatWords(initialValue(declared))}]`;

const assignment = ({ name, part, value }: PlusCalAssignment) =>
  lines(
    `[lhs |-> [var |-> "${name}", sub |-> ${formatWords(part)}],`,
    ` rhs |-> ${formatWords(value)}]`,
  );
