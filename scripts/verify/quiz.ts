/** The deep check of a lab's quizzes: its sheets are full, differ, and cannot be guessed. */
import type { SimulatedLab } from '../../grader/lab/lab.ts';
import {
  ADVANTAGE_MAX,
  bestBlindRule,
  QUESTIONS_PER_SHEET,
  SHARED_SHARE_MAX,
  sharedShareOf,
  sheetsOfClass,
} from '../../tests/contract/blind-rules.ts';
import type { Check } from './check.ts';

/** In a smaller class, one of the rules is often lucky. */
const STUDENTS = 40;

export const quizCheck = (lab: SimulatedLab): Check => ({
  name: `${lab.slug}:quiz`,
  claim: 'no blind rule passes the sheets of lab quiz',
  lane: 'cpu',
  takes: ['first-seed', 'seeds'],
  async run({ 'first-seed': firstSeed, seeds: students = STUDENTS }) {
    const sheets = await sheetsOfClass(lab, students, String(firstSeed));
    const { rule, advantage } = bestBlindRule(sheets);
    const shared = sharedShareOf(sheets);
    const shortCount = sheets.filter(({ length }) => length < QUESTIONS_PER_SHEET).length;
    console.log(
      `${lab.slug}: of ${students} sheets, ${shortCount} are short; ${(100 * shared).toFixed(0)} % of the questions recur;`,
      `"${rule}" beats chance by ${advantage.toFixed(1)} points`,
    );
    const holds = advantage <= ADVANTAGE_MAX && shared <= SHARED_SHARE_MAX && shortCount === 0;
    return holds ? 'passed' : 'failed';
  },
});
