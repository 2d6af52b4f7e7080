/**
 * Runs every mutant against every scenario. With the seeds of `lab test`, at least 95 % of the
 * mutants must be killed. With those of `lab grade` all must be, each by the scenario that it
 * names. `solutions/<lab>/kill-matrix.txt` must be up to date.
 *
 *     npm run mutants [-- --lab SLUG --mutant NAME,NAME --scenario ID,ID --new --kills --update]
 *
 * Without further options all cells are run. Otherwise `--mutant` selects rows, `--scenario`
 * columns, `--new` the cells that the file lacks, and `--kills` every kill that it claims and
 * the scenario of each new mutant. Cells that are not run are taken from the file.
 * `--update` writes the file.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runTasks } from '../../grader/authoring/bulk-runs.ts';
import {
  isKilled,
  killMatrix,
  type MatrixRow,
  matrixLines,
} from '../../grader/authoring/matrix.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, type SimulatedLab, scenariosOf, seedCounts } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { solutionFolder } from '../../grader/os/paths.ts';
import { wrap } from '../../grader/results/text.ts';
import { parseOptions, selectNames } from '../options.ts';
import { parseMatrix } from './matrix-file.ts';

const TEST_KILL_RATE_MIN = 0.95;

const matrixFileOf = ({ slug }: SimulatedLab) => join(solutionFolder(slug), 'kill-matrix.txt');
const readMatrix = (lab: SimulatedLab) =>
  existsSync(matrixFileOf(lab)) ? readFileSync(matrixFileOf(lab), 'utf8') : '';

const options = parseOptions('mutants', {
  lab: { type: 'string' },
  mutant: { type: 'string' },
  scenario: { type: 'string' },
  new: { type: 'boolean', default: false },
  kills: { type: 'boolean', default: false },
  update: { type: 'boolean', default: false },
});
const selectsCells = options.scenario !== undefined || options.new || options.kills;
const runsAllCells = options.mutant === undefined && !selectsCells;
const hasAllRows = options.mutant === undefined || selectsCells || options.update;

const isKilledByItsScenario = ({ firstKillingSeed, killedBy }: MatrixRow) =>
  (firstKillingSeed.get(killedBy) ?? 0) > 0;

/**
 * Prints the mutant with the scenario that it names, and below it each kill as `A7:12`: scenario
 * and seed.
 */
function printRow(row: MatrixRow): void {
  const kills = [...row.firstKillingSeed].flatMap(([id, seed]) =>
    seed === 0 ? [] : `${id}:${seed ?? '?'}`,
  );
  const mark = isKilledByItsScenario(row) ? ' ' : isKilled(row) ? '!' : '✗';
  console.log(`${mark} ${row.name.padEnd(46)}${kills.length > 0 ? row.killedBy : 'survives'}`);
  if (kills.length > 0) for (const line of wrap(kills.join(' '), 74)) console.log(`      ${line}`);
}

/**
 * In an outage, part R runs without the repair and part F without the trigger. So a scenario may
 * load none of the edited files, and the cell would be a run of the reference.
 */
function isUnaffected(
  { shipped, entry }: SimulatedLab,
  { edit }: Mutant,
  scenario: Scenario,
): boolean {
  if (shipped === undefined) return false;
  return edit.every(({ file }) => (scenario.shipped ? shipped.includes(file) : file === entry));
}

/**
 * Returns a cell's first killing seed if it is known (0: none), `skipped` to leave the cell
 * unknown, or undefined to run it.
 */
type CellLookup = (mutant: Mutant, scenario: Scenario) => number | 'skipped' | undefined;

/**
 * Runs the cells that are not known. Returns all rows, and the names of those in which something
 * was run.
 */
async function fillMatrix(lab: SimulatedLab, mutants: readonly Mutant[], lookUpCell: CellLookup) {
  const scenarios = scenariosOf(lab);
  const rows = mutants.map((mutant) => ({
    name: mutant.name,
    killedBy: mutant.killedBy,
    edit: mutant.edit,
    firstKillingSeed: new Map(
      scenarios.flatMap((scenario) => {
        const cell = lookUpCell(mutant, scenario);
        return cell === 'skipped' ? [] : [[scenario.id, cell] as const];
      }),
    ),
  }));
  const tasks = rows.flatMap((row) => {
    const pendingScenarios = scenarios
      .filter(
        ({ id }) => row.firstKillingSeed.has(id) && row.firstKillingSeed.get(id) === undefined,
      )
      .map((scenario) => ({ id: scenario.id, seeds: seedCounts(lab, scenario).test }));
    return pendingScenarios.length === 0
      ? []
      : {
          lab: lab.slug,
          edit: row.edit,
          scenarios: pendingScenarios,
          stopAtFailure: true,
          name: row.name,
        };
  });
  await runTasks(tasks, ({ name }, cells) => {
    const row = rows.find((candidate) => candidate.name === name) as (typeof rows)[number];
    for (const {
      scenario,
      failures: [firstFailure],
    } of cells) {
      if (firstFailure === undefined) row.firstKillingSeed.set(scenario, 0);
      else if (firstFailure.verdict === 'failed')
        row.firstKillingSeed.set(scenario, firstFailure.seed);
    }
    printRow(row);
  });
  return { rows, rerunNames: new Set(tasks.map(({ name }) => name)) };
}

