/**
 * Looks for memory leaks: runs a short scenario of the reference Raft, and samples the RSS every
 * thousand seeds. Run: npm run bench -- memory
 */
import { join } from 'node:path';
import { ROOT } from '../grader/os/paths.ts';
import { openSession } from '../grader/runners/simulation/open.ts';
import lab from '../labs/raft/lab.ts';

const SEEDS = Number(process.env.SEEDS ?? 10_000);
const scenario = lab.parts.flatMap((part) => part.scenarios).find(({ id }) => id === 'B1');
if (scenario === undefined) throw new Error('there is no B1 to run');
const session = await openSession(lab, join(ROOT, 'solutions', 'raft'));
const rssSamplesMb: number[] = [];
for (let seed = 1; seed <= SEEDS; seed++) {
  await session.run(scenario, seed);
  if (seed % (SEEDS / 10) === 0) rssSamplesMb.push(Math.round(process.memoryUsage.rss() / 1e6));
}
session.close();
const [firstMb = 0] = rssSamplesMb;
const lastMb = rssSamplesMb.at(-1) ?? 0;
console.log(
  `resident memory      ${rssSamplesMb.join(' ')} MB, after each tenth of ${SEEDS} seeds`,
);
console.log(`last to first        ${(lastMb / firstMb).toFixed(2)}`);
