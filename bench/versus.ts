/**
 * Compares this checkout with another commit, on the same machine in one run. The two take turns,
 * and each ratio is the median over the pairs.
 * Run: COMMIT=main PAIRS=3 npm run bench -- versus
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { ROOT } from '../grader/os/root.ts';
import { median } from './parts/median.ts';

const { COMMIT = 'HEAD', PAIRS = '3' } = process.env;

const COMMANDS = [
  'test raft',
  'test kv-raft',
  'test aws-dynamodb-2015',
  'grade work/raft --lab raft',
] as const;
const LABS = ['raft', 'kv-raft', 'aws-dynamodb-2015'];

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-versus-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));
process.on('SIGINT', () => process.exit(130));

const runLab = (root: string, command: string) =>
  execa(process.execPath, ['bin/lab.mjs', ...command.split(' ')], { cwd: root });

/** Copies a commit, and makes its reference solutions the student's work. */
async function checkOut(name: string, commit: string): Promise<string> {
  const root = join(scratch, name);
  mkdirSync(root);
  await execa('git', ['archive', commit], { cwd: ROOT }).pipe('tar', ['-x', '-C', root]);
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
  for (const slug of LABS) {
    await runLab(root, `start ${slug}`);
    cpSync(join(root, 'solutions', slug), join(root, 'work', slug), { recursive: true });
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

printRow(`wall seconds, medians of ${PAIRS} pairs`, [COMMIT.slice(0, 9), 'now', 'ratio']);
for (const command of COMMANDS) {
  const measureSeconds = async (root: string) => (await runLab(root, command)).durationMs / 1000;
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
    `lab ${command}`,
    medians.map((value) => value.toFixed(2)),
  );
}
