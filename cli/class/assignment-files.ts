/** Writes the tables, pages and feedback of one assignment from its marks. */
import { join } from 'node:path';
import { uneditedVersion } from '../../grader/course/edits.ts';
import { EXPORTED_NAMES, exportBatch, gradesCsv } from '../../grader/course/export.ts';
import { type Gradebook, gradebookOf } from '../../grader/course/gradebook.ts';
import {
  type ColumnChoice,
  findMarkColumn,
  type GradedLab,
} from '../../grader/course/mark-columns.ts';
import type { MarkedResult } from '../../grader/course/marks.ts';
import { contentsOf, type FileChanges } from '../../grader/course/output-folder.ts';
import type { ListedRoster } from '../../grader/course/roster.ts';
import { RosterError } from '../../grader/course/roster-error.ts';
import { course } from '../../grader/lab/catalog.ts';
import type { DetailLevel } from '../../grader/report/detail.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { VERSION } from '../version.ts';
import { formatReviewList, reviewListOf } from './review-list.ts';

export interface AssignmentFiles {
  readonly out: string;
  readonly roster: ListedRoster;
  readonly markedResults: readonly MarkedResult[];
  readonly assignment: GradedLab['assignment'];
  /** The values of `--column`. */
  readonly column?: readonly string[] | undefined;
  /** The uploads that belong to nobody. */
  readonly unmatched: readonly string[];
  readonly detail: DetailLevel;
  readonly command: string;
  readonly isShard?: boolean;
  /** The first lines of `review.txt`. */
  readonly notices?: readonly string[];
  /** Further files, which change together with the tables. */
  readonly otherFiles: FileChanges;
}

/** Parses `--column "Lab 3"` and `--column "raft=Lab 3"`. @throws {RosterError} */
export const parseColumnChoices = (
  roster: ListedRoster,
  column: readonly string[] = [],
): ColumnChoice[] =>
  column.map((text) => {
    const lab = course.find(({ slug }) => text.startsWith(`${slug}=`))?.slug;
    if (lab === undefined) return { header: findMarkColumn(roster, text) };
    return { lab, header: findMarkColumn(roster, text.slice(lab.length + 1)) };
  });

/** Whether any mark, or any sentence that explains one, differs from what the folder has. */
export function hasNewMarks(files: AssignmentFiles): boolean {
  const { out, roster, markedResults } = files;
  const table = gradesCsv({
    columns: roster.table.header,
    markedResults,
    ...tryBuildGradebook(files),
  });
  return uneditedVersion(out, EXPORTED_NAMES.grades)?.toString() !== table;
}

export async function writeAssignment(files: AssignmentFiles) {
  const { out, roster, markedResults, unmatched, detail, command, otherFiles } = files;
  const { gradebook, remarks } = tryBuildGradebook(files);
  const reviewList = reviewListOf(markedResults);
  const review = [
    ...(files.notices ?? []),
    ...formatReviewList(reviewList, 'whole'),
    ...(unmatched.length > 0
      ? [`Nobody’s: ${abbreviateList(unmatched, Number.POSITIVE_INFINITY)}`]
      : []),
    ...remarks,
  ];
  const paths = await exportBatch({
    otherFiles: new Map([
      ...otherFiles,
      [EXPORTED_NAMES.detail, detail === 'full' ? undefined : `${detail}\n`],
      [EXPORTED_NAMES.review, `${review.join('\n')}\n`],
    ]),
    out,
    columns: roster.table.header,
    kind: roster.kind,
    markedResults,
    gradebook,
    detail,
    version: VERSION,
    command,
  });
  return { paths, gradebook, remarks, reviewList };
}

/** Makes the gradebook, or says why not. The grades are written in either case. */
function tryBuildGradebook({
  out,
  roster,
  markedResults,
  assignment,
  column,
  isShard,
}: AssignmentFiles): {
  gradebook?: Gradebook;
  remarks: readonly string[];
} {
  if (isShard) return { remarks: ['this is a shard; lab merge writes it for the whole class'] };
  if (markedResults.every(({ result }) => result.report === undefined))
    return { remarks: ['nobody has a mark'] };
  try {
    const name = EXPORTED_NAMES.gradebook;
    const bytes = uneditedVersion(out, name) ?? contentsOf(join(out, name));
    const gradebook = gradebookOf(roster, markedResults, parseColumnChoices(roster, column), {
      assignment,
      earlier: bytes && { bytes, now: new Date() },
    });
    return { gradebook, remarks: gradebook.remarks };
  } catch (error) {
    if (!(error instanceof RosterError)) throw error;
    return { remarks: [error.message, `do: ${error.advice}`] };
  }
}
