/** Reads the folder of a batch: its results, its marks, and how much its reports show. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Grading } from '../../grader/course/compare.ts';
import { EXPORTED_NAMES } from '../../grader/course/export.ts';
import { readResults, resultsFile } from '../../grader/course/results.ts';
import { readStoredMarks } from '../../grader/course/stored-marks.ts';
import { readText } from '../../grader/os/files.ts';
import { DETAIL_LEVELS, type DetailLevel } from '../../grader/report/detail.ts';
import { UsageError } from '../terminal/errors.ts';
import { withUsageErrors } from '../terminal/table-errors.ts';
import { displayPath } from '../workspace/workspace.ts';

/** A shard is named by its folder, or by the log in it. */
const logOf = (path: string) => (path.endsWith('.jsonl') ? path : resultsFile(path));

/** The strictest `--detail` that these folders were last written with, if that was not `full`. */
export function storedDetail(folders: readonly string[]): DetailLevel | undefined {
  const files = folders
    .map((folder) => join(dirname(logOf(folder)), EXPORTED_NAMES.detail))
    .filter(existsSync);
  const levels = files.map((file) => readText(file).trim());
  return DETAIL_LEVELS.findLast((level) => level !== 'full' && levels.includes(level));
}

/** Reads the results of a batch, given its output folder or its results file. */
export function loadResults(path: string) {
  const file = logOf(path);
  if (!existsSync(file)) {
    const problem = `there is no ${displayPath(resolve(file))}`;
    throw new UsageError({ problem, advice: 'give the --out folder of a batch' });
  }
  try {
    return readResults(file);
  } catch (error) {
    throw new UsageError({
      problem: (error as Error).message,
      advice: 'take that line out, or use another folder',
    });
  }
}

/** The results of a batch with the marks that it gave. @throws {UsageError} */
export const loadGrading = (path: string): Promise<Grading> =>
  withUsageErrors(async () => ({
    results: loadResults(path),
    marks: readStoredMarks(dirname(logOf(path))),
  }));
