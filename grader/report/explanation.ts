/** Formats the section of a report about `lab explain`. */

import { questionLabel, tallyAnswers } from '../questions/answers.ts';
import type { AnsweredQuestion, Explanation, WriteUp } from '../results/report.ts';
import { plural } from '../results/text.ts';
import type { Style } from './terminal.ts';

const SKIP_REASONS = { failed: 'it does not pass', undecided: 'it could not be decided' };

/** Formats the lines that follow the points: the questions, and the write-up if there is one. */
export function explanationLines(
  lab: string,
  { questions, runs, problem, writeUp, isQuiz }: Explanation,
  { colours, command }: Style,
): string[] {
  const { right, first } = tallyAnswers(questions);
  const countText = `${right} of ${plural(questions.length, 'question')} right`;
  const summary = isQuiz ? countText : `${countText}, ${first} at the first try`;
  const hasQuestions = questions.length > 0;
  const isDone = hasQuestions && problem === undefined && right === questions.length;
  const symbol = isDone ? colours.green('✓') : ' ';
  const lines = [
    `${symbol} ${'Explained'.padEnd(33)}${hasQuestions ? summary : 'no questions yet'}`,
  ];
  if (problem !== undefined) lines.push(`  ${colours.yellow('!')} ${problem}`);
  for (const [verdict, reason] of Object.entries(SKIP_REASONS)) {
    const ids = runs.filter((run) => run.verdict === verdict).map(({ scenario }) => scenario);
    if (ids.length > 0) lines.push(`  not asked, because ${reason}: ${ids.join(', ')}`);
  }
  if (isQuiz) lines.push(...questions.flatMap(missedLine));
  else if (hasQuestions && !isDone) lines.push(`  ${command} explain ${lab}`);
  if (writeUp !== undefined) lines.push(...writeUpLines(writeUp, colours));
  return lines;
}

const missedLine = ({ verdict, answer }: AnsweredQuestion, i: number) =>
  verdict === 'right'
    ? []
    : `  ${questionLabel(i)}: ${verdict === 'wrong' ? `not ${answer}` : 'no answer'}`;

function writeUpLines(
  { run, claims, open: unfilledLines, missing: missingClaims }: WriteUp,
  { green, yellow }: Style['colours'],
): string[] {
  const falseClaims = claims.filter((claim) => claim.wrong !== '');
  const isDone =
    falseClaims.length === 0 && unfilledLines.length === 0 && missingClaims.length === 0;
  const claimsText = `${claims.length - falseClaims.length} of ${plural(claims.length, 'fact')} hold`;
  const placeholdersText =
    unfilledLines.length === 0 ? '' : `, ${plural(unfilledLines.length, 'line')} not filled in`;
  const lines = [
    `${isDone ? green('✓') : ' '} ${`Account of ${run}`.padEnd(33)}${claimsText}${placeholdersText}`,
  ];
  for (const { line, text, wrong: correction } of falseClaims.slice(0, WRONG_CLAIMS_MAX))
    lines.push(`  ${yellow('!')} line ${line}: ${text}: no, ${correction}`);
  for (const example of missingClaims) lines.push(`  ${yellow('!')} missing: ${example}`);
  return lines;
}

const WRONG_CLAIMS_MAX = 5;
