import { expect, test } from 'vitest';
import { withButtons } from './buttons.ts';

const block = (language: string, ...lines: string[]) =>
  `\`\`\`${language}\n${lines.join('\n')}\n\`\`\`\n`;

test.each([
  ['Ask `npx lab hint`.', 'Ask **Hint**.'],
  ['Done when `npx lab test raft --part A` is green.', 'Done when **Test** of A is green.'],
  ['`npx lab hunt raft` goes on.', '`npx lab hunt raft` (in a terminal) goes on.'],
  [block('sh', 'npx lab start raft', 'npx lab test raft A  # A first try'), 'Press **Test**.\n'],
  ['Ask `npx lab\nhint raft B4`.', 'Ask **Hint** of B4.'],
  ['Try `lab test raft --seeds 50`.', 'Try `lab test raft --seeds 50` (in a terminal).'],
  ['Run `npx lab tla check work/tla-lock/Lock.tla`.', 'Press **Check**.'],
  [block('sh', 'npx lab hunt'), block('sh', 'npx lab hunt')],
  [block('sh', 'cp a b', 'npx lab test raft'), `Press **Test**.\n\n${block('sh', 'cp a b')}`],
  [block('text', '$ npx lab conform raft', '✓'), block('console', '$ npx lab conform raft', '✓')],
  [block('text', '$ npx lab test raft A1', '✗ A1'), block('text', '✗ A1')],
  [block('ts', '// `lab test` calls this'), block('ts', '// `lab test` calls this')],
])('a site shows %j as %j', (handout, expected) => {
  expect(withButtons(handout)).toBe(expected);
});
