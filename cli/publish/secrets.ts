/** What a site must not give away: code, hidden seeds and scenarios, and paths of the machine. */
import { existsSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { SEEDS_MAX } from '../../grader/grading/options.ts';
import { course as catalog } from '../../grader/lab/catalog.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { allPartsOf, type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import type { Note } from '../../grader/notes/note.ts';
import { readText } from '../../grader/os/files.ts';
import { labFolder, ROOT, solutionFolder } from '../../grader/os/paths.ts';
import { escapeHtml } from '../../grader/report/formats/html.ts';
import { isSource } from '../../grader/submission/collect.ts';
import type { RunPageData } from '../../grader/viewer/run/data.ts';
import { isInstructorCopy } from '../workspace/root.ts';
import { listFiles } from '../workspace/workspace.ts';

/** A shorter line says too little to tell whose it is. */
const LINE_CHARS_MIN = 24;
/** A learner's own repair and the lines around it may well equal so many lines of a reference. */
const REFERENCE_LINES_MAX = 10;

/** Where users keep their files, also on the other machine on which a note was written. */
const PRIVATE_FOLDERS = String.raw`(?:[A-Za-z]:|/mnt/\w)?[\\/]+(?:Users|home)[\\/]+(?:[\p{L} ]+(?=\\)|[\p{L}\d._-]+)|/(?:root|tmp|private|var/folders|var/tmp|mnt|media|Volumes|workspaces)|[A-Z]:(?=\\\w)|~(?=/)`;
/** How a step or an error names its place in the program: ` (charge, payments.ts:41)`. */
const PLACE = /\s(?:\((?:[^()\n]*,\s)?[\w./-]+\.(?:ts|go|py):\d+\)|at [\w./-]+\.(?:ts|go|py):\d+)/g;

/** Lines are compared as a page has them, whatever their spacing. */
const keyOf = (html: string) => html.replaceAll(/<\/?\w[^<>]*>|\s/g, '');

function linesIn(folders: readonly string[], isWanted = isSource): Set<string> {
  const texts = folders.flatMap((folder) =>
    listFiles(folder).flatMap((name) =>
      isWanted(name) && existsSync(join(folder, name)) ? readText(join(folder, name)) : [],
    ),
  );
  const keys = escapeHtml(texts.join('\n')).split('\n').map(keyOf);
  return new Set(keys.filter(({ length }) => length >= LINE_CHARS_MIN));
}

/** Returns a function that finds the lines which a piece of a page contains, in one pass over it. */
function finderOf(lines: Set<string>): (html: string) => string[] {
  const byStart = Map.groupBy(lines, (line) => line.slice(0, LINE_CHARS_MIN));
  return (html) => {
    const key = keyOf(html);
    const found = new Set<string>();
    for (let i = 0; i + LINE_CHARS_MIN <= key.length; i++)
      for (const line of byStart.get(key.slice(i, i + LINE_CHARS_MIN)) ?? [])
        if (key.startsWith(line, i)) found.add(line);
    return [...found];
  };
}

export type Secrets = Awaited<ReturnType<typeof findSecrets>>;

/** `runs` are those of the notes. A student may have taken a hidden seed for one from a report. */
export async function findSecrets(
  root: string,
  labs: readonly Lab[],
  runs: readonly RunPageData[],
) {
  const course = await loadCourse();
  const mayQuote = course?.quoting ?? isInstructorCopy();
  const seedSets = (course?.assignments ?? []).flatMap(({ seedSet = '' }) =>
    existsSync(seedSet) ? (readText(seedSet).match(/(?<=[[,]\s*)\d+/g) ?? []).map(Number) : [],
  );
  const seeds = new Set([
    ...seedSets,
    ...runs.flatMap(({ seed = 0 }) => (seed > SEEDS_MAX ? seed : [])),
  ]);
  const folders = [root, ROOT, homedir(), tmpdir()].filter(({ length }) => length > 3);
  const prefixes = folders.toSorted((a, b) => b.length - a.length).map(RegExp.escape);
  const path = new RegExp(
    String.raw`(?:file://|(?<![\w./])|(?<=\s-\w))(?:${prefixes.join('|')}|${PRIVATE_FOLDERS})(?![\w-])(?:(?:[\\/]+[^\s\\/"'<>()\x60]+(?: \p{Lu}\p{L}*)*)*(?=[\\/]+[^\s\\/]))?`,
    'gu',
  );
  const slugs = catalog.map(({ slug }) => slug);
  const given = linesIn(slugs.map(labFolder), (name) =>
    /^((skeleton|go|python)\/|[^/]+$)/.test(name),
  );
  const isReference = (name: string) => isSource(name) && !/^(alternatives\/|mutants)/.test(name);
  const reference = linesIn(slugs.map(solutionFolder), isReference).difference(given);
  const own = linesIn([join(root, 'work')]).difference(given);
  const ownLinesIn = finderOf(own);
  const referenceLinesIn = finderOf(reference);

  /** Keeps only the last name of a path, and no seed beyond the public ones. */
  const scrub = (text: string, keepsPlaces = mayQuote) =>
    (keepsPlaces ? text : text.replaceAll(PLACE, ''))
      .replaceAll(path, '…')
      .replaceAll(/(seeds?\W{1,4})?(?<![\d.])(\d+)/gi, (all, label = '', digits) => {
        const signs = [label !== '', seeds.has(Number(digits)), Number(digits) > SEEDS_MAX];
        return signs.filter(Boolean).length > 1 ? `${label}…` : all;
      });

  return {
    whyNoQuotes: mayQuote ? undefined : 'the course does not allow quoting code',
    scrub,
    /** Whether a note is about a hidden scenario, has a run of one, or names one by its title. */
    isHidden: (note: Note, ownRuns: readonly RunPageData[]) =>
      labs.some((lab) => {
        const all = scenariosOf({ parts: allPartsOf(lab) });
        const ids = ownRuns.map((run) => run.lab === lab.title && run.scenario);
        if (note.lab === lab.slug) ids.push(note.scenario ?? '');
        const isNamed = (title: string) =>
          keyOf(note.markdown).includes(keyOf(title)) &&
          all.every((s) => s.hidden || s.title !== title);
        return all.some(({ hidden, id, title }) => hidden && (ids.includes(id) || isNamed(title)));
      }),
    hasSourceLine: (html: string) => ownLinesIn(html).length + referenceLinesIn(html).length > 0,
    /** Whether a piece of a page has lines of a reference, unless they are few and the learner's too. */
    isFromReference(html: string, pageHtml: string) {
      const lines = referenceLinesIn(html);
      if (lines.length === 0) return false;
      const areMany = referenceLinesIn(pageHtml).length > REFERENCE_LINES_MAX;
      return areMany || lines.some((line) => !own.has(line));
    },
    /** The run without its seed, and without the program's lines, function names and log. */
    scrubRun({ code, seed, ...run }: RunPageData): RunPageData {
      const events = run.events.map(({ location, ...event }) =>
        event.kind === 'log' ? { ...event, text: '(a line of the log)' } : event,
      );
      return JSON.parse(JSON.stringify({ ...run, events, command: '' }), (_, value) =>
        typeof value === 'string' ? scrub(value, false) : value,
      );
    },
  };
}
