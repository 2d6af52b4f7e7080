import { expect, test } from 'vitest';
import type { SteeredScenario } from '../lab/own-scenario.ts';
import { appendScenario } from './source.ts';

const scenario: SteeredScenario = {
  title: `n1's "end" \\ */ \n $& \${x}`,
  basedOn: 'B2',
  seed: 3,
  from: {
    atMs: 12.5,
    plan: [{ atMs: 1, do: 'operate', input: { 'a b': [null, true], none: {} } }],
  },
  steps: [{ do: 'reach', goal: 'elect', node: 'n1', with: ['n2'] }],
};

/** Evaluates a file without types and imports, and returns its list. */
const evaluate = (source = '') =>
  new Function(
    'defineScenarios',
    source.replace(/^import .*/m, '').replace('export default', 'return'),
  )((list: unknown) => list);

test('a new file has the scenario, with one step on each line and without "finish"', () => {
  const steps = [
    { do: 'crash', node: 'n1' },
    { do: 'wait', ms: undefined },
    { do: 'finish' },
  ] as const;
  expect(
    appendScenario(undefined, { title: 'a crash', basedOn: 'A5', nodes: { s: 2 }, steps }),
  ).toMatchInlineSnapshot(`
    "/** Your own scenarios. \`lab test\` runs them as M1, M2 … for no points. */
    import { defineScenarios } from 'faultlab';

    export default defineScenarios([
      {
        title: 'a crash',
        basedOn: 'A5',
        nodes: { s: 2 },
        steps: [
          { do: 'crash', node: 'n1' },
          { do: 'wait' },
        ],
      },
    ]);
    "
  `);
});

test.each([
  ['an empty list', 'export default defineScenarios([]);', 0],
  ['a trailing comma', 'export default defineScenarios([\n  {},\n]);\n', 1],
  ['no trailing comma', 'export default defineScenarios([{}])', 1],
  [
    'a comment after the last one',
    'export default defineScenarios([\n  {} // it is ]); here\n]);',
    1,
  ],
  ['a comment at the end', 'export default defineScenarios([{}]);\n// ]);\n/* ]); */\n', 1],
  ['slashes in a string', `export default defineScenarios([{ title: 'a//b "c' }]);`, 1],
  ['a template of several lines', 'export default defineScenarios([{ title: `a\nb` }]);', 1],
  ['no indentation', 'export default defineScenarios([\n{\ntitle: "a",\n},\n]);', 1],
  ['code after the list', 'export default defineScenarios([{ a: [] }]);\nconsole.log([]);', 1],
  ['a byte-order mark', '\ufeffexport default defineScenarios([{}]);', 1],
])('a file with %s gets the scenario as its last', (_, source, count) => {
  const list = evaluate(appendScenario(source, scenario));
  expect([list.length, list.at(-1)]).toEqual([count + 1, scenario]);
});

test('Windows line ends stay', () => {
  const source = appendScenario('export default defineScenarios([\r\n  {},\r\n]);\r\n', scenario);
  expect(source).not.toMatch(/[^\r]\n/);
  expect(evaluate(source)).toEqual([{}, scenario]);
});

test.each([
  'const list = [];\nexport default defineScenarios(list);',
  'export default defineScenarios([{}].concat([]));',
  'export default defineScenarios(a[0]);',
  'export default [];',
])('a file without a plain list is refused: %s', (source) => {
  expect(appendScenario(source, scenario)).toBeUndefined();
});
