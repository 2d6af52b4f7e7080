import { describe, expect, test } from 'vitest';
import type { Finding } from '../results/report.ts';
import type { FaultCall, TraceEvent } from './event.ts';
import { nodesMentionedIn, storyOf } from './story.ts';
import { TraceRecord } from './trace.ts';

const record = (atMs: number, node: string | undefined, details: TraceEvent) =>
  new TraceRecord(atMs, node, details);
const crash = (lostOperations = 0) => ({ kind: 'crash', lostOperations, undoneNames: [] }) as const;
const fault = (text: string, args: FaultCall) =>
  ({ kind: 'fault', words: text, fault: args }) as const;
const cut = (from: string, to: string) => fault(`cut ${from} → ${to}`, { do: 'cut', from, to });
const timeout = (method: string, to: string) =>
  ({ kind: 'timeout', unanswered: { method, to } }) as const;

function storyLines(records: readonly TraceRecord[], overrides: Partial<Finding> = {}): string[] {
  const finding = {
    kind: 'safety',
    ruleId: 'r',
    rule: 'R',
    evidence: 'c1 got 1',
    atMs: 99,
  } as const;
  return storyOf(records, { ...finding, ...overrides }).map(({ atMs, text }) => `${atMs} ${text}`);
}

test('what happens to several nodes or links at once is one event', () => {
  const lines = storyLines([
    record(1, undefined, cut('n1', 'n2')),
    record(1, undefined, cut('n2', 'n1')),
    record(2, 'n1', crash()),
    record(2, 'n2', crash(1)),
    record(2, 'n3', crash()),
    record(3, 'n1', { kind: 'pause' }),
    record(3, 'n2', { kind: 'pause' }),
  ]);
  expect(lines).toEqual([
    '1 cut n1 → n2, n2 → n1',
    '2 n1,n3 crash',
    '2 n2 crashes; 1 unsynced disk operation lost or torn',
    '3 n1,n2 are paused',
  ]);
});

test('a timeout is included only for a client that the evidence names', () => {
  const lines = storyLines([
    record(1, 'c1', timeout('put', 'n1')),
    record(2, 'c2', timeout('put', 'n1')),
    record(3, 'n1', timeout('append', 'n2')),
  ]);
  expect(lines).toEqual(['1 c1 put to n1 times out']);
});

test('the story of a history ends where it went wrong', () => {
  const core = [
    { client: 'c1', callAtMs: 4, returnAtMs: 5, text: 'get', isCulprit: true as const },
  ];
  const records = [record(3, 'n1', crash()), record(50, 'n1', { kind: 'restart' })];
  expect(storyLines(records, { core })).toEqual(['3 n1 crashes']);
});

test('the six most important events are included, in time order', () => {
  const faults = Array.from({ length: 20 }, (_, i) =>
    record(i, undefined, fault(`fault ${i}`, { do: 'heal' })),
  );
  const lines = storyLines([
    ...faults,
    record(30, undefined, { kind: 'note', words: 'n1 is chosen' }),
  ]);
  expect(lines).toHaveLength(6);
  expect(lines.at(-1)).toBe('30 n1 is chosen');
});

test('padding in a value is shortened', () => {
  const emitted = { name: 'apply', value: 'x'.repeat(40), inWords: false };
  expect(storyLines([record(1, 'n1', { kind: 'emit', emitted })])).toEqual(['1 n1 apply "xxx…"']);
});

test('each line has the index of its event', () => {
  const records = [
    record(1, 'n1', { kind: 'boot' }),
    record(2, 'n1', { kind: 'timer' }),
    record(2, 'n1', { kind: 'state', role: 'leader', term: 1 }),
    record(3, 'n1', crash()),
  ];
  const finding = { kind: 'safety', ruleId: 'r', rule: 'R', evidence: '', atMs: 9 } as const;
  expect(storyOf(records, finding)).toEqual([
    { atMs: 2, text: 'n1 is leader in term 1', event: 2 },
    { atMs: 3, text: 'n1 crashes', event: 3 },
  ]);
});

describe('the end of a fault', () => {
  const annotation = (atMs: number, text: string) =>
    record(atMs, undefined, { kind: 'note', words: text, tells: true });
  const linkChange = (atMs: number, action: 'cut' | 'mend', cuts: string[]) =>
    record(atMs, undefined, {
      ...fault(`${action} n1 → n2`, { do: action, from: 'n1', to: 'n2' }),
      cuts,
    });
  const notes = (count: number) =>
    Array.from({ length: count }, (_, i) => annotation(10 + i, `note ${i}`));

  test.each([
    ['a cut', [linkChange(1, 'cut', ['n1>n2']), linkChange(2, 'mend', [])]],
    ['a negated annotation', [annotation(1, 'n1 is slow'), annotation(2, 'n1 is no longer slow')]],
    [
      'an annotated pause',
      [
        annotation(1, 'n1 hangs'),
        record(1, 'n1', { kind: 'pause' }),
        annotation(2, 'n1 goes on'),
        record(2, 'n1', { kind: 'resume', waited: 0 }),
      ],
    ],
  ])('is told only with its beginning: %s', (_name, pair) => {
    expect(storyLines([...pair, ...notes(4)])).toHaveLength(6);
    expect(storyLines([...pair, ...notes(5)])).toEqual(storyLines(notes(5)));
  });

  test('is told if the fault never began, as for a node that joins', () => {
    expect(storyLines([record(1, 'n1', { kind: 'restart' })])).toEqual(['1 n1 restarts']);
  });
});

test('a sentence mentions nodes whose kind has several letters', () => {
  const names = new Set(['cache1', 'n1', 'e1']);
  expect(nodesMentionedIn('cache1 asked n1 for key1', names)).toEqual(['cache1', 'n1']);
});

test('a server whose kind begins with c is not a client', () => {
  const records = [record(1, 'cache1', timeout('get', 'n1'))];
  expect(storyLines(records, { evidence: 'cache1 got 1' })).toEqual([]);
});