/** Decides, from the options, which cells are read from the file instead of being run. */
function createCellLookup(
  lab: SimulatedLab,
  names: readonly string[],
  rows: ReadonlySet<string>,
): CellLookup {
  const ids = scenariosOf(lab).map(({ id }) => id);
  const columns =
    options.scenario === undefined ? new Set() : selectNames('scenario', ids, options.scenario);
  const recordedRows = parseMatrix(readMatrix(lab), names);
  return (mutant, scenario) => {
    if (isUnaffected(lab, mutant, scenario)) return 0;
    if (runsAllCells || rows.has(mutant.name) || columns.has(scenario.id)) return undefined;
    const row = recordedRows.get(mutant.name);
    if (row?.has(scenario.id)) {
      const seed = row.get(scenario.id);
      return options.kills && seed !== 0 ? undefined : seed;
    }
    return options.new || scenario.id === mutant.killedBy ? undefined : 'skipped';
  };
}

/** Compares the matrix with its file, and writes it if asked to. False if it stays out of date. */
function syncFile(lab: SimulatedLab, rows: readonly MatrixRow[]): boolean {
  const ids = scenariosOf(lab).map(({ id }) => id);
  const text = `${matrixLines(ids, rows).join('\n')}\n`;
  if (text === readMatrix(lab)) return true;
  if (options.update) writeFileSync(matrixFileOf(lab), text);
  else console.log(`The matrix is out of date: npm run mutants -- --lab ${lab.slug} --update`);
  return options.update;
}

/** Returns whether the lab meets all thresholds. */
async function checkLab(lab: SimulatedLab, allMutants: readonly Mutant[]): Promise<boolean> {
  const names = allMutants.map(({ name }) => name);
  const selectedNames =
    options.mutant === undefined ? new Set<string>() : selectNames('mutant', names, options.mutant);
  const mutants = allMutants.filter(
    ({ name, equivalent }) => equivalent === undefined && (hasAllRows || selectedNames.has(name)),
  );
  console.log(`${lab.slug}: mutants × ${scenariosOf(lab).length} scenarios, seeds of lab test`);
  const rowNames = allMutants
    .filter(({ equivalent }) => equivalent === undefined)
    .map(({ name }) => name);
  const { rows, rerunNames } = await fillMatrix(
    lab,
    mutants,
    createCellLookup(lab, rowNames, selectedNames),
  );
  const isFileCurrent = !hasAllRows || syncFile(lab, rows);

  const missedRows = rows.filter((row) => rerunNames.has(row.name) && !isKilledByItsScenario(row));
  if (missedRows.length > 0)
    console.log('\nnot killed by the scenario they name; now with the seeds of lab grade');
  const gradeModeRows = await killMatrix({
    lab,
    mutants: mutants.filter(({ name }) => missedRows.some((row) => row.name === name)),
    mode: 'grade',
    onRow: printRow,
  });

  const testKillCount = rows.filter(isKilled).length;
  const survivorCount = gradeModeRows.filter((row) => !isKilled(row)).length;
  const misattributedCount =
    gradeModeRows.filter((row) => !isKilledByItsScenario(row)).length - survivorCount;
  console.log(
    `\nlab test kills ${testKillCount} of ${rows.length}, lab grade ${rows.length - survivorCount}; ${misattributedCount} not by the scenario they name; ${allMutants.length - rows.length} equivalent or left out`,
  );
  return (
    isFileCurrent &&
    testKillCount >= TEST_KILL_RATE_MIN * rows.length &&
    survivorCount + misattributedCount === 0
  );
}

const labs = (await Promise.all(course.map((entry) => entry.load()))).filter(isSimulated);
const slugs = selectNames(
  'lab in the simulation',
  labs.map(({ slug }) => slug),
  options.lab,
);
for (const { slug, mutants } of course) {
  const lab = labs.find((candidate) => candidate.slug === slug);
  if (lab === undefined || !slugs.has(slug)) continue;
  if (!(await checkLab(lab, await mutants()))) process.exitCode = 1;
}
