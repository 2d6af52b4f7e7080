import { styleText } from 'node:util';
import { expect, it } from 'vitest';
import type { Finding, Report, ScenarioResult, ShrinkResult, Step } from '../results/report.ts';
import { wrap } from '../results/text.ts';
import { reportLines } from '../testing/report-lines.ts';
import { coloursOf, NO_COLOURS } from '../text/colours.ts';
import {
  type FailureContext,
  failureLines,
  ONE_SCREEN,
  problemLines,
  resultLines,
  type Style,
  screenRowsOf,
  summaryLines,
} from './terminal.ts';

const style: Style = { colours: NO_COLOURS, command: 'lab' };
const joinLines = (lines: readonly string[]) => lines.join('\n');

const passedResult: ScenarioResult = {
  id: 'A1',
  title: 'a leader is elected',
  points: 5,
  earned: 5,
  verdict: 'passed',
  seedsRun: 20,
  seedsPassed: 20,
  virtualMs: 60_000,
  events: 9000,
};

const finding = {
  kind: 'safety',
  ruleId: 'state-machine-safety',
  rule: 'State machine safety (Raft §5.4.3): index 7 was applied as two different commands',
  evidence: 'n1 applied set(x,4) at 1.204 s (term 3);  n3 applied set(x,9) at 2.871 s (term 5)',
  lookAt: 'what must be durable before n2 may answer AppendEntries? (Figure 2, persistent state)',
  atMs: 2871,
  story: [
    { atMs: 1190, text: 'n1 leader t3' },
    { atMs: 1204, text: 'n1 commits 7 on {n1,n2}' },
    { atMs: 1310, text: 'crash n1,n2' },
    { atMs: 1655, text: 'restart n2 (log ends at 6)' },
  ],
} as const;

const failedResult: ScenarioResult = {
  ...passedResult,
  id: 'C2',
  title: 'a committed entry survives a crash of its leader',
  points: 8,
  earned: 0,
  verdict: 'failed',
  seedsRun: 100,
  seedsPassed: 97,
  firstBad: {
    seed: 4187,
    verdict: 'failed',
    finding: { ...finding, story: [] },
    traceHash: '0123456789abcdef',
    virtualMs: 2871,
    events: 412,
  },
  shrunk: {
    plan: [],
    stepsBefore: 34,
    stepsAfter: 3,
    eventsBefore: 412,
    eventsAfter: 17,
    runs: 40,
    finding,
    traceHash: 'fedcba9876543210',
  },
};

const undecidedResult: ScenarioResult = {
  ...passedResult,
  id: 'B3',
  title: 'a claim that is so long that it does not fit into one line of a terminal at all',
  earned: 0,
  verdict: 'undecided',
  seedsRun: 1,
  seedsPassed: 0,
  firstBad: {
    seed: 2,
    verdict: 'undecided',
    undecided: 'the scenario did not reach what it is about: a leader was isolated',
    traceHash: '',
    virtualMs: 0,
    events: 0,
  },
};

const report: Report = {
  version: 1,
  lab: 'raft',
  labTitle: 'Raft',
  submission: '0123456789abcdef',
  problems: [],
  parts: [
    {
      id: 'A',
      title: 'Leader election',
      verdict: 'passed',
      points: 5,
      earned: 5,
      scenarios: [passedResult],
    },
    {
      id: 'C',
      title: 'Crashes',
      verdict: 'failed',
      points: 8,
      earned: 0,
      scenarios: [failedResult],
    },
    {
      id: 'D',
      title: 'Snapshots',
      verdict: 'blocked',
      blockedBy: 'C',
      points: 12,
      earned: 0,
      scenarios: [],
    },
  ],
  points: 25,
  earned: 5,
  verdict: 'failed',
};

it('a scenario that passed is one line', () => {
  expect(joinLines(resultLines(passedResult, style))).toMatchInlineSnapshot(
    `"✓ A1  a leader is elected                                        5/5  20 seeds"`,
  );
});

it('a failure names the rule, the evidence, the story, a question and a command', () => {
  expect(joinLines(failureLines('raft', failedResult, style))).toMatchInlineSnapshot(`
    "✗ C2  a committed entry survives a crash of its leader           0/8  seed 4187
      Broken rule  State machine safety (Raft §5.4.3): index 7 was applied as two
                   different commands
      Evidence     n1 applied set(x,4) at 1.204 s (term 3);  n3 applied set(x,9) at
                   2.871 s (term 5)
      Story        1.190 n1 leader t3 · 1.204 n1 commits 7 on {n1,n2}
                   1.310 crash n1,n2 · 1.655 restart n2 (log ends at 6)
      Shrunk       412 events → 17, 34 operations and faults → 3
      Look at      what must be durable before n2 may answer AppendEntries? (Figure
                   2, persistent state)
      Seeds        97/100 passed, first failing seed 4187
      Replay       lab replay raft C2 --seed 4187 --shrunk"
  `);
});

it('what did not get smaller is left out, and the replay command says whose code it was', () => {
  const { firstBad, shrunk, ...rest } = failedResult;
  const scriptedResult = {
    ...rest,
    seedsRun: 1,
    seedsPassed: 0,
    ...(firstBad ? { firstBad } : {}),
    ...(shrunk
      ? { shrunk: { ...shrunk, stepsBefore: 0, stepsAfter: 0, eventsAfter: shrunk.eventsBefore } }
      : {}),
  };
  const mutantStyle = { ...style, command: 'npx lab', replayArguments: '--mutant no-fsync' };
  const lines = failureLines('raft', scriptedResult, mutantStyle);
  expect(joinLines(lines)).not.toContain('Shrunk');
  expect(lines.at(-1)).toBe('  Replay       npx lab replay raft C2 --seed 4187 --mutant no-fsync');
});

