/**
 * The checksums with which the TLA+ tools detect a stale translation. Both are CRC-32: one over the
 * lines of the translation, the other over a dump of the algorithm's syntax tree, with the layout
 * and annotations of the official translator (`pcal/AST.java` and `pcal/Validator.java` in
 * tlaplus/tlaplus). Each translator therefore accepts the other's checksums.
 */

import { byCodePoint } from './actions.ts';
import { ControlFlow, exitLabelOf, firstLabelOf, initialValue } from './control-flow.ts';
import type { Snippet, SnippetToken } from './snippet.ts';
import {
  type Algorithm,
  type Block,
  containsLabel,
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
    strongLabels: [...last.strongLabels, ...main.strongLabels],
    unfairLabels: [...last.unfairLabels, ...main.unfairLabels],
    calls: [...new Set([...last.calls, ...main.calls])],
  };
  return { ...algorithm, procedures: [...procedures.slice(0, -1), annotated] };
}

const CRC_BY_BYTE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
  return crc;
});

/** CRC-32 as in zip files. It is implemented here, because the checker also runs in a browser. */
function checksum(text: string): string {
  const crc = new TextEncoder()
    .encode(text)
    .reduce((sum, byte) => (CRC_BY_BYTE[(sum ^ byte) & 0xff] as number) ^ (sum >>> 8), -1);
  return (~crc >>> 0).toString(16);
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

const lines = (...rows: readonly (Part | readonly Part[])[]): Group =>
  group('', ...rows.flatMap((line, index) => (index > 0 ? ['\n', line] : [line])).flat());

const list = (items: readonly Part[]): Group =>
  group('<<', ...items.flatMap((item, index) => (index > 0 ? [', ', '\n', item] : [item])), '>>');

function render(part: Part, indent: number): string {
  if (part === '\n') return `\n${' '.repeat(indent)}`;
  if (typeof part === 'string') return part;
  const inner = indent + part.start.length;
  return part.start + part.parts.map((next) => render(next, inner)).join('');
}

const formatNames = (names: readonly string[]) =>
  `<<${names.map((name) => `"${name}"`).join(', ')}>>`;

const formatRelation = (relation: Relation) => (relation === '=' ? '"="' : '"\\\\in"');

function formatSnippet(snippet: Snippet): string {
  let text = '<< ';
  let isFirst = true;
  for (const [index, line] of snippet.entries()) {
    if (index > 0) text += '\n';
    for (const token of line) {
      text += isFirst ? formatToken(token) : `, ${formatToken(token)}`;
      isFirst = false;
    }
  }
  return `${text} >>`;
}

function formatToken({ kind, text, column }: SnippetToken): string {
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
    const declarations = list(variables.map(formatDeclaration));
    const routines = list(procedures.map((procedure) => this.#printProcedure(procedure)));
    if (main !== undefined)
      return lines(
        '[type     |-> "uniprocess", ',
        ` name  |-> "${name}", `,
        [group(' decls  |-> ', declarations), ','],
        [group(' defs   |-> ', formatSnippet(definitions)), ','],
        [group(' prcds  |-> ', routines), ','],
        [group(' body  |-> ', this.#printBody(main)), ']'],
      );
    return lines(
      '[type    |-> "multiprocess", ',
      ` name  |-> "${name}", `,
      [group(' decls |-> ', declarations), ','],
      [group(' defs  |-> ', formatSnippet(definitions)), ','],
      [group(' prcds |-> ', routines), ','],
      [group(' procs |-> ', list(processes.map((process) => this.#printProcess(process)))), ']'],
    );
  }

  #printProcedure(procedure: Routine): Part {
    const { name, params, variables } = procedure;
    return lines(
      `[name   |-> "${name}", `,
      formatLabels(procedure),
      [group(' params |-> ', list(params.map(formatDeclaration))), ','],
      [group(' decls  |-> ', list(variables.map(formatDeclaration))), ','],
      [group(' body   |-> ', this.#printBody(procedure)), ']'],
    );
  }

  #printProcess(process: Process): Part {
    const { name, fairness, relation, id, variables } = process;
    return lines(
      `[name   |-> "${name}",`,
      ` fairness |-> "${fairness}", ${formatLabels(process)}`,
      ` eqOrIn |-> ${formatRelation(relation)},`,
      ` id     |-> ${formatSnippet(id)},`,
      [group(' decls  |-> ', list(variables.map(formatDeclaration))), ','],
      [group(' body   |-> ', this.#printBody(process)), ']'],
    );
  }

  #printBody(routine: Routine): Part {
    this.#flow.enter(routine);
    return this.#printSteps(routine.body.steps, exitLabelOf(routine));
  }

  #printSteps(steps: readonly LabelledStep[], next: string): Part {
    return list(
      steps.map(({ label, statements }, index) => {
        const nextLabel = steps[index + 1]?.label ?? next;
        const inner = group(' stmts |-> ', this.#printStepBody(statements, nextLabel, label));
        return lines(`[label |-> "${label}",`, [inner, ']']);
      }),
    );
  }

  /** The official translator dumps the tree after it has rewritten the ends of steps. */
  #printStepBody(statements: readonly Statement[], next: string, label: string): Part {
    return list(
      statements.map((statement, index) => {
        if (statement.kind === 'while') return this.#printWhile(statement, label);
        const isLast = index === statements.length - 1;
        return isLast ? this.#printLastStatement(statement, next) : this.#printStatement(statement);
      }),
    );
  }

  #printWhile({ test, blocks }: StatementOf<'while'>, label: string): Part {
    const [body] = blocks;
    const inner = this.#printStepBody(body.statements, firstLabelOf(body) ?? label, label);
    return lines(
      '[type    |-> "while", ',
      ` test    |-> ${formatSnippet(test)},`,
      [group(' labDo   |-> ', this.#printSteps(body.steps, label)), ','],
      [group(' unlabDo |-> ', inner), ']'],
    );
  }

  #printLastStatement(statement: Statement, next: string): Part {
    const { kind } = statement;
    if (kind !== 'if' && kind !== 'either' && kind !== 'with')
      return this.#printStatement(statement);
    if (kind !== 'with' && containsLabel(statement))
      return this.#printLabelledBranches(statement, next);
    const [lowered] = this.#flow.lower([statement], next).statements;
    return this.#printStatement(lowered ?? statement);
  }

  #printLabelledBranches(statement: StatementOf<'if'> | StatementOf<'either'>, next: string): Part {
    const printUnlabelled = (block: Block) =>
      block.statements.length === 0
        ? list([])
        : this.#printStatements(
            this.#flow.lowerWithJump(block.statements, firstLabelOf(block) ?? next).statements,
          );
    const printLabelled = (block: Block) => this.#printSteps(block.steps, next);
    if (statement.kind === 'if') {
      const [whenTrue, whenFalse] = statement.blocks;
      return lines(
        '[type      |-> "labelIf",',
        ` test      |-> ${formatSnippet(statement.test)},`,
        [group(' unlabThen |-> ', printUnlabelled(whenTrue)), ','],
        [group(' labThen   |-> ', printLabelled(whenTrue)), ','],
        [group(' unlabElse |-> ', printUnlabelled(whenFalse)), ','],
        [group(' labElse   |-> ', printLabelled(whenFalse)), ']'],
        '',
      );
    }
    const clauses = statement.blocks.map((block) =>
      lines(
        [group('[unlabOr |-> ', printUnlabelled(block)), ','],
        [group(' labOr   |-> ', printLabelled(block)), ']'],
        '',
      ),
    );
    return lines('[type    |-> "labelEither",', [group(' clauses |-> ', list(clauses)), ']'], '');
  }

  #printStatements(statements: readonly Statement[]): Part {
    return list(statements.map((statement) => this.#printStatement(statement)));
  }

  #printStatement(statement: Statement): Part {
    switch (statement.kind) {
      case 'assign': {
        const sorted = [...statement.assignments].sort((a, b) => byCodePoint(a.name, b.name));
        return lines('[type |-> "assignment",', [
          group(' ass  |-> ', list(sorted.map(formatAssignment))),
          ']',
        ]);
      }
      case 'if': {
        const [whenTrue, whenFalse] = statement.blocks;
        return lines(
          '[type    |-> "if", ',
          ` test    |-> ${formatSnippet(statement.test)},`,
          [group(' then |-> ', this.#printStatements(whenTrue.statements)), ','],
          [group(' else |-> ', this.#printStatements(whenFalse.statements)), ']'],
        );
      }
      case 'either': {
        const branches = statement.blocks.flatMap(({ statements }, index) => [
          ...(index > 0 ? [', ', '\n'] : []),
          this.#printStatements(statements),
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
          ` exp    |-> ${formatSnippet(statement.value)},`,
          [group(' do     |-> ', this.#printStatements(statement.blocks[0].statements)), ']'],
        );
      case 'await':
        return lines('[type |-> "when", ', ` exp |-> ${formatSnippet(statement.value)}]`);
      case 'print':
      case 'assert':
        return lines(
          `[type |-> "${statement.kind}", `,
          ` exp |-> ${formatSnippet(statement.value)}]`,
        );
      case 'return':
        return `[type |-> "return", from |-> "${this.#flow.routineName}"]`;
      case 'goto':
        return `[type |-> "goto",  to |-> "${statement.to}"]`;
      case 'call':
        return this.#printCall(statement);
      default:
        return `[type |-> "${statement.kind}"]`;
    }
  }

  #printCall({ name, args, followedBy }: StatementOf<'call'>): Part {
    const values = list(args.map(formatSnippet));
    const callee = ` to       |-> "${name}",`;
    if (followedBy === 'next')
      return lines('[type     |-> "call",', ' returnTo |-> "",', callee, [
        group(' args     |-> ', values),
        ']',
      ]);
    const [type, origin] =
      followedBy === 'return'
        ? ['callReturn', ` from     |-> "${this.#flow.routineName}",`]
        : ['callGoto', ` after    |-> "${followedBy.to}",`];
    return lines(
      `[type     |-> "${type}",`,
      origin,
      callee,
      group('args     |-> ', values, ']', '\n'),
    );
  }
}

const formatLabels = ({ unfairLabels, strongLabels, calls }: Routine) =>
  `minusLabels |-> ${formatNames(unfairLabels)}, plusLabels |->${formatNames(strongLabels)}, proceduresCalled |->${formatNames(calls)},`;

const formatDeclaration = (variable: VariableDeclaration) =>
  `[var |-> "${variable.name}", eqOrIn |-> ${formatRelation(variable.relation)}, val |-> ${formatSnippet(initialValue(variable))}]`;

const formatAssignment = ({ name, subscript, value }: PlusCalAssignment) =>
  lines(
    `[lhs |-> [var |-> "${name}", sub |-> ${formatSnippet(subscript)}],`,
    ` rhs |-> ${formatSnippet(value)}]`,
  );
