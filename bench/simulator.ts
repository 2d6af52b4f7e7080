/**
 * Measures the throughput of the simulator. It reports events per CPU second, with and without a
 * trace, and how much faster than real time a Raft of five nodes runs.
 *
 * Run: npm run bench -- simulator
 */
import type { Scenario } from 'faultlab';
import { load } from '../grader/bundler/loader.ts';
import { labFolder, ROOT } from '../grader/os/paths.ts';
import { openBundle } from '../grader/runners/simulation/open.ts';
import { lab, workload } from './parts/raft.ts';

const submission = await load({
  folder: `${ROOT}/solutions/raft`,
  entry: lab.entry,
  given: { 'contract.ts': `${labFolder('raft')}/contract.ts` },
});
if (!('loaded' in submission)) throw new Error(JSON.stringify(submission.problems));
const session = await openBundle(lab, submission.loaded);

async function measure(scenario: Scenario, seeds: number, keepTrace = false) {
  const startUsage = process.cpuUsage();
  let events = 0;
  let virtualMs = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const { result } = await session.run(scenario, seed, { keepTrace });
    if (result.verdict !== 'passed') throw new Error(JSON.stringify(result));
    events += result.events;
    virtualMs += result.virtualMs;
  }
  const usage = process.cpuUsage(startUsage);
  const cpuSeconds = (usage.user + usage.system) / 1e6;
  return { eventsPerSecond: events / cpuSeconds, speedup: virtualMs / 1000 / cpuSeconds };
}

const seeds = Number(process.env.SEEDS ?? 100);
const [heavyWorkload, lightWorkload] = [workload(50), workload(10)];
await measure(heavyWorkload, 20);
const untracedRates = await measure(heavyWorkload, seeds);
const tracedRates = await measure(heavyWorkload, Math.ceil(seeds / 2), true);
const lowLoadRates = await measure(lightWorkload, seeds);
const formatThousands = (n: number) => `${Math.round(n / 1000)} k`;
const formatSpeedup = (n: number) => `${Math.round(n)} ×`;
console.log(`events/s/core              ${formatThousands(untracedRates.eventsPerSecond)}`);
console.log(`events/s/core, traced      ${formatThousands(tracedRates.eventsPerSecond)}`);
console.log(`faster than real time      ${formatSpeedup(lowLoadRates.speedup)} at 10 commands/s`);
console.log(
  `                           ${formatSpeedup(untracedRates.speedup)}   at 50 commands/s`,
);
const residentMb = Math.round(process.memoryUsage.rss() / 1e6);
console.log(`resident memory            ${residentMb} MB`);
session.close();
