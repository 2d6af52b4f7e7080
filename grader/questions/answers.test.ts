import { describe, expect, it } from 'vitest';
import {
  type AnswersFile,
  gradeAnswers,
  parseAnswers,
  scoreAnswers,
  withAttempt,
} from './answers.ts';
import { isCorrect, type Question, validateAnswerFormat } from './question.ts';

const QUESTION: Question = {
  id: 'B4.who',
  scenario: 'B4',
  seed: 1,
  kind: 'choice',
  text: 'Who?',
  options: ['n1', 'n2', 'n3'].map((text, i) => ({ key: 'abc'[i] as string, text })),
  unit: '',
  answerFormat: 'a, b or c',
  answers: ['b'],
  tolerance: 0,
  fact: 'It was n2.',
  eventsArguments: 'B4 --seed 1',
  fingerprint: '01234567',
};
const NO_ANSWERS: AnswersFile = { version: 1, lab: 'raft', answers: {} };
const sheet = { runs: [], questions: [QUESTION] };

it.each([
  ['nonsense', 'is not JSON'],
  ['', 'is not JSON'],
  ['null', 'has version nothing'],
  ['[]', 'has version nothing'],
  ['{"version":2}', 'has version 2; this lab reads version 1'],
  ['{"version":1,"lab":"kv"}', 'is for the lab "kv", not for raft'],
  ['{"version":1,"lab":"raft","answers":[]}', 'has no "answers" by question'],
  ['{"version":1,"lab":"raft","answers":{"q":null}}', 'for "q"'],
  ['{"version":1,"lab":"raft","answers":{"q":{"fingerprint":"","tries":[1]}}}', 'for "q"'],
])('the file %j %s', (text, problem) => {
  expect(parseAnswers(text, 'raft')).toEqual({ problem: expect.stringContaining(problem) });
});

it('answers survive a round trip through JSON', () => {
  const answers = withAttempt(NO_ANSWERS, QUESTION, ' b ');
  expect(parseAnswers(JSON.stringify(answers), 'raft')).toEqual({ answers });
});

describe('verdicts', () => {
  it.each([
    [[], { verdict: 'open', tries: 0 }],
    [['b'], { verdict: 'right', tries: 1, answer: 'b' }],
    [['a', 'B'], { verdict: 'right', tries: 2, answer: 'B' }],
    [['a', 'a', ' A', 'b'], { verdict: 'right', tries: 2, answer: 'b' }],
    [['b', 'a'], { verdict: 'right', tries: 1, answer: 'b' }],
    [['a', 'c'], { verdict: 'wrong', tries: 2, answer: 'c' }],
  ])('%j', (tries, expected) => {
    const answers = tries.reduce(
      (previous, text) => withAttempt(previous, QUESTION, text),
      NO_ANSWERS,
    );
    expect(gradeAnswers(sheet, answers)[0]).toMatchObject(expected);
  });

  it('an answer to a question that has changed is outdated, and its tries are reset', () => {
    const outdatedAnswers = withAttempt(NO_ANSWERS, { ...QUESTION, fingerprint: 'ffffffff' }, 'a');
    expect(gradeAnswers(sheet, outdatedAnswers)[0]).toMatchObject({
      verdict: 'outdated',
      tries: 0,
    });
    expect(gradeAnswers(sheet, withAttempt(outdatedAnswers, QUESTION, 'b'))[0]).toMatchObject({
      tries: 1,
    });
  });

  it('the names of built-in properties are no answers', () => {
    const protoQuestion = { ...QUESTION, id: '__proto__' };
    expect(gradeAnswers({ runs: [], questions: [protoQuestion] }, NO_ANSWERS)[0]?.verdict).toBe(
      'open',
    );
  });
});

it.each([
  ['choice', ['b'], 'b', true],
  ['choice', ['b'], 'a', false],
  ['number', ['41'], '43', true],
  ['number', ['41'], '44', false],
  ['event', ['#12'], '12', true],
  ['event', ['#12', '#14'], '#14', true],
  ['event', ['#12'], '#2', false],
  ['line', ['raft.ts:41'], 'raft.ts:42', true],
  ['line', ['raft.ts:41'], 'log.ts:41', false],
  ['line', ['../raft/raft.ts:41'], 'raft.ts:41:7', true],
  ['line', ['lib/Log.ts:12'], 'Log.ts:12', true],
] as const)('%s %j: %s is right: %s', (kind, answers, answer, expected) => {
  expect(isCorrect({ ...QUESTION, kind, answers, tolerance: 2 }, answer)).toBe(expected);
});

it.each([
  ['choice', 'd'],
  ['choice', ''],
  ['number', 'many'],
  ['number', ''],
  ['event', '#'],
  ['line', 'raft.ts'],
] as const)('%s: %j is no answer', (kind, answer) => {
  expect(validateAnswerFormat({ ...QUESTION, kind }, answer)).toContain('the answer is');
});

it.each([
  [[1, 1, 1, 1], 20],
  [[1, 2, 1, 2], 15],
  [[1, 3, 0, 0], 5],
  [[0, 0, 0, 0], 0],
])('tries %j earn %i of 20', (tries, expectedPoints) => {
  const questions = tries.map((count, i) => ({
    id: String(i),
    text: '',
    tries: count,
    verdict: count === 0 ? ('open' as const) : ('right' as const),
  }));
  expect(scoreAnswers(questions, 20)).toBe(expectedPoints);
});
