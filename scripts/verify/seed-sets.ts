/**
 * Measures how reliably grading kills each mutant: 20 sets of seeds, each as large as grading uses,
 * on the scenario that the mutant names. In outages, each wrong repair and each wrong trigger must
 * fail in at least 95 % of the sets. Exits with 1 if one does not.
 *
 *     npm run seed-sets [-- --lab SLUG --sets 20 --mutant NAME]
 */
import { runTasks } from '../../grader/authoring/bulk-runs.ts';
import { outages } from '../../grader/lab/catalog.ts';
import { isSimulated, scenariosOf } from '../../grader/lab/lab.ts';
import { parseOptions, parseWholeNumber, selectNames } from '../options.ts';

const KILL_RATE_MIN = 0.95;
const GRADE_SEEDS = 20;

async function main(): Promise<void> {
  const options = parseOptions('seed-sets', {
    lab: { type: 'string' },
    sets: { type: 'string', default: '20' },
    mutant: { type: 'string' },
  });
  const setCount = parseWholeNumber('sets', options.sets);
  const slugs = selectNames(
    'outage',
    outages.map(({ slug }) => slug),
    options.lab,
  );
  for (const { slug, load, mutants } of outages) {
    if (!slugs.has(slug)) continue;
    const lab = await load();
    // On real servers a seed selects a fixed case: npm run servers runs all of them.
    if (!isSimulated(lab)) continue;
    const scenarios = scenariosOf(lab);
    const killableMutants = (await mutants()).filter(({ equivalent }) => equivalent === undefined);
    const names = selectNames(
      'mutant',
      killableMutants.map(({ name }) => name),
      options.mutant,
    );
    const selectedMutants = killableMutants.filter(({ name }) => names.has(name));
    const killCounts = new Map<string, number>();
    const tasks = selectedMutants.flatMap(({ name, killedBy, edit }) => {
      const seedCount = scenarios.find(({ id }) => id === killedBy)?.seeds?.grade ?? GRADE_SEEDS;
      return Array.from({ length: setCount }, (_, setIndex) => ({
        lab: slug,
        edit,
        // The sets are disjoint, and avoid the public seeds 1, 2, 3 …
        scenarios: [{ id: killedBy, seeds: seedCount, firstSeed: 1_000_003 + setIndex * 1009 }],
        stopAtFailure: true,
        name,
      }));
    });
    await runTasks(tasks, ({ name }, cells) => {
      const isKilled = cells.some(({ failures }) =>
        failures.some(({ verdict }) => verdict === 'failed'),
      );
      killCounts.set(name, (killCounts.get(name) ?? 0) + (isKilled ? 1 : 0));
    });
    for (const { name, killedBy } of selectedMutants) {
      const killCount = killCounts.get(name) ?? 0;
      const isReliable = killCount >= KILL_RATE_MIN * setCount;
      console.log(
        `${isReliable ? ' ' : '✗'} ${name.padEnd(42)}${killedBy}  ${killCount}/${setCount} sets`,
      );
      if (!isReliable) process.exitCode = 1;
    }
  }
}

await main();
