import { expect, it } from 'vitest';
import { hintsOf, nextHint, parseHints, withMistakes, withQuestions } from './hints.ts';

const MARKDOWN = `# Hints

Read one at a time.

## A1 a leader is elected

### 1

Who starts an election?

### 2 the timer
A timer.

\`\`\`ts
setTimeout(elect, 300);
\`\`\`

## Notes

### 1
not a hint

## rule two-leaders

Who voted?

## B12

### 1
Logs.
`;

it('finds the stages of each scenario', () => {
  expect(Object.fromEntries(parseHints(MARKDOWN))).toEqual({
    A1: ['Who starts an election?', 'A timer.\n\n```ts\nsetTimeout(elect, 300);\n```'],
    'rule two-leaders': ['Who voted?'],
    B12: ['Logs.'],
  });
});

it('is empty without hints', () => {
  expect(parseHints('').size).toBe(0);
});

it('the rule that broke comes first, then the stages of the scenario', () => {
  const hints = parseHints(MARKDOWN);
  const describeNext = (read: Record<string, number>, ruleId?: string) => {
    const { key, stage, isLast } = nextHint(hints, { scenario: 'A1', ruleId, read }) ?? {};
    return `${key} ${stage}${isLast ? ', the last' : ''}`;
  };
  expect(describeNext({}, 'two-leaders')).toBe('rule two-leaders 1');
  expect(describeNext({ 'rule two-leaders': 1 }, 'two-leaders')).toBe('A1 1');
  expect(describeNext({ 'rule two-leaders': 1, A1: 1 }, 'two-leaders')).toBe('A1 2, the last');
  expect(describeNext({ A1: 2 }, 'two-leaders')).toBe('rule two-leaders 1');
  expect(describeNext({}, 'a-rule-without-a-hint')).toBe('A1 1');
  expect(describeNext({ A1: 2 })).toBe('A1 2, the last');
});

it('the common mistakes of a scenario are its last hint', () => {
  const hints = withMistakes(parseHints('## A1\n### 1\nWhy?'), '- **A1** One.\n- **A1** Two.\n');
  expect(hints.get('A1')).toEqual([
    'Why?',
    'Common mistakes that fail this scenario:\n\n- One.\n- Two.',
  ]);
});

it('the question of a scenario opens its first hint, unless the scenario is hidden', () => {
  const scenarios = [
    { id: 'A1', nodes: 1, hint: 'who?' },
    { id: 'A2', nodes: 1, hint: 'secret?', hidden: true },
  ];
  const hints = withQuestions(parseHints('## A1\n### 1\nWhy?'), {
    parts: [{ scenarios }] as never,
  });
  expect([...hints]).toEqual([['A1', ['This scenario was written to ask: who?\n\nWhy?']]]);
});

it('a scenario without stages gets the hint of the broken clause, whatever was read before', () => {
  const clauses = [{ id: 'once', text: '', rules: ['twice'], hint: 'who remembers?' }];
  const hints = hintsOf({ slug: 'payments', clauses });
  for (const read of [
    { Z9: 0, 'rule twice': 0 },
    { Z9: 3, 'rule twice': 1 },
  ])
    expect(nextHint(hints, { scenario: 'Z9', ruleId: 'twice', read })).toMatchObject({
      text: 'who remembers?',
      isLast: true,
    });
});

it('a stored count beyond the stages that are left gives the last of them', () => {
  const hint = nextHint(parseHints(MARKDOWN), { scenario: 'B12', read: { B12: 3 } });
  expect(hint).toMatchObject({ text: 'Logs.', isLast: true });
});
