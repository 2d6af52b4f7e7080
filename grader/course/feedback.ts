/**
 * Names and packs the students' reports as their platform imports them.
 *
 * - Moodle takes a zip file, and finds the participant in the name of each folder. If teams hand in,
 *   it reads that number as a team's, so it is then taken from the name of the upload.
 * - Canvas takes a zip file, and only the names of its own download. It shows each file under the
 *   name of the student's upload, so the contents must suit that name.
 * - GitHub takes Markdown, as a comment in each repository.
 */
import { basename, join } from 'node:path';
import { type Zippable, zipSync } from 'fflate';
import type { ReportFormat } from '../report/formats/format.ts';
import { html } from '../report/formats/html.ts';
import { markdown } from '../report/formats/markdown.ts';
import { isZip } from '../submission/zip.ts';
import { groupBy } from './group-by.ts';
import { teamIdOf } from './keys.ts';
import type { MarkedResult } from './marks.ts';
import type { RosterKind } from './platforms.ts';
import { CANVAS_FILE_NAME, MOODLE_FILE_NAME } from './uploads.ts';

export const FEEDBACK_NAMES = { zip: 'feedback.zip', folder: 'feedback' } as const;

interface Heading {
  readonly student: string;
  readonly mark: string;
}

export interface Feedback {
  readonly markedResult: MarkedResult;
  readonly page: Buffer;
  readonly heading: Heading;
  readonly notes: readonly string[];
  readonly render: (format: ReportFormat, heading: Heading, notes: readonly string[]) => string;
}

/** The same files give the same bytes, so a repeated command replaces nothing. */
const zipOf = (files: Zippable) => Buffer.from(zipSync(files, { mtime: new Date(2000, 0) }));

type Readers = readonly Feedback[];

/**
 * The report for all who will read one file. A team gets only what holds for all its members, as
 * late days and the reasons of adjustments are each one's own.
 */
function reportFor(readers: Readers, format: ReportFormat): Buffer {
  const [first] = readers as [Feedback];
  if (readers.length === 1 && format === html) return first.page;
  const isOneMark = readers.every(({ heading }) => heading.mark === first.heading.mark);
  const heading = {
    student: readers.map(({ heading }) => heading.student).join(', '),
    mark: isOneMark ? first.heading.mark : 'each member has a mark of their own',
  };
  const notes = first.notes.filter((note) => readers.every(({ notes }) => notes.includes(note)));
  return Buffer.from(first.render(format, heading, notes));
}

const byLab = (readers: Readers) => [
  ...Map.groupBy(readers, ({ markedResult }) => markedResult.result.lab),
];

const textFor = (readers: Readers) =>
  byLab(readers)
    .map(([, ofLab]) => reportFor(ofLab, markdown))
    .join('\n');

/** The number under which Moodle takes a student's feedback, if the class comes from there. */
function moodleNumberOf({ student, result }: MarkedResult, kind?: RosterKind): string | undefined {
  const [, owner, number] = MOODLE_FILE_NAME.exec(result.uploadName ?? '') ?? [];
  const isOfTeam = owner !== undefined && teamIdOf(owner) === (teamIdOf(student.team) ?? '');
  if (isOfTeam || !kind?.participantHeader) return number;
  return /\d+$/.exec(student.columns[kind.participantHeader] ?? '')?.[0];
}

/** The zip file for Moodle or Canvas, if the class comes from one of them. */
export function feedbackZip(all: readonly Feedback[], kind?: RosterKind): Buffer | undefined {
  const files = new Map<string, Buffer>();
  const byNumber = groupBy(all, ({ markedResult }) => [moodleNumberOf(markedResult, kind)]);
  for (const [number, readers] of byNumber) {
    for (const [lab, ofLab] of number === undefined ? [] : byLab(readers))
      files.set(`Participant_${number}_assignsubmission_file_/${lab}.html`, reportFor(ofLab, html));
  }
  const byUpload = groupBy(byNumber.get(undefined) ?? [], ({ markedResult }) => {
    const { uploadName = '' } = markedResult.result;
    return CANVAS_FILE_NAME.exec(uploadName)?.[4] === undefined ? [] : [uploadName];
  });
  for (const [name, readers] of byUpload) {
    const pages = byLab(readers).map(([lab, ofLab]) => [`${lab}.html`, reportFor(ofLab, html)]);
    files.set(name, isZip(name) ? zipOf(Object.fromEntries(pages)) : Buffer.from(textFor(readers)));
  }
  return files.size > 0 ? zipOf(Object.fromEntries(files)) : undefined;
}

/** A comment for each repository, in a file of its name. */
export function feedbackComments(all: readonly Feedback[], kind?: RosterKind) {
  const byFile = groupBy(all, ({ markedResult: { result } }) =>
    result.uploadName !== undefined && (result.commit || kind?.platform === 'classroom')
      ? [join(FEEDBACK_NAMES.folder, `${basename(result.uploadName).replace(/\.zip$/i, '')}.md`)]
      : [],
  );
  return new Map([...byFile].map(([name, readers]) => [name, textFor(readers)]));
}
