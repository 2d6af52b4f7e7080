/**
 * Every planted bug against every scenario. Bars: with the seeds of `lab test`, at least 95 % of the
 * bugs are found; with those of `lab grade`, all of them, each also by the scenario that it names; and
 * docs/kill-matrix.md is up to date.
 * `npm run mutants [-- --lab SLUG --mutant NAME,NAME --scenario ID,ID --new --update]`
 *
 * `--mutant` runs only these rows, `--scenario` these columns, and `--new` the cells that the page lacks.
 * Together they add up. `--update` writes the page; cells that were not run stay as they are.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  isFoundByAny,
  killMatrix,
  type MatrixRow,
  matrixLines,
} from '../../grader/authoring/matrix.ts';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, type SimulatedLab, scenariosOf } from '../../grader/lab/lab.ts';
import type { Mutant } from '../../grader/lab/mutant.ts';
import type { Scenario } from '../../grader/lab/scenario.ts';
import { ROOT } from '../../grader/os/paths.ts';
import { chosen, readOptions } from '../options.ts';
import { cellsOnPage, withMatrix } from './matrix-page.ts';

const TEST_SHARE_MIN = 0.95;
const COLUMNS = 80;
const PAGE = join(ROOT, 'docs', 'kill-matrix.md');

const killsOf = ({ foundAt }: MatrixRow) => [...foundAt].filter(([, at]) => at !== 0);
const isFoundByItsOwn = ({ foundAt, killedBy }: MatrixRow) => (foundAt.get(killedBy) ?? 0) > 0;

/** Name, first killing scenario and seed; below, all that kill, as `A7:12`. */
function print(row: MatrixRow): void {
  const kills = killsOf(row).map(([id, at]) => `${id}:${at ?? '?'}`);
  const mark = isFoundByItsOwn(row) ? ' ' : isFoundByAny(row) ? '!' : '✗';
  console.log(`${mark} ${row.name.padEnd(46)}${kills.length > 0 ? row.killedBy : 'survives'}`);
  let line = '     ';
  for (const kill of kills) {
    if (line.length + kill.length + 1 > COLUMNS) {
      console.log(line);
      line = '     ';
    }
    line += ` ${kill}`;
  }
  if (kills.length > 0) console.log(line);
}

/**
 * In an outage, part R runs without the repair, and part F without the trigger. Such a cell would be a run
 * of the solution, which `npm run soundness` makes.
 */
function cannotMeet(
  { shipped, entry }: SimulatedLab,
  { edit }: Mutant,
  scenario: Scenario,
): boolean {
  if (shipped === undefined) return false;
  return edit.every(({ file }) => (scenario.shipped ? shipped.includes(file) : file === entry));
}

/** The rows of these bugs. Only the cells that are not `known` are run. */
async function complete(
  lab: SimulatedLab,
  mutants: readonly Mutant[],
  known: (mutant: Mutant, scenario: Scenario) => number | undefined,
): Promise<readonly MatrixRow[]> {
  const scenarios = lab.parts.flatMap((part) => part.scenarios);
  const rows = new Map<string, MatrixRow>();
  const byColumns = new Map<string, Mutant[]>();
  for (const mutant of mutants) {
    const foundAt = new Map(scenarios.map((one) => [one.id, known(mutant, one)]));
    rows.set(mutant.name, { name: mutant.name, killedBy: mutant.killedBy, foundAt });
    const columns = [...foundAt].flatMap(([id, at]) => (at === undefined ? id : [])).join();
    if (columns !== '') byColumns.set(columns, [...(byColumns.get(columns) ?? []), mutant]);
  }
  const onRow = (run: MatrixRow) => {
    const row = {
      ...run,
      foundAt: new Map([...(rows.get(run.name)?.foundAt ?? []), ...run.foundAt]),
    };
    rows.set(row.name, row);
    print(row);
  };
  for (const [columns, group] of byColumns) {
    const isOpen = ({ id }: Scenario) => columns.split(',').includes(id);
    const parts = lab.parts.map((part) => ({ ...part, scenarios: part.scenarios.filter(isOpen) }));
    await killMatrix({ lab: { ...lab, parts }, mutants: group, onRow });
  }
  return [...rows.values()];
}

