/** Begins a note with what the grader knows about a bug, and three questions for the learner. */
import { structuredPatch } from 'diff';
import { type Bug, readBugs, type Sources, writeBugs } from './bugs.ts';
import { drawRun } from './figure.ts';
import { GAP, NOTES_FOLDER, type NoteFiles } from './files.ts';
import type { RunToStore, StoredRun } from './stored-run.ts';

/** Runs remembered code. Undefined if the lab has no runs to replay, or the code does not build. */
export type Recorder = (sources: Sources, run: RunToStore) => Promise<StoredRun | undefined>;

const DIFF_LINES_MAX = 80;

/** Without a bug, the note has only the questions. Returns its path; no file is ever replaced. */
export async function beginNote(
  files: NoteFiles,
  lab: { readonly slug: string; readonly title: string },
  bug: Bug | undefined,
  record: Recorder,
): Promise<string> {
  if (bug?.note !== undefined && files.read(bug.note) !== undefined) return bug.note;
  const runs = bug ? await recordRuns(bug, record) : {};
  const isAboutScenario = bug !== undefined && bug.kind !== 'outage';
  const stem = isAboutScenario
    ? `${lab.slug}-${bug.scenario.toLowerCase()}`
    : `${lab.slug}${bug ? '' : '-note'}`;
  const taken = new Set(files.list().map((path) => path.toLowerCase().split(/[/.]/)[1]));
  let name = stem;
  for (let n = 2; taken.has(name); n++) name = `${stem}-${n}`;
  const figureOf = (role: keyof typeof runs, caption: string) => {
    const run = runs[role];
    if (run === undefined) return undefined;
    files.write(`${NOTES_FOLDER}/${name}/${role}.json`, JSON.stringify(run));
    files.write(
      `${NOTES_FOLDER}/${name}/${role}.svg`,
      drawRun(
        run,
        Object.values(runs).flatMap((other) => other ?? []),
      ),
    );
    return `![${caption}](${name}/${role}.svg)`;
  };
  const { rule, evidence = '' } = runs.failing?.finding ?? bug?.finding ?? {};
  const date = new Date(Date.now() - 60_000 * new Date().getTimezoneOffset()).toISOString();
  const fields = {
    kind: bug?.kind,
    lab: lab.slug,
    scenario: bug?.scenario,
    date: date.slice(0, 10),
  };
  const head = Object.entries(fields).flatMap(([key, value]) => (value ? `${key}: ${value}` : []));
  const ask = (question: string) => `<!-- ${question} -->\n\n${GAP}`;
  const isMended = runs.mended?.verdict === 'passed';
  const blocks = [
    ['---', ...head, '---'].join('\n'),
    `# ${asText(isAboutScenario ? bug.title.replace(/^[a-z]+\b/, capitalize) : lab.title)}`,
    rule && `> **${asText(rule.replace(' (CONTRACT.md)', ''))}**\n>\n> ${asText(evidence)}`,
    '## What I believed',
    ask('What did you take for granted, and why did it seem safe?'),
    '## What happened',
    figureOf('failing', 'The run that failed'),
    ask(`Tell it to somebody who has not seen the code.${runs.failing ? CITING : ''}`),
    '## What holds now',
    figureOf(
      'mended',
      isMended ? 'The same faults on the mended code' : 'The same faults still break a rule',
    ),
    ...(bug ? diffsOf(bug, lab.slug) : []),
    ask('Which rule does the code keep now, and why is that enough?'),
  ];
  const path = `${NOTES_FOLDER}/${name}.md`;
  files.write(path, `${blocks.filter(Boolean).join('\n\n')}\n`);
  if (bug === undefined) return path;
  const others = readBugs(files, lab.slug).filter(
    ({ scenario, mended, kind }) => !mended || scenario !== bug.scenario || kind !== bug.kind,
  );
  writeBugs(files, lab.slug, [...others, { ...bug, note: path }]);
  return path;
}

const CITING = `
Facts about the run above, such as "#4 happened before #9", are checked.`;

const capitalize = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);

/** Evidence holds values of the learner's program, which must not turn into markup or a gap. */
const asText = (text: string) => text.replaceAll(/[\\`*_[\]<&~]/g, '\\$&').replaceAll(/\s+/g, ' ');

async function recordRuns(
  { scenario, seed, plan, failing: before, mended: after = {} }: Bug,
  record: Recorder,
) {
  const failing = await record(before, { scenario, seed, plan });
  // The lab may have changed since the failure was seen.
  if (failing?.verdict !== 'failed') return {};
  const untilMs = failing.events[failing.initialEvent]?.atMs;
  return { failing, mended: await record(after, { scenario, seed, plan, untilMs }) };
}

function diffsOf({ failing, mended = {} }: Bug, lab: string): string[] {
  return Object.keys({ ...failing, ...mended }).flatMap((path) => {
    const [before = '', after = ''] = [failing[path], mended[path]];
    const { hunks } = structuredPatch(path, path, before, after, '', '', { context: 2 });
    const lines = hunks
      .flatMap((hunk, i) => [...(i > 0 ? [' …'] : []), ...hunk.lines])
      .filter((line) => !line.startsWith('\\'));
    if (lines.length === 0) return [];
    const rest = lines.splice(DIFF_LINES_MAX);
    if (rest.length > 0) lines.push(` … and ${rest.length} more lines`);
    // A line of a diff can close a fence only if it begins with a space.
    const fence = lines.some((line) => /^ +```/.test(line)) ? '~~~~' : '```';
    const name = path.startsWith(`${lab}/`) ? path.slice(lab.length + 1) : path;
    return [`${fence}diff ${name}`, ...lines, fence].join('\n');
  });
}
