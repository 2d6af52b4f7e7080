/**
 * `lab explain [lab]`: asks questions about the student's own runs, and checks the answers against
 * the simulation. With `--write` it begins or checks a note.
 */

import { recallSheet } from '../../grader/grading/memory.ts';
import { withSession } from '../../grader/grading/replay.ts';
import type { Lab, SimulatedLab } from '../../grader/lab/lab.ts';
import {
  type AnswersFile,
  gradeAnswers,
  questionLabel,
  tallyAnswers,
} from '../../grader/questions/answers.ts';
import { type Question, validateAnswerFormat } from '../../grader/questions/question.ts';
import {
  buildQuestionSheet,
  hasQuestions,
  type QuestionSheet,
  type StoredExplanation,
} from '../../grader/questions/sheet.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import type { AnsweredQuestion } from '../../grader/results/report.ts';
import { wrap } from '../../grader/results/text.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { defineCommand, type ValuesOf } from '../command.ts';
import {
  answersFile,
  formatLabelledLines,
  formatTries,
  indent,
  parseAnswer,
  questionLines,
  readAnswerArgs,
  readAnswers,
  recordScore,
  saveAttempt,
} from '../explain/answers.ts';
import { showEvents } from '../explain/events.ts';
import { checkWriteUpOf, needsWriteUp } from '../explain/write-up.ts';
import { rejectConflictingFlags, UsageError } from '../terminal/errors.ts';
import { prompt, type Ui } from '../terminal/ui.ts';
import { openMemory } from '../workspace/memory.ts';
import { requireSolution } from '../workspace/root.ts';
import {
  isScenarioId,
  referenceFoldersOf,
  requireScenario,
  resolveLab,
  resolveReferences,
} from '../workspace/select.ts';
import { hashSources } from '../workspace/source-hashes.ts';
import { displayPath, findWorkspace, requireWorkFolder } from '../workspace/workspace.ts';

interface Quiz {
  readonly lab: SimulatedLab;
  readonly root: string;
  readonly folder: string;
  readonly sheet: QuestionSheet;
  /** The hash of the sources that the questions are about. */
  readonly code: string;
}

const OPTIONS = {
  list: { type: 'flag', help: 'print the questions without asking them' },
  answer: { type: 'variadic', value: 'answers', help: 'answer without being asked: q1=b q2=41' },
  answers: {
    type: 'text',
    value: 'file',
    help: 'the same, from a file: lines such as q1=b, or JSON',
  },
  events: {
    type: 'optionalText',
    value: 'run',
    help: 'print the events of a run, with the numbers that the questions use',
  },
  node: { type: 'text', value: 'id', help: 'with --events: only what concerns this node' },
  from: { type: 'count', value: 'ms', min: 0, help: 'with --events: from this virtual time on' },
  until: { type: 'count', value: 'ms', min: 0, help: 'with --events: up to this virtual time' },
  follow: {
    type: 'text',
    value: 'text',
    help: 'with --events: only events that mention this: a key, a command, an index',
  },
  without: {
    type: 'text',
    value: 'texts',
    help: 'leave out events that mention these: appendEntries,timer,disk',
  },
  full: { type: 'flag', help: 'with --events: with the full contents of messages' },
  write: {
    type: 'flag',
    help: 'begin a note about a bug that you have mended, or check its facts',
  },
  solution: {
    type: 'flag',
    help: 'ask about the reference solution, and print all the answers: a spoiler',
  },
} as const;

