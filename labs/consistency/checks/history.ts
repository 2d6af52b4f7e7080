/** The history of a finished experiment, and its formatting as a table. */
import { wrap } from 'faultlab';
import type { Action, Fault, Operation } from '../contract.ts';
import type { Answer } from '../stores/protocol.ts';

/** Times count from the start of the experiment. */
export interface CompletedOperation extends Operation {
  /** Its position in the experiment's list, from 1. */
  readonly id: number;
  readonly calledMs: number;
  /** When its client had an answer, or gave up. */
  readonly endedMs: number;
  readonly answer: Answer;
}

export interface ExperimentHistory {
  /** Sorted by id. */
  readonly operations: readonly CompletedOperation[];
  readonly faults: readonly Fault[];
}

const ROWS_MAX = 34;
const WIDTH = 78;

export const hasRead = (operation: Operation) => operation.do.some(({ kind }) => kind === 'read');
export const hasWrite = (operation: Operation) => operation.do.some(({ kind }) => kind === 'write');
export const isOk = ({ answer }: CompletedOperation) => answer.outcome === 'ok';

export const valuesOf = ({ answer }: CompletedOperation) =>
  answer.outcome === 'ok' ? answer.values : [];

export const readsFrom = (reader: CompletedOperation, writer: CompletedOperation) =>
  reader.do.some(
    ({ kind, key }, i) =>
      kind === 'read' &&
      writer.do.some(
        (action) =>
          action.kind === 'write' && action.key === key && action.value === valuesOf(reader)[i],
      ),
  );

/** `read x → 1, write y = 2` */
export function formatActions(actions: readonly Action[], answer?: Answer): string {
  const parts = actions.map((action, i) => {
    if (action.kind === 'write') return `write ${action.key} = ${action.value}`;
    return `read ${action.key}${answer?.outcome === 'ok' ? ` → ${answer.values[i] ?? 'nothing'}` : ''}`;
  });
  return (
    { ok: '', fail: 'refused: ', unknown: 'unknown: ' }[answer?.outcome ?? 'ok'] + parts.join(', ')
  );
}

export function describeFault(fault: Fault): string {
  switch (fault.do) {
    case 'isolate':
      return `${fault.node} is isolated`;
    case 'cut':
      return `${fault.node} → ${fault.to} is cut`;
    case 'slow':
      return `${fault.node} is slow by ${fault.byMs} ms`;
    case 'crash':
      return `${fault.node} is down`;
    case 'clock':
      return `the clock of ${fault.node} is ${Math.abs(fault.byMs)} ms ${fault.byMs < 0 ? 'behind' : 'ahead'}`;
  }
}

/** Operations and faults in the order in which they began. */
export function formatHistory({ operations, faults }: ExperimentHistory): string[] {
  const formatRow = (id: number | '', fromMs: number, untilMs: number, description: string) => {
    const times = [fromMs, untilMs].map((ms) => ms.toFixed(0).padStart(7)).join('');
    const prefix = `${`${id}`.padStart(2)}${times}  `;
    return {
      fromMs,
      lines: wrap(prefix + description, WIDTH, { indent: prefix.length + 10 }),
    };
  };
  const rows = [
    ...faults.map((fault) =>
      formatRow('', fault.atMs, fault.atMs + fault.forMs, `fault     ${describeFault(fault)}`),
    ),
    ...operations.map((operation) =>
      formatRow(
        operation.id,
        operation.calledMs,
        operation.endedMs,
        `${operation.client} on ${operation.node}  ${formatActions(operation.do, operation.answer)}`,
      ),
    ),
  ].sort((a, b) => a.fromMs - b.fromMs);
  const truncationNote = rows.length > ROWS_MAX ? [`… and ${rows.length - ROWS_MAX} more`] : [];
  return [
    'op   from  until  (ms)',
    ...rows.slice(0, ROWS_MAX).flatMap(({ lines }) => lines),
    ...truncationNote,
  ];
}
