/**
 * A saved failure holds the names of a lab's actions and of their arguments. When a lab renames
 * one, it lists the change, so that older files still replay the same run.
 */
import type { Step } from '../results/report.ts';

/** The earlier names in the plans of a lab. */
export interface RenamedSteps {
  /** The current name of each action, by its earlier name. */
  readonly actions?: Readonly<Record<string, string>>;
  /**
   * For each action (by its current name), maps earlier argument names to current ones. This also
   * applies to the fields of `input`.
   */
  readonly arguments?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** The step with current names. */
export function withCurrentStepNames(step: Step, renamed: RenamedSteps): Step {
  const action = lookUp(renamed.actions, step.do) ?? step.do;
  const names = lookUp(renamed.arguments, action);
  const renameKeys = (fields: object) =>
    Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [lookUp(names, name) ?? name, value]),
    );
  const { atMs, input } = step;
  const isRecord = typeof input === 'object' && input !== null && !Array.isArray(input);
  return { ...renameKeys(step), ...(isRecord && { input: renameKeys(input) }), atMs, do: action };
}

const lookUp = <T>(table: Readonly<Record<string, T>> | undefined, name: string) =>
  table !== undefined && Object.hasOwn(table, name) ? table[name] : undefined;
