/**
 * Reads and writes a student's answers (`explain.json` beside their code), and formats questions.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../grader/lab/lab.ts';
import { readExactText, readText, writeAtomically } from '../../grader/os/files.ts';
import { ensureLabState, recordAnswers } from '../../grader/progress/state.ts';
import {
  ANSWERS_FILE,
  type AnswersFile,
  parseAnswers,
  questionLabel,
  type StoredAnswer,
  withAttempt,
} from '../../grader/questions/answers.ts';
import { type Question, validateAnswerFormat } from '../../grader/questions/question.ts';
import type { Explanation } from '../../grader/results/report.ts';
import { wrap } from '../../grader/results/text.ts';
import { EncodingError } from '../../grader/text/decode.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { backUpCorruptFile, trySave, warnOfCorruption } from '../workspace/file-warnings.ts';
import { withFileLock } from '../workspace/lock.ts';
import { updateState } from '../workspace/state.ts';
import { isJsonObject, parseLenient } from '../workspace/stored-json.ts';
import { displayPath } from '../workspace/workspace.ts';

export const answersFile = (folder: string) => join(folder, ANSWERS_FILE);

/**
 * Reads the answers. A damaged file is backed up and repaired, because grading would otherwise
 * reject the whole file.
 * @throws {UsageError} if the file does not hold answers to this lab; it is left unchanged
 */
export function readAnswers(folder: string, lab: string): AnswersFile {
  const { answers, parseErrors } = loadAnswers(folder, lab);
  if (parseErrors.length === 0) return answers;
  const advice = 'answer again what is missing, or take it from the copy that is kept beside it';
  warnOfCorruption(answersFile(folder), parseErrors, { advice });
  const repair = () => updateAnswers(folder, lab, (salvaged) => salvaged);
  return trySave(`the repaired ${ANSWERS_FILE}`, repair) ?? answers;
}

/** Appends one attempt to the file under its lock, and returns all answers. */
export function saveAttempt(
  folder: string,
  lab: string,
  question: Question,
  answer: string,
): AnswersFile {
  return updateAnswers(folder, lab, (answers) => withAttempt(answers, question, answer));
}

function updateAnswers(
  folder: string,
  lab: string,
  change: (answers: AnswersFile) => AnswersFile,
): AnswersFile {
  const file = answersFile(folder);
  return withFileLock(file, () => {
    const { answers, parseErrors } = loadAnswers(folder, lab);
    if (parseErrors.length > 0) backUpCorruptFile(file);
    const updatedAnswers = change(answers);
    writeAtomically(file, `${JSON.stringify(updatedAnswers, null, 2)}\n`);
    return updatedAnswers;
  });
}

interface LoadedAnswers {
  readonly answers: AnswersFile;
  readonly parseErrors: readonly string[];
}

/** Reads the valid answers. A damaged answer does not affect the others. */
function loadAnswers(folder: string, lab: string): LoadedAnswers {
  const file = answersFile(folder);
  const emptyAnswers: AnswersFile = { version: 1, lab, answers: {} };
  if (!existsSync(file)) return { answers: emptyAnswers, parseErrors: [] };
  const text = readText(file);
  const parseResult = parseAnswers(text, lab);
  if ('answers' in parseResult) return { answers: parseResult.answers, parseErrors: [] };
  const { value, parseErrors } = parseLenient(text);
  const { answers: storedAnswers, ...rest } = {
    ...emptyAnswers,
    ...(value as Partial<AnswersFile> | undefined),
  };
  const parseWithAnswers = (answers: unknown) =>
    parseAnswers(JSON.stringify({ ...rest, answers }), lab);
  const parsedHeader = parseWithAnswers({});
  if ('problem' in parsedHeader) {
    const advice = 'fix it, or move it away (the answers in it then no longer count)';
    throw new UsageError({ problem: `${displayPath(file)} ${parsedHeader.problem}`, advice });
  }
  const answers: Record<string, StoredAnswer> = {};
  for (const [id, value] of Object.entries(isJsonObject(storedAnswers) ? storedAnswers : {})) {
    const parsed = parseWithAnswers({ [id]: value });
    if ('answers' in parsed) answers[id] = value;
    else parseErrors.push(`it ${parsed.problem}`);
  }
  // Grading parses strictly, so also report what the lenient parser accepts (a trailing comma).
  if (parseErrors.length === 0) parseErrors.push(`it ${parseResult.problem}`);
  return { answers: { ...parsedHeader.answers, answers }, parseErrors };
}

