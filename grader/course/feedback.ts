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
import { isDeepStrictEqual } from 'node:util';
import { type Zippable, zipSync } from 'fflate';
import { type ReportFormat, type ReportMetadata, withNotes } from '../report/formats/format.ts';
import { html } from '../report/formats/html.ts';
import { markdown } from '../report/formats/markdown.ts';
import type { Report } from '../results/report.ts';
import { isZip } from '../submission/zip.ts';
import { groupBy } from './group-by.ts';
import { teamIdOf } from './keys.ts';
import { explainHandIn, type MarkedResult } from './marks.ts';
import type { RosterKind } from './platforms.ts';
import { withoutQuiz } from './quiz.ts';
import { CANVAS_FILE_NAME, MOODLE_FILE_NAME } from './uploads.ts';

export const FEEDBACK_NAMES = { zip: 'feedback.zip', folder: 'feedback' } as const;

export interface Feedback {
  readonly markedResult: MarkedResult;
  /** The student's own page, with the instructor's edits. */
  readonly page: Buffer;
  /** What the student may be shown, with the notes on their mark. */
  readonly report: Report;
  readonly metadata: ReportMetadata;
}

/** The same files give the same bytes, so a repeated command replaces nothing. */
const zipOf = (files: Zippable) => Buffer.from(zipSync(files, { mtime: new Date(2000, 0) }));

type Readers = readonly Feedback[];

/**
 * The report for a file that a whole team can read. Quizzes, late days and adjustments are each
 * member's own, so it has the mark only if all members have the same, for the same reasons.
 */
function reportFor(readers: Readers, format: ReportFormat): Buffer {
  const [{ markedResult, page, report, metadata }] = readers as [Feedback];
  const { teammates, result, student } = markedResult;
  if (teammates.length <= 1)
    return format === html ? page : Buffer.from(format.write([report], metadata));
  const isAlike = (other: Feedback) =>
    other.metadata.mark === metadata.mark && isDeepStrictEqual(other.report.notes, report.notes);
  const isOneMark =
    readers.length === teammates.length && readers.every(isAlike) && !report.explain?.isQuiz;
  const commonNotes = [...explainHandIn(markedResult), ...(result.report?.notes ?? [])];
  const shown = isOneMark ? report : withNotes(withoutQuiz(report), commonNotes);
  const mark = isOneMark ? metadata.mark : 'each member has a mark of their own';
  return Buffer.from(
    format.write([shown], { ...metadata, student: student.team ?? '', ...(mark && { mark }) }),
  );
}

const byLab = (readers: Readers) => [...Map.groupBy(readers, ({ report }) => report.lab)];

const textFor = (readers: Readers) =>
  byLab(readers)
    .map(([, ofLab]) => reportFor(ofLab, markdown))
    .join('\n');

/** Whether Moodle has taken the upload as a team's, so that its number is the team's too. */
function isOfMoodleTeam({ student, result }: MarkedResult): boolean {
  const owner = MOODLE_FILE_NAME.exec(result.uploadName ?? '')?.[1];
  return owner !== undefined && teamIdOf(owner) === (teamIdOf(student.team) ?? '');
}

/** The number under which Moodle takes a student's feedback, if the class comes from there. */
function moodleNumberOf({ student, result }: MarkedResult, participantHeader: string | undefined) {
  return participantHeader === undefined
    ? MOODLE_FILE_NAME.exec(result.uploadName ?? '')?.[2]
    : /\d+$/.exec(student.columns[participantHeader] ?? '')?.[0];
}

/** The zip file for Moodle or Canvas, if the class comes from one of them. */
export function feedbackZip(all: readonly Feedback[], kind?: RosterKind): Buffer | undefined {
  const files = new Map<string, Buffer>();
  // Where teams hand in, Moodle would take a participant's number for that of some team.
  const hasTeams = all.some(({ markedResult }) => isOfMoodleTeam(markedResult));
  const byNumber = groupBy(all, ({ markedResult }) => [
    moodleNumberOf(markedResult, hasTeams ? undefined : kind?.participantHeader),
  ]);
  for (const [number, readers] of byNumber) {
    for (const [lab, ofLab] of number === undefined ? [] : byLab(readers)) {
      const [{ page }] = ofLab as [Feedback];
      const isOwn = kind?.participantHeader !== undefined && !hasTeams;
      files.set(
        `Participant_${number}_assignsubmission_file_/${lab}.html`,
        isOwn ? page : reportFor(ofLab, html),
      );
    }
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
