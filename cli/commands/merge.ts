/** `lab merge <folders…>`: combines the results of a class that was graded in shards. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { gradedFilesIn } from '../../grader/course/graded-files.ts';
import {
  formatResultLine,
  RESULTS_FILE,
  type ResultLine,
  readResults,
  resultsFile,
} from '../../grader/course/results.ts';
import { withAssignment } from '../class/assignment.ts';
import { checkGradebookOptions, GRADEBOOK_OPTIONS, reportBatch } from '../class/batch-report.ts';
import { requireSameConditions } from '../class/conditions.ts';
import { isSeedSetId, parseDetailLevel } from '../class/options.ts';
import { readClass } from '../class/read-class.ts';
import { loadResults, storedDetail } from '../class/results-folder.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../terminal/errors.ts';
import { displayPath } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'combine the shards of a class, and say who is missing',
  arguments: { folders: { type: 'oneOrMore', help: 'the --out folder of each machine' } },
  options: {
    roster: {
      type: 'text',
      value: 'roster',
      isRequired: true,
      help: 'the roster that was given to batch',
    },
    lab: {
      type: 'text',
      value: 'lab',
      help: 'the assignment whose times count, if the roster has several',
    },
    ...GRADEBOOK_OPTIONS,
  },
  async run(ui, { folders: typedFolders, ...typedOptions }) {
    const options = await withAssignment(typedOptions);
    const folders = typedFolders.map((folder) => {
      const folderOfAssignment = join(folder, options.place?.work.name ?? '');
      return existsSync(resultsFile(folderOfAssignment)) ? folderOfAssignment : folder;
    });
    const results = mergeResults(folders);
    const hasHiddenSeeds = results.some(({ conditions }) => isSeedSetId(conditions.seeds));
    const chosenDetail = options.detail ?? storedDetail([...folders, options.out]);
    const detail = parseDetailLevel({ ...options, detail: chosenDetail }, hasHiddenSeeds);
    const storedMatches = new Map(results.map((result) => [result.student, result]));
    const { openTerm, roster } = await readClass(ui, options.roster, {
      ...options,
      storedMatches,
      ignoresTeams: options.place?.work.isExam === true,
    });
    const { students } = roster;
    await checkGradebookOptions(options.roster, roster, options);
    await openTerm.requireEarlierWork(roster, ui.command);
    const missingStudents = students.filter(({ name }) => !storedMatches.has(name));
    if (missingStudents.length > 0) {
      const names = missingStudents.slice(0, 5).map(({ name }) => name);
      const problem = `${missingStudents.length} of ${students.length} students are in no shard: ${names.join(', ')}${missingStudents.length > 5 ? ' …' : ''}`;
      throw new UsageError({ problem, advice: 'add the folder of the missing shard' });
    }
    const names = new Set(students.map(({ name }) => name));
    requireSameConditions(results.filter(({ student }) => names.has(student)));
    requireSameAssignment(options.out, results);
    const formerNames = new Set(openTerm.formerStudents(roster).map(({ name }) => name));
    const formerLines = [...readResults(resultsFile(options.out)).values()].filter(
      ({ student }) => formerNames.has(student) && !storedMatches.has(student),
    );
    const otherFiles = new Map<string, string | Buffer>([
      [RESULTS_FILE, [...results, ...formerLines].map(formatResultLine).join('')],
      ...folders.flatMap(gradedFilesIn),
    ]);
    return reportBatch(ui, roster, {
      students,
      results,
      options: { ...options, detail },
      openTerm,
      otherFiles,
    });
  },
});

/** A merge may finish or repeat an earlier one, but does not take the place of another lab's. */
function requireSameAssignment(out: string, results: readonly ResultLine[]): void {
  if (!existsSync(resultsFile(out))) return;
  const labs = new Set(results.map(({ lab }) => lab));
  const other = [...loadResults(resultsFile(out)).values()].find(
    ({ lab, report }) => report && !labs.has(lab),
  );
  if (other === undefined) return;
  const problem = `there are already results of ${other.lab} in ${displayPath(out)}`;
  throw new UsageError({ problem, advice: 'give a new folder with --out' });
}

function mergeResults(folders: readonly string[]): ResultLine[] {
  const resultsByKey = new Map<string, ResultLine>();
  for (const folder of folders) {
    for (const [key, line] of loadResults(folder)) {
      const earlierLine = resultsByKey.get(key);
      if (earlierLine && JSON.stringify(earlierLine) !== JSON.stringify(line)) {
        const problem = `${line.student} has two different results for ${line.lab}`;
        throw new UsageError({ problem, advice: `check ${folder}: is it a shard of this class?` });
      }
      resultsByKey.set(key, line);
    }
  }
  return [...resultsByKey.values()];
}
