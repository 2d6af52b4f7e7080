/**
 * ▲ CPU seconds of `lab tla check` beside those of TLC with one worker, on ten models of
 * tlaplus/Examples. Bar: a median ratio of at most 1/6. `TLA2TOOLS_JAR` is a class path with TLC,
 * the community modules and TLAPS.tla.
 *
 *     TLA_EXAMPLES=~/Examples npm run bench -- tla-speed
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { ROOT } from '../grader/os/root.ts';

/** Folder, module and configuration. */
const MODELS = [
  ['Disruptor', 'Disruptor_MPMC', 'Disruptor_MPMC'],
  ['SlushProtocol', 'Slush', 'SlushSmall'],
  ['TeachingConcurrency', 'SimpleRegular', 'SimpleRegular'],
  ['ewd998', 'EWD998PCal', 'EWD998PCal'],
  ['MultiPaxos-SMR', 'MultiPaxos_MC', 'MultiPaxos_MC_small'],
  ['btree', 'btree', 'btree'],
  ['CoffeeCan', 'CoffeeCan', 'CoffeeCan1000Beans'],
  ['NanoBlockchain', 'MCNano', 'MCNanoMedium'],
  ['Bakery-Boulangerie', 'MCBakery', 'MCBakery'],
  ['lamport_mutex', 'MCLamportMutex', 'MCLamportMutex'],
] as const;

const specifications = join(process.env.TLA_EXAMPLES ?? '', 'specifications');
const { TLA2TOOLS_JAR } = process.env;
if (!existsSync(specifications) || !TLA2TOOLS_JAR) {
  console.log('skipped: set TLA2TOOLS_JAR, and TLA_EXAMPLES to a checkout of tlaplus/Examples');
  process.exit(0);
}
const scratch = mkdtempSync(join(tmpdir(), 'faultlab-tlc-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));

/**
 * Measures the CPU time of all threads of a command. Node does not report it for a child, but a
 * shell does.
 */
function timed(folder: string, command: readonly string[]) {
  const { stdout, stderr } = execaSync('bash', ['-c', 'time "$@"', 'bash', ...command], {
    cwd: join(specifications, folder),
    env: { TIMEFORMAT: '%U %S', LC_NUMERIC: 'C' },
  });
  const [user, system] = stderr.split(/\s/).slice(-2);
  return { stdout, cpuS: Number(user) + Number(system) };
}

const print = (name: string, ...cells: readonly string[]) =>
  console.log(name.padEnd(22) + cells.map((cell) => cell.padStart(10)).join(''));

print('', 'states', 'depths', 'lab, s', 'TLC, s', 'ratio');
const ratios = MODELS.map(([folder, module, name]) => {
  const [spec, config] = [`${module}.tla`, `${name}.cfg`];
  const lab = [process.execPath, join(ROOT, 'bin', 'lab.mjs')];
  const ours = timed(folder, [...lab, 'tla', 'check', spec, '--config', config, '--json']);
  const theirs = timed(folder, [
    ...['java', '-XX:+UseParallelGC', `-Djava.io.tmpdir=${scratch}`, '-cp', TLA2TOOLS_JAR],
    ...['tlc2.TLC', '-workers', '1', '-metadir', join(scratch, name), '-config', config, spec],
  ]);
  const { distinct, depth } = JSON.parse(ours.stdout);
  const depths = `${depth}, ${/state graph search is (\d+)/.exec(theirs.stdout)?.[1]}`;
  const ratio = ours.cpuS / theirs.cpuS;
  print(
    name,
    `${distinct}`,
    depths,
    ours.cpuS.toFixed(1),
    theirs.cpuS.toFixed(1),
    ratio.toFixed(3),
  );
  return ratio;
});
const [lower = 0, upper = 0] = ratios.sort((a, b) => a - b).slice(MODELS.length / 2 - 1);
console.log(`median ratio ${((lower + upper) / 2).toFixed(3)}; the bar is 0.167`);
