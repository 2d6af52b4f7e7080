/** Generates the fairness conjunct of `Spec` for a process and the procedures that it calls. */

import { indent } from './actions.ts';
import { join, textOf } from './snippet.ts';
import type { Process, Routine } from './tree.ts';

/** Fairness of a routine, and strong fairness of its steps with a `+`. */
interface FairnessFormula {
  readonly routineFairness: string;
  readonly labelFairness: string | undefined;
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
  const isMultilineId = !isProcessSet && idLines.length > 1;
  const self = isProcessSet || isMultilineId ? 'self' : (idLines[0] ?? '');
  const kind = fairness === 'sf' ? 'SF' : 'WF';
  const formulaOf = (
    { unfairLabels, strongLabels }: Routine,
    action: string,
    argument: string,
  ): FairnessFormula => {
    const labels = unfairLabels.map((label) => `"${label}"`);
    const pcTest = labels.length === 1 ? `# ${labels[0]}` : `\\notin {${labels.join(', ')}}`;
    const exclusionGuard = labels.length === 0 ? '' : `(pc[${self}] ${pcTest}) /\\ `;
    const steps = strongLabels.map((label) => `SF_vars(${label}${argument})`);
    return {
      routineFairness: `${kind}_vars(${exclusionGuard}${action}${argument})`,
      labelFairness: kind === 'SF' || steps.length === 0 ? undefined : steps.join(' /\\ '),
    };
  };
  const callees = procedures.filter((procedure) => calls.includes(procedure.name));
  callees.sort((a, b) => calls.indexOf(a.name) - calls.indexOf(b.name));
  const formulas = [
    formulaOf(process, name, isProcessSet ? '(self)' : ''),
    ...callees.map((procedure) => formulaOf(procedure, procedure.name, `(${self})`)),
  ];
  const prefix = isProcessSet
    ? join('\\A self \\in ', id, ' : ')
    : isMultilineId
      ? [...join('LET self == ', id), 'IN ']
      : [];
  return layOut(prefix, formulas, column, lineWidth);
}

const formatOnOneLine = ({ routineFairness, labelFairness }: FairnessFormula) =>
  labelFairness === undefined ? routineFairness : `${routineFairness} /\\ ${labelFairness}`;

/** Breaks lines like the official translator, which underestimates their width. */
function layOut(
  prefix: readonly string[],
  formulas: readonly FairnessFormula[],
  column: number,
  lineWidth: number,
): string[] {
  const lastPrefixLine = prefix.at(-1) ?? '';
  const [processFormula, ...procedureFormulas] = formulas;
  const estimatedWidth =
    (prefix.length > 1 ? lastPrefixLine.length : 0) +
    (processFormula === undefined
      ? 0
      : processFormula.routineFairness.length + (processFormula.labelFairness?.length ?? 0)) +
    procedureFormulas.reduce((sum, formula) => sum + formatOnOneLine(formula).length, 0);
  const width = Math.max(estimatedWidth, ...prefix.slice(0, -1).map(({ length }) => length));
  const isSingleFormula =
    processFormula?.labelFairness === undefined && procedureFormulas.length === 0;
  const start = prefix.join(`\n${indent(column)}`);
  if (isSingleFormula || column + width <= lineWidth)
    return `${start}${formulas.map(formatOnOneLine).join(' /\\ ')}`.split('\n');

  const bulletColumn = column + lastPrefixLine.length;
  const margin = indent(bulletColumn);
  let text = start;
  for (const [index, formula] of formulas.entries()) {
    const line = formatOnOneLine(formula);
    const fits = bulletColumn + line.length + 3 <= lineWidth;
    const isOneLine = fits || formula.labelFairness === undefined;
    if (index > 0) text += margin;
    text += isOneLine
      ? `/\\ ${line}`
      : `/\\ ${formula.routineFairness}\n${margin}/\\ ${formula.labelFairness}`;
    // After a procedure that does not fit, the next one continues on the same line. The meaning is
    // the same.
    if (fits || index === 0) text += '\n';
  }
  return text.trimEnd().split('\n');
}
