/**
 * Times `lab check-history` on 20,000 operations and on a million, from the start of Node to the
 * verdict. It compares the result on 100 keys with Porcupine, if Go is installed, and every result
 * with the installed checkout that `BASELINE` names, if any. The programs take turns for `PAIRS`
 * rounds, and each figure is a median. `OPERATIONS` lists other lengths, and `ONLY` selects one model.
 * Memory is the peak resident size, as Linux reports it. A million operations should take at most
 * 10 s and 600 MB with `kv`, and 20 s and 1024 MB with `list-append`.
 *
 * Run: npm run bench -- long-histories
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  database,
  kvStore,
  runStore,
  type SimulatedStore,
} from '../grader/checkers/testing/stores.ts';
import { ROOT } from '../grader/os/root.ts';
import { median } from './parts/median.ts';

const PORCUPINE = 'github.com/anishathalye/porcupine@v1.3.1';
const LINES_PER_WRITE = 10_000;
const { OPERATIONS = '20000,1000000', PAIRS = '1', BASELINE, ONLY } = process.env;
const folder = mkdtempSync(join(tmpdir(), 'faultlab-bench-'));

function writeHistory(name: string, store: SimulatedStore, operations: number): string {
  const file = join(folder, `${name}-${operations}.edn`);
  const lines: string[] = [];
  for (const line of runStore(store, { operations, clients: 10 }))
    if (lines.push(line) === LINES_PER_WRITE) appendFileSync(file, lines.splice(0).join(''));
  appendFileSync(file, lines.join(''));
  return file;
}

/** Runs a program that ends stderr with its CPU time in µs and its peak memory in kB. */
function measure(program: string, args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program} ended with ${status}:\n${stdout}${stderr}`);
  const [cpuUs = 0, peakKb = 0] = (stderr.trim().split('\n').at(-1) ?? '').split(' ').map(Number);
  return { cpuSeconds: cpuUs / 1e6, peakMb: Math.round(peakKb / 1024) };
}

const REPORT_USAGE = `data:text/javascript,process.on('exit', () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  console.error(String(userCPUTime + systemCPUTime), String(maxRSS));
})`;

const checkHistory = (root: string, file: string, model: string) =>
  measure(process.execPath, [
    '--import',
    REPORT_USAGE,
    join(root, 'bin', 'lab.mjs'),
    'check-history',
    file,
    '--model',
    model,
  ]);

/** Returns the path of the program, or undefined without Go or its registry. */
function buildPorcupine(): string | undefined {
  copyFileSync(join(ROOT, 'bench', 'parts', 'porcupine.go'), join(folder, 'main.go'));
  const isBuilt = ['mod init bench', `get ${PORCUPINE}`, 'build -o porcupine'].every(
    (command) => spawnSync('go', command.split(' '), { cwd: folder }).status === 0,
  );
  return isBuilt ? join(folder, 'porcupine') : undefined;
}

type Usage = ReturnType<typeof measure>;

/** Prints the usage of each program, and how the first one compares with it. */
function compare(programs: readonly (readonly [name: string, run: () => Usage])[]): void {
  const rounds = Array.from({ length: Number(PAIRS) }, () => programs.map(([, run]) => run()));
  for (const [i, [name]] of programs.entries()) {
    const medianOf = (pick: (usage: Usage, ours: Usage) => number) =>
      median(rounds.map((round) => pick(round[i]!, round[0]!)));
    const cpuSeconds = medianOf((usage) => usage.cpuSeconds).toFixed(2);
    const peakMb = medianOf((usage) => usage.peakMb);
    const ratio = medianOf((usage, ours) => ours.cpuSeconds / usage.cpuSeconds).toFixed(2);
    const comparison = i === 0 ? '' : `; this checkout takes ${ratio} × its CPU`;
    console.log(`  ${name.padEnd(15)}${cpuSeconds} s of CPU, ${peakMb} MB${comparison}`);
  }
}

/** model → the store whose history it checks */
const STORES: Readonly<Record<string, SimulatedStore>> = {
  kv: kvStore(100),
  'list-append': database({ write: 'append', keys: 100, isolation: 'serial' }),
  'rw-register': database({ write: 'w', keys: 100, isolation: 'serial' }),
};

try {
  for (const [model, store] of Object.entries(STORES)) {
    if ((ONLY ?? model) !== model) continue;
    const porcupine = model === 'kv' ? buildPorcupine() : undefined;
    if (model === 'kv' && porcupine === undefined)
      console.log('Porcupine is skipped: it needs go on the PATH, and its registry');
    for (const operations of OPERATIONS.split(',').map(Number)) {
      console.log(`${model}, ${operations.toLocaleString('en')} operations`);
      const file = writeHistory(model, store, operations);
      const programs: [string, () => Usage][] = [
        ['this checkout', () => checkHistory(ROOT, file, model)],
      ];
      if (BASELINE) programs.push(['baseline', () => checkHistory(BASELINE, file, model)]);
      if (porcupine) programs.push(['Porcupine', () => measure(porcupine, [file])]);
      compare(programs);
    }
  }
} finally {
  rmSync(folder, { recursive: true });
}
