/**
 * Answers quizzes without reading their runs. The rules share no code with `fair-options.ts`, which
 * they check.
 */
import { withSession } from '../../grader/grading/replay.ts';
import { deriveSeedSet } from '../../grader/grading/seed-set.ts';
import { type SimulatedLab, scenariosOf } from '../../grader/lab/lab.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { isCorrect } from '../../grader/questions/question.ts';
import { buildQuiz, type QuizQuestion } from '../../grader/questions/quiz.ts';

export type Sheet = readonly QuizQuestion[];

export const QUESTIONS_PER_SHEET = 4;
/** By how many percentage points a rule may beat chance. */
export const ADVANTAGE_MAX = 15;
/** A short scenario offers only some hundred questions, so a few meet by chance. */
export const SHARED_SHARE_MAX = 0.2;

/** The sheets of a class in which everybody has handed in the reference solution. */
export function sheetsOfClass(lab: SimulatedLab, size: number, secret: string): Promise<Sheet[]> {
  const uses = Object.fromEntries((lab.uses ?? []).map((slug) => [slug, solutionFolder(slug)]));
  const scenarios = scenariosOf(lab).map(({ id }) => id);
  const options = { lab: lab.slug, submission: solutionFolder(lab.slug), uses };
  return withSession(options, async (session) => {
    const sheets: Sheet[] = [];
    for (let student = 0; student < size; student++) {
      const { seeds } = deriveSeedSet(secret, String(student), 3);
      const request = { scenarios, seeds, count: QUESTIONS_PER_SHEET };
      sheets.push((await buildQuiz(session, lab, request)).questions);
    }
    return sheets;
  });
}

/** A rule takes the option with the highest value. `others` are the same question on other sheets. */
type Rule = (option: string, question: QuizQuestion, others: Sheet) => number;

const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);
const textsOf = ({ options }: QuizQuestion) => options.map(({ text }) => text);
const rightOf = ({ options, answers }: QuizQuestion) =>
  options.find(({ key }) => answers.includes(key))?.text ?? answers[0] ?? '';
const timesIn = (text: string) => (text.match(/\d+\.\d+(?= s)/g) ?? []).map(Number);
const shapeOf = (text: string) => text.replace(/\d+/g, '0');
const roughly = (text: string) => text.replace(/(\.\d)\d+ s/g, '$1 s');
const sharedWords = (a: string, b: string) =>
  new Set(a.split(/\W+/)).intersection(new Set(b.split(/\W+/))).size;
const likeness: Rule = (option, question) =>
  sum(textsOf(question).map((other) => (other === option ? 0 : sharedWords(option, other))));

const RULES: Readonly<Record<string, Rule>> = {
  'the latest time': (option) => Math.max(...timesIn(option)),
  'the earliest time': (option) => -Math.min(...timesIn(option)),
  'the longest option': (option) => option.length,
  'the shortest option': (option) => -option.length,
  'the first option': (option, question) => -textsOf(question).indexOf(option),
  'the last option': (option, question) => textsOf(question).indexOf(option),
  'the option most like the others': likeness,
  'the option least like the others': (...args) => -likeness(...args),
  'the option most like the question': (option, { text }) => sharedWords(option, text),
  'the most frequent option': (option, _, others) =>
    others.flatMap(textsOf).filter((text) => shapeOf(text) === shapeOf(option)).length,
  'the option that is most often right': (option, _, others) =>
    sum(
      others
        .map(rightOf)
        .map(
          (text) =>
            Number(roughly(text) === roughly(option)) + Number(shapeOf(text) === shapeOf(option)),
        ),
    ),
};

/** The chance that the rule is right. It breaks ties by lot. */
function scoreOf(rule: Rule, question: QuizQuestion, others: Sheet): number {
  const values = textsOf(question).map((option) => rule(option, question, others));
  const best = textsOf(question).filter((_, i) => values[i] === Math.max(...values));
  return best.includes(rightOf(question)) ? 1 / best.length : 0;
}

/** Types the answer that is right on most other sheets. */
function typedScoreOf(question: QuizQuestion, others: Sheet): number {
  const countOf = (answer: string) => others.filter((other) => isCorrect(other, answer)).length;
  const [answer] = others.map(rightOf).sort((a, b) => countOf(b) - countOf(a));
  return Number(answer !== undefined && isCorrect(question, answer));
}

/**
 * The rule that earns most on these sheets, and by how many percentage points it beats chance. Each
 * rule types the most frequent answer where there are no options, and chance earns nothing there.
 */
export function bestBlindRule(sheets: readonly Sheet[]): { rule: string; advantage: number } {
  const asked = sheets.flatMap((sheet) =>
    sheet.map((question) => {
      const others = sheets.flatMap((other) => (other === sheet ? [] : other));
      return { question, others: others.filter(({ id }) => id === question.id) };
    }),
  );
  const results = Object.entries(RULES).map(([name, rule]) => {
    const gains = asked.map(({ question, others }) =>
      question.kind === 'choice'
        ? scoreOf(rule, question, others) - 1 / question.options.length
        : typedScoreOf(question, others),
    );
    return { rule: name, advantage: (100 * sum(gains)) / asked.length };
  });
  return results.reduce((a, b) => (b.advantage > a.advantage ? b : a));
}

/** The share of questions that another sheet has too, in the same words and with the same answer. */
export function sharedShareOf(sheets: readonly Sheet[]): number {
  const contents = sheets.flat().map((question) => `${question.text} ${rightOf(question)}`);
  return 1 - new Set(contents).size / contents.length;
}
