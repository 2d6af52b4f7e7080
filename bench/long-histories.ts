/**
 * Times `lab check-history` on a million operations, from the file to the verdict. It compares the
 * result on 100 keys with Porcupine, if Go is installed. `OPERATIONS` sets another length, and `ONLY`
 * selects one model. Memory is the peak resident size, as Linux reports it.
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

const PORCUPINE = 'github.com/anishathalye/porcupine@v1.3.1';
const LINES_PER_WRITE = 10_000;
const { OPERATIONS = '1000000', ONLY } = process.env;
const folder = mkdtempSync(join(tmpdir(), 'faultlab-bench-'));

function writeHistory(name: string, store: SimulatedStore): string {
  const file = join(folder, `${name}.edn`);
  const lines: string[] = [];
  for (const line of runStore(store, { operations: Number(OPERATIONS), clients: 10 }))
    if (lines.push(line) === LINES_PER_WRITE) appendFileSync(file, lines.splice(0).join(''));
  appendFileSync(file, lines.join(''));
  return file;
}

/** Runs a program that ends stderr with its CPU time in µs and its peak memory in kB. */
function measure(program: string, args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program} ended with ${status}:\n${stdout}${stderr}`);
  const [cpuUs = 0, peakKb = 0] = (stderr.trim().split('\n').at(-1) ?? '').split(' ').map(Number);
  const cpuSeconds = cpuUs / 1e6;
  return { cpuSeconds, text: `${cpuSeconds.toFixed(1)} s of CPU, ${Math.round(peakKb / 1024)} MB` };
}

const REPORT_USAGE = `data:text/javascript,process.on('exit', () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  console.error(String(userCPUTime + systemCPUTime), String(maxRSS));
})`;

const checkHistory = (file: string, model: string) =>
  measure(process.execPath, [
    '--import',
    REPORT_USAGE,
    join(ROOT, 'bin', 'lab.mjs'),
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

const BENCHMARKS: Readonly<Record<string, () => void>> = {
  kv() {
    const file = writeHistory('kv', kvStore(100));
    const faultlabUsage = checkHistory(file, 'kv');
    console.log(`kv, 100 keys   ${faultlabUsage.text}   (bars 10 s, 600 MB)`);
    const porcupine = buildPorcupine();
    if (porcupine === undefined) {
      console.log('Porcupine      skipped: it needs go on the PATH, and its registry');
      return;
    }
    const porcupineUsage = measure(porcupine, [file]);
    const ratio = (faultlabUsage.cpuSeconds / porcupineUsage.cpuSeconds).toFixed(2);
    console.log(`Porcupine      ${porcupineUsage.text}; Faultlab takes ${ratio} × its CPU`);
  },
  'list-append'() {
    const file = writeHistory(
      'lists',
      database({ write: 'append', keys: 100, isolation: 'serial' }),
    );
    console.log(`list-append    ${checkHistory(file, 'list-append').text}   (bars 20 s, 1024 MB)`);
  },
  'rw-register'() {
    const file = writeHistory(
      'registers',
      database({ write: 'w', keys: 100, isolation: 'serial' }),
    );
    console.log(`blind writes   ${checkHistory(file, 'rw-register').text}`);
  },
};

try {
  for (const [model, run] of Object.entries(BENCHMARKS)) if ((ONLY ?? model) === model) run();
} finally {
  rmSync(folder, { recursive: true });
}
