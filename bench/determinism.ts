/**
 * ▲ 1,000 seeds of every lab on Node 20, 22 and 24: 0 differences. Runs the solutions and prints one
 * hash of all trace hashes; `.ci/run` compares it between versions of Node. Whether the runs passed is
 * printed, but checked elsewhere (`npm run soundness`).
 * Run: SEEDS=1000 [LABS=raft,paxos] npm run bench -- determinism
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { course } from '../grader/lab/catalog.ts';
import { isSimulated } from '../grader/lab/lab.ts';
import { ROOT } from '../grader/os/paths.ts';
import { openSession } from '../grader/runners/simulation/open.ts';

const SEEDS = Number(process.env.SEEDS ?? 3);
const LABS = process.env.LABS?.split(',');
for (const entry of course) {
  if (LABS?.includes(entry.slug) === false) continue;
  const lab = await entry.load();
  if (!isSimulated(lab)) continue;
  const session = await openSession(lab, join(ROOT, 'solutions', lab.slug));
  const hash = createHash('sha256');
  let bad = 0;
  for (const scenario of lab.parts.flatMap((part) => part.scenarios)) {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { result } = await session.run(scenario, seed);
      hash.update(`${scenario.id} ${seed} ${result.traceHash}\n`);
      if (result.verdict !== 'passed') bad++;
    }
  }
  session.close();
  const text = hash.digest('hex').slice(0, 16);
  console.log(`${lab.slug.padEnd(26)} ${SEEDS} seeds  ${text}  ${bad} not passed`);
}