it('undecided is never blamed on the submission', () => {
  expect(joinLines(failureLines('raft', undecidedResult, style))).toMatchInlineSnapshot(`
    "? B3  a claim that is so long that it does not fit into one      ?/5  seed 2
          line of a terminal at all
      Undecided    the scenario did not reach what it is about: a leader was
                   isolated (no fault of your code; it is not scored as passed)
      Replay       lab replay raft B3 --seed 2"
  `);
});

it('a submission that does not build says where and what instead', () => {
  const problems = [
    {
      where: 'raft.ts:12:5',
      text: 'cannot import "fs"',
      line: "  import fs from 'fs';",
      advice: 'A node has a simulated disk: context.disk.',
    },
  ];
  expect(joinLines(problemLines(problems, style))).toMatchInlineSnapshot(`
    "✗ the submission does not build
      raft.ts:12:5  cannot import "fs"
          import fs from 'fs';
          A node has a simulated disk: context.disk."
  `);
});

it('the summary has a line for each part', () => {
  expect(joinLines(summaryLines(report, style))).toMatchInlineSnapshot(`
    "✓ Part A  Leader election              5/5
    ✗ Part C  Crashes                      0/8
    - Part D  Snapshots                   0/12   not run: part C earned nothing yet
      Total                               5/25"
  `);
});

it('the whole report fits into 80 columns', () => {
  const widths = reportLines(report, style).map((line) => line.length);
  expect(Math.max(...widths)).toBeLessThanOrEqual(80);
});

it('colour adds nothing but colour', () => {
  const colouredStyle = {
    ...style,
    colours: coloursOf((colour, text) => styleText(colour, text, { validateStream: false })),
  };
  // biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences
  const plain = joinLines(reportLines(report, colouredStyle)).replace(/\u001b\[\d+m/g, '');
  expect(plain).toBe(joinLines(reportLines(report, style)));
});

it('words that are longer than a line are broken', () => {
  expect(wrap('ab abcdefgh c\nd', 5)).toEqual(['ab', 'abcde', 'fgh c', 'd']);
});

function failureWith(changes: Partial<Finding>, plan: Step[] = []): ScenarioResult {
  const shrunk = failedResult.shrunk as ShrinkResult;
  return { ...failedResult, shrunk: { ...shrunk, plan, finding: { ...finding, ...changes } } };
}
const onOneScreen = (result: ScenarioResult, context: FailureContext = {}) =>
  failureLines('raft', result, style, { ...context, budget: ONE_SCREEN });
const stepsRanked = (ranks: readonly number[], text = 'step') => ({
  title: 'Steps',
  entries: ranks.map((rank, atMs) => ({ atMs, text: `${text} of rank ${rank}`, rank })),
});
const countTo = (length: number) => Array.from({ length }, (_, i) => i);

it('one screen shows the best steps in reading order, with the notation once', () => {
  const steps = stepsRanked(countTo(30).reverse(), 't3');
  const legend = [{ pattern: /\bt\d/, text: 't3 = term 3' }];
  const lines = onOneScreen(failureWith({ steps }), { legend, header: ['top'], footer: ['end'] });
  expect(lines).toHaveLength(23);
  expect(joinLines(lines)).toMatch(
    /^top\n✗ C2.*Broken rule.*Evidence.*Steps \(\d+ of 30\).*rank 1\n.*rank 0\n.*Notation.*Look at.*Replay.*end$/s,
  );
  expect(joinLines(lines)).not.toMatch(/rank 29|Seeds|Shrunk|Notation.*Notation/s);
});

it('needed steps may overflow the screen, but nothing exceeds 32 rows', () => {
  const text = 'word '.repeat(2000);
  const steps = stepsRanked(countTo(30).map(() => 0));
  expect(onOneScreen(failureWith({ steps }))).toHaveLength(32);
  const picture = [text.slice(0, 70), ...countTo(50).map((i) => `     ${i}`)];
  const flood = failureWith({ steps, picture, rule: text, evidence: text, lookAt: text });
  expect(screenRowsOf(onOneScreen(flood))).toBeLessThanOrEqual(32);
  expect(onOneScreen(flood).at(-1)).toContain('Replay');
});

it('a long diagram keeps its heading, its culprit and its end, and counts what is left out', () => {
  const picture = ['op', ...countTo(40).map((i) => `${i} put${i === 5 ? '  <' : ''}`)];
  expect(joinLines(onOneScreen(failureWith({ picture })))).toMatch(
    /op\n +⋮ 5 more rows\n +5 put {2}<\n +⋮ \d+ more rows\n.*39 put\n/s,
  );
});

it('a long counterexample keeps all its actions, and the changes of the last ones', () => {
  const picture = countTo(9).flatMap((i) => [`   ${i}  Act`, `        x  ${i}`, '        y  0']);
  const text = joinLines(onOneScreen({ ...failureWith({ picture, story: [] }), states: 1 }));
  expect(text.match(/Act/g)).toHaveLength(9);
  expect(text).toContain('x  8');
  expect(text).not.toContain('x  0');
});

it('a node that shrinking keeps down is named, also where the grader sends in its name', () => {
  const off = { atMs: 0, do: 'off', node: 'n4' };
  const textFor = (...plan: Step[]) => onOneScreen(failureWith({}, plan)).join(' ');
  expect(textFor(off)).toContain('n4 is down from the start');
  expect(textFor(off, { atMs: 0, do: 'shadowBoot' })).toMatch(/grader\s+plays/);
});

it('code that is not written yet replaces the question', () => {
  const text = joinLines(onOneScreen(failedResult, { stubs: 'pay' }));
  expect(text).toContain('Not written  pay');
  expect(text).not.toContain('Look at');
});
