/**
 * The CPU time of explaining a violation, beside that of the verdict. Bar: twice as much. `ONLY=queue` for some.
 * Long histories are timed in this process. The search of a short one takes a millisecond, so there the verdict is
 * what a user waits for: `lab check-history` on the same history without its mistake.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { explainViolation } from '../grader/checkers/explain.ts';
import { judgeHistory } from '../grader/checkers/judge.ts';
import { checkLinearizability } from '../grader/checkers/linearizability.ts';
import { ROOT } from '../grader/os/root.ts';
import {
  faultyHistory,
  MISTAKES,
  type Shape,
  WORKLOADS,
} from '../grader/testing/histories/faulty.ts';
import { jepsenEventsOf } from '../grader/testing/histories/jepsen.ts';
import { transactionsOf } from '../grader/testing/histories/transactions.ts';

const { ONLY = '' } = process.env;
const SEEDS = 4;

/** The better of two runs: the first may have compiled the code. */
function timed<Result>(work: () => Result): [result: Result, ms: number] {
  const once = (): [Result, number] => {
    const before = process.cpuUsage();
    const result = work();
    const { user, system } = process.cpuUsage(before);
    return [result, (user + system) / 1000];
  };
  const [[result, firstMs], [, secondMs]] = [once(), once()];
  return [result, Math.min(firstMs, secondMs)];
}

const inMs = (ms: number) => `${ms.toFixed(0).padStart(5)} ms`;
let worstRatio = 0;

function show(what: string, verdictMs: number, explainingMs: number, said: string): void {
  const ratio = explainingMs / verdictMs;
  worstRatio = Math.max(worstRatio, ratio);
  console.log(`${what.padEnd(38)}${inMs(verdictMs)} ${ratio.toFixed(2).padStart(5)} ×  ${said}`);
}

/** For the first seed with which the mistake shows. */
function measure(name: string, length: number, mistake: (typeof MISTAKES)[number]) {
  const workload = WORKLOADS[name]!;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const history = faultyHistory(workload, { length, mistake, seed });
    const result = checkLinearizability(workload.model, history);
    if (result.verdict !== 'violated') continue;
    const [, verdictMs] = timed(() => checkLinearizability(workload.model, history));
    const [{ pattern, core }, ms] = timed(() => explainViolation(workload.model, result));
    return { verdictMs, ms, said: `${pattern}, ${core.operations.length}` };
  }
  return undefined;
}

console.log(`${''.padEnd(39)}verdict, explaining, operations told`);
for (const name of Object.keys(WORKLOADS).filter((one) => one.includes(ONLY))) {
  // A value that no put shortens makes a history grow with the square of its length.
  const long = name.startsWith('appends') ? 1500 : 5000;
  for (const mistake of MISTAKES) {
    const found = measure(name, long, mistake);
    if (found) show(`${name}, ${long}, ${mistake}`, found.verdictMs, found.ms, found.said);
  }
}

// These checkers find and explain in one go. So explaining is what a violation adds to the time without one.
const CLAIMS = ['strict-serializable', 'snapshot-isolation', 'causal', 'monotonic-reads'] as const;
for (const model of (['list-append', 'rw-register'] as const).filter((one) => one.includes(ONLY))) {
  const write = model === 'list-append' ? 'append' : 'w';
  const [sound, stale] = [transactionsOf(20_000, write, 0), transactionsOf(20_000, write, 0.01)];
  for (const consistency of CLAIMS) {
    const [, verdictMs] = timed(() => judgeHistory(sound, { model, consistency }));
    const [{ verdict }, ms] = timed(() => judgeHistory(stale, { model, consistency }));
    show(`${model}, ${consistency}`, verdictMs, Math.max(0, ms - verdictMs), verdict);
  }
}

const scratch = mkdtempSync(join(tmpdir(), 'faultlab-explain-'));
process.on('exit', () => rmSync(scratch, { recursive: true }));

/** The workloads that the command has a model for. */
const OPTIONS = {
  appends: '--model kv',
  register: '--model register --initial 0',
  'cas, five values': '--model cas --initial 0',
  counter: '--model counter',
  queue: '--model queue',
};

/** With the CPU time of the whole process, which only a shell tells. */
function byCommand(name: keyof typeof OPTIONS, shape: Shape) {
  const history = faultyHistory(WORKLOADS[name]!, shape);
  const file = join(scratch, 'history.json');
  writeFileSync(file, JSON.stringify(jepsenEventsOf(history)));
  const command = [join(ROOT, 'bin', 'lab.mjs'), 'check-history', file];
  const { exitCode, stderr } = execaSync(
    'bash',
    ['-c', 'time "$@"', 'bash', process.execPath, ...command, ...OPTIONS[name].split(' ')],
    { env: { TIMEFORMAT: '%U %S', LC_NUMERIC: 'C' }, reject: false },
  );
  if (exitCode !== 0 && exitCode !== 1) throw new Error(stderr);
  const [user, system] = stderr.split(/\s/).slice(-2);
  return { isViolated: exitCode === 1, ms: 1000 * (Number(user) + Number(system)) };
}

for (const name of Object.keys(OPTIONS) as (keyof typeof OPTIONS)[]) {
  for (const length of name.includes(ONLY) ? [99, 199, 400] : []) {
    const verdictMs = byCommand(name, { length }).ms;
    const found = MISTAKES.map((mistake) => byCommand(name, { length, mistake }));
    const times = found.flatMap(({ isViolated, ms }) => (isViolated ? [ms - verdictMs] : []));
    const said = `the worst of ${times.length} mistakes`;
    if (times.length > 0) show(`${name}, ${length}, command`, verdictMs, Math.max(...times), said);
  }
}
console.log(`at most ${worstRatio.toFixed(2)} ×`);
