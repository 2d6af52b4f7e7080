/**
 * Measures the latency and memory of the CLI. Targets: `lab --help` cold ≤ 1.5 × the user CPU of a
 * bare `node -e 0`; grading the reference: first result ≤ 1.5 s, ≤ 600 MB in total. Run: npm run
 * bench -- command
 */

import { spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../grader/os/paths.ts';
import { median } from './parts/median.ts';

const labBinary = join(ROOT, 'bin', 'lab.mjs');

/** Median user CPU of a command in milliseconds, as measured by the shell's `time`. */
function userCpuMs(args: readonly string[]): number {
  const samplesMs: number[] = [];
  for (let i = 0; i < 15; i++) {
    const { stderr } = spawnSync(
      'bash',
      ['-c', 'TIMEFORMAT=%U; time "$@" > /dev/null', 'bash', process.execPath, ...args],
      { encoding: 'utf8' },
    );
    samplesMs.push(1000 * Number(stderr.trim().split('\n').at(-1)));
  }
  return median(samplesMs);
}

/** Resident bytes of a process and its descendants. */
function processTreeRssBytes(pid: number): number {
  let bytes = 0;
  const parents = new Map<number, number>();
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue;
    try {
      const stat = readFileSync(`/proc/${name}/stat`, 'utf8');
      parents.set(Number(name), Number(stat.slice(stat.lastIndexOf(')') + 4).split(' ')[0]));
    } catch {}
  }
  const isInTree = (id: number): boolean => {
    for (
      let ancestor: number | undefined = id;
      ancestor !== undefined && ancestor > 1;
      ancestor = parents.get(ancestor)
    ) {
      if (ancestor === pid) return true;
    }
    return false;
  };
  for (const id of parents.keys()) {
    if (!isInTree(id)) continue;
    try {
      bytes += Number(readFileSync(`/proc/${id}/statm`, 'utf8').split(' ')[1]) * 4096;
    } catch {}
  }
  return bytes;
}

const bareNodeMs = userCpuMs(['-e', '0']);
const helpMs = userCpuMs([labBinary, '--help']);
console.log(`lab --help           ${(helpMs / bareNodeMs).toFixed(2)} × bare node   (bar 1.5)`);

const startedMs = performance.now();
let firstResultMs = 0;
let peakBytes = 0;
const child = spawn(
  process.execPath,
  [labBinary, 'grade', join(ROOT, 'solutions', 'raft'), '--lab', 'raft'],
  {
    stdio: ['ignore', 'pipe', 'inherit'],
  },
);
const sampler = setInterval(() => {
  peakBytes = Math.max(peakBytes, processTreeRssBytes(child.pid as number));
}, 50);
child.stdout.on('data', (data: Buffer) => {
  if (firstResultMs === 0 && /[✓✗]/.test(String(data)))
    firstResultMs = performance.now() - startedMs;
});
await new Promise((resolve) => child.on('exit', resolve));
clearInterval(sampler);
const totalMs = performance.now() - startedMs;
console.log(`first result         ${(firstResultMs / 1000).toFixed(2)} s   (bar 1.5 s)`);
console.log(`grade, all parts     ${(totalMs / 1000).toFixed(1)} s with the seeds of lab grade`);
console.log(`memory, in all       ${Math.round(peakBytes / 1e6)} MB   (bar 600 MB)`);
