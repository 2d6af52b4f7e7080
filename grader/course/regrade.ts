/** Decides what a regrade can keep of a stored result, so that it runs only what has changed. */
import { isDeepStrictEqual } from 'node:util';
import { hasUndecided } from '../grading/assemble.ts';
import { ISOLATIONS } from '../os/isolation.ts';
import { type ScenarioResult, scenariosIn } from '../results/report.ts';
import type { GradedVersion, GradingInputs } from './results.ts';

/** Whether a whole stored report is what a grading under the current conditions would give. */
export function canReuse(
  { report, conditions: old }: GradedVersion,
  current: GradingInputs,
): boolean {
  if (report === undefined || hasUndecided(report)) return false;
  // A result from a stricter isolation level is valid under this one.
  const levelOf = ({ isolation = 'home' }: GradingInputs) => ISOLATIONS.indexOf(isolation);
  return (
    levelOf(old) >= levelOf(current) &&
    isDeepStrictEqual({ ...old, isolation: current.isolation }, current)
  );
}

/** The decided results of those scenarios that nothing has changed for. */
export function unchangedResults(
  { report, conditions: old }: GradedVersion,
  current: GradingInputs,
): ScenarioResult[] {
  // The hash of a scenario covers what matters to it of the grader and the assignment.
  const commonOf = ({ grader, assignment, scenarios, ...common }: GradingInputs) => common;
  if (report === undefined || !isDeepStrictEqual(commonOf(old), commonOf(current))) return [];
  return scenariosIn(report).filter(({ id, verdict }) => {
    const hash = old.scenarios?.[id];
    return verdict !== 'undecided' && hash !== undefined && hash === current.scenarios?.[id];
  });
}
