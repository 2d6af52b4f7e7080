/** Reads one file and checks it. This is `lab check-history` without its time and memory limits. */
import { basename } from 'node:path';
import {
  HistoryError,
  HistoryReader,
  transactionCompactor,
} from '../../grader/checkers/exports/formats.ts';
import {
  type CheckSpec,
  isTransactionSpec,
  MalformedHistory,
  ModelError,
  requestOfFile,
  runChecker,
} from '../../grader/checkers/index.ts';
import { sanitize } from '../../grader/results/sanitize.ts';
import { plural, wrap, wrapIndented } from '../../grader/results/text.ts';
import { EncodingError, NAME_THE_ENCODING } from '../../grader/text/decode.ts';
import { UsageError } from '../terminal/errors.ts';
import { reportObjects } from './objects.ts';
import { parseCheckOptions } from './options.ts';
import { readInto } from './read-file.ts';
import {
  type CheckHistoryOptions,
  displayNameOf,
  EXIT_CODES,
  type HistoryOutput,
  undecidedOutput,
} from './request.ts';
import { reportTransactions, restrictToProvableLevels } from './transactions.ts';

const VERDICT_MARKS = { ok: '✓', violated: '✗', undecided: '?' } as const;

type OnProgress = (text: string) => void;

/** Returns the lines to print and the exit code, or a problem with the file or the options. */
export async function checkFile(
  file: string,
  options: CheckHistoryOptions,
  onProgress: OnProgress = () => {},
): Promise<HistoryOutput> {
  try {
    return await readAndCheck(file, options, onProgress);
  } catch (error) {
    const problem = usageErrorOf(error, displayNameOf(file), options);
    if (problem !== undefined) return { problem: sanitize(problem.message) };
    // An array, a string or the stack has outgrown the limits of the engine.
    if (error instanceof RangeError)
      return undecidedOutput(`it is too large for this program (${error.message})`, options);
    throw error;
  }
}

async function readAndCheck(
  file: string,
  options: CheckHistoryOptions,
  onProgress: OnProgress,
): Promise<HistoryOutput> {
  const { json, html, width = 80 } = options;
  const { request, limitation, ...recording } = await readRequest(
    file,
    await parseCheckOptions(options),
    options.encoding,
    onProgress,
  );
  onProgress(`checking ${plural(request.recordedCount, 'operation')}`);
  const result = runChecker(request);
  const { verdict, summary, lines } = result;
  const { fields, notes } =
    request.type === 'transactions'
      ? reportTransactions(request, result)
      : reportObjects(request, result, { ...options, times: recording.times });
  const text = [
    ...wrap(`${VERDICT_MARKS[verdict]} ${summary}`, width),
    ...lines,
    ...notes.flatMap((note) => wrapIndented(note, width)),
    ...(limitation ? wrap(`Stronger levels were not judged: ${limitation}.`, width) : []),
  ];
  const output = {
    lines: json ? [JSON.stringify(fields, null, 2)] : text.map((line) => sanitize(line)),
    code: EXIT_CODES[verdict],
  };
  if (html === undefined) return output;
  const { buildHistoryPage } = await import('../../grader/viewer/history/page.ts');
  const { annotations } = recording;
  const title = basename(displayNameOf(file));
  return {
    ...output,
    page: await buildHistoryPage({ title, request, checkerResult: result, annotations }),
  };
}

/**
 * The result does not retain the raw operations, which take as much memory as the converted ones.
 */
async function readRequest(
  file: string,
  requestedSpec: CheckSpec,
  encoding: string | undefined,
  onProgress: OnProgress,
) {
  const reader = new HistoryReader(
    isTransactionSpec(requestedSpec) ? transactionCompactor() : undefined,
  );
  await readInto(reader, file, encoding, onProgress);
  const { operations, showTime, times, annotations } = reader.end();
  if (operations.length === 0) {
    const problem = 'there is no operation of a client in it, so nothing can be judged';
    throw new HistoryError(1, problem, 'give a history with at least one');
  }
  const { spec, limitation } = isTransactionSpec(requestedSpec)
    ? restrictToProvableLevels(requestedSpec, operations)
    : { spec: requestedSpec, limitation: undefined };
  const progress = { onProgress: percentReporter(onProgress) };
  const request = requestOfFile(operations, { ...spec, showTime, ...progress }, reader);
  return { request, limitation, times, annotations };
}

function percentReporter(onProgress: OnProgress): (fraction: number) => void {
  let lastPercent = 0;
  return (fraction) => {
    const percent = Math.floor(100 * fraction);
    if (percent > lastPercent) onProgress(`checking: ${percent} %`);
    lastPercent = percent;
  };
}

function usageErrorOf(error: unknown, file: string, { model }: CheckHistoryOptions) {
  if (error instanceof UsageError) return error;
  const advice = 'fix this line, or choose another --model';
  if (error instanceof HistoryError)
    return new UsageError({
      problem: `${file}:${error.line}: ${error.message}`,
      advice: error.advice ?? advice,
    });
  if (error instanceof EncodingError)
    return new UsageError({
      problem: `${file}: ${error.message}`,
      advice: `give a history in UTF-8, or ${NAME_THE_ENCODING}`,
    });
  if (error instanceof MalformedHistory)
    return new UsageError({ problem: `${file}: ${error.message}`, advice });
  if (error instanceof ModelError)
    return new UsageError({ problem: `${model}: ${error.message}`, advice: 'fix the model' });
  return undefined;
}
