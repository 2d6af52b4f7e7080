/**
 * Compares this checkout with another commit, on the same machine in one run. The two take turns,
 * and each ratio is the median over the pairs.
 * Run: COMMIT=main PAIRS=3 npm run bench -- versus
 * ONLY is a pattern that selects rows. WRONG_RAFTS is a folder with a raft.ts and patches that break it, which adds rows.
 */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { ROOT } from '../grader/os/root.ts';
import { firstFailureRows } from './parts/first-failure.ts';
import { cpuSecondsOf } from './parts/machine-cpu.ts';
import { median } from './parts/median.ts';
import { timeOpen, timeWatch } from './parts/saves.ts';

const { COMMIT = 'HEAD', PAIRS = '3', ONLY = '', WRONG_RAFTS } = process.env;

const LABS = ['payments', 'mapreduce', 'crdt', 'replicated-kv', 'raft', 'kv-raft', 'sharded-kv'];

/** Measures seconds in a checkout. */
type Timer = (root: string) => Promise<number>;

const runLab = (root: string, command: string) =>
  execa(process.execPath, ['bin/lab.mjs', ...command.split(' ')], { cwd: root });

const timeCommand = async (root: string, command: string) =>
  (await runLab(root, command)).durationMs / 1000;

/** The row for unchanged work comes right after that of the first test, whose runs it finds. */
const testRows = (slug: string): [string, Timer][] => [
  [
    `lab test ${slug}`,
    (root) => {
      rmSync(join(root, '.lab', 'cache'), { recursive: true, force: true });
      return timeCommand(root, `test ${slug}`);
    },
  ],
  [`lab test ${slug}, unchanged`, (root) => timeCommand(root, `test ${slug}`)],
];

const gradeRow = (slug: string): [string, Timer] => [
  `lab grade on ${slug}, CPU`,
  (root) => cpuSecondsOf(() => runLab(root, `grade work/${slug} --lab ${slug}`)),
];

function putIntoWork(root: string, slug: string): void {
  const folder = join(root, 'solutions', slug);
  const exclude = ['mutants.ts', 'variants.ts', 'no-ops.ts'];
  for (const name of globSync('*.ts', { cwd: folder, exclude }))
    writeFileSync(join(root, 'work', slug, name), readFileSync(join(folder, name)));
}

const ROWS: Record<string, Timer> = {
  'lab list': (root) => timeCommand(root, 'list'),
  ...Object.fromEntries(LABS.flatMap(testRows)),
  ...Object.fromEntries(['payments', 'raft', 'sharded-kv'].map(gradeRow)),
  'a save, --watch, part A passes': (root) => timeWatch(root, 'passed'),
  'a save, --watch, a step fails': (root) => timeWatch(root, 'failed'),
  'a save, lab open, a step fails': timeOpen,
  ...firstFailureRows(WRONG_RAFTS),
};

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-versus-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));
process.on('SIGINT', () => process.exit(130));

/** Copies and installs a commit, and makes its reference solutions the student's work. */
async function checkOut(name: string, commit: string): Promise<string> {
  const root = join(scratch, name);
  mkdirSync(root);
  await execa('git', ['archive', commit], { cwd: ROOT }).pipe('tar', ['-x', '-C', root]);
  await execa('npm', ['ci'], { cwd: root });
  for (const slug of LABS) {
    await runLab(root, `start ${slug}`);
    putIntoWork(root, slug);
  }
  return root;
}

const printRow = (title: string, cells: readonly string[]) =>
  console.log(title.padEnd(36) + cells.map((cell) => cell.padStart(10)).join(''));

// `git stash create` makes a commit of uncommitted edits, and prints nothing when there are none.
const stashCommit = (await execa('git', ['stash', 'create'], { cwd: ROOT })).stdout;
const [baselineRoot, currentRoot] = [
  await checkOut('before', COMMIT),
  await checkOut('after', stashCommit || 'HEAD'),
];

printRow(`seconds, medians of ${PAIRS} pairs`, [COMMIT.slice(0, 9), 'now', 'ratio']);
for (const [title, measureSeconds] of Object.entries(ROWS)) {
  if (!new RegExp(ONLY).test(title)) continue;
  const pairs: (readonly [number, number, number])[] = [];
  while (pairs.length < Number(PAIRS)) {
    const [baselineSeconds, currentSeconds] = [
      await measureSeconds(baselineRoot),
      await measureSeconds(currentRoot),
    ];
    pairs.push([baselineSeconds, currentSeconds, currentSeconds / baselineSeconds]);
  }
  const medians = ([0, 1, 2] as const).map((i) => median(pairs.map((pair) => pair[i])));
  printRow(
    title,
    medians.map((value) => value.toFixed(2)),
  );
}
