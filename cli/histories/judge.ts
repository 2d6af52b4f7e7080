/** Reads one file and judges it. This is `lab check-history` without its time and memory limits. */
import { readFileSync } from 'node:fs';
import {
  counterReader,
  queueReader,
  setReader,
} from '../../grader/checkers/formats/collections.ts';
import { decodeHistory } from '../../grader/checkers/formats/decode.ts';
import { readEdn } from '../../grader/checkers/formats/edn.ts';
import { HistoryError } from '../../grader/checkers/formats/events.ts';
import { kvReaderFor, mutexReader, registerReader } from '../../grader/checkers/formats/objects.ts';
import { readHistory } from '../../grader/checkers/formats/read.ts';
import { MalformedHistory } from '../../grader/checkers/transactions/check.ts';
import { UsageError } from '../terminal/errors.ts';
import { reportObjects } from './objects.ts';
import { type CheckHistoryOptions, type HistoryOutput, undecidedOutput } from './request.ts';
import { reportTransactions } from './transactions.ts';

/** Detects Jepsen's etcd logs of 2014, where a failed compare-and-set observed another value. */
const isEtcdLog = (text: string) => /^INFO\s+jepsen\.util - /m.test(text.slice(0, 2000));

const OBJECT_MODELS = ['kv', 'register', 'cas', 'mutex', 'counter', 'set', 'queue'];
const TRANSACTION_MODELS = ['list-append', 'rw-register'];
const MODELS = [...OBJECT_MODELS, ...TRANSACTION_MODELS];
const MODELS_WITH_INITIAL = ['kv', 'register', 'cas', 'rw-register'];
/** The initial states of the models that do not accept --initial. */
const FIXED_INITIAL_STATES: Readonly<Record<string, string>> = {
  mutex: 'a lock begins free',
  counter: 'a counter begins at 0',
  set: 'a set begins empty',
  queue: 'a queue begins empty',
  'list-append': 'a list begins empty',
};

/** Returns the lines to print and the exit code, or a problem with the file or the options. */
export function judgeFile(file: string, options: CheckHistoryOptions): HistoryOutput {
  const lines: string[] = [];
  const out = (...more: string[]) => void lines.push(...more);
  try {
    return { lines, code: judge(out, file, options) };
  } catch (error) {
    if (error instanceof UsageError) return { problem: error.message };
    // An array, a string or the stack has outgrown the limits of the engine.
    if (error instanceof RangeError)
      return undecidedOutput(`it is too large for this program (${error.message})`, options);
    throw error;
  }
}

function judge(
  out: (...lines: string[]) => void,
  file: string,
  { model, consistency, initial, json = false, steps, width = 80 }: CheckHistoryOptions,
): number {
  if (!MODELS.includes(model)) {
    const what = `there is no model ${JSON.stringify(model)}`;
    throw new UsageError({ what, value: model, allowed: MODELS, todo: 'give one of these' });
  }
  if (initial !== undefined && !MODELS_WITH_INITIAL.includes(model)) {
    const what = `--initial is for ${MODELS_WITH_INITIAL.join(', ')}: ${FIXED_INITIAL_STATES[model]}`;
    throw new UsageError({ what, todo: 'leave --initial out, or give another --model' });
  }
  const bytes = readBytes(file);
  return withHistoryErrors(file, () => {
    const text = decodeHistory(bytes);
    const raw = readHistory(text);
    if (raw.length === 0) {
      const what = `${file}:1: there is no operation of a client in it, so nothing can be judged`;
      throw new UsageError({ what, todo: 'give a history with at least one' });
    }
    const history = { out, raw, json, width, consistency, stepsMax: steps };
    const initialValue = parseInitial(initial);
    if (model === 'list-append' || model === 'rw-register')
      return reportTransactions(history, { model, initial: initialValue });
    if (model === 'kv') return reportObjects(history, kvReaderFor(initialValue));
    if (model === 'mutex') return reportObjects(history, mutexReader);
    if (model === 'counter') return reportObjects(history, counterReader());
    if (model === 'queue') return reportObjects(history, queueReader);
    if (model === 'set') return reportObjects(history, setReader);
    return reportObjects(
      history,
      registerReader({ initial: initialValue, isFailedCasObserved: isEtcdLog(text) }),
    );
  });
}

function readBytes(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isMissing = code === 'ENOENT';
    const what = `${JSON.stringify(file)} ${isMissing ? 'does not exist' : `cannot be read: ${message}`}`;
    throw new UsageError({ what, todo: 'give the file of a history' });
  }
}

/** Parses --initial like a value in a history: `nil`, a number, a string, or any EDN or JSON. */
function parseInitial(text = 'nil'): unknown {
  if (text === 'null') return null;
  try {
    const forms = text.startsWith('{"') ? [{ value: JSON.parse(text) }] : readEdn(text);
    return forms.length === 1 ? forms[0]?.value : text;
  } catch {
    return text;
  }
}

/** Runs `judge`, and turns a malformed history into a UsageError with the file and line. */
function withHistoryErrors(file: string, judge: () => number): number {
  try {
    return judge();
  } catch (error) {
    const isHistoryError = error instanceof HistoryError || error instanceof MalformedHistory;
    if (!isHistoryError) throw error;
    const where = error instanceof HistoryError ? `${file}:${error.line}` : file;
    const todo = 'fix this line, or choose another --model';
    throw new UsageError({ what: `${where}: ${error.message}`, todo });
  }
}