const values = readOptions('mutants', {
  lab: { type: 'string' },
  mutant: { type: 'string' },
  scenario: { type: 'string' },
  new: { type: 'boolean', default: false },
  update: { type: 'boolean', default: false },
});
const isWhole = values.mutant === undefined && values.scenario === undefined && !values.new;
const hasAllRows =
  values.mutant === undefined || values.scenario !== undefined || values.new || values.update;
const labs = await Promise.all(course.map((entry) => entry.load()));
const slugs = chosen(
  'lab in the simulation',
  labs.filter(isSimulated).map(({ slug }) => slug),
  values.lab,
);
for (const { slug, load, mutants } of course) {
  if (!slugs.has(slug)) continue;
  const lab = await load();
  if (!isSimulated(lab)) continue;
  const ids = scenariosOf(lab).map(({ id }) => id);
  const all = await mutants();
  const allNames = all.map(({ name }) => name);
  const names = values.mutant === undefined ? new Set() : chosen('mutant', allNames, values.mutant);
  const columns =
    values.scenario === undefined ? new Set() : chosen('scenario', ids, values.scenario);
  const tried = all.filter(({ name }) => hasAllRows || names.has(name));
  const live = tried.filter(({ equivalent }) => equivalent === undefined);
  const stored = cellsOnPage(readFileSync(PAGE, 'utf8'), slug, allNames);
  const run = new Set<string>();
  console.log(`${slug}: planted bugs × ${ids.length} scenarios, seeds of lab test`);
  const rows = await complete(lab, live, (mutant, scenario) => {
    if (cannotMeet(lab, mutant, scenario)) return 0;
    const isAsked = isWhole || names.has(mutant.name) || columns.has(scenario.id);
    const at = isAsked ? undefined : stored.get(mutant.name)?.get(scenario.id);
    if (at === undefined) run.add(mutant.name);
    return at;
  });

  const before = readFileSync(PAGE, 'utf8');
  const page = withMatrix(before, lab, matrixLines(ids, rows));
  const isOld = hasAllRows && page !== before;
  if (isOld && values.update) writeFileSync(PAGE, page);

  // A bug that its own scenario missed in the few seeds of a test is tried with those of a grading.
  const doubtful = new Set(
    rows.filter((row) => run.has(row.name) && !isFoundByItsOwn(row)).map(({ name }) => name),
  );
  if (doubtful.size > 0)
    console.log('\nnot found by the scenario they name; now the seeds of lab grade');
  const again = await killMatrix({
    lab,
    mutants: tried.filter(({ name }) => doubtful.has(name)),
    mode: 'grade',
    onRow: print,
  });

  const inTest = rows.filter(isFoundByAny).length;
  const missed = again.filter((row) => !isFoundByAny(row)).length;
  const elsewhere = again.filter((row) => !isFoundByItsOwn(row)).length - missed;
  console.log(
    `\nlab test finds ${inTest} of ${rows.length}, lab grade ${rows.length - missed}; ${elsewhere} not by the scenario they name; ${tried.length - rows.length} equivalent or left out`,
  );
  if (inTest < TEST_SHARE_MIN * rows.length || missed + elsewhere > 0) process.exitCode = 1;
  if (isOld && !values.update) {
    const isThere = before.includes(`<!-- ${slug} -->`);
    const what = `docs/kill-matrix.md ${isThere ? 'is out of date' : 'does not have this lab yet'}`;
    console.log(`${what}: npm run mutants -- --lab ${slug} --update`);
    if (isThere) process.exitCode = 1;
  }
}
