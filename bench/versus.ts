/**
 * The last commit beside commit 6739a97, on the same machine in one run. Old and new take turns, and a ratio is the
 * median of those of the pairs. Needs the history of the repository. `ONLY=fleet,test` takes the rows that have one of
 * these words. Run: PAIRS=3 npm run bench -- versus
 */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import { ROOT } from '../grader/os/paths.ts';
import { SIMULATION_FLAGS } from '../grader/realm/flags.ts';
import type { MEASURES } from './parts/engine.ts';

const COMMIT = '6739a97';
const PAIRS = Number(process.env.PAIRS ?? 3);

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-versus-'));
const old = join(scratch, 'old');
process.on('exit', () => rmSync(scratch, { recursive: true }));
process.on('SIGINT', () => process.exit(130));

const OLD = {
  name: 'old',
  commit: COMMIT,
  root: old,
  session: 'session',
  shrink: 'explore/shrink',
  keeper: '',
  // Each engine runs as in the workers of its commit.
  flags: ['--max-semi-space-size=32', '--no-lazy-feedback-allocation'] as readonly string[],
};
const NEW = {
  name: 'new',
  commit: 'HEAD',
  root: join(scratch, 'new'),
  session: 'run/session',
  shrink: 'run/shrink',
  // Both load with the old bundler, which lacks this step.
  keeper: 'bundler/kept-code',
  flags: SIMULATION_FLAGS,
};
type Side = typeof OLD;

const programOf = ({ name }: Side) => join(old, 'dist', 'bench', `${name}.mjs`);

/** The engine of one side with the old labs, as a program that prints one figure. */
async function buildProgram(side: Side): Promise<void> {
  const own = (file: string) => join(side.root, 'grader', `${file}.ts`);
  const contents = `
    import { MEASURES } from ${JSON.stringify(join(ROOT, 'bench', 'parts', 'engine.ts'))};
    import { Session } from ${JSON.stringify(own(side.session))};
    import { shrink } from ${JSON.stringify(own(side.shrink))};
    ${side.keeper ? `import { withKeptCode } from ${JSON.stringify(own(side.keeper))};` : 'const withKeptCode = () => {};'}
    import { loadBoot } from './grader/realm/load.ts';
    import { loadSubmission } from './grader/submission/load.ts';
    import raft from './labs/raft/lab.ts';
    import outage from './outages/aws-dynamodb-2015/lab.ts';
    import mutants from './solutions/raft/mutants.ts';
    const bootCode = await loadBoot(${JSON.stringify(own('realm/boot'))});
    const keep = (it) => it && { ...it, keptCode: withKeptCode(it.code), shipped: keep(it.shipped) };
    async function open(lab, edits = []) {
      const { loaded } = await loadSubmission(lab, 'solutions/' + lab.slug, { edits });
      return new Session({ lab, loaded: keep(loaded), bootCode });
    }
    console.log(String(await MEASURES[process.argv[2]]({ open, shrink, raft, mutants, outage })));`;
  await build({
    stdin: { contents, resolveDir: old },
    outfile: programOf(side),
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    alias: { faultlab: own('index'), 'faultlab/node': own('node') },
  });
}

const engine = (measure: keyof typeof MEASURES) => async (side: Side) => {
  const args = [...side.flags, programOf(side), measure];
  return Number((await execa(process.execPath, args, { cwd: old })).stdout);
};

/** Each side with its own labs, in a workspace in which the reference Raft is the student's work. */
const command =
  (line: string) =>
  async ({ root }: Side) => {
    const args = [join(root, 'bin', 'lab.mjs'), ...line.split(' ')];
    return (await execa(process.execPath, args, { cwd: root })).durationMs / 1000;
  };

const ROWS = [
  ['events per CPU second', engine('events'), '≥ 2'],
  ['… with a full trace', engine('traced'), '≥ 3'],
  ['a fleet, virtual s per CPU s', engine('fleet'), '≥ 2'],
  ['shrinking, CPU s', engine('shrinking'), '≤ 0.5'],
  ['lab test raft, wall s', command('test raft'), '≤ 0.6'],
  ['lab grade of Raft, wall s', command('grade solutions/raft --lab raft'), ''],
] as const;

const median = (numbers: number[]) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? 0;
const figure = (value: number) => value.toFixed(value < 100 ? 2 : 0);
const print = (title: string, cells: readonly string[]) =>
  console.log(title.padEnd(32) + cells.map((cell) => cell.padStart(10)).join(''));

for (const side of [OLD, NEW]) {
  const { root, commit } = side;
  mkdirSync(root);
  await execa('git', ['archive', commit], { cwd: ROOT }).pipe('tar', ['-x', '-C', root]);
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
  await command('start raft')(side);
  copyFileSync(join(root, 'solutions', 'raft', 'raft.ts'), join(root, 'work', 'raft', 'raft.ts'));
  await buildProgram(side);
}

print(`medians of ${PAIRS} pairs`, [COMMIT, 'now', 'ratio', 'goal']);
for (const [title, measure, goal] of ROWS) {
  if (process.env.ONLY?.split(',').some((word) => title.includes(word)) === false) continue;
  const pairs: { before: number; now: number; ratio: number }[] = [];
  while (pairs.length < PAIRS) {
    const [before, now] = [await measure(OLD), await measure(NEW)];
    pairs.push({ before, now, ratio: now / before });
  }
  const medians = (['before', 'now', 'ratio'] as const).map((key) =>
    median(pairs.map((pair) => pair[key])),
  );
  print(title, [...medians.map(figure), goal]);
}
