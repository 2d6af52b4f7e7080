/**
 * The CPU time of explaining a violation, beside that of the verdict. Bar: twice as much. A history of under 200 operations
 * is the exception: it gets a fixed amount of work, whatever its verdict took, and its time is shown. `ONLY=queue` for some.
 */
import { explainIllegal } from '../grader/checkers/explain.ts';
import { judgeHistory } from '../grader/checkers/judge.ts';
import { checkLinearizability } from '../grader/checkers/linearizability.ts';
import { faultyHistory, MISTAKES, WORKLOADS } from '../grader/testing/histories/faulty.ts';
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
let [worstRatio, worstShortMs] = [0, 0];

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
    if (result.verdict !== 'illegal') continue;
    const [, verdictMs] = timed(() => checkLinearizability(workload.model, history));
    const [{ pattern, core }, ms] = timed(() => explainIllegal(workload.model, result));
    return { verdictMs, ms, said: `${pattern}, ${core.operations.length}` };
  }
  return undefined;
}

console.log(`${''.padEnd(39)}verdict, explaining, operations told`);
for (const name of Object.keys(WORKLOADS).filter((one) => one.includes(ONLY))) {
  // A value that no put shortens makes a history grow with the square of its length.
  const [short, long] = name.startsWith('appends') ? [150, 1500] : [150, 5000];
  for (const mistake of MISTAKES) {
    const found = measure(name, long, mistake);
    if (found) show(`${name}, ${long}, ${mistake}`, found.verdictMs, found.ms, found.said);
  }
  const ms = measure(name, short, 'swapped')?.ms;
  if (ms === undefined) continue;
  worstShortMs = Math.max(worstShortMs, ms);
  console.log(`${`${name}, ${short}, swapped`.padEnd(38)}${inMs(ms)} to explain`);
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
console.log(
  `at most ${worstRatio.toFixed(2)} ×; short histories at most ${worstShortMs.toFixed(0)} ms`,
);
