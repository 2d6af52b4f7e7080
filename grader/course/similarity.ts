/**
 * Exports a class for Dolos or JPlag: the students' own code, and the skeleton as base code for
 * the tool to ignore. Instructors judge the similarities found; no points depend on them.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { isSpecification, type Lab } from '../lab/lab.ts';
import { languageOf } from '../languages/language.ts';
import { readText } from '../os/files.ts';
import { givenFile, isGraderFixture, labFolder, solutionFolder } from '../os/paths.ts';
import { formatCsvWithoutBom } from '../report/formats/csv.ts';
import { collectFiles } from '../submission/collect.ts';
import { editableFiles } from '../submission/skeleton.ts';
import { withTempFolder } from '../submission/temp-folder.ts';
import { finishUpdates, updateFolder } from './output-folder.ts';
import type { Student } from './student.ts';

export const TOOLS = ['dolos', 'jplag'] as const;
export type Tool = (typeof TOOLS)[number];

export interface StudentSubmission {
  readonly student: Student;
  readonly lab: Lab;
  readonly folder: string;
}

export interface ToolExport {
  readonly lab: string;
  readonly studentCount: number;
  /** The command that runs the tool on the export. */
  readonly command: string;
  /** The students whose submissions were skipped, with the reasons. */
  readonly skippedStudents: readonly { readonly student: string; readonly reason: string }[];
}

type Sources = ReadonlyMap<string, string>;

/** Writes `<out>/<lab>/` for each lab that somebody submitted. */
export async function exportForTool(
  tool: Tool,
  submissions: readonly StudentSubmission[],
  out: string,
): Promise<readonly ToolExport[]> {
  const labs = new Map(submissions.map(({ lab }) => [lab.slug, lab]));
  const exports = await Promise.all(
    [...labs.values()].map(async (lab) => {
      const labDir = join(out, lab.slug);
      const labSubmissions = submissions.filter((submission) => submission.lab.slug === lab.slug);
      const skippedStudents: { student: string; reason: string }[] = [];
      const entries: Entry[] = [];
      for (const { student, folder } of labSubmissions) {
        await withTempFolder(async (tempDir) => {
          const [problem] = collectFiles(folder, tempDir, editableFiles(lab)).problems;
          if (problem)
            skippedStudents.push({
              student: student.name,
              reason: `${problem.where}: ${problem.text}`,
            });
          else if (isSpecification(lab))
            skippedStudents.push({
              student: student.name,
              reason: `${tool} compares programs, not TLA+`,
            });
          else if (languageOf(lab, tempDir) === 'go')
            skippedStudents.push({
              student: student.name,
              reason: 'it is in Go, and only TypeScript is compared',
            });
          else entries.push({ student, sources: readStudentSources(lab, tempDir) });
        });
      }
      const skeleton = readStudentSources(lab, join(labFolder(lab.slug), 'skeleton'));
      const [files, command] = LAYOUTS[tool](labDir, skeleton, [...entries, ...referenceOf(lab)]);
      await updateFolder(
        out,
        new Map([...files].map(([name, text]) => [join(lab.slug, name), text])),
      );
      return { lab: lab.slug, studentCount: entries.length, command, skippedStudents };
    }),
  );
  finishUpdates(out);
  return exports;
}

interface Entry {
  readonly student: Pick<Student, 'name' | 'submittedAt' | 'columns'>;
  readonly sources: Sources;
}

/** The reference solution takes part under a name that no student can have. */
function referenceOf(lab: Lab): Entry[] {
  const folder = solutionFolder(lab.slug);
  if (isSpecification(lab) || !existsSync(folder)) return [];
  const sources = [...readStudentSources(lab, folder)].filter(([name]) => !isGraderFixture(name));
  return [{ student: { name: '_reference', columns: {} }, sources: new Map(sources) }];
}

type Layout = (
  labDir: string,
  skeleton: Sources,
  entries: readonly Entry[],
) => readonly [ReadonlyMap<string, string>, string];

const LAYOUTS: Readonly<Record<Tool, Layout>> = {
  /** Dolos compares single files. `info.csv` names their authors and marks the base code. */
  dolos(labDir, skeleton, entries) {
    const files = new Map([['skeleton.ts', concatenate(skeleton)]]);
    const columns = ['filename', 'full_name', 'id', 'created_at', 'labels', 'ignored'];
    const rows = [['skeleton.ts', 'skeleton', '', '', '', 'true']];
    for (const { student, sources } of entries) {
      const { name, submittedAt = '', columns: rosterColumns } = student;
      files.set(`files/${name}.ts`, concatenate(sources));
      rows.push([`files/${name}.ts`, name, name, submittedAt, rosterColumns.section ?? '', '']);
    }
    files.set('info.csv', formatCsvWithoutBom([columns, ...rows]));
    return [files, `dolos run -f web -l typescript ${join(labDir, 'info.csv')}`];
  },
  /** JPlag takes one folder for each student, and one with the base code. */
  jplag(labDir, skeleton, entries) {
    const files = new Map<string, string>();
    const add = (folder: string, sources: Sources) => {
      for (const [name, text] of sources) files.set(`${folder}/${name}`, text);
    };
    add('skeleton', skeleton);
    for (const { student, sources } of entries) add(`submissions/${student.name}`, sources);
    const [baseCode, root] = [join(labDir, 'skeleton'), join(labDir, 'submissions')];
    return [files, `java -jar jplag.jar -l typescript -bc ${baseCode} ${root}`];
  },
};

/** The TypeScript files that a student may have written, which excludes the given files. */
function readStudentSources({ slug, given }: Lab, folder: string): Sources {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => name.split(sep).join('/'))
    .sort();
  const isGiven = (name: string) => given.includes(name) && existsSync(givenFile(slug, name));
  const studentFiles = names.filter((name) => name.endsWith('.ts') && !isGiven(name));
  return new Map(studentFiles.map((name) => [name, readText(join(folder, name))]));
}

const concatenate = (sources: Sources) =>
  [...sources].map(([name, text]) => `// ${name}\n${text.trimEnd()}\n`).join('\n');
