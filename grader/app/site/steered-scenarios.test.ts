import { expect, test } from 'vitest';
import type { SteeredScenario } from '../../lab/own-scenario.ts';
import { appendScenario } from '../../steering/source.ts';
import { readSteeredScenarios } from './steered-scenarios.ts';

const SCENARIO: SteeredScenario = {
  title: `it's "lost" \\ é`,
  basedOn: 'A5',
  from: { atMs: 1.5, plan: [{ atMs: 0, do: 'clockJump', byMs: -20, 'odd-key': [true, null] }] },
  steps: [{ do: 'crash', node: 'n1' }, { do: 'heal' }],
};

test('reads what steering has written', () => {
  const source = appendScenario(appendScenario(undefined, SCENARIO), SCENARIO) ?? '';
  expect(readSteeredScenarios(source)).toEqual({ steeredScenarios: [SCENARIO, SCENARIO] });
  expect(readSteeredScenarios('// all removed\n')).toEqual({ steeredScenarios: [] });
});

test.each([
  ["{ title: 'a', run() {} }", '2:18', 'this is code, not plain data'],
  ['{ ...other }', '2:3', 'this is code, not plain data'],
  [
    "{ title: 'a', basedOn: 'A5', steps: [{ do: 'heal', x: 1 }] }",
    '2:1',
    'step 1: Unrecognized key: "x"',
  ],
  ['{ title: }', '2:10', 'Unexpected token'],
  ['].slice(0), [', '1:32', 'its default export must be defineScenarios([…])'],
])('names the place of a mistake: %s', (element, location, text) => {
  expect(readSteeredScenarios(`export default defineScenarios([\n${element}\n]);`)).toMatchObject({
    problems: [{ where: `my.scenarios.ts:${location}`, text }],
  });
});
