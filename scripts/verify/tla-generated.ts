/**
 * Checks generated specifications with the TLA+ checker and with a naive one, and prints each
 * difference. With `--tlc`, TLC takes the place of the naive checker; that needs `TLA2TOOLS_JAR`,
 * and a second or two for each specification.
 *
 *     npm run ts -- scripts/verify/tla-generated.ts [--count 100000] [--from 0] [--tlc]
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { build } from 'esbuild';
import { ROOT } from '../../grader/os/root.ts';
import {
  type Comparison,
  formatVerdict,
  verdictFor,
} from '../../grader/tla/testing/differential.ts';
import { randomModel } from '../../grader/tla/testing/random-model.ts';
import { runTlc } from '../../grader/tla/testing/run-tlc.ts';
import { summaryOf } from '../../grader/tla/tlc/summary.ts';

const PROGRESS_INTERVAL_SEEDS = 2000;

const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '100000' },
    from: { type: 'string', default: '0' },
    tlc: { type: 'boolean', default: false },
  },
});
const [firstSeed, count] = [Number(values.from), Number(values.count)];
if (!Number.isInteger(firstSeed) || !(count >= 1) || (values.tlc && !process.env.TLA2TOOLS_JAR)) {
  console.error(
    'tla-generated: --count and --from take whole numbers, and --tlc needs TLA2TOOLS_JAR',
  );
  process.exit(2);
}

/** TLC may stop at a cycle before it has all states, so a violation is compared without a count. */
function compareWithTlc(seed: number): Comparison {
  const { sources } = randomModel(seed);
  const summary = summaryOf(runTlc(sources), sources);
  const verdictOf = (answer: string) => answer.replace(/^(unsafe|not live \d+)$/, 'violated');
  const expected = summary === undefined ? '' : verdictOf(formatVerdict(summary));
  if (!/^(holds|violated)/.test(expected))
    return { expected: 'refused by TLC', difference: undefined };
  const actual = verdictOf(verdictFor(sources));
  const lines = [
    `seed ${seed}: ${actual}, and TLC: ${expected}`,
    sources.specification.text,
    sources.config.text,
  ];
  return { expected, difference: actual === expected ? undefined : lines.join('\n') };
}

/** Both checkers run as a bundle, because tsx adds a call to each function that is created. */
async function loadBundledComparator(): Promise<(seed: number) => Comparison> {
  const outfile = join(ROOT, 'dist', 'scripts', 'tla-differential.mjs');
  const entryPoints = [join(ROOT, 'grader', 'tla', 'testing', 'differential.ts')];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
  // No generated program is compiled twice.
  setFlagsFromString('--no-compilation-cache');
  return (await import(pathToFileURL(outfile).href)).compareWithNaive;
}

const compare = values.tlc ? compareWithTlc : await loadBundledComparator();
const outcomeCounts = new Map([['differences', 0]]);
const countOutcome = (outcome: string) =>
  outcomeCounts.set(outcome, (outcomeCounts.get(outcome) ?? 0) + 1);
for (let doneCount = 1; doneCount <= count; doneCount++) {
  const { expected, difference } = compare(firstSeed + doneCount - 1);
  countOutcome(expected.replace(/ \d+$/, ''));
  if (difference !== undefined) {
    countOutcome('differences');
    console.log(difference);
  }
  if (doneCount % PROGRESS_INTERVAL_SEEDS === 0 || doneCount === count)
    console.log(
      `${doneCount} specifications: ${[...outcomeCounts].map(([outcome, n]) => `${n} ${outcome}`).join(', ')}`,
    );
}
process.exitCode = outcomeCounts.get('differences') === 0 ? 0 : 1;
