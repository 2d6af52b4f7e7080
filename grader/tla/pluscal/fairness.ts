/** Generates the fairness conjunct of `Spec` for a process and the procedures that it calls. */

import { indent } from './actions.ts';
import { join, textOf } from './snippet.ts';
import type { Process, Routine } from './tree.ts';

/** Fairness of a routine, and strong fairness of its steps with a `+`. */
interface FairnessFormula {
  readonly all: string;
  readonly strong: string | undefined;
}

/** Returns the lines of the conjunct, laid out to begin at `column`. */
export function fairnessConjunct(
  process: Process,
  procedures: readonly Routine[],
  column: number,
  lineWidth: number,
): string[] {
  const { id, relation, fairness, name, calls } = process;
  const isProcessSet = relation === '\\in';
  const idLines = textOf(id);
  const isLong = !isProcessSet && idLines.length > 1;
  const self = isProcessSet || isLong ? 'self' : (idLines[0] ?? '');
  const kind = fairness === 'sf' ? 'SF' : 'WF';
  const formulaOf = (
    { minus, plus }: Routine,
    action: string,
    argument: string,
  ): FairnessFormula => {
    const labels = minus.map((label) => `"${label}"`);
    const where = labels.length === 1 ? `# ${labels[0]}` : `\\notin {${labels.join(', ')}}`;
    const except = labels.length === 0 ? '' : `(pc[${self}] ${where}) /\\ `;
    const steps = plus.map((label) => `SF_vars(${label}${argument})`);
    return {
      all: `${kind}_vars(${except}${action}${argument})`,
      strong: kind === 'SF' || steps.length === 0 ? undefined : steps.join(' /\\ '),
    };
  };
  const called = procedures.filter((procedure) => calls.includes(procedure.name));
  called.sort((a, b) => calls.indexOf(a.name) - calls.indexOf(b.name));
  const formulas = [
    formulaOf(process, name, isProcessSet ? '(self)' : ''),
    ...called.map((procedure) => formulaOf(procedure, procedure.name, `(${self})`)),
  ];
  const prefix = isProcessSet
    ? join('\\A self \\in ', id, ' : ')
    : isLong
      ? [...join('LET self == ', id), 'IN ']
      : [];
  return layOut(prefix, formulas, column, lineWidth);
}

const formatOnOneLine = ({ all, strong }: FairnessFormula) =>
  strong === undefined ? all : `${all} /\\ ${strong}`;

/** Breaks lines like the official translator, which does not count everything that it writes. */
function layOut(
  prefix: readonly string[],
  formulas: readonly FairnessFormula[],
  column: number,
  lineWidth: number,
): string[] {
  const last = prefix.at(-1) ?? '';
  const [own, ...called] = formulas;
  const counted =
    (prefix.length > 1 ? last.length : 0) +
    (own === undefined ? 0 : own.all.length + (own.strong?.length ?? 0)) +
    called.reduce((sum, formulaOf) => sum + formatOnOneLine(formulaOf).length, 0);
  const width = Math.max(counted, ...prefix.slice(0, -1).map(({ length }) => length));
  const isPlain = own?.strong === undefined && called.length === 0;
  const start = prefix.join(`\n${indent(column)}`);
  if (isPlain || column + width <= lineWidth)
    return `${start}${formulas.map(formatOnOneLine).join(' /\\ ')}`.split('\n');

  const inner = column + last.length;
  const margin = indent(inner);
  let text = start;
  for (const [index, formulaOf] of formulas.entries()) {
    const line = formatOnOneLine(formulaOf);
    const fits = inner + line.length + 3 <= lineWidth;
    const isOne = fits || formulaOf.strong === undefined;
    if (index > 0) text += margin;
    text += isOne ? `/\\ ${line}` : `/\\ ${formulaOf.all}\n${margin}/\\ ${formulaOf.strong}`;
    // After a procedure that does not fit, the next one continues on the same line. The meaning is
    // the same.
    if (fits || index === 0) text += '\n';
  }
  return text.trimEnd().split('\n');
}
