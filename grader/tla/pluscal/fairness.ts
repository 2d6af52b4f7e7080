/** Writes what `Spec` assumes of a process: that it, and the procedures it calls, go on when they can. */
import { join, textOf } from './piece.ts';
import type { Process, Routine } from './tree.ts';
import { indent } from './write.ts';

/** Fairness of a routine, and strong fairness of its steps with a `+`. */
interface Demand {
  readonly all: string;
  readonly strong: string | undefined;
}

/** A conjunct of `Spec`, whose text begins in this column. */
export function fairnessConjunct(
  process: Process,
  procedures: readonly Routine[],
  column: number,
  lineWidth: number,
): string[] {
  const { id, relation, fairness, name, calls } = process;
  const isGroup = relation === '\\in';
  const idLines = textOf(id);
  const isLong = !isGroup && idLines.length > 1;
  const self = isGroup || isLong ? 'self' : (idLines[0] ?? '');
  const kind = fairness === 'sf' ? 'SF' : 'WF';
  const demand = ({ minus, plus }: Routine, action: string, argument: string): Demand => {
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
  const demands = [
    demand(process, name, isGroup ? '(self)' : ''),
    ...called.map((procedure) => demand(procedure, procedure.name, `(${self})`)),
  ];
  const prefix = isGroup
    ? join('\\A self \\in ', id, ' : ')
    : isLong
      ? [...join('LET self == ', id), 'IN ']
      : [];
  return laidOut(prefix, demands, column, lineWidth);
}

const oneLine = ({ all, strong }: Demand) => (strong === undefined ? all : `${all} /\\ ${strong}`);

/** Line breaks are those of the TLA+ tools, which do not count all that they write. */
function laidOut(
  prefix: readonly string[],
  demands: readonly Demand[],
  column: number,
  lineWidth: number,
): string[] {
  const last = prefix.at(-1) ?? '';
  const [own, ...called] = demands;
  const counted =
    (prefix.length > 1 ? last.length : 0) +
    (own === undefined ? 0 : own.all.length + (own.strong?.length ?? 0)) +
    called.reduce((sum, demand) => sum + oneLine(demand).length, 0);
  const width = Math.max(counted, ...prefix.slice(0, -1).map(({ length }) => length));
  const isPlain = own?.strong === undefined && called.length === 0;
  const start = prefix.join(`\n${indent(column)}`);
  if (isPlain || column + width <= lineWidth)
    return `${start}${demands.map(oneLine).join(' /\\ ')}`.split('\n');

  const inner = column + last.length;
  const margin = indent(inner);
  let text = start;
  for (const [index, demand] of demands.entries()) {
    const line = oneLine(demand);
    const fits = inner + line.length + 3 <= lineWidth;
    const isOne = fits || demand.strong === undefined;
    if (index > 0) text += margin;
    text += isOne ? `/\\ ${line}` : `/\\ ${demand.all}\n${margin}/\\ ${demand.strong}`;
    // Behind a procedure that needs more room the next one goes on in the same line, which means the same.
    if (fits || index === 0) text += '\n';
  }
  return text.trimEnd().split('\n');
}
