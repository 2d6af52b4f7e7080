import { expect, test } from 'vitest';
import { parseClosingQuestion } from '../lab/closing-question.ts';
import type { Lab } from '../lab/lab.ts';
import { emptyLab } from '../testing/run.ts';
import { questionProblemsOf } from './question-form.ts';

const scenario = { title: 'a claim', points: 50, nodes: 1, run() {} };
const parts = [
  { id: 'A', title: '', scenarios: [{ ...scenario, id: 'A1' }] },
  { id: 'B', title: '', isHidden: true, scenarios: [{ ...scenario, id: 'B1', hidden: true }] },
];
const lab: Lab = { ...emptyLab(), slug: 'echo', parts };
const HANDOUT = '# Echo\n\n## Part A: Say it\n\n## Part B: Secret\n';

const questionWith = (target: string) => `# Why?

Tell me why.

## A good answer

- First,
  in two lines.
  - [Say it](README.md#part-a-say-it)
- Second.
  - [Consensus](../../docs/students/concepts.md#consensus)
- Third.
${target && `  - ${target}`}
`;
const QUESTION = questionWith('`lab view echo A1`: an echo');

test('a question is read with its points and their targets', () => {
  expect(parseClosingQuestion(QUESTION)).toEqual({
    title: 'Why?',
    text: 'Tell me why.',
    points: [
      { text: 'First, in two lines.', targets: ['[Say it](README.md#part-a-say-it)'] },
      { text: 'Second.', targets: ['[Consensus](../../docs/students/concepts.md#consensus)'] },
      { text: 'Third.', targets: ['`lab view echo A1`: an echo'] },
    ],
  });
});

test('a question whose targets exist has no problems', () => {
  expect(questionProblemsOf(lab, QUESTION, HANDOUT)).toEqual([]);
});

test.each([
  ['CRLF and a byte order mark', `\uFEFF${QUESTION.replaceAll('\n', '\r\n')}`],
  ['a heading in capitals', QUESTION.replace('A good answer', 'A GOOD ANSWER')],
  ['numbered points', QUESTION.replaceAll(/^- /gm, '1. ')],
  ['a comment', `<!-- Ask\n- Ada. -->\n${QUESTION}`],
])('a question with %s reads like a plain one', (_, source) => {
  expect(parseClosingQuestion(source)).toEqual(parseClosingQuestion(QUESTION));
});

test.each([
  ['', 'needs a step, a concept or a run'],
  ['[Gone](README.md#gone)', 'no such section'],
  ['[Secret](README.md#part-b-secret)', 'no such section'],
  ['[Gone](../../docs/students/concepts.md#gone)', 'no such section'],
  ['[Gone](../../docs/students/gone.md#clocks)', 'no such page'],
  ['`lab view echo A2`: gone', 'no such scenario'],
  ['`lab view echo B1`: hidden', 'no such scenario'],
  ['`lab view echo`: which run?', 'no step, concept or run'],
  ['`lab view raft A1`: elsewhere', 'no step, concept or run of this lab'],
  ['`lab steer echo`: by hand', 'cannot be steered'],
  ['Read the paper', 'no step, concept or run'],
])('the target "%s" is refused', (target, problem) => {
  expect(questionProblemsOf(lab, questionWith(target), HANDOUT)).toEqual([
    expect.stringMatching(new RegExp(`^point 3 .*${problem}`)),
  ]);
});

test('a run on real servers cannot be watched', () => {
  expect(questionProblemsOf({ ...lab, on: 'etcd' } as Lab, QUESTION, HANDOUT)).toEqual([
    expect.stringContaining('only a simulation can be watched'),
  ]);
});

test('an empty file lacks the question and its points', () => {
  expect(questionProblemsOf(lab, '', HANDOUT)).toEqual([
    expect.stringContaining('must begin with a heading'),
    expect.stringContaining('must list 3 to 5 points, not 0'),
  ]);
});
