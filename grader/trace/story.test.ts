import { describe, expect, test } from 'vitest';
import type { Finding } from '../results/report.ts';
import type { WireMessage } from '../sim/network.ts';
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
    '2 n2 crashes; 1 unsynced write lost or torn',
    '3 n1,n2 are paused',
  ]);
});

test('of too many faults, the last is told, so that a healed network does not seem cut', () => {
  const cuts = Array.from({ length: 14 }, (_, i) => [
    record(2 * i, undefined, { kind: 'note', words: `round ${i}`, tells: true }),
    record(2 * i + 1, undefined, { ...cut('n1', `n${i + 2}`), cuts: [`n1>n${i + 2}`] }),
  ]);
  const heal = record(40, undefined, { ...fault('heal the network', { do: 'heal' }), cuts: [] });
  expect(storyLines([...cuts.flat(), heal]).at(-1)).toBe('40 heal the network');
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

describe('the faults', () => {
  const slowDisk = (node: string) =>
    record(0, undefined, fault(`disk of ${node}: fsync 60 ms`, { do: 'disk', node }));
  const leaders = Array.from({ length: 20 }, (_, i) =>
    record(1 + i, 'n1', { kind: 'state', role: 'leader', term: i }),
  );

  test('are told beside the six most important events, however early and mild', () => {
    const lines = storyLines([slowDisk('n3'), slowDisk('n4'), ...leaders]);
    expect(lines).toHaveLength(7);
    expect(lines[0]).toBe('0 disk of n3,n4: fsync 60 ms');
  });

  test('of many nodes at once are one event', () => {
    const nodes = Array.from({ length: 9 }, (_, i) => `n${i + 1}`);
    const boots = nodes.map((node) => record(0, node, { kind: 'boot' }));
    expect(storyLines([...boots, ...nodes.map(slowDisk)])).toEqual([
      `0 disk of ${nodes}: fsync 60 ms`,
    ]);
  });

  test('are summarized by kind if there are too many', () => {
    const crashes = Array.from({ length: 20 }, (_, i) => record(1 + i, 'n1', crash()));
    const lines = storyLines([slowDisk('n4'), ...crashes]);
    expect(lines).toHaveLength(7);
    expect(lines[0]).toBe('0 and from here 15 more faults: disk n4; crash n1');
  });

  test('include the few chance losses that shrinking has kept', () => {
    const wire = { kind: 'request', from: 'n1', to: 'n2', method: 'vote' } as WireMessage;
    const loss = record(1, 'n2', {
      kind: 'drop',
      message: 1,
      method: 'vote',
      wire,
      why: 'dropped',
    });
    const calm = record(0, undefined, { kind: 'calm', words: 'only 1 message is lost by chance' });
    expect(storyLines([calm, loss])).toEqual(['1 n1 → n2 vote is lost (dropped)']);
    expect(storyLines([loss])).toEqual([]);
  });

  test('do not include the healing of a whole network', () => {
    const heal = record(1, undefined, { ...fault('heal the network', { do: 'heal' }), cuts: [] });
    expect(storyLines([heal])).toEqual([]);
  });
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
  expect(storyOf(records, finding)).toMatchObject([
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

  test('is told with its beginning, however many annotations follow', () => {
    const pair = [linkChange(1, 'cut', ['n1>n2']), linkChange(2, 'mend', [])];
    expect(storyLines([...pair, ...notes(6)]).slice(0, 2)).toEqual([
      '1 cut n1 → n2',
      '2 mend n1 → n2',
    ]);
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
