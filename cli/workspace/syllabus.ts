/** Formats the syllabus with the student's progress, for a terminal or as a Markdown table. */
import { course, outages, workspaceLabs } from '../../grader/lab/catalog.ts';
import { isForeign, LANGUAGES } from '../../grader/lab/language.ts';
import { allowedLanguagesOf, partsLackingIn } from '../../grader/lab/language-offer.ts';
import { prerequisitesOf } from '../../grader/lab/tracks.ts';
import { assignmentsOf, type Progress, type Task } from '../../grader/progress/progress.ts';
import type { State } from '../../grader/progress/state.ts';
import { formatScore } from '../../grader/progress/text.ts';
import { formatHours, wrap } from '../../grader/results/text.ts';
import type { Ui } from '../terminal/ui.ts';
import { formatTaskRow } from './format-tracks.ts';
import { referencesOf } from './progress.ts';

/** The width of the longest slug plus a gap. */
const SLUG_COLUMNS = Math.max(...course.map(({ slug }) => slug.length)) + 2;

const scoreOnly = ({ earned, points, best, isRetested, status }: Task) => ({
  earned,
  points,
  best,
  isRetested,
  isDone: status === 'done',
});

/** What `lab list --json` prints. */
export const syllabusRows = (progress: Progress) =>
  progress.labs.map((task) => {
    const { slug, title, summary, hours, on = 'simulation' } = task.lab;
    const assignments = assignmentsOf(progress, slug).map((each) => ({
      name: each.name,
      due: each.assignment?.due,
      ...scoreOnly(each),
    }));
    return {
      slug,
      title,
      summary,
      hours,
      on,
      buildsOn: prerequisitesOf(task.lab),
      started: task.isStarted,
      ...scoreOnly(task),
      ...(assignments.length > 0 && { assignments }),
    };
  });

const SHORT_LIST_LABS = 18;

/** As many labs as fit a screen: custom ones, those that are begun, and those that follow. */
export function formatShortSyllabus({ labs, current }: Progress, ui: Ui): string[] {
  const position = current ? labs.indexOf(current) : 0;
  const byInterest = new Set([
    ...labs.filter((task) => task === current || isCustom(task)),
    ...labs.filter(({ isStarted, status }) => isStarted && status !== 'done'),
    ...labs.slice(position, position + SHORT_LIST_LABS / 2),
    ...labs.filter(({ isStarted, best }) => isStarted || best > 0),
    ...labs.slice(position),
    ...labs.toReversed(),
  ]);
  const chosen = new Set(byInterest.values().take(SHORT_LIST_LABS));
  // A language is chosen at the start of a lab. After that, the row needs the room for the points.
  const noteOf = (task: Task) => (task.isStarted || task.best > 0 ? '' : languagesNote(task));
  return labs
    .filter((task) => chosen.has(task))
    .map((task) => formatTaskRow(task, ui, noteOf(task)));
}

/** Follows the title of a lab that can be solved in other languages than TypeScript. */
function languagesNote({ lab }: Task): string {
  const languages = allowedLanguagesOf(lab);
  const titles = languages
    .filter(isForeign)
    .map(
      (name) => LANGUAGES[name].title + (partsLackingIn(name, lab).length > 0 ? ' in part' : ''),
    );
  if (titles.length === 0) return '';
  return ` (${languages.includes('typescript') ? '+' : 'only'} ${titles.join(', ')})`;
}

const isCustom = ({ name }: Task) => workspaceLabs.some(({ slug }) => slug === name);

/** Outages and custom labs get their own headings. */
export function formatSyllabus({ labs }: Progress, { style }: Ui): string[] {
  const firstCustomLab = labs.find(isCustom);
  const margin = ' '.repeat(SLUG_COLUMNS + 2);
  return labs.flatMap((task) => {
    const { lab, status, isStarted, best } = task;
    const mark = status === 'done' ? '✓' : isStarted ? '>' : ' ';
    const [title = '', ...titleOverflow] = wrap(
      lab.title + languagesNote(task),
      78 - margin.length,
    );
    const summary = wrap(lab.summary, 78 - margin.length);
    const score = isStarted || best > 0 ? formatScore(task, ' points') : 'not started';
    const details = [`${score}, ${formatHours(lab.hours)}`];
    const buildsOn = prerequisitesOf(lab);
    if (buildsOn.length > 0) details.push(`after ${buildsOn.join(', ')}`);
    return [
      ...(lab.slug === outages[0]?.slug ? ['', 'Outages in miniature'] : []),
      ...(task === firstCustomLab ? ['', 'Labs of your own'] : []),
      `${mark} ${style.colours.bold(lab.slug.padEnd(SLUG_COLUMNS))}${title}`,
      ...[...titleOverflow, ...summary].map((line) => margin + line),
      ...wrap(details.join('; '), 80 - margin.length).map((line) => margin + line),
    ];
  });
}

/** A table of what was achieved, for a CV or a portfolio. It proves nothing on its own. */
export function formatProgressMarkdown({ labs }: Progress, state: State): string[] {
  const lines = ['# Distributed systems, built and broken', ''];
  lines.push('| Lab | Points | Parts | Explained |', '| --- | --- | --- | --- |');
  for (const task of labs.filter(({ name }) => state.labs[name])) {
    const { lab, answers } = task;
    const references = referencesOf(lab, state);
    const base = references.length > 0 ? ` (on the reference ${references.join(' and ')})` : '';
    const doneParts = task.parts.filter(({ status }) => status === 'done');
    const parts = doneParts.map(({ title }) => title).join(', ') || '–';
    const explained = answers?.asked ? `${answers.right} of ${answers.asked}` : '–';
    lines.push(`| ${lab.title}${base} | ${formatScore(task)} | ${parts} | ${explained} |`);
  }
  if (lines.length === 4) lines.push('| nothing yet | | | |');
  return [
    ...lines,
    '',
    'Tested by Faultlab, with injected faults. `npx lab test <lab>` repeats each test.',
    ...(labs.every(({ isRetested }) => isRetested)
      ? []
      : ['Where it says "not retested", the points are not known for the present code.']),
  ];
}
