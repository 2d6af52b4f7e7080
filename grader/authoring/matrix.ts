/**
 * The kill matrix of a lab: which scenario kills which mutant. It shows what each scenario is for,
 * which mutants only one scenario kills, and which scenarios are redundant.
 */

import { grade } from '../grading/grade.ts';
import { isSimulated, type Lab, scenariosOf, seedCounts } from '../lab/lab.ts';
import type { Mutant } from '../lab/mutant.ts';
import { solutionFolder, solutionFoldersBySlug } from '../os/paths.ts';
import { wrap } from '../results/text.ts';
import { truncate } from '../text/truncate.ts';
import { runTasks, type ScenarioOutcome } from './bulk-runs.ts';

/** A mutant, with its result in each scenario. */
export interface MatrixRow {
  readonly name: string;
  /** The scenario that is meant to kill the mutant. */
  readonly killedBy: string;
  /** The first seed that killed the mutant, by scenario: 0 if none did, undefined if undecided. */
  readonly firstKillingSeed: ReadonlyMap<string, number | undefined>;
}

export interface MatrixOptions {
  readonly lab: Lab;
  /** Equivalent mutants are skipped. */
  readonly mutants: readonly Mutant[];
  /** Called for each row as it completes. */
  readonly onRow?: (row: MatrixRow) => void;
}

/** Runs each mutant in every scenario, with the seeds of `lab test`. Rows keep their order. */
export async function killMatrix(options: MatrixOptions): Promise<readonly MatrixRow[]> {
  const { lab, mutants, onRow } = options;
  const killableMutants = mutants.filter(({ equivalent }) => equivalent === undefined);
  const rows = new Map<Mutant, MatrixRow>();
  const addRow = (mutant: Mutant, firstKillingSeed: MatrixRow['firstKillingSeed']) => {
    const row = { name: mutant.name, killedBy: mutant.killedBy, firstKillingSeed };
    rows.set(mutant, row);
    onRow?.(row);
  };
  if (isSimulated(lab)) {
    const scenarios = scenariosOf(lab).map((scenario) => {
      return { id: scenario.id, seeds: seedCounts(lab, scenario).test };
    });
    const tasks = killableMutants.map((mutant) => {
      return { lab: lab.slug, edit: mutant.edit, scenarios, stopAtFailure: true, mutant };
    });
    await runTasks(tasks, ({ mutant }, outcomes) => addRow(mutant, firstKillingSeedsOf(outcomes)));
  } else {
    // Mutants run sequentially here, because a grading on real servers takes the whole machine.
    for (const mutant of killableMutants)
      addRow(mutant, await firstKillingSeedsByGrading(lab, mutant));
  }
  return killableMutants.map((mutant) => rows.get(mutant) as MatrixRow);
}

function firstKillingSeedsOf(outcomes: readonly ScenarioOutcome[]): MatrixRow['firstKillingSeed'] {
  const entries = outcomes.map(({ scenario, failures: [first] }) => {
    if (first === undefined) return [scenario, 0] as const;
    return [scenario, first.verdict === 'failed' ? first.seed : undefined] as const;
  });
  return new Map(entries);
}

async function firstKillingSeedsByGrading(
  lab: Lab,
  { edit }: Mutant,
): Promise<MatrixRow['firstKillingSeed']> {
  const report = await grade({
    lab: lab.slug,
    submission: solutionFolder(lab.slug),
    edits: edit,
    uses: solutionFoldersBySlug(lab.uses),
    seeds: { mode: 'test' },
    only: scenariosOf(lab).map(({ id }) => id),
    shouldRunBlockedParts: true,
  });
  const scenarioResults = report.parts.flatMap((part) => part.scenarios);
  const entries = scenarioResults.map(({ id, verdict, firstBad }) => {
    if (verdict === 'passed') return [id, 0] as const;
    return [id, verdict === 'failed' ? firstBad?.seed : undefined] as const;
  });
  return new Map(entries);
}

const COLUMNS = 80;

/** Formats the matrix with one line per mutant and one column per scenario. */
export function matrixLines(scenarios: readonly string[], rows: readonly MatrixRow[]): string[] {
  const idWidth = Math.max(...scenarios.map((id) => id.length));
  const formatCells = (row: MatrixRow) => scenarios.map((id) => cellSymbolOf(row, id)).join('');
  const availableColumns = COLUMNS - scenarios.length - 9;
  const nameWidth = Math.min(
    Math.max(...rows.map((row) => row.name.length)),
    Math.max(20, availableColumns),
  );
  const headerLines = Array.from({ length: idWidth }, (_, i) => {
    return `${' '.repeat(nameWidth + 2)}${scenarios.map((id) => id[i] ?? ' ').join('')}`.trimEnd();
  });
  const lines = rows.map((row) => {
    const isKilledByItsScenario = (row.firstKillingSeed.get(row.killedBy) ?? 0) > 0;
    return `${truncate(row.name, nameWidth).padEnd(nameWidth)}  ${formatCells(row)}  ${row.killedBy}${isKilledByItsScenario ? '' : ' !'}`;
  });
  const totalLabel = `${'bugs found'.padEnd(nameWidth)}  `;
  const soleKillerIds = scenarios.filter((id) => rows.some((row) => soleKillerOf(row) === id));
  const idsWithoutKills = scenarios.filter((id) =>
    rows.every((row) => !row.firstKillingSeed.get(id)),
  );
  return [
    ...headerLines,
    ...lines,
    `${totalLabel}${rows.filter((row) => isKilled(row)).length} of ${rows.length}`,
    ...summaryLines('the only one to find some bug', soleKillerIds),
    ...summaryLines('finds none of these bugs', idsWithoutKills),
  ];
}

/** What the marks of {@link matrixLines} mean. */
export const MATRIX_LEGEND = [
  '● found at the first seed   ○ at a later one of lab test   · not   ? undecided',
  'right: the scenario that was written for the bug; ! if it does not find it',
];

function cellSymbolOf({ firstKillingSeed }: MatrixRow, scenario: string): string {
  const seed = firstKillingSeed.get(scenario);
  if (seed === undefined) return '?';
  return seed === 0 ? '·' : seed === 1 ? '●' : '○';
}

/** Whether some scenario kills the mutant. */
export const isKilled = ({ firstKillingSeed }: MatrixRow) =>
  [...firstKillingSeed.values()].some((seed) => (seed ?? 0) > 0);

function soleKillerOf({ firstKillingSeed }: MatrixRow): string | undefined {
  const killers = [...firstKillingSeed].filter(([, seed]) => (seed ?? 0) > 0);
  return killers.length === 1 ? killers[0]?.[0] : undefined;
}

function summaryLines(label: string, ids: readonly string[]): string[] {
  return ids.length === 0 ? [] : wrap(`${label}: ${ids.join(' ')}`, COLUMNS, { indent: 2 });
}
