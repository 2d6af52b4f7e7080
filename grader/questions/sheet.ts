/**
 * Builds the sheet of all questions about one submission. Student and grader get the same sheet.
 */

import { isSimulated, type Lab, type SimulatedLab } from '../lab/lab.ts';
import type { QuestionSet } from '../lab/question.ts';
import type { Scenario } from '../lab/scenario.ts';
import { dependsOnMachine, type Verdict, type WriteUp } from '../results/report.ts';
import { type AnswersFile, gradeAnswers } from './answers.ts';
import { defaultQuestionSets } from './default-questions.ts';
import { buildQuestion, type Question, questionIdOf } from './question.ts';
import { RecordedRun, type RunSource } from './recorded-run.ts';
import { checkWriteUp, scenarioIdIn } from './write-up.ts';

export interface QuestionSheet {
  readonly runs: readonly ExplainedRun[];
  readonly questions: readonly Question[];
  /** The generators that threw, with their errors. These are bugs in the lab. */
  readonly generatorErrors: readonly { readonly id: string; readonly stack: string }[];
  /** The checked write-up, if there is one and its run passes. */
  readonly writeUp?: WriteUp;
  /** Set if one of its runs does, so that the sheet must not be remembered. */
  readonly dependsOnMachine?: true;
}

export interface ExplainedRun {
  readonly scenario: string;
  readonly title: string;
  readonly seed: number;
  /** Nothing is asked about a run that does not pass. */
  readonly verdict: Verdict;
  /** The part whose points the answers earn. */
  readonly part?: string;
}

/** Whether the lab has any questions. */
export function hasQuestions(lab: Lab): lab is SimulatedLab {
  return isSimulated(lab) && runsOf(lab).length > 0;
}

/** The runs that a lab asks about, with their scenarios. */
export function explainedRuns(lab: SimulatedLab): { scenario: Scenario; seed: number }[] {
  return runsOf(lab).map(({ explain: { scenario, seed = 1 } }) => {
    return { scenario: scenarioOf(lab, scenario), seed };
  });
}

export const questionSetsOf = (lab: SimulatedLab): QuestionSet[] =>
  runsOf(lab).map(({ explain }) => explain);

/** The runs whose questions earn points. */
export function scoredRunsOf(lab: SimulatedLab): Omit<ExplainedRun, 'verdict'>[] {
  return runsOf(lab).flatMap(({ explain: { scenario, seed = 1 }, part }) =>
    part === undefined ? [] : { scenario, title: scenarioOf(lab, scenario).title, seed, part },
  );
}

/** @throws {Error} when the lab has no such scenario, which is a bug in the lab */
function scenarioOf(lab: SimulatedLab, id: string): Scenario {
  const scenario = lab.parts.flatMap((part) => part.scenarios).find((s) => s.id === id);
  if (scenario === undefined)
    throw new Error(`${lab.slug} explains ${id}, which is not a scenario`);
  return scenario;
}

function runsOf(lab: SimulatedLab): { explain: QuestionSet; part?: string }[] {
  const scoredRuns = lab.parts.flatMap(({ id, explain }) =>
    (explain?.runs ?? []).map((run) => ({ explain: run, part: id })),
  );
  const freeRuns = lab.explain ?? (scoredRuns.length === 0 ? defaultQuestionSets(lab) : []);
  return [...freeRuns.map((explain) => ({ explain })), ...scoredRuns];
}

/** What a student has written so far. */
export interface StoredExplanation {
  readonly writeUp?: string | undefined;
  readonly answers?: AnswersFile | undefined;
}

/**
 * Runs the lab's explained scenarios, and the reruns that questions and the write-up need. The
 * result is deterministic.
 *
 * Version 1.0.0 asked about runs with random node ids. If something stored does not fit today's
 * runs, those are run too, and what was right about them still counts.
 */
