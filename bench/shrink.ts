/**
 * Measures shrinking with the default budget, on the first failing seed of each Raft mutant in each
 * random scenario that kills it. The size of a run is its number of operations and faults. Target:
 * a median of at most 20. `LAB=kv-raft` for another lab, `EVERY=5` for every fifth mutant,
 * `VERBOSE=1` to print each run.
 */

import { syllabus } from '../grader/lab/catalog.ts';
import { asSimulated } from '../grader/lab/lab.ts';
import { loadLab } from '../grader/lab/load.ts';
import type { ShrinkResult } from '../grader/results/report.ts';
import { openSession } from '../grader/runners/simulation/open.ts';
import { shrink } from '../grader/runners/simulation/shrink.ts';
import { median } from './parts/median.ts';

const SLUG = process.env.LAB ?? 'raft';
const MUTANT_STRIDE = Number(process.env.EVERY ?? 1);
const SEEDS = 5;

const entry = syllabus.find(({ slug }) => slug === SLUG);
if (entry === undefined) throw new Error(`no lab ${SLUG}`);
const lab = asSimulated(await loadLab(SLUG));
const randomScenarios = lab.parts.flatMap((p) => p.scenarios).filter((s) => s.plan !== undefined);
const measurements: { name: string; shrunk: ShrinkResult; cpuMs: number }[] = [];
for (const [i, mutant] of (await entry.mutants()).entries()) {
  if (mutant.equivalent || i % MUTANT_STRIDE > 0) continue;
  const session = await openSession(lab, `solutions/${SLUG}`, { edits: mutant.edit });
  for (const scenario of randomScenarios) {
    for (let seed = 1; seed <= SEEDS; seed++) {
      if ((await session.run(scenario, seed)).result.verdict !== 'failed') continue;
      const startUsage = process.cpuUsage();
      const shrunk = await shrink(session, scenario, seed);
      const { user, system } = process.cpuUsage(startUsage);
      const cpuMs = (user + system) / 1000;
      if (shrunk)
        measurements.push({ name: `${mutant.name} ${scenario.id} seed ${seed}`, shrunk, cpuMs });
      break;
    }
  }
  session.close();
}

if (process.env.VERBOSE)
  for (const { name, shrunk, cpuMs } of measurements) {
    const { stepsBefore, stepsAfter, eventsBefore, eventsAfter, runs } = shrunk;
    const cost = `${runs} runs, ${cpuMs.toFixed(0)} ms CPU`;
    console.log(
      `${name}: ${stepsBefore} → ${stepsAfter}, ${eventsBefore} → ${eventsAfter}; ${cost}`,
    );
  }
const medianAfter = median(measurements.map(({ shrunk }) => shrunk.stepsAfter));
const medianBefore = median(measurements.map(({ shrunk }) => shrunk.stepsBefore));
const medianEventRatio = median(
  measurements.map(({ shrunk }) => shrunk.eventsAfter / shrunk.eventsBefore),
);
const cpuMs = measurements.map((f) => f.cpuMs);
console.log(`${measurements.length} failing random runs of ${SLUG} mutants, medians:`);
console.log(`  operations and faults ${medianBefore} → ${medianAfter} (bar: at most 20)`);
console.log(`  events × ${medianEventRatio.toFixed(2)}`);
console.log(
  `  ${median(cpuMs).toFixed(0)} ms CPU each, at most ${Math.max(...cpuMs).toFixed(0)} ms`,
);
