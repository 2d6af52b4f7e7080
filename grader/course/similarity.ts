/**
 * Exports a class for Dolos or JPlag: the students' own code, and the skeleton as base code for
 * the tool to ignore. Instructors judge the similarities found; no points depend on them.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { isSpecification, type Lab } from '../lab/lab.ts';
import {
  givenFileTest,
  isForeign,
  LANGUAGES,
  type Language,
  referenceFolder,
  skeletonFolder,
} from '../lab/language.ts';
import { readText } from '../os/files.ts';
import { isGraderFixture } from '../os/paths.ts';
import { formatCsvWithoutBom } from '../report/formats/csv.ts';
import { collectFiles } from '../submission/collect.ts';
import { allEditableFiles, languageOfPartial } from '../submission/skeleton.ts';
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

/** Writes `<out>/<lab>/` for each lab that somebody submitted, and `<lab>-python/` and so on. */
export async function exportForTool(
  tool: Tool,
  submissions: readonly StudentSubmission[],
  out: string,
): Promise<readonly ToolExport[]> {
  const groups = Map.groupBy(submissions, ({ lab, folder }) => {
    const language = languageOfPartial(lab, folder);
    return isForeign(language) ? `${lab.slug}-${language}` : lab.slug;
  });
  const exports = await Promise.all(
    [...groups].map(async ([name, group]) => {
      const { lab, folder: firstFolder } = group[0] as StudentSubmission;
      const language = languageOfPartial(lab, firstFolder);
      const read = (folder: string) => readStudentSources(lab, language, folder);
      const skippedStudents: { student: string; reason: string }[] = [];
      const entries: Entry[] = [];
      for (const { student, folder } of group) {
        await withTempFolder(async (tempDir) => {
          const [problem] = collectFiles(folder, tempDir, allEditableFiles(lab)).problems;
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
          else entries.push({ student, sources: read(tempDir) });
        });
      }
      const skeleton = read(skeletonFolder(lab.slug, language));
      const compared = [...entries, ...referenceOf(lab, language)];
      const [files, command] = LAYOUTS[tool](join(out, name), language, skeleton, compared);
      await updateFolder(out, new Map([...files].map(([file, text]) => [join(name, file), text])));
      return { lab: name, studentCount: entries.length, command, skippedStudents };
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
function referenceOf(lab: Lab, language: Language): Entry[] {
  const folder = referenceFolder(lab.slug, language);
  if (isSpecification(lab) || !existsSync(folder)) return [];
  const sources = [...readStudentSources(lab, language, folder)].filter(
    ([name]) => !isGraderFixture(name),
  );
  return [{ student: { name: '_reference', columns: {} }, sources: new Map(sources) }];
}

type Layout = (
  labDir: string,
  language: Language,
  skeleton: Sources,
  entries: readonly Entry[],
) => readonly [ReadonlyMap<string, string>, string];

const JPLAG_LANGUAGES = { typescript: 'typescript', go: 'golang', python: 'python3' };

const LAYOUTS: Readonly<Record<Tool, Layout>> = {
  /** Dolos compares single files. `info.csv` names their authors and marks the base code. */
  dolos(labDir, language, skeleton, entries) {
    const { extension, commentMark } = LANGUAGES[language];
    const concatenate = (sources: Sources) =>
      [...sources].map(([name, text]) => `${commentMark} ${name}\n${text.trimEnd()}\n`).join('\n');
    const files = new Map([[`skeleton${extension}`, concatenate(skeleton)]]);
    const columns = ['filename', 'full_name', 'id', 'created_at', 'labels', 'ignored'];
    const rows = [[`skeleton${extension}`, 'skeleton', '', '', '', 'true']];
    for (const { student, sources } of entries) {
      const { name, submittedAt = '', columns: rosterColumns } = student;
      const file = `files/${name}${extension}`;
      files.set(file, concatenate(sources));
      rows.push([file, name, name, submittedAt, rosterColumns.section ?? '', '']);
    }
    files.set('info.csv', formatCsvWithoutBom([columns, ...rows]));
    return [files, `dolos run -f web -l ${language} ${join(labDir, 'info.csv')}`];
  },
  /** JPlag takes one folder for each student, and one with the base code. */
  jplag(labDir, language, skeleton, entries) {
    const files = new Map<string, string>();
    const add = (folder: string, sources: Sources) => {
      for (const [name, text] of sources) files.set(`${folder}/${name}`, text);
    };
    add('skeleton', skeleton);
    for (const { student, sources } of entries) add(`submissions/${student.name}`, sources);
    const [baseCode, root] = [join(labDir, 'skeleton'), join(labDir, 'submissions')];
    return [files, `java -jar jplag.jar -l ${JPLAG_LANGUAGES[language]} -bc ${baseCode} ${root}`];
  },
};

/** The files that a student may have written, which excludes the given files. */
function readStudentSources(lab: Lab, language: Language, folder: string): Sources {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => name.split(sep).join('/'))
    .sort();
  const isGiven = givenFileTest(lab);
  const { extension } = LANGUAGES[language];
  const studentFiles = names.filter((name) => name.endsWith(extension) && !isGiven(name));
  return new Map(studentFiles.map((name) => [name, readText(join(folder, name))]));
}
