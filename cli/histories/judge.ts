/** Reads one file and judges it; everything that `lab check-history` does except for its limits. */
import { readFileSync } from 'node:fs';
import { counterKind, queueKind, setKind } from '../../grader/checkers/formats/collections.ts';
import { decodeHistory } from '../../grader/checkers/formats/decode.ts';
import { readEdn } from '../../grader/checkers/formats/edn.ts';
import { HistoryError } from '../../grader/checkers/formats/events.ts';
import { kvKindFrom, mutexKind, registerKind } from '../../grader/checkers/formats/objects.ts';
import { readHistory } from '../../grader/checkers/formats/read.ts';
import { MalformedHistory } from '../../grader/checkers/transactions/check.ts';
import { UsageError } from '../terminal/errors.ts';
import { type CheckHistoryOptions, type Told, undecided } from './case.ts';
import { reportObjects } from './objects.ts';
import { reportTransactions } from './transactions.ts';

/** In the etcd logs of 2014, a failed compare-and-set has seen another value; elsewhere, it has not happened. */
const isEtcdLog = (text: string) => /^INFO\s+jepsen\.util - /m.test(text.slice(0, 2000));

const OBJECTS = ['kv', 'register', 'cas', 'mutex', 'counter', 'set', 'queue'];
const TRANSACTIONS = ['list-append', 'rw-register'];
const MODELS = [...OBJECTS, ...TRANSACTIONS];
const WITH_INITIAL = ['kv', 'register', 'cas', 'rw-register'];
/** How the others begin. */
const BEGINS: Readonly<Record<string, string>> = {
  mutex: 'a lock begins free',
  counter: 'a counter begins at 0',
  set: 'a set begins empty',
  queue: 'a queue begins empty',
  'list-append': 'a list begins empty',
};

/** What the command prints, and its exit code; or what is wrong with the question. */
export function judgeFile(file: string, options: CheckHistoryOptions): Told {
  const lines: string[] = [];
  const out = (...more: string[]) => void lines.push(...more);
  try {
    return { lines, code: judge(out, file, options) };
  } catch (error) {
    if (error instanceof UsageError) return { problem: error.message };
    // A table, a text or the stack is as large as the engine allows.
    if (error instanceof RangeError)
      return undecided(`it is too large for this program (${error.message})`, options);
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
  if (initial !== undefined && !WITH_INITIAL.includes(model)) {
    const what = `--initial is for ${WITH_INITIAL.join(', ')}: ${BEGINS[model]}`;
    throw new UsageError({ what, todo: 'leave --initial out, or give another --model' });
  }
  const bytes = readBytes(file);
  return told(file, () => {
    const text = decodeHistory(bytes);
    const raw = readHistory(text);
    if (raw.length === 0) {
      const what = `${file}:1: there is no operation of a client in it, so nothing can be judged`;
      throw new UsageError({ what, todo: 'give a history with at least one' });
    }
    const history = { out, raw, json, width, consistency, stepsMax: steps };
    const first = initialOf(initial);
    if (model === 'list-append' || model === 'rw-register')
      return reportTransactions(history, { model, initial: first });
    if (model === 'kv') return reportObjects(history, kvKindFrom(first));
    if (model === 'mutex') return reportObjects(history, mutexKind);
    if (model === 'counter') return reportObjects(history, counterKind());
    if (model === 'queue') return reportObjects(history, queueKind);
    if (model === 'set') return reportObjects(history, setKind);
    return reportObjects(history, registerKind({ initial: first, failedCasSeen: isEtcdLog(text) }));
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

/** As in a history: `nil` or nothing, a number, a text, or any other value in EDN or JSON. */
function initialOf(text = 'nil'): unknown {
  if (text === 'null') return null;
  try {
    const forms = text.startsWith('{"') ? [{ value: JSON.parse(text) }] : readEdn(text);
    return forms.length === 1 ? forms[0]?.value : text;
  } catch {
    return text;
  }
}

/** Whatever is wrong with the text is reported with its file and line. */
function told(file: string, judge: () => number): number {
  try {
    return judge();
  } catch (error) {
    const isHistory = error instanceof HistoryError || error instanceof MalformedHistory;
    if (!isHistory) throw error;
    const where = error instanceof HistoryError ? `${file}:${error.line}` : file;
    const todo = 'fix this line, or choose another --model';
    throw new UsageError({ what: `${where}: ${error.message}`, todo });
  }
}
