/**
 * Measures the CPU seconds that `lab hunt` needs to find each mutant of a lab.
 * `MUTANTS=a,b` for some by name, such as those for which `lab check --matrix` shows
 * only one scenario, `LAB=kv-raft` for another lab, `LIMIT=20` to give up sooner, `HUNTS=H1` to
 * select hunts, `SEED=1000` to set the first seed.
 */

import { seedBatchesOf } from '../grader/grading/hunt.ts';
import { syllabus } from '../grader/lab/catalog.ts';
import { asSimulated, huntsOf } from '../grader/lab/lab.ts';
import { loadLab } from '../grader/lab/load.ts';
import { openSession } from '../grader/runners/simulation/open.ts';
import type { SimulationSession } from '../grader/runners/simulation/session.ts';
import { median } from './parts/median.ts';

const { LAB = 'raft', MUTANTS, HUNTS, LIMIT = '60', SEED = '1' } = process.env;
const entry = syllabus.find(({ slug }) => slug === LAB);
if (entry === undefined) throw new Error(`no lab ${LAB}`);
const lab = asSimulated(await loadLab(LAB));
const hunts = huntsOf(lab).filter(({ id }) => HUNTS === undefined || HUNTS.split(',').includes(id));
const mutants = (await entry.mutants()).filter(({ equivalent }) => equivalent === undefined);
const selectedMutants = mutants.filter(({ name }) => MUTANTS?.split(',').includes(name) ?? true);
const formatSeconds = (seconds: number) =>
  Number.isFinite(seconds) ? seconds.toFixed(1) : `> ${LIMIT}`;
const searchSeconds: number[] = [];
for (const { name, edit } of selectedMutants) {
  const session = await openSession(lab, `solutions/${LAB}`, { edits: edit });
  const [outcome, seconds] = await huntUntilFailure(session);
  searchSeconds.push(seconds);
  console.log(`${name.padEnd(44)}${formatSeconds(seconds).padStart(6)} s  ${outcome}`);
  session.close();
}

async function huntUntilFailure(
  session: SimulationSession,
): Promise<[outcome: string, seconds: number]> {
  const startUsage = process.cpuUsage();
  const cpuSeconds = () => {
    const { user, system } = process.cpuUsage(startUsage);
    return (user + system) / 1e6;
  };
  const batches = seedBatchesOf(hunts, Number(SEED));
  for (let events = 0; ;) {
    const { scenario, seeds } = batches.next(events).value;
    events = 0;
    for (const seed of seeds) {
      const { result } = await session.run(scenario, seed);
      events += result.events;
      if (result.verdict === 'failed') {
        return [`${scenario.id} seed ${seed}: ${result.finding?.ruleId}`, cpuSeconds()];
      }
      if (cpuSeconds() > Number(LIMIT)) return ['not found', Number.POSITIVE_INFINITY];
    }
  }
}

const foundCount = searchSeconds.filter(Number.isFinite).length;
console.log(
  `${foundCount} of ${searchSeconds.length} found within ${LIMIT} s of CPU, median ${formatSeconds(median(searchSeconds))} s`,
);
