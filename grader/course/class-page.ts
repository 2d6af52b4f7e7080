/**
 * Renders the HTML overview of a class, for the instructor: who needs attention, the spread of
 * marks, what most students get wrong, and everybody's mark. It has no scripts, and withholds no
 * seed.
 */

import { escapeHtml, htmlLine, htmlPage } from '../report/formats/html.ts';
import { failureLines } from '../report/terminal.ts';
import { sanitize } from '../results/sanitize.ts';
import { plural } from '../results/text.ts';
import { NO_COLOURS } from '../text/colours.ts';
import { shellQuote } from '../text/shell-quote.ts';
import { findCopies } from './copies.ts';
import type { Gradebook } from './gradebook.ts';
import { gradedFolder } from './graded-files.ts';
import { groupBy } from './group-by.ts';
import { describeAdjustment, describeLateness, formatMark, type MarkedResult } from './marks.ts';
import { describeMissingPoints } from './missing-points.ts';
import { keyOf, NO_LAB } from './results.ts';
import {
  compareNames,
  distributionOf,
  failuresByRule,
  findingOf,
  type MarkDistribution,
  pickExampleFailure,
  type StudentScenarioResult,
  scenarioStatistics,
  studentsIn,
} from './statistics.ts';
import type { ListedStudent } from './student.ts';

interface ClassPageOptions {
  readonly out: string;
  readonly markedResults: readonly MarkedResult[];
  readonly gradebook?: Gradebook | undefined;
  readonly command: string;
}

/** How many scenarios and rules are shown. `scenarios.csv` has all scenarios. */
const RANKED_MAX = 8;

const UNFOLDED_MAX = 50;

const STYLE = `
body { max-width: 68rem; }
.figures { display: flex; flex-wrap: wrap; gap: .5rem 2.5rem; margin: 1rem 0; }
.figures dt { color: var(--muted); font-size: .85rem; }
.figures dd { margin: 0; font-size: 1.5rem; font-variant-numeric: tabular-nums; }
.histogram { display: flex; gap: 4px; max-width: 46rem; margin: 0; padding: 0; list-style: none; }
.histogram li { flex: 1; min-width: 0; display: flex; flex-direction: column; justify-content: end; text-align: center; font-size: .8rem; }
.histogram i { background: var(--bar); border-radius: 3px 3px 0 0; }
.histogram small { border-top: 1px solid var(--line); color: var(--muted); font-size: min(.8rem, 2.2vw); }
details { border-bottom: 1px solid var(--line); }
summary { display: flex; gap: .75rem; align-items: baseline; padding: .3rem 0; cursor: pointer; }
summary::before { content: "▸"; color: var(--muted); }
details[open] summary::before { content: "▾"; }
summary .what { flex: 1; }
summary .share { flex: 0 0 min(8rem, 15vw); height: .6rem; background: var(--line); }
summary .share i { display: block; height: 100%; background: var(--bad); }
summary .number { min-width: 4.5rem; }
td.remarks { font-size: .85rem; min-width: 18rem; }
`;

const nameOf = ({ name, fullName }: ListedStudent) => fullName || name;

export function classPage(options: ClassPageOptions): string {
  const markedResults = options.markedResults.toSorted((a, b) =>
    compareNames(nameOf(a.student), nameOf(b.student)),
  );
  const labs = [
    ...groupBy(markedResults, ({ result }) => (result.lab === NO_LAB ? [] : [result.lab])),
  ];
  const countStudents = (results: readonly MarkedResult[]) =>
    new Set(results.map(({ student }) => student)).size;
  const markedCount = countStudents(markedResults.filter(({ mark }) => mark));
  return htmlPage(
    'Results of the class',
    [
      '<h1>Results of the class</h1>',
      `<p>${plural(countStudents(markedResults), 'student')}, ${markedCount} with a mark. <span class="muted">This page is for the staff: it shows everybody’s marks, and hidden seeds.</span></p>`,
      ...withoutMarkSection(markedResults.filter(({ mark }) => !mark)),
      ...copiesSection(markedResults),
      ...labs
        .sort(([a], [b]) => compareNames(a, b))
        .flatMap(([lab, results]) => labSection(lab, results, options)),
    ],
    STYLE,
  );
}

