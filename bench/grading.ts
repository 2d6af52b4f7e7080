/**
 * Estimates the CPU time of `lab grade` on the reference of each simulated lab, or of those in
 * `LABS`: one seed of each scenario, times its seeds. JIT warm-up makes the estimate too high.
 */
import { course } from '../grader/lab/catalog.ts';
import { isSimulated, scenariosOf, seedCounts } from '../grader/lab/lab.ts';
import { solutionFolder } from '../grader/os/paths.ts';
import { openSession } from '../grader/runners/simulation/open.ts';

const SEED_LIMITS = [5, 10, 20, 40, Number.POSITIVE_INFINITY];
const selectedSlugs = process.env.LABS?.split(',');

const printRow = (name: string, values: readonly number[]) =>
  console.log(name.padEnd(28) + values.map((value) => value.toFixed(0).padStart(9)).join(''));

printRow('CPU seconds, by seeds', SEED_LIMITS);
for (const { slug, load } of course.filter(({ slug }) => selectedSlugs?.includes(slug) ?? true)) {
  const lab = await load();
  if (!isSimulated(lab)) continue;
  const session = await openSession(lab, solutionFolder(slug));
  const runs: { seconds: number; seeds: number }[] = [];
  for (const scenario of scenariosOf(lab)) {
    const startUsage = process.cpuUsage();
    await session.run(scenario, 1);
    const { user, system } = process.cpuUsage(startUsage);
    runs.push({ seconds: (user + system) / 1e6, seeds: seedCounts(lab, scenario).grade });
  }
  session.close();
  const totalSecondsFor = (limit: number) =>
    runs.reduce((sum, { seconds, seeds }) => sum + seconds * Math.min(seeds, limit), 0);
  printRow(slug, SEED_LIMITS.map(totalSecondsFor));
}
