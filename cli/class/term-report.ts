/**
 * Brings the rest of `grades/` into line with the marks of the term: the totals, and each other
 * assignment in which something has changed, as when late days have moved to a later one.
 */
import { join, resolve } from 'node:path';
import { UNEDITED_FOLDER } from '../../grader/course/edits.ts';
import { finalOf, type MarkedResult } from '../../grader/course/marks.ts';
import { finishUpdates, updateFolder } from '../../grader/course/output-folder.ts';
import type { SummaryLine } from '../../grader/course/roster-summary.ts';
import { readStoredMarks } from '../../grader/course/stored-marks.ts';
import { formatStoredRoster, STORED_ROSTER_FILE } from '../../grader/course/stored-roster.ts';
import type { TermMarks } from '../../grader/course/term.ts';
import type { Term } from '../../grader/course/term-inputs.ts';
import { TOTALS_FILE, totalsCsv } from '../../grader/course/totals.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { displayPath } from '../workspace/workspace.ts';
import { isWholeLab } from './assignment.ts';
import { hasNewMarks, writeAssignment } from './assignment-files.ts';
import { storedDetail } from './results-folder.ts';
import type { StoredWork } from './stored-term.ts';
import type { OpenTerm, PlaceInTerm } from './term.ts';

interface TermReport {
  readonly place: PlaceInTerm;
  readonly openTerm: OpenTerm;
  readonly term: Term;
  readonly marks: TermMarks;
  readonly command: string;
}

/** Returns the lines for the summary. */
export async function reportTerm(report: TermReport): Promise<SummaryLine[]> {
  const { place, openTerm, term, marks } = report;
  const changes: SummaryLine[] = [];
  for (const other of openTerm.others) changes.push(...(await rewrite(other, report)));
  const stale = openTerm.others.flatMap(({ name, staleness }) => (staleness ? name : []));
  await updateFolder(place.root, new Map([[TOTALS_FILE, totalsCsv(term, marks, stale)]]));
  finishUpdates(place.root);
  return [
    ...changes,
    ...openTerm
      .gapsIn(marks)
      .map(({ work, reason }): SummaryLine => ['Outdated', `grade ${work.name} again: ${reason}`]),
    ['Totals', displayPath(resolve(place.root, TOTALS_FILE))],
  ];
}

async function rewrite(
  { name, work, folder, roster }: StoredWork,
  { place, marks, command }: TermReport,
): Promise<SummaryLine[]> {
  if (roster === undefined) return [];
  const files = {
    out: folder,
    roster: { ...roster, students: roster.students.filter(({ isFormer }) => !isFormer) },
    markedResults: marks.results.get(name) ?? [],
    assignment: { name, isWholeLab: isWholeLab(place.course, work) },
    column: roster.options.column,
    unmatched: roster.unmatched,
    detail: storedDetail([folder]) ?? 'full',
    command,
    otherFiles: new Map([[STORED_ROSTER_FILE, formatStoredRoster(roster)]]),
  };
  if (!hasNewMarks(files)) return [];
  // The notice goes into the folder with the marks, so that an interruption cannot lose it.
  const changes = changedMarks(folder, files.markedResults);
  const notice = `Changed while ${place.work.name} was graded, so import the gradebook again: ${changes.join(', ')}`;
  const { paths } = await writeAssignment({
    ...files,
    notices: changes.length > 0 ? [notice] : [],
  });
  const edits = paths.overruledEdits.map((file) => join(name, file));
  return [
    ...(changes.length > 0
      ? [
          [
            'Changed',
            `import ${displayPath(paths.gradebook)} again, for ${abbreviateList(changes, 4)}`,
          ] as const,
        ]
      : []),
    ...(edits.length > 0 ? [['Your edits', `gave way in ${abbreviateList(edits)}`] as const] : []),
  ];
}

/** The students whose mark is not the one that was last written, each as `ada (10 → 8)`. */
function changedMarks(folder: string, markedResults: readonly MarkedResult[]): string[] {
  const stored = readStoredMarks(join(folder, UNEDITED_FOLDER)) ?? [];
  const earlier = new Map(stored.map(({ student, points }) => [student.name, points]));
  return markedResults.flatMap((entry) => {
    const [from, to] = [earlier.get(entry.student.name), finalOf(entry)];
    return from === to ? [] : `${entry.student.name} (${from ?? 'none'} → ${to ?? 'none'})`;
  });
}
