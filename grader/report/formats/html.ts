/**
 * A report as one HTML page without scripts: the table of parts and scenarios, the failures, and
 * the student's answers. A batch uses the same frame for the page of the class.
 */
import { scoreOf } from '../../grading/assemble.ts';
import type { Report } from '../../results/report.ts';
import { sanitizeLine } from '../../results/sanitize.ts';
import {
  formatPoints,
  formatTotal,
  notesOf,
  type ReportFormat,
  rowsOf,
  type ScenarioRow,
  sectionsOf,
  testNameOf,
} from './format.ts';

export const escapeHtml = (text: string) =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');

/** One line of untrusted text, as HTML. */
export const htmlLine = (text: string) => escapeHtml(sanitizeLine(text));

const STYLE = `
:root { color-scheme: light dark; --line: #8884; --muted: #5f6672; --bad: #c2410c; --good: #0f766e; --bar: #3b6fb6; }
@media (prefers-color-scheme: dark) { :root { --muted: #a3a9b5; --bad: #fb923c; --good: #2dd4bf; --bar: #7aa7e6; } }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 72rem; margin: 2rem auto; padding: 0 1rem; }
h1, h2, h3 { overflow-wrap: anywhere; line-height: 1.25; margin: 2rem 0 .75rem; }
table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; vertical-align: baseline; padding: .25rem .5rem; border-bottom: 1px solid var(--line); }
.scroll { overflow-x: auto; }
.number { text-align: right; font-variant-numeric: tabular-nums; }
.number, .name, .passed, .failed, .undecided, .blocked { white-space: nowrap; }
.student { min-width: 12em; overflow-wrap: anywhere; }
.part th { background: #8881; }
.muted, .blocked { color: var(--muted); font-weight: normal; }
.passed { color: var(--good); } .failed, .undecided { color: var(--bad); }
.note { border-left: 3px solid var(--bad); padding-left: .75rem; }
pre { overflow-x: auto; padding: .75rem; border: 1px solid var(--line); border-radius: .4rem; font-size: 13px; }
`;

const VERDICT_LABELS = {
  passed: '✓ passed',
  failed: '✗ failed',
  undecided: '? undecided',
  blocked: '– blocked',
};

/** Wraps HTML in a page whose content security policy forbids loading or running anything. */
export function htmlPage(title: string, body: readonly string[], extraCss = ''): string {
  const policy = "default-src 'none'; style-src 'unsafe-inline'";
  return [
    '<!doctype html>',
    `<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${policy}">`,
    `<meta name="viewport" content="width=device-width, initial-scale=1"><title>${escapeHtml(title)}</title>`,
    `<style>${STYLE}${extraCss}</style></head><body><main>`,
    ...body,
    '</main></body></html>\n',
  ].join('\n');
}

const anchorOf = (title: string) =>
  title.replace(/[^A-Za-z0-9?]+/g, '-').replace('?', '-questions');

function scenarioRow(row: ScenarioRow): string {
  const { id, title, verdict, earned, points, text } = row;
  const label = verdict === 'blocked' ? htmlLine(text) : htmlLine(title);
  const link =
    text === '' || verdict === 'blocked'
      ? label
      : `<a href="#${anchorOf(testNameOf(row))}">${label}</a>`;
  const cells = [
    `<td class="${verdict}">${VERDICT_LABELS[verdict]}</td>`,
    `<td class="name">${id === '-' ? '' : htmlLine(id)}</td>`,
    `<td style="width:100%">${link}</td>`,
    `<td class="number">${formatPoints(earned, points)}</td>`,
  ];
  return `<tr>${cells.join('')}</tr>`;
}

function labTable(report: Report, rows: readonly ScenarioRow[]): string[] {
  const parts = report.parts.flatMap(({ id, title, earned, points }) => {
    const partRows = rows.filter(({ part }) => part === id);
    const isDecided = partRows.every((row) => row.earned !== undefined);
    return [
      `<tr class="part"><th colspan="3">Part ${htmlLine(id)}: ${htmlLine(title)}</th><th class="number">${formatPoints(isDecided ? earned : undefined, points)}</th></tr>`,
      ...partRows.map(scenarioRow),
    ];
  });
  return [
    `<h2>${htmlLine(report.labTitle)} <span class="muted">${htmlLine(report.lab)}</span></h2>`,
    '<div class="scroll"><table>',
    ...(parts.length > 0 ? parts : rows.map(scenarioRow)),
    `<tr><th colspan="3">Points earned</th><th class="number">${formatPoints(scoreOf(report), report.points)}</th></tr>`,
    '</table></div>',
  ];
}

export const html: ReportFormat = {
  name: 'html',
  file: 'report.html',
  signature:
    /^<!doctype html>\n<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">\n/,
  isForPeople: true,
  audience: 'people: one page without scripts',
  write(reports, metadata) {
    const rows = rowsOf(reports, metadata);
    const { student = 'Faultlab', mark } = metadata;
    const points = mark ?? formatTotal(reports);
    const title = `${sanitizeLine(student)}: ${points}`;
    const sections = sectionsOf(reports, metadata).flatMap(({ title, text }) => [
      `<h3 id="${anchorOf(title)}">${htmlLine(title)}</h3>`,
      `<pre>${escapeHtml(text)}</pre>`,
    ]);
    return htmlPage(title, [
      `<h1>${escapeHtml(title)}</h1>`,
      ...notesOf(reports).map((note) => `<p class="note">${htmlLine(note)}</p>`),
      ...reports.flatMap((report) =>
        labTable(
          report,
          rows.filter((row) => row.report === report),
        ),
      ),
      ...(sections.length > 0 ? ['<h2>Details</h2>', ...sections] : []),
    ]);
  },
};