export const command = defineCommand({
  summary: 'answer questions about your own runs, or write a note on a bug',
  arguments: {
    lab: { type: 'optional' },
    scenario: { type: 'optional', help: 'with --write: the one that the note is about' },
  },
  options: OPTIONS,
  async run(ui, { lab: firstArg, scenario: secondArg, ...options }) {
    const root = findWorkspace();
    const isScenarioFirst = options.write && secondArg === undefined && isScenarioId(firstArg);
    const [slug, id] = isScenarioFirst ? [undefined, firstArg] : [firstArg, secondArg];
    const lab = await resolveLab(root, slug);
    rejectConflictingOptions(options);
    if (options.write) return write(ui, root, lab, id && requireScenario(lab, id).id);
    if (id !== undefined) {
      const advice = `lab explain ${lab.slug} ${id} --write, or lab explain ${lab.slug} --events ${id}`;
      throw new UsageError({ problem: 'the questions are about the whole lab', advice });
    }
    if (!hasQuestions(lab)) {
      const problem = `${lab.slug} asks no questions`;
      throw new UsageError({ problem, advice: 'choose another lab: lab list' });
    }
    const isReference = options.solution === true;
    const submission = isReference ? requireSolution(lab.slug) : requireWorkFolder(root, lab);
    const references = isReference
      ? referenceFoldersOf(lab, lab.uses?.join(','))
      : resolveReferences(root, lab);
    // A damaged answers file is reported before the slow part.
    const storedAnswers = isReference ? undefined : readAnswers(submission, lab.slug);
    const answerArgs = [
      ...(options.answers === undefined ? [] : readAnswerArgs(options.answers)),
      ...(options.answer ?? []),
    ];
    try {
      const target = { lab: lab.slug, submission, uses: references };
      if (options.events !== undefined) return await showEvents(ui, lab, target, options);
      const code = hashSources(lab, target);
      const memory = isReference ? undefined : await openMemory(root, lab.slug, target);
      const build = (stored: StoredExplanation) =>
        withSession(target, (session) => buildQuestionSheet(session, lab, stored));
      const sheet = await recallSheet(memory, lab, { answers: storedAnswers }, build);
      const quiz: Quiz = { lab, root, folder: submission, sheet, code };
      if (storedAnswers === undefined) return printAnswerKey(ui, quiz);
      if (answerArgs.length > 0) return submitAnswers(ui, quiz, storedAnswers, answerArgs);
      if (options.list || !ui.interactive) return listQuestions(ui, quiz, storedAnswers);
      return runInteractiveQuiz(ui, quiz, storedAnswers);
    } catch (error) {
      if (!(error instanceof SubmissionBuildError)) throw error;
      ui.out(...problemLines(error.problems, ui.style));
      return 1;
    }
  },
});

/** A course that asks for a write-up gets that beside the notes. */
async function write(
  ui: Ui,
  root: string,
  lab: Lab,
  scenario: string | undefined,
): Promise<number> {
  const { writeNote } = await import('../explain/note.ts');
  const hasWriteUp = scenario === undefined && hasQuestions(lab) && needsWriteUp(root, lab);
  const exitCode = await writeNote(ui, root, lab, { scenario, hasWriteUp });
  return hasWriteUp ? (await checkWriteUpOf(ui, root, lab)) | exitCode : exitCode;
}

const eventsCommand = (ui: Ui, { slug }: Lab, eventFilterArgs: string) =>
  `${ui.command} explain ${slug} --events ${eventFilterArgs}`;

function rejectConflictingOptions(options: ValuesOf<typeof OPTIONS>): void {
  const { events, write, list, answer, answers } = options;
  rejectConflictingFlags([
    events !== undefined && '--events',
    write && '--write',
    list && '--list',
    (answer || answers) && '--answer',
  ]);
  rejectConflictingFlags([write && '--write', options.solution && '--solution']);
}

/** Prints the runs that the questions are about, and the scenarios that must pass first. */
function printHeading(ui: Ui, { lab, sheet }: Quiz): void {
  ui.out(ui.style.colours.bold(`${lab.title}: what happened in your runs?`));
  for (const { scenario, seed, verdict, title } of sheet.runs) {
    if (verdict === 'passed')
      ui.out(...wrap(`${scenario}, seed ${seed}: ${title}`, 78).map((line) => `  ${line}`));
    else {
      const command = `${ui.command} test ${lab.slug} ${scenario}`;
      ui.out(`- ${scenario} does not pass yet, so nothing is asked about it: ${command}`);
    }
  }
  ui.out('');
}

const VERDICT_MARKS = { right: '✓', wrong: '✗', open: ' ', outdated: ' ' } as const;

/**
 * Prints all questions with their verdicts. A question's fact is shown only after a correct answer.
 */
function listQuestions(ui: Ui, quiz: Quiz, answers: AnswersFile): number {
  printHeading(ui, quiz);
  const { sheet } = quiz;
  const results = gradeAnswers(sheet, answers);
  for (const [i, question] of sheet.questions.entries()) {
    const result = results[i] as AnsweredQuestion;
    ui.out(...questionLines(questionLabel(i), question, ui));
    ui.out(...formatResult(ui, quiz, question, result), '');
  }
  return printScore(ui, quiz, answers);
}

function formatResult(
  ui: Ui,
  { lab }: Quiz,
  { fact, eventsArguments }: Question,
  { verdict, answer = '', tries: tryCount }: AnsweredQuestion,
): string[] {
  const command = formatLabelledLines('look', eventsCommand(ui, lab, eventsArguments), ui);
  if (verdict === 'right') {
    const line = indent(
      `${ui.style.colours.green(VERDICT_MARKS.right)} ${answer}, ${formatTries(tryCount)}`,
    );
    return [line, ...formatLabelledLines('fact', fact, ui), ...command];
  }
  if (verdict === 'outdated')
    return [indent('answered for an earlier version of the code: asked again'), ...command];
  if (verdict === 'open') return command;
  return [
    indent(
      `${ui.style.colours.red(VERDICT_MARKS.wrong)} not ${answer}${tryCount > 1 ? `, ${formatTries(tryCount)}` : ''}`,
    ),
    ...command,
  ];
}

