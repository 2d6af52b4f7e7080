/** A saved failure with earlier names of steps must lead to the steps of today's scenarios. */
import { expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { isSimulated, scenariosOf } from '../../grader/lab/lab.ts';

const labs = (await Promise.all(course.map((entry) => entry.load())))
  .filter(isSimulated)
  .filter(({ renamedSteps }) => renamedSteps !== undefined);

test.each(labs)('$slug renames steps to actions that it has, and reuses no earlier name', (lab) => {
  const scenarios = [...scenariosOf(lab), ...(lab.hunts ?? [])];
  const actions = new Set(scenarios.flatMap((scenario) => Object.keys(scenario.actions ?? {})));
  const { actions: renamedActions = {}, arguments: renamedArguments = {} } = lab.renamedSteps ?? {};
  const currentNames = [...Object.values(renamedActions), ...Object.keys(renamedArguments)];
  expect(currentNames.filter((name) => !actions.has(name))).toEqual([]);
  expect(Object.keys(renamedActions).filter((name) => actions.has(name))).toEqual([]);
});
