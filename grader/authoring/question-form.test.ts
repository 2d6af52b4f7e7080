import { expect, test } from 'vitest';
import { parseClosingQuestion } from '../lab/closing-question.ts';
import type { Lab } from '../lab/lab.ts';
import { emptyLab } from '../testing/run.ts';
import { questionProblemsOf } from './question-form.ts';

const scenario = { title: 'a claim', points: 50, nodes: 1, run() {} };
const parts = [
  { id: 'A', title: '', scenarios: [{ ...scenario, id: 'A1' }] },
  { id: 'B', title: '', isHidden: true, scenarios: [{ ...scenario, id: 'B1' }] },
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
  const path = 'docs/students/concepts.md';
  expect(parseClosingQuestion(QUESTION)).toEqual({
    title: 'Why?',
    text: 'Tell me why.',
    points: [
      {
        text: 'First, in two lines.',
        targets: [{ kind: 'step', title: 'Say it', section: 'part-a-say-it' }],
      },
      {
        text: 'Second.',
        targets: [{ kind: 'manual', title: 'Consensus', path, section: 'consensus' }],
      },
      {
        text: 'Third.',
        targets: [{ kind: 'view', title: 'an echo', lab: 'echo', scenario: 'A1' }],
      },
    ],
  });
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
  ['', 'it leads nowhere'],
  ['[Gone](README.md#gone)', 'README.md has no open section #gone'],
  ['[Secret](README.md#part-b-secret)', 'README.md has no open section #part-b-secret'],
  ['[Gone](../../docs/students/concepts.md#gone)', 'the manual has no'],
  ['[Gone](../../docs/students/gone.md#clocks)', 'the manual has no'],
  ['`lab view echo A2`: gone', 'A2 is no open scenario'],
  ['`lab view echo B1`: hidden', 'B1 is no open scenario'],
  ['`lab view raft A1`: elsewhere', 'raft is another lab'],
  ['`lab steer echo`: by hand', 'this lab cannot be steered'],
  ['Read the paper', '"Read the paper" is no step, concept or run'],
])('the target "%s" is refused', (target, problem) => {
  expect(questionProblemsOf(lab, questionWith(target), HANDOUT)).toEqual([
    expect.stringContaining(`point 3: ${problem}`),
  ]);
});

test('a run on real servers cannot be watched', () => {
  expect(questionProblemsOf({ ...lab, on: 'etcd' } as Lab, QUESTION, HANDOUT)).toEqual([
    'point 3: A1 is no open scenario of a simulation',
  ]);
});

test('an empty file lacks the question and its points', () => {
  expect(questionProblemsOf(lab, '', HANDOUT)).toEqual([
    expect.stringContaining('must begin with a heading'),
    expect.stringContaining('must list 3 to 5 points, and lists 0'),
  ]);
});
