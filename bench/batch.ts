/**
 * Measures the overhead of `lab batch`: 100 correct and buggy submissions of kv-server, two at a
 * time, against the CPU time of `lab grade` for each, one after the other. The difference comes
 * from rosters, copying submissions, result files, the final tables, and contention between two
 * gradings on two cores. Target: 30 %. Run: npm run bench -- batch (half an hour; STUDENTS=6 for
 * fewer)
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { applyEdit } from '../grader/bundler/loaded-bundle.ts';
import { gradeBatch } from '../grader/course/batch.ts';
import { exportBatch } from '../grader/course/export.ts';
import { readRoster } from '../grader/course/roster.ts';
import { grade } from '../grader/grading/grade.ts';
import { asSimulated } from '../grader/lab/lab.ts';
import { loadLab } from '../grader/lab/load.ts';
import { labFolder, ROOT } from '../grader/os/paths.ts';
import { marksOf } from '../grader/testing/marks.ts';
import mutants from '../solutions/kv-server/mutants.ts';

const LAB = 'kv-server';
const STUDENTS = Number(process.env.STUDENTS ?? 100);
const JOBS = 2;
const OVERHEAD_MAX = 0.3;

const lab = asSimulated(await loadLab(LAB));

/** CPU time of this process and its exited children, in seconds. */
function cpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').pop()?.split(' ') ?? [];
  const ticks = fields.slice(11, 15).reduce((sum, text) => sum + Number(text), 0);
  return ticks / 100;
}

/** Half of the submissions are correct, one in ten is the skeleton, and the rest are mutants. */
function writeSubmission(folder: string, i: number): void {
  if (i % 10 === 9) {
    cpSync(join(labFolder(LAB), 'skeleton'), folder, { recursive: true });
    return;
  }
  cpSync(join(ROOT, 'solutions', LAB), folder, { recursive: true });
  for (const name of ['mutants.ts', 'variants.ts']) rmSync(join(folder, name));
  const edits = i % 2 === 0 ? [] : (mutants[i % mutants.length]?.edit ?? []);
  for (const edit of edits) {
    const path = join(folder, edit.file);
    writeFileSync(path, applyEdit(readFileSync(path, 'utf8'), edit));
  }
  // Make each submission unique.
  writeFileSync(
    join(folder, 'server.ts'),
    `${readFileSync(join(folder, 'server.ts'), 'utf8')}// ${i}\n`,
  );
}

/** The CPU time of `work`, including its child processes. */
async function measureCpuSeconds(work: () => Promise<void>): Promise<number> {
  const startSeconds = cpuSeconds();
  await work();
  // Wait for the last workers to exit, so that their CPU time is counted.
  await new Promise((resolve) => setTimeout(resolve, 500));
  return cpuSeconds() - startSeconds;
}

const tempFolder = mkdtempSync(join(tmpdir(), 'bench-'));
try {
  for (let i = 0; i < STUDENTS; i++) {
    const folder = join(tempFolder, 'class', `student-${String(i).padStart(3, '0')}`);
    mkdirSync(folder, { recursive: true });
    writeSubmission(folder, i);
  }
  const { students, table } = await readRoster(join(tempFolder, 'class'));
  const folderOf = (name: string) => join(tempFolder, 'class', name);
  const points: number[] = [];
  const sequentialSeconds = await measureCpuSeconds(async () => {
    for (const { name } of students) {
      const request = { lab: LAB, submission: folderOf(name), seeds: { mode: 'grade' } as const };
      points.push((await grade({ ...request, isolation: 'course', jobs: 1 })).earned);
    }
  });

  const outputFolder = join(tempFolder, 'grades');
  const batchSeconds = await measureCpuSeconds(async () => {
    const results = await gradeBatch({
      students,
      submissionsOf: async ({ name }) => [{ lab, folder: folderOf(name), references: {} }],
      out: outputFolder,
      seeds: { mode: 'grade' },
      conditions: { grader: '0', seeds: 'grade' },
      regrade: { failed: false, students: [] },
      isolation: 'course',
      jobs: JOBS,
    });
    const marks = marksOf(students, results);
    exportBatch({
      out: outputFolder,
      columns: table.header,
      markedResults: marks,
      detail: 'full',
      command: 'lab',
      version: '0',
    });
    const mismatch = results.find(({ report }, i) => report?.earned !== points[i]);
    if (mismatch)
      throw new Error(
        `${mismatch.student} has ${mismatch.report?.earned} points in the batch only`,
      );
  });

  const overhead = batchSeconds / sequentialSeconds - 1;
  const formatPerStudent = (seconds: number) =>
    `${((1000 * seconds) / STUDENTS).toFixed(0)} ms each`;
  console.log(
    `one after the other   ${sequentialSeconds.toFixed(1)} s of CPU, ${formatPerStudent(sequentialSeconds)}`,
  );
  console.log(
    `the whole batch       ${batchSeconds.toFixed(1)} s of CPU, ${formatPerStudent(batchSeconds)}`,
  );
  console.log(
    `overhead              ${(100 * overhead).toFixed(0)} %   (bar: ${100 * OVERHEAD_MAX} %)`,
  );
  if (overhead > OVERHEAD_MAX) process.exitCode = 1;
} finally {
  rmSync(tempFolder, { recursive: true, force: true });
}