export async function buildQuestionSheet(
  session: RunSource,
  lab: SimulatedLab,
  { writeUp, answers }: StoredExplanation = {},
): Promise<QuestionSheet> {
  const caveat: { dependsOnMachine?: true } = {};
  const runsWith = (hasRandomIds?: true): RunSource => ({
    lab,
    async runTraced(scenario, seed, change) {
      const run = await session.runTraced(scenario, seed, change, hasRandomIds);
      if (dependsOnMachine(run.result)) caveat.dependsOnMachine = true;
      return run;
    },
    framesOf: (stack) => session.framesOf(stack),
    sourceLine: (location) => session.sourceLine(location),
  });
  const sheet = await askAll(runsWith(), lab, writeUp);
  const isOutdated = gradeAnswers(sheet, answers).some(({ verdict }) => verdict === 'outdated');
  if (!lab.randomize || (!isOutdated && wrongClaimsIn(sheet) === 0)) return { ...sheet, ...caveat };
  const earlier = await askAll(runsWith(true), lab, writeUp);
  const questions = sheet.questions.map((question) => {
    const withRandomIds = earlier.questions.find(({ id }) => id === question.id);
    return withRandomIds ? { ...question, withRandomIds } : question;
  });
  const isWriteUpEarlier =
    earlier.writeUp && wrongClaimsIn(earlier) === 0 && wrongClaimsIn(sheet) > 0;
  return { ...sheet, ...caveat, questions, ...(isWriteUpEarlier && { writeUp: earlier.writeUp }) };
}

const wrongClaimsIn = ({ writeUp }: QuestionSheet) =>
  writeUp?.claims.filter(({ wrong }) => wrong !== '').length ?? 0;

async function askAll(
  session: RunSource,
  lab: SimulatedLab,
  writeUp: string | undefined,
): Promise<QuestionSheet> {
  const runs: ExplainedRun[] = [];
  const questions: Question[] = [];
  const generatorErrors: { id: string; stack: string }[] = [];
  for (const { explain, part } of runsOf(lab)) {
    const { scenario: id, seed = 1 } = explain;
    const scenario = scenarioOf(lab, id);
    const run = await RecordedRun.record(session, scenario, seed);
    const { verdict } = run.result;
    runs.push({ scenario: id, title: scenario.title, seed, verdict, ...(part ? { part } : {}) });
    const asked = await askAbout(run, explain);
    questions.push(...asked.questions);
    generatorErrors.push(...asked.generatorErrors);
  }
  const checkedWriteUp =
    writeUp === undefined ? undefined : await checkWriteUpAgainstRun(session, lab, runs, writeUp);
  return {
    runs,
    questions,
    generatorErrors,
    ...(checkedWriteUp ? { writeUp: checkedWriteUp } : {}),
  };
}

/** The questions of a set about one run; none if it does not pass. */
export async function askAbout(
  run: RecordedRun,
  set: QuestionSet,
): Promise<Pick<QuestionSheet, 'questions' | 'generatorErrors'>> {
  const questions: Question[] = [];
  const generatorErrors: { id: string; stack: string }[] = [];
  for (const generator of run.result.verdict === 'passed' ? set.questions : []) {
    try {
      const draft = await generator.make(run);
      const question = draft && buildQuestion(run, generator, draft);
      if (question !== undefined) questions.push(question);
    } catch (error) {
      const stack = String((error as Error).stack ?? error);
      generatorErrors.push({ id: questionIdOf(run, generator), stack });
    }
  }
  return { questions, generatorErrors };
}

async function checkWriteUpAgainstRun(
  session: RunSource,
  lab: SimulatedLab,
  runs: readonly ExplainedRun[],
  text: string,
): Promise<WriteUp | undefined> {
  const explainedRun = runs.find(({ scenario }) => scenario === scenarioIdIn(text));
  if (explainedRun === undefined || explainedRun.verdict !== 'passed') return undefined;
  const run = await RecordedRun.record(
    session,
    scenarioOf(lab, explainedRun.scenario),
    explainedRun.seed,
  );
  return checkWriteUp(run, text);
}