/** Handles `--answer q1=b`. All answers are validated before any is saved. */
function submitAnswers(
  ui: Ui,
  quiz: Quiz,
  storedAnswers: AnswersFile,
  answerArgs: readonly string[],
): number {
  const parsedAnswers = answerArgs.map((text) => parseAnswer(text, quiz.sheet.questions));
  let answers = storedAnswers;
  for (const { question, answer } of parsedAnswers) {
    answers = saveAttempt(quiz.folder, quiz.lab.slug, question, answer);
    printResult(ui, quiz, answers, question);
  }
  ui.out('');
  return printScore(ui, quiz, answers);
}

function printResult(ui: Ui, quiz: Quiz, answers: AnswersFile, question: Question): void {
  const index = quiz.sheet.questions.indexOf(question);
  const result = gradeAnswers(quiz.sheet, answers)[index] as AnsweredQuestion;
  const [first = '', ...rest] = formatResult(ui, quiz, question, result);
  ui.out(`${questionLabel(index).padEnd(5)}${first.trimStart()}`, ...rest);
}

/** Asks the open questions in turn, and saves each answer immediately. */
async function runInteractiveQuiz(ui: Ui, quiz: Quiz, storedAnswers: AnswersFile): Promise<number> {
  printHeading(ui, quiz);
  let answers = storedAnswers;
  for (const [i, question] of quiz.sheet.questions.entries()) {
    const { verdict } = gradeAnswers(quiz.sheet, answers)[i] as AnsweredQuestion;
    if (verdict === 'right') continue;
    ui.out(...questionLines(questionLabel(i), question, ui));
    ui.out(
      ...formatLabelledLines('look', eventsCommand(ui, quiz.lab, question.eventsArguments), ui),
    );
    const answer = await promptForAnswer(question);
    if (answer === undefined) break;
    if (answer === '') {
      ui.out('');
      continue;
    }
    answers = saveAttempt(quiz.folder, quiz.lab.slug, question, answer);
    printResult(ui, quiz, answers, question);
    ui.out('');
  }
  return printScore(ui, quiz, answers);
}

/** Returns '' if the student skips the question, and undefined if they quit. */
async function promptForAnswer(question: Question): Promise<string | undefined> {
  const answer = await prompt<string>({
    type: 'input',
    message: `${question.answerFormat} (leave empty for later)`,
    validate: (text: string) =>
      text.trim() === '' || (validateAnswerFormat(question, text) ?? true),
  });
  return answer?.trim();
}

/** Prints the score, saves it with the progress, and returns the exit code. */
function printScore(
  ui: Ui,
  { lab, root, folder, sheet, code }: Quiz,
  answers: AnswersFile,
): number {
  const questions = gradeAnswers(sheet, answers);
  recordScore(root, lab, { runs: sheet.runs, questions }, code);
  const score = tallyAnswers(questions);
  if (score.asked === 0) {
    ui.out('No questions yet: they are about runs that pass.');
    return 1;
  }
  ui.out(`${score.right} of ${score.asked} right, ${score.first} at the first try`);
  const isDone =
    score.right === score.asked && sheet.runs.every(({ verdict }) => verdict === 'passed');
  if (isDone) ui.out(`Saved in ${displayPath(answersFile(folder))}.`);
  else if (!ui.interactive) ui.out(`Answer: ${ui.command} explain ${lab.slug} --answer q1=…`);
  return isDone ? 0 : 1;
}

/** Prints the questions about the reference solution with their answers. */
function printAnswerKey(ui: Ui, quiz: Quiz): number {
  printHeading(ui, quiz);
  for (const [i, question] of quiz.sheet.questions.entries()) {
    const { answers, fact, eventsArguments } = question;
    ui.out(...questionLines(questionLabel(i), question, ui));
    ui.out(
      ...formatLabelledLines('right', answers.join(' or '), ui),
      ...formatLabelledLines('fact', fact, ui),
    );
    ui.out(
      ...formatLabelledLines(
        'look',
        `${eventsCommand(ui, quiz.lab, eventsArguments)} --solution`,
        ui,
      ),
      '',
    );
  }
  return 0;
}
