/** Says which reference solutions students must not get yet, because work on their labs is due. */
import { readTermLists } from '../../grader/course/term-lists.ts';
import { closingMsOf, worksOf } from '../../grader/course/works.ts';
import { isAfter } from '../../grader/lab/course-calendar.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { formatTime } from '../../grader/lab/course-text.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { loadDefinition } from '../../grader/lab/load.ts';
import { prerequisitesOf } from '../../grader/lab/tracks.ts';
import { withUsageErrors } from '../terminal/table-errors.ts';

/** The assignments and exams that the solution of this lab would solve, each with its last day. */
export async function openWorkSolvedBy(slug: string): Promise<string[]> {
  const course = await loadCourse();
  if (course === undefined) return [];
  const lab = await loadDefinition(slug);
  const earlierLabs = await Promise.all(prerequisitesOf(lab).map((other) => loadDefinition(other)));
  const solved = [lab, ...earlierLabs.filter((earlier) => isExtensionOf(lab, earlier))];
  const lists = await withUsageErrors(async () => readTermLists(course));
  return worksOf(course)
    .filter((work) => solved.some(({ slug }) => slug === work.lab))
    .flatMap((work) => {
      const closingMs = closingMsOf(course, lists, work);
      if (closingMs === undefined) return `${work.name} (no deadline)`;
      if (isAfter(Date.now(), closingMs)) return [];
      return `${work.name} (until ${formatTime(closingMs, course.timezone)})`;
    });
}

/** Whether a lab goes on in the earlier lab's own file, as `raft-membership` does with `raft`. */
const isExtensionOf = (lab: Lab, earlier: Lab) =>
  isSimulated(lab) && lab.entry === earlier.entry && lab.uses === undefined;
