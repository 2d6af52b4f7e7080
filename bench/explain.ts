/**
 * Compares the CPU time of explaining a violation with that of the verdict. Target: at most twice
 * as much. `ONLY=queue` selects workloads by name.
 *
 * Long histories are timed in this process. The search of a short one takes a millisecond, so its
 * baseline is what a user waits for: `lab check-history` on the same history without the bug.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { explainViolation } from '../grader/checkers/explain/explain.ts';
import { checkLinearizability } from '../grader/checkers/linearizability/check.ts';
import { verifyHistory } from '../grader/checkers/verify.ts';
import { ROOT } from '../grader/os/root.ts';
import {
  BUGS,
  faultyHistory,
  type HistoryOptions,
  WORKLOADS,
} from '../grader/testing/histories/faulty.ts';
import { jepsenEventsOf } from '../grader/testing/histories/jepsen.ts';
import { generateTransactions } from '../grader/testing/histories/transactions.ts';

const { ONLY = '' } = process.env;
const SEEDS = 4;

/** Takes the faster of two runs, because the first may include JIT compilation. */
function measureCpu<Result>(work: () => Result): [result: Result, ms: number] {
  const measureOnce = (): [Result, number] => {
    const startUsage = process.cpuUsage();
    const result = work();
    const { user, system } = process.cpuUsage(startUsage);
    return [result, (user + system) / 1000];
  };
  const [[result, firstMs], [, secondMs]] = [measureOnce(), measureOnce()];
  return [result, Math.min(firstMs, secondMs)];
}

const formatMs = (ms: number) => `${ms.toFixed(0).padStart(5)} ms`;
let worstRatio = 0;

function printRow(label: string, verdictMs: number, explanationMs: number, note: string): void {
  const ratio = explanationMs / verdictMs;
  worstRatio = Math.max(worstRatio, ratio);
  console.log(
    `${label.padEnd(38)}${formatMs(verdictMs)} ${ratio.toFixed(2).padStart(5)} ×  ${note}`,
  );
}

/** Measures the first seed with which the bug causes a violation. */
function measure(name: string, length: number, bug: (typeof BUGS)[number]) {
  const workload = WORKLOADS[name]!;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const history = faultyHistory(workload, { length, bug, seed });
    const result = checkLinearizability(workload.model, history);
    if (result.verdict !== 'violated') continue;
    const [, verdictMs] = measureCpu(() => checkLinearizability(workload.model, history));
    const [{ pattern, core }, ms] = measureCpu(() => explainViolation(workload.model, result));
    return { verdictMs, ms, note: `${pattern}, ${core.operations.length}` };
  }
  return undefined;
}

console.log(`${''.padEnd(39)}verdict, explaining, operations shown`);
for (const name of Object.keys(WORKLOADS).filter((candidate) => candidate.includes(ONLY))) {
  // Without puts the value keeps growing, so the size of the history is quadratic in its length.
  const historyLength = name.startsWith('appends') ? 1500 : 5000;
  for (const bug of BUGS) {
    const measurement = measure(name, historyLength, bug);
    if (measurement)
      printRow(
        `${name}, ${historyLength}, ${bug}`,
        measurement.verdictMs,
        measurement.ms,
        measurement.note,
      );
  }
}

// These checkers decide and explain in one pass, so measure the extra time that a violation takes.
const CONSISTENCY_LEVELS = [
  'strict-serializable',
  'snapshot-isolation',
  'causal',
  'monotonic-reads',
] as const;
for (const model of (['list-append', 'rw-register'] as const).filter((candidate) =>
  candidate.includes(ONLY),
)) {
  const write = model === 'list-append' ? 'append' : 'w';
  const [correctHistory, staleHistory] = [
    generateTransactions(20_000, write, 0),
    generateTransactions(20_000, write, 0.01),
  ];
  for (const consistency of CONSISTENCY_LEVELS) {
    const [, verdictMs] = measureCpu(() => verifyHistory(correctHistory, { model, consistency }));
    const [{ verdict }, ms] = measureCpu(() => verifyHistory(staleHistory, { model, consistency }));
    printRow(`${model}, ${consistency}`, verdictMs, Math.max(0, ms - verdictMs), verdict);
  }
}

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-explain-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));

/** The workloads that the command has a model for. */
const MODEL_FLAGS = {
  appends: '--model kv',
  register: '--model register --initial 0',
  'cas, five values': '--model cas --initial 0',
  counter: '--model counter',
  queue: '--model queue',
};

/** Runs the command under the shell's `time`, to get the CPU time of the whole process. */
function timeCommand(name: keyof typeof MODEL_FLAGS, historyOptions: HistoryOptions) {
  const history = faultyHistory(WORKLOADS[name]!, historyOptions);
  const file = join(scratch, 'history.json');
  writeFileSync(file, JSON.stringify(jepsenEventsOf(history)));
  const command = [join(ROOT, 'bin', 'lab.mjs'), 'check-history', file];
  const { exitCode, stderr } = execaSync(
    'bash',
    ['-c', 'time "$@"', 'bash', process.execPath, ...command, ...MODEL_FLAGS[name].split(' ')],
    { env: { TIMEFORMAT: '%U %S', LC_NUMERIC: 'C' }, reject: false },
  );
  if (exitCode !== 0 && exitCode !== 1) throw new Error(stderr);
  const [user, system] = stderr.split(/\s/).slice(-2);
  return { isViolated: exitCode === 1, ms: 1000 * (Number(user) + Number(system)) };
}

for (const name of Object.keys(MODEL_FLAGS) as (keyof typeof MODEL_FLAGS)[]) {
  for (const length of name.includes(ONLY) ? [99, 199, 400] : []) {
    const verdictMs = timeCommand(name, { length }).ms;
    const buggyRuns = BUGS.map((bug) => timeCommand(name, { length, bug }));
    const overheadsMs = buggyRuns.flatMap(({ isViolated, ms }) =>
      isViolated ? [ms - verdictMs] : [],
    );
    const note = `the worst of ${overheadsMs.length} bugs`;
    if (overheadsMs.length > 0)
      printRow(`${name}, ${length}, command`, verdictMs, Math.max(...overheadsMs), note);
  }
}
console.log(`at most ${worstRatio.toFixed(2)} ×`);
