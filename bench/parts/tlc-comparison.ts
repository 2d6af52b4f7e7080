/** Checks one model with `lab tla check` and with TLC, each with one worker, and times both. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { ROOT } from '../../grader/os/root.ts';
import { javaArguments } from '../../grader/tla/testing/run-tlc.ts';

/**
 * Measures the CPU time of all threads of a command. Node does not report it for a child, but a
 * shell does.
 */
function timeCommand(cwd: string, command: readonly string[]) {
  const { stdout, stderr } = execaSync('bash', ['-c', 'time "$@"', 'bash', ...command], {
    cwd,
    env: { TIMEFORMAT: '%U %S', LC_NUMERIC: 'C' },
  });
  const [user, system] = stderr.split(/\s/).slice(-2);
  return { stdout, cpuSeconds: Number(user) + Number(system) };
}

const printRow = (name: string, ...cells: readonly string[]) =>
  console.log(name.padEnd(24) + cells.map((cell) => cell.padStart(11)).join(''));

export function printComparisonHeader(): void {
  printRow('', 'states', 'in TLC', 'depths', 'lab, s', 'TLC, s', 'ratio');
}

/** Prints a row, and returns the ratio of the CPU times. */
export function compareWithTlc(name: string, folder: string, spec: string, config: string): number {
  const scratch = mkdtempSync(join(tmpdir(), 'faultlab-tlc-'));
  try {
    const labCommand = [process.execPath, join(ROOT, 'bin', 'lab.mjs'), 'tla', 'check', '--json'];
    const [faultlabRun, tlcRun] = [
      labCommand,
      ['java', '-XX:+UseParallelGC', ...javaArguments(scratch)],
    ].map((command) => timeCommand(folder, [...command, '-config', config, spec])) as [
      ReturnType<typeof timeCommand>,
      ReturnType<typeof timeCommand>,
    ];
    const { distinct, depth } = JSON.parse(faultlabRun.stdout);
    const tlcStateCount = /^\d+ states generated, (\d+) distinct/m.exec(tlcRun.stdout)?.[1];
    const depths = `${depth}, ${/state graph search is (\d+)/.exec(tlcRun.stdout)?.[1]}`;
    const ratio = faultlabRun.cpuSeconds / tlcRun.cpuSeconds;
    const times = [
      faultlabRun.cpuSeconds.toFixed(1),
      tlcRun.cpuSeconds.toFixed(1),
      ratio.toFixed(3),
    ];
    printRow(name, `${distinct}`, `${tlcStateCount}`, depths, ...times);
    return ratio;
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