function withoutMarkSection(results: readonly MarkedResult[]): string[] {
  if (results.length === 0) return [];
  const items = [
    ...groupBy(results, ({ result, isExcused }) => [
      isExcused
        ? 'excused'
        : result.cause === 'absent'
          ? 'nothing was handed in'
          : describeMissingPoints(result),
    ]),
  ].map(([reason, group]) =>
    foldIfLong(group.length, htmlLine(reason), [
      `<p>${group.map(studentLink).join(' · ')}: ${htmlLine(reason)}</p>`,
    ]),
  );
  return [
    '<h2>Without a mark</h2>',
    ...foldIfLong(results.length, 'by reason', items.flat(), items.length),
  ];
}

function copiesSection(results: readonly MarkedResult[]): string[] {
  const byKey = new Map(results.map((entry) => [keyOf(entry.result), entry]));
  const copies = findCopies(results.map(({ result }) => result));
  const items = copies.map(({ lab, students, finding }) => {
    const links = students
      .flatMap((student) => byKey.get(keyOf({ student, lab })) ?? [])
      .map(studentLink);
    return `<p>${links.join(' · ')}: ${htmlLine(finding)} <span class="muted">${htmlLine(lab)}</span></p>`;
  });
  if (items.length === 0) return [];
  const count = new Set(copies.flatMap(({ students }) => students)).size;
  return ['<h2>Possible copies</h2>', ...foldIfLong(count, 'no mark depends on this', items)];
}

/** Folds away the lines about many students. `length` is what they take up, in names or rows. */
function foldIfLong(
  count: number,
  label: string,
  lines: readonly string[],
  length = count,
): readonly string[] {
  if (length <= UNFOLDED_MAX) return lines;
  const summary = `<summary><span class="what">${plural(count, 'student')}: ${label}</span></summary>`;
  return [`<details>${summary}`, ...lines, '</details>'];
}

function studentLink({ student, result }: MarkedResult): string {
  const name = htmlLine(nameOf(student));
  const page = `students/${encodeURIComponent(student.name)}/${encodeURIComponent(result.lab)}.html`;
  return result.report ? `<a href="${page}">${name}</a>` : name;
}

function labSection(lab: string, results: readonly MarkedResult[], options: ClassPageOptions) {
  const reports = results.flatMap(({ result }) => result.report ?? []);
  const distribution = distributionOf(results);
  const builtCount = reports.filter(({ problems }) => problems.length === 0).length;
  const scenarios = scenarioStatistics(results).map(({ id, title, runCount, failures }) => {
    return { label: `<b>${htmlLine(id)}</b> ${htmlLine(title)}`, studentCount: runCount, failures };
  });
  const rules = failuresByRule(results).map((failures) => {
    const example = pickExampleFailure(failures);
    const rule = example && findingOf(example)?.rule;
    return { label: htmlLine(rule ?? ''), studentCount: builtCount, failures };
  });
  const isUnrun = ({ result }: MarkedResult) => Boolean(result.report?.problems.length);
  const tableOf = (rows: readonly MarkedResult[], label: string) =>
    rows.length === 0 ? [] : foldIfLong(rows.length, label, marksTable(rows, options.gradebook));
  return [
    `<h2>${htmlLine(reports[0]?.labTitle ?? '')} <span class="muted">${htmlLine(lab)}</span></h2>`,
    ...(distribution ? distributionSection(distribution, reports[0]?.points ?? 0) : []),
    ...rankingSection('Scenarios that most students fail', scenarios, (failure) =>
      formatFailure(lab, failure, options),
    ),
    ...rankingSection('Rules that most students break', rules, (failure) =>
      formatFailure(lab, failure, options),
    ),
    '<h3>Marks</h3>',
    ...tableOf(
      results.filter((entry) => !isUnrun(entry)),
      'all marks',
    ),
    ...tableOf(results.filter(isUnrun), '0 points, as nothing could be run'),
  ];
}

const formatOneDecimal = (value: number) => String(Math.round(10 * value) / 10);

