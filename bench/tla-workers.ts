/**
 * Measures the speedup of `lab tla check` with two workers over one. It also
 * prints the machine's upper bound: the speedup of two concurrent single-worker checks. It needs
 * two idle cores, and four minutes.
 *
 *     [MODEL='Spec.tla --config Big.cfg'] npm run bench -- tla-workers
 */
import { deepStrictEqual } from 'node:assert';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { ROOT } from '../grader/os/root.ts';
import { sampleModel } from '../grader/tla/testing/models.ts';

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-workers-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));

/** A shorter check shows less speedup, because each worker pays its own compilation cost. */
const STATES = 3_000_000;

/** Scales up a model of grader/tla/testdata. Returns the arguments to check `STATES` states. */
function scaledModelArgs(name: string, editConfig: (config: string) => string): string[] {
  const config = join(scratch, `${name}.cfg`);
  writeFileSync(config, sampleModel(name, editConfig).config.text);
  const spec = join(ROOT, 'grader', 'tla', 'testdata', `${name}.tla`);
  return [spec, '--config', config, '--max-states', `${STATES}`];
}

async function timeCheck(args: readonly string[], workers: number) {
  const { stdout, stderr, durationMs } = await execa(
    process.execPath,
    [join(ROOT, 'bin', 'lab.mjs'), 'tla', 'check', ...args, '--json', '--workers', `${workers}`],
    { reject: false },
  );
  if (stdout === '') {
    console.error(stderr);
    process.exit(2);
  }
  const { verdict, distinct, generated, depth } = JSON.parse(stdout);
  return { answer: { verdict, distinct, generated, depth }, seconds: durationMs / 1000 };
}

const customModel = process.env.MODEL?.split(' ');
const models =
  customModel !== undefined
    ? [customModel]
    : [
        scaledModelArgs('Paxos', (config) =>
          config.replace('Max = 1', 'Max = 3').replace('SYMMETRY Names', ''),
        ),
        scaledModelArgs('Commit', (config) =>
          config.replace('m3', 'm3, m4, m5, m6, m7, m8, m9, m10'),
        ),
      ];

const printRow = (name: string, ...cells: readonly string[]) =>
  console.log(name.padEnd(20) + cells.map((cell) => cell.padStart(12)).join(''));

printRow('', 'states', 'one, s', 'two, s', 'gain', 'two checks');
for (const args of models) {
  const oneWorkerRun = await timeCheck(args, 1);
  const twoWorkerRun = await timeCheck(args, 2);
  deepStrictEqual(twoWorkerRun.answer, oneWorkerRun.answer);
  const concurrentRuns = await Promise.all([timeCheck(args, 1), timeCheck(args, 1)]);
  const maxSpeedup = concurrentRuns.reduce(
    (sum, { seconds }) => sum + oneWorkerRun.seconds / seconds,
    0,
  );
  const values = [
    oneWorkerRun.seconds,
    twoWorkerRun.seconds,
    oneWorkerRun.seconds / twoWorkerRun.seconds,
    maxSpeedup,
  ];
  printRow(
    basename(args[0] ?? ''),
    `${oneWorkerRun.answer.distinct}`,
    ...values.map((value) => value.toFixed(2)),
  );
}
