/** Finds the version of each student's work that was marked, on which a quiz or an exam is made. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Terms } from '../../grader/course/late.ts';
import { keyOf, resultsFile } from '../../grader/course/results.ts';
import { handInsOf, type Student, uploadNameOf } from '../../grader/course/student.ts';
import { type Version, versionsToGrade } from '../../grader/course/versions.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import { abbreviateList } from '../../grader/submission/abbreviate.ts';
import { UsageError } from '../terminal/errors.ts';
import { displayPath } from '../workspace/workspace.ts';
import { loadGrading } from './results-folder.ts';

interface Marking {
  readonly lab: Lab;
  /** The folder of the batch, which need not exist. */
  readonly folder: string;
  readonly termsOf: (student: Student) => Terms | undefined;
  /** The command that would mark them. */
  readonly command: string;
}

/** @throws {UsageError} if somebody has several versions, and none has been marked */
export async function markedVersionsOf(
  students: readonly Student[],
  { lab, folder, termsOf, command }: Marking,
): Promise<Map<Student, Version>> {
  const { results, marks = [] } = existsSync(resultsFile(folder))
    ? await loadGrading(folder)
    : { results: undefined };
  const marksByName = new Map(
    marks.filter((mark) => mark.lab === lab.slug).map((mark) => [mark.student.name, mark]),
  );
  const versions = new Map<Student, Version>();
  for (const student of students) {
    const line = results?.get(keyOf({ student: student.name, lab: lab.slug }));
    const marked = line && marksByName.get(student.name)?.versionIn(line);
    const handIns = handInsOf(student);
    const handIn = handIns.find(
      ({ upload }) => handIns.length === 1 || uploadNameOf(upload) === marked?.uploadName,
    );
    // A clone that cannot be read fails again when its files are needed, for this student alone.
    const [version = { handIn: student }, other] =
      marked && handIn
        ? [{ handIn, commit: marked.commit }]
        : await versionsToGrade(student, termsOf(student), [lab.slug, ...(lab.uses ?? [])]).catch(
            () => [],
          );
    if (other === undefined) versions.set(student, version);
  }
  const unmarked = students.filter((student) => !versions.has(student)).map(({ name }) => name);
  if (unmarked.length === 0) return versions;
  throw new UsageError({
    problem: `several commits or uploads could count for ${abbreviateList(unmarked)}, and ${displayPath(resolve(folder))} does not say which was marked`,
    advice: `first run ${command}`,
  });
}