function distributionSection(
  { count, mean, median, min, max, bins }: MarkDistribution,
  maxPoints: number,
): string[] {
  const summaryStats = {
    marks: count,
    mean: formatOneDecimal(mean),
    median: formatOneDecimal(median),
    lowest: min,
    highest: max,
  };
  const bars = bins.map((students, i) => {
    const height = (6 * students) / Math.max(...bins);
    const label = formatOneDecimal((maxPoints * i) / 10) + (i < 10 ? '+' : '');
    return `<li>${students || ''}<i style="height:${height.toFixed(2)}rem"></i><small>${label}</small></li>`;
  });
  return [
    '<dl class="figures">',
    ...Object.entries(summaryStats).map(
      ([name, value]) => `<div><dt>${name}</dt><dd>${value}</dd></div>`,
    ),
    '</dl><ol class="histogram" aria-label="Students by mark">',
    ...bars,
    '</ol>',
  ];
}

interface RankedItem {
  /** HTML. */
  readonly label: string;
  /** How many students could have failed. */
  readonly studentCount: number;
  readonly failures: readonly StudentScenarioResult[];
}

function rankingSection(
  heading: string,
  items: readonly RankedItem[],
  formatRun: (failure: StudentScenarioResult) => string,
) {
  const rows = items
    .map((item) => ({ ...item, students: studentsIn(item.failures) }))
    .sort((a, b) => b.students.length - a.students.length)
    .slice(0, RANKED_MAX)
    .flatMap(({ label, studentCount, failures, students }) => {
      const example = pickExampleFailure(failures);
      if (example === undefined) return [];
      const shareBar = `<span class="share"><i style="width:${Math.round((100 * students.length) / studentCount)}%"></i></span>`;
      return [
        `<details><summary><span class="what">${label}</span>${shareBar}<span class="number">${students.length} of ${studentCount}</span></summary>`,
        `<pre>${escapeHtml(formatRun(example))}</pre>`,
        `<p class="muted">This run is from ${htmlLine(nameOf(example.student))}. All: ${students.map((entry) => htmlLine(nameOf(entry))).join(' · ')}</p></details>`,
      ];
    });
  return rows.length > 0 ? [`<h3>${heading}</h3>`, ...rows] : [];
}

/** The failure as the terminal shows it, with a command that replays it on the student's code. */
function formatFailure(
  lab: string,
  { result, scenario }: StudentScenarioResult,
  { out, command }: ClassPageOptions,
): string {
  const folder = gradedFolder(out, result).replaceAll('\\', '/');
  const replayArguments = `--submission ${shellQuote(folder)}`;
  const style = { colours: NO_COLOURS, command, replayArguments };
  return sanitize(failureLines(lab, scenario, style).join('\n'));
}

function marksTable(results: readonly MarkedResult[], gradebook: Gradebook | undefined): string[] {
  const parts =
    results.find(({ result }) => result.report?.parts.length)?.result.report?.parts ?? [];
  const hasDifferingMarks = results.some((entry) => gradebook?.differingMarks.has(entry));
  const numberCell = (text: string | number, tag = 'td') =>
    `<${tag} class="number">${text}</${tag}>`;
  const headerCells = [
    '<th>Student</th>',
    numberCell('Mark', 'th'),
    hasDifferingMarks ? numberCell('Gradebook', 'th') : '',
    ...parts.map(({ id, points }) =>
      numberCell(`${htmlLine(id)} <span class="muted">/${points}</span>`, 'th'),
    ),
    '<th>Remarks</th>',
  ];
  const rows = results.map((entry) => {
    const { student, result, mark } = entry;
    const login = student.fullName && student.fullName !== student.name ? student.name : '';
    const remarks = [
      describeLateness(entry),
      ...entry.adjustments.map(describeAdjustment),
      ...(result.report?.notes ?? []),
      result.report?.marking ?? '',
      describeMissingPoints(result),
    ];
    const cells = [
      `<td class="student">${studentLink(entry)} <span class="muted">${htmlLine(login)}</span></td>`,
      numberCell(`<b>${formatMark(mark)}</b>`),
      hasDifferingMarks
        ? numberCell(htmlLine(gradebook?.differingMarks.get(entry) ?? formatMark(mark)))
        : '',
      ...parts.map(({ id }) =>
        numberCell((mark && result.report?.parts.find((part) => part.id === id)?.earned) ?? '–'),
      ),
      `<td class="remarks">${remarks.filter(Boolean).map(htmlLine).join('<br>')}</td>`,
    ];
    return `<tr>${cells.join('')}</tr>`;
  });
  return [`<div class="scroll"><table><tr>${headerCells.join('')}</tr>`, ...rows, '</table></div>'];
}
