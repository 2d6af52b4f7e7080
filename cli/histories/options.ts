/**
 * Validates the options of `lab check-history` before a file is read, and converts them to a
 * `CheckSpec`.
 */

import { parseJson, readEdnForm } from '../../grader/checkers/exports/formats.ts';
import {
  type CheckSpec,
  isOneOf,
  levelsOf,
  MODEL_NAMES,
  MODELS_WITH_INITIAL,
} from '../../grader/checkers/index.ts';
import { UsageError } from '../terminal/errors.ts';
import type { CheckHistoryOptions } from './request.ts';

/** The initial states of the models that do not accept --initial. */
const FIXED_INITIAL_STATES: Readonly<Record<string, string>> = {
  mutex: 'a lock begins free',
  counter: 'a counter begins at 0',
  set: 'a set begins empty',
  queue: 'a queue begins empty',
  'list-append': 'a list begins empty',
  bank: 'a bank has a --total',
  'set-full': 'a set begins empty',
  comments: 'a set begins empty',
};

/** Other tools' names for our levels. */
const ALIASES: Readonly<Record<string, string>> = { 'strong-serializable': 'strict-serializable' };

const isPath = (model: string) => /[/\\]|\.[cm]?[jt]s$/.test(model);

/** @throws {UsageError} */
export async function parseCheckOptions(options: CheckHistoryOptions): Promise<CheckSpec> {
  const { model: name, initial, total, allowNegative, steps: stepsMax, width } = options;
  if (!isOneOf(MODEL_NAMES, name) && !isPath(name)) {
    const problem = `there is no model ${JSON.stringify(name)}`;
    const advice = 'give one of these, or the path of your own, such as ./account.ts';
    throw new UsageError({ problem, value: name, allowed: MODEL_NAMES, advice });
  }
  if (initial !== undefined && !isOneOf(MODELS_WITH_INITIAL, name)) {
    const reason = FIXED_INITIAL_STATES[name] ?? 'your model has an initial state of its own';
    const problem = `--initial is for ${MODELS_WITH_INITIAL.join(', ')}: ${reason}`;
    throw new UsageError({ problem, advice: 'leave --initial out, or give another --model' });
  }
  if (name !== 'bank' && (total !== undefined || allowNegative)) {
    const problem = `${allowNegative ? '--allow-negative' : '--total'} is for --model bank`;
    throw new UsageError({ problem, advice: 'leave it out, or give that model' });
  }
  const consistency = parseConsistencyLevel(options);
  const model = isPath(name)
    ? await (await import('./custom-model.ts')).loadCustomModel(name)
    : name;
  const modelOptions = {
    initial: initial === undefined ? undefined : parseInitial(initial),
    allowNegative: allowNegative || undefined,
  };
  // The checks above ensure that each field is valid for this model.
  return { model, consistency, total, stepsMax, width, ...modelOptions } as CheckSpec;
}

function parseConsistencyLevel({ model, consistency }: CheckHistoryOptions): string | undefined {
  if (consistency === undefined) return undefined;
  const allowed = levelsOf(model);
  const level = ALIASES[consistency] ?? consistency;
  if (allowed.includes(level)) return level;
  const problem = `this model is not judged by consistency ${JSON.stringify(consistency)}`;
  const advice =
    allowed.length === 0
      ? 'leave --consistency out, or give another --model'
      : 'give one of these as --consistency, or another --model';
  throw new UsageError({ problem, value: consistency, allowed, advice });
}

/** Parses --initial like a value in a history: `nil`, a number, a string, or any EDN or JSON. */
function parseInitial(text: string): unknown {
  const json = parseJson(text);
  if (json !== undefined) return json;
  try {
    const { value, rest } = readEdnForm(text);
    return rest.trim() === '' ? value : text;
  } catch {
    return text;
  }
}
