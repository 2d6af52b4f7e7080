/** The options, exit codes and output helpers that `lab check-history` uses for every model. */
import type { RawOperation } from '../../grader/checkers/formats/events.ts';
import type { Judgement } from '../../grader/checkers/judgement.ts';
import { plural, wrap } from '../../grader/results/text.ts';
import type { ValuesOf } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';

export const CHECK_HISTORY_OPTIONS = {
  model: {
    type: 'text',
    value: 'model',
    isRequired: true,
    help: 'kv, register, cas, mutex, counter, set, queue, list-append or rw-register',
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
  json: { type: 'flag', help: 'print the verdict as JSON' },
} as const;

export type CheckHistoryOptions = ValuesOf<typeof CHECK_HISTORY_OPTIONS> & {
  /** The width at which the output is wrapped. @default 80 */
  readonly width?: number;
};

/** The lines to print and the exit code, or a problem with the file or the options. */
export type HistoryOutput =
  | { readonly lines: readonly string[]; readonly code: number }
  | { readonly problem: string };

/** A parsed history, with the options for checking it and printing the verdict. */
export interface CheckRequest {
  /** Appends lines to the output. */
  readonly out: (...lines: string[]) => void;
  readonly raw: readonly RawOperation[];
  readonly json: boolean;
  readonly width: number;
  /** The value of --consistency, not yet validated. */
  readonly consistency?: string;
  /** The step limit of a search. By default it is proportional to the history. */
  readonly stepsMax?: number;
}

export const EXIT_CODES = { ok: 0, violated: 1, undecided: 3 } as const;
const VERDICT_MARKS = { ok: '✓', violated: '✗', undecided: '?' } as const;

export function formatJudgement(
  { verdict, summary, lines }: Judgement<unknown>,
  width: number,
): string[] {
  return [...wrap(`${VERDICT_MARKS[verdict]} ${summary}`, width), ...lines];
}

/** The level that `consistency` names; by default, the first of `levels`. */
export function chooseLevel<Level extends string>(
  levels: readonly Level[],
  consistency?: string,
): Level {
  const level = levels.find((name) => name === (consistency ?? levels[0]));
  if (level !== undefined) return level;
  const what = `this model is not judged by consistency ${JSON.stringify(consistency)}`;
  const todo = 'give one of these as --consistency, or another --model';
  throw new UsageError({ what, value: consistency as string, allowed: levels, todo });
}

/** The output for an `undecided` verdict, with its reason. */
export function undecidedOutput(why: string, { json }: { readonly json?: boolean }) {
  const verdict = 'undecided';
  const text = json ? JSON.stringify({ verdict, why }, null, 2) : `? ${verdict}: ${why}`;
  return { lines: text.split('\n'), code: EXIT_CODES[verdict] };
}

/** Reports a history in which no operation succeeded. Any system could have produced it. */
export function reportNoSuccess({ out, raw, json }: CheckRequest): number {
  const why = `none of the ${plural(raw.length, 'operation')} succeeded, so there is nothing to judge`;
  const { lines, code } = undecidedOutput(why, { json });
  out(...lines);
  return code;
}