/** Parses `q1=b`. @throws {UsageError} for an unknown question or an invalid answer */
export function parseAnswer(
  text: string,
  questions: readonly Question[],
): { question: Question; answer: string } {
  const [, name = '', answer = ''] = /^\s*([^=]*?)\s*=\s*(.*?)\s*$/s.exec(text) ?? [];
  const allowed = questions.map((_, i) => questionLabel(i));
  const advice = 'answer like this: --answer q1=b q2=41';
  if (name === '') {
    throw new UsageError({ problem: `${JSON.stringify(text)} names no question`, allowed, advice });
  }
  const question = questions.find(
    ({ id }, i) =>
      questionLabel(i) === name.toLowerCase() || id.toLowerCase() === name.toLowerCase(),
  );
  if (question === undefined) {
    const problem = `there is no question ${JSON.stringify(name)}`;
    throw new UsageError({ problem, value: name, allowed, advice: 'lab explain --list' });
  }
  const formatError = validateAnswerFormat(question, answer);
  if (formatError === undefined) return { question, answer };
  const problem = `${JSON.stringify(answer)} is no answer to ${name}: ${formatError}`;
  throw new UsageError({ problem, advice: `read the question again: lab explain --list` });
}

/**
 * Reads `{"q1": "b"}`, or lines such as `q1=b`, where `#` begins a comment.
 * @throws {UsageError} if the file cannot be read
 */
export function readAnswerArgs(file: string): string[] {
  let text: string;
  try {
    text = readExactText(file);
  } catch (error) {
    if (error instanceof EncodingError) throw error;
    const problem = `${JSON.stringify(file)} cannot be read: ${(error as Error).message}`;
    throw new UsageError({ problem, advice: 'give a file with lines such as q1=b' });
  }
  if (!text.trimStart().startsWith('{')) {
    return text.split('\n').filter((line) => line.trim() !== '' && !/^\s*#/.test(line));
  }
  try {
    return Object.entries(JSON.parse(text) as object).map(([id, value]) => `${id}=${value}`);
  } catch (error) {
    const problem = `${JSON.stringify(file)} is not JSON: ${(error as Error).message}`;
    throw new UsageError({ problem, advice: 'give {"q1": "b", …}, or lines such as q1=b' });
  }
}

const INDENT = 5;
const WIDTH = 80;

/** Formats a question with its options or the expected form of the answer. */
export function questionLines(
  name: string,
  { text, options, answerFormat }: Question,
  ui: Ui,
): string[] {
  const { bold, dim } = ui.style.colours;
  const [first = '', ...rest] = wrap(text, WIDTH - INDENT);
  return [
    `${bold(name.padEnd(INDENT))}${first}`,
    ...rest.map(indent),
    ...optionLines(options),
    ...(options.length > 0 ? [] : [indent(dim(`(${answerFormat})`))]),
  ];
}

function optionLines(options: Question['options']): string[] {
  return options.flatMap(({ key, text }) => {
    const [first = '', ...rest] = wrap(text, WIDTH - INDENT - 3);
    return [indent(`${key}) ${first}`), ...rest.map((line) => indent(`   ${line}`))];
  });
}

export const indent = (line: string) => `${' '.repeat(INDENT)}${line}`;

export function formatLabelledLines(label: string, text: string, ui: Ui): string[] {
  const [first = '', ...rest] = wrap(text, WIDTH - INDENT - 6);
  return [
    indent(`${ui.style.colours.dim(label.padEnd(6))}${first}`),
    ...rest.map((line) => indent(`      ${line}`)),
  ];
}

export const formatTries = (count: number) => (count === 1 ? 'at the first try' : `${count} tries`);

/** Saves the score of the answers to a sheet about the sources with the hash `code`. */
export function recordScore(root: string, lab: Lab, explanation: Explanation, code: string): void {
  updateState(root, (state) =>
    recordAnswers(ensureLabState(state, lab.slug), lab.parts, explanation, code),
  );
}
