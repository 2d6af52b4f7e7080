/** Says which reference solutions students must not get yet, because work on their labs is due. */
import { openWorkOn } from '../../grader/lab/course-calendar.ts';
import { loadCourse } from '../../grader/lab/course-file.ts';
import { formatDue } from '../../grader/lab/course-text.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { loadDefinition } from '../../grader/lab/load.ts';
import { prerequisitesOf } from '../../grader/lab/tracks.ts';

/** The assignments and exams that the solution of this lab would solve, each with its last day. */
export async function openWorkSolvedBy(slug: string): Promise<string[]> {
  const course = await loadCourse();
  if (course === undefined) return [];
  const lab = await loadDefinition(slug);
  const earlierLabs = await Promise.all(prerequisitesOf(lab).map((other) => loadDefinition(other)));
  return [lab, ...earlierLabs.filter((earlier) => isExtensionOf(lab, earlier))]
    .flatMap((solved) => openWorkOn(course, solved.slug, Date.now()))
    .map(({ name, closesMs }) => {
      if (closesMs === undefined) return `${name} (no deadline)`;
      return `${name} (until ${formatDue({ due: new Date(closesMs).toISOString() }, course.timezone)})`;
    });
}

/** Whether a lab goes on in the earlier lab's own file, as `raft-membership` does with `raft`. */
const isExtensionOf = (lab: Lab, earlier: Lab) =>
  isSimulated(lab) && lab.entry === earlier.entry && lab.uses === undefined;
