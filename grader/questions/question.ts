/**
 * Turns drafts into questions about a student's own run, and checks answers. A question depends
 * only on the submission, the scenario and the seed, so the student and the grader get the same
 * one.
 */

import type {
  DraftAnswer,
  QuestionDraft,
  QuestionGenerator,
  RunEvent,
  RunRecord,
} from '../lab/question.ts';
import { sanitize } from '../results/sanitize.ts';
import { SeededRandom } from '../sim/prng.ts';
import { hashOf } from '../trace/hash.ts';

const FRACTION_OPTIONS = ['almost none', 'less than half', 'more than half', 'nearly all'];
/** A fraction within this distance of 0 is "almost none", and of 1 is "nearly all". */
const FRACTION_MARGIN = 0.05;

/**
 * Turns a fraction in [0, 1] into a multiple-choice answer, from "almost none" to "nearly all".
 */
export function fractionAnswer(fraction: number): DraftAnswer {
  const index =
    fraction <= FRACTION_MARGIN ? 0 : fraction >= 1 - FRACTION_MARGIN ? 3 : fraction < 0.5 ? 1 : 2;
  const choice = FRACTION_OPTIONS[index] as string;
  return { choice, wrong: FRACTION_OPTIONS.filter((option) => option !== choice), inOrder: true };
}

/** A finished question with its correct answers, as plain data. */
export interface Question {
  /** The scenario id and the generator id: `B4.who-led`. */
  readonly id: string;
  readonly scenario: string;
  readonly seed: number;
  readonly kind: 'choice' | 'number' | 'event' | 'line';
  readonly text: string;
  readonly options: readonly AnswerOption[];
  readonly unit: string;
  /** The expected format of an answer: `a, b, c or d`. */
  readonly answerFormat: string;
  readonly answers: readonly string[];
  /** The allowed error of a number, or of a line number. */
  readonly tolerance: number;
  readonly fact: string;
  /**
   * The arguments of `lab explain --events` that show the events: `B4 --from 1190 --until 1204`.
   */
  readonly eventsArguments: string;
  /** The time of those events; undefined if it is about the whole run. */
  readonly timeRange?: TimeRange | undefined;
  /**
   * A hash of the question and its answer. Stored answers with another fingerprint are outdated.
   */
  readonly fingerprint: string;
  /** A multiple-choice question as earlier versions asked it. Answers to that one still count. */
  readonly legacy?: {
    readonly fingerprint: string;
    /** Maps each legacy option key to the current one. */
    readonly keys: Readonly<Record<string, string>>;
  };
  /** The question about the run with random node ids. Answers to that one still count. */
  readonly withRandomIds?: Question;
}

