/** The options, exit codes and output helpers that `lab check-history` uses for every model. */
import type { ValuesOf } from '../command.ts';

export const CHECK_HISTORY_OPTIONS = {
  model: {
    type: 'text',
    value: 'model',
    isRequired: true,
    help: 'kv, register, cas, mutex, counter, set, queue, list-append, rw-register, bank, set-full, comments, or a file such as ./account.ts',
  },
  consistency: {
    type: 'text',
    value: 'level',
    help: 'linearizable, sequential; serializable, snapshot-isolation …',
  },
  initial: {
    type: 'text',
    value: 'value',
    help: 'the first value of a register (default: nil)',
  },
  total: { type: 'count', value: 'amount', min: 0, help: 'the sum of the balances of a bank' },
  allowNegative: { type: 'flag', help: 'let the balances of a bank fall below 0' },
  encoding: {
    type: 'text',
    value: 'name',
    help: 'the encoding, if it is not UTF-8: windows-1252',
  },
  steps: {
    type: 'count',
    value: 'count',
    min: 1,
    help: 'how many steps a search may take before it gives up',
  },
  timeout: {
    type: 'count',
    value: 'seconds',
    min: 1,
    help: 'time limit for each file (default: none)',
  },
  memory: {
    type: 'count',
    value: 'MB',
    min: 16,
    help: 'memory limit for each file (default: 70 % of all)',
  },
  html: { type: 'text', value: 'file', help: 'also draw the history, as one HTML page' },
  json: { type: 'flag', help: 'print the verdict as JSON' },
} as const;

export type CheckHistoryOptions = ValuesOf<typeof CHECK_HISTORY_OPTIONS> & {
  /** The width at which the output is wrapped. @default 80 */
  readonly width?: number;
};

/** The lines to print and the exit code, or a problem with the file or the options. */
export type HistoryOutput =
  | { readonly lines: readonly string[]; readonly code: number; readonly page?: string }
  | { readonly problem: string };

/** Details of a verdict: `fields` for --json, and `notes` for the text output. */
export interface HistoryReport {
  readonly fields: object;
  readonly notes: readonly string[];
}

export const STANDARD_INPUT = '-';

export const displayNameOf = (file: string) => (file === STANDARD_INPUT ? 'standard input' : file);

export const EXIT_CODES = { ok: 0, violated: 1, undecided: 3 } as const;

/** The output for an `undecided` verdict, with its reason. */
export function undecidedOutput(reason: string, { json }: { readonly json?: boolean }) {
  const verdict = 'undecided';
  const text = json ? JSON.stringify({ verdict, why: reason }, null, 2) : `? ${verdict}: ${reason}`;
  return { lines: text.split('\n'), code: EXIT_CODES[verdict] };
}