interface TimeRange {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface DraftWithLegacyAnswer extends QuestionDraft {
  /** The answer in earlier versions, if it differs. The wrong options must be the same. */
  readonly legacyAnswer?: DraftAnswer;
}

export interface AnswerOption {
  readonly key: string;
  readonly text: string;
}

/**
 * Declares a question generator. `make` builds the question from a run, or returns undefined if the
 * run offers none.
 */
export function question(id: string, make: QuestionGenerator['make']): QuestionGenerator {
  return { id, make };
}

export const OPTIONS_MAX = 4;
export const DISTRACTORS_MIN = 2;
/** A call may start one line away from the line that has the function's name. */
const LINE_TOLERANCE = 1;
/** The margin that is shown before and after the events of a question. */
const MARGIN_MS = 5;

/** What a question needs to know of its run. */
export type RunName = Pick<RunRecord, 'scenario' | 'seed'>;

export const questionIdOf = ({ scenario }: RunName, { id }: QuestionGenerator) =>
  `${scenario.id}.${id}`;

/** Turns a draft into a question. Returns undefined if it has too few wrong options. */
export function buildQuestion(
  run: RunName,
  generator: QuestionGenerator,
  draft: DraftWithLegacyAnswer,
): Question | undefined {
  const id = questionIdOf(run, generator);
  const timeRange = timeRangeOf(draft.about);
  // These strings may contain what a submission emitted.
  const [text, fact] = [sanitize(draft.text), sanitize(draft.fact)];
  const seed = run.seed ^ hashOf(id);
  // Mix in the text: seed and id alone would give every student the same correct letter.
  const answerFields = buildAnswerFields(draft.answer, new SeededRandom(seed ^ hashOf(text)));
  if (answerFields === undefined) return undefined;
  const legacyFields = buildAnswerFields(
    draft.legacyAnswer ?? draft.answer,
    new SeededRandom(seed),
  );
  return {
    id,
    scenario: run.scenario.id,
    seed: run.seed,
    text,
    fact,
    ...answerFields,
    eventsArguments: eventsArgumentsOf(run, timeRange),
    timeRange,
    fingerprint: fingerprintOf(text, answerFields),
    ...(legacyFields?.kind === 'choice'
      ? { legacy: legacyMappingOf(text, legacyFields, answerFields) }
      : {}),
  };
}

function fingerprintOf(text: string, { options, answers }: AnswerFields): string {
  return (hashOf(JSON.stringify([text, options, answers])) >>> 0).toString(16).padStart(8, '0');
}

function legacyMappingOf(text: string, legacy: AnswerFields, current: AnswerFields) {
  const currentKeyOf = (option: AnswerOption) =>
    legacy.answers.includes(option.key)
      ? current.answers[0]
      : current.options.find((other) => other.text === option.text)?.key;
  const keys = Object.fromEntries(
    legacy.options.map((option) => [option.key, currentKeyOf(option) ?? '']),
  );
  return { fingerprint: fingerprintOf(text, legacy), keys };
}

type AnswerFields = Pick<
  Question,
  'kind' | 'options' | 'unit' | 'answerFormat' | 'answers' | 'tolerance'
>;

function buildAnswerFields(answer: DraftAnswer, rng: SeededRandom): AnswerFields | undefined {
  const defaults = { options: [], unit: '', tolerance: 0 };
  if ('number' in answer) {
    const { number, tolerance, unit } = answer;
    const toleranceNote = tolerance === 0 ? '' : `; ± ${tolerance} is right`;
    const answerFormat = `a number${unit === '' ? '' : `, in ${unit}`}${toleranceNote}`;
    return {
      ...defaults,
      kind: 'number',
      unit,
      answerFormat,
      answers: [String(number)],
      tolerance,
    };
  }
  if ('event' in answer) {
    const answers = [answer.event, ...(answer.orAlso ?? [])].map(({ number }) => `#${number}`);
    return { ...defaults, kind: 'event', answerFormat: 'an event, such as #12', answers };
  }
  if ('line' in answer) {
    const [file = '', line = ''] = answer.line.split(':');
    const answerFormat = `a line of your code, such as ${file}:12`;
    return {
      ...defaults,
      kind: 'line',
      answerFormat,
      answers: [`${file}:${line}`],
      tolerance: LINE_TOLERANCE,
    };
  }
  const { choice, inOrder = false } = answer;
  const distractors = [...new Set(answer.wrong)].filter((text) => text !== choice);
  if (distractors.length < DISTRACTORS_MIN) return undefined;
  const texts = [choice, ...distractors.slice(0, OPTIONS_MAX - 1)];
  const orderedTexts = inOrder ? texts.sort(compareNaturally) : rng.shuffle(texts);
  const options = orderedTexts.map((text, i) => ({
    key: 'abcd'[i] as string,
    text: sanitize(text),
  }));
  const keys = options.map(({ key }) => key);
  const answerFormat = `${keys.slice(0, -1).join(', ')} or ${keys.at(-1)}`;
  const answers = options.filter(({ text }) => text === sanitize(choice)).map(({ key }) => key);
  return { ...defaults, kind: 'choice', options, answerFormat, answers };
}

const compareNaturally = (a: string, b: string) => a.localeCompare(b, 'en', { numeric: true });

function timeRangeOf(events: readonly RunEvent[]): TimeRange | undefined {
  const timesMs = events.map(({ atMs }) => atMs);
  if (timesMs.length === 0) return undefined;
  const fromMs = Math.max(0, Math.floor(Math.min(...timesMs) - MARGIN_MS));
  return { fromMs, untilMs: Math.ceil(Math.max(...timesMs) + MARGIN_MS) };
}

const eventsArgumentsOf = ({ scenario }: RunName, range: TimeRange | undefined) =>
  range ? `${scenario.id} --from ${range.fromMs} --until ${range.untilMs}` : scenario.id;

/** Returns why an answer is malformed, or undefined if it can be checked. */
export function validateAnswerFormat(
  { kind, options, answerFormat }: Pick<Question, 'kind' | 'options' | 'answerFormat'>,
  input: string,
): string | undefined {
  const text = normalizeAnswer(input);
  const isWellFormed = {
    choice: () => options.some(({ key }) => key === text),
    number: () => text !== '' && Number.isFinite(Number(text)),
    event: () => /^#?\d+$/.test(text),
    line: () => /^[^:\s]+:\d+(:\d+)?$/.test(text),
  }[kind];
  return isWellFormed() ? undefined : `the answer is ${answerFormat}`;
}

export function isCorrect(
  { kind, answers, tolerance }: Pick<Question, 'kind' | 'answers' | 'tolerance'>,
  input: string,
): boolean {
  const text = normalizeAnswer(input);
  if (kind === 'number') {
    return answers.some((answer) => Math.abs(Number(text) - Number(answer)) <= tolerance);
  }
  if (kind === 'event') return answers.includes(`#${text.replace('#', '')}`);
  if (kind === 'choice') return answers.includes(text);
  const [file = '', line = ''] = text.split(':');
  return answers.some((answer) => {
    const [expectedFile = '', expectedLine = ''] = answer.toLowerCase().split(':');
    const isWithinTolerance = Math.abs(Number(line) - Number(expectedLine)) <= tolerance;
    return isWithinTolerance && (file === expectedFile || expectedFile.endsWith(`/${file}`));
  });
}

export const normalizeAnswer = (input: string) => input.trim().toLowerCase();
