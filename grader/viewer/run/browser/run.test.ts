import { expect, test } from 'vitest';
import { samplePage } from '../../../testing/page.ts';
import { runPageData } from '../convert.ts';
import {
  arrowsOf,
  bandsOf,
  FILTER_GROUPS,
  type FilterGroup,
  operationsOf,
  type RowFilter,
  Rows,
} from './model.ts';
import { prettifyJson, RunModel } from './run.ts';

const run = new RunModel(runPageData(samplePage()));
const showAllFilter: RowFilter = {
  groups: new Set(Object.keys(FILTER_GROUPS) as FilterGroup[]),
  nodes: new Set([0, 1, 2]),
  method: '',
};
const rows = new Rows(run, showAllFilter);
const eventAt = (kind: string, atMs: number) =>
  run.events.findIndex((event) => event.kind === kind && event.atMs === atMs);

test('a field that `inspect` no longer has leaves the state, instead of being null', () => {
  const change = { atMs: 0, lane: 0, kind: 'change', text: '' } as const;
  const events = [
    { ...change, changes: { x: 1, y: 2 } },
    { ...change, changes: { x: null }, removed: ['x'] },
  ];
  const model = new RunModel({ ...run.data, finding: undefined, events });
  expect(model.stateAt(0, 1).map(({ name }) => name)).toEqual(['y']);
  expect(model.texts[1]).toBe('no more x');
});

test('arrows show the fate of their messages', () => {
  const deliveries = arrowsOf(run, rows).map(({ delivery, isReply }) =>
    isReply ? `${delivery} reply` : delivery,
  );
  expect(deliveries).toEqual(['delivered', 'delivered reply', 'copy reply', 'lost', 'late']);
});

test('bands show roles with their terms, crashes, pauses, cuts and clocks', () => {
  const descriptions = bandsOf(run, rows)
    .filter(({ kind }) => kind !== 'term')
    .map(({ kind, lane, label }) => `${run.data.nodes[lane]} ${kind}: ${label}`);
  expect(descriptions.sort()).toEqual([
    'n1 cut: with c1',
    'n1 down: down',
    'n1 leader: leader t2',
    'n2 clock: ×0.5',
    'n2 cut: with c1',
    'n2 paused: paused',
  ]);
});

test('a server whose name starts with c counts towards the majority', () => {
  const nodes = run.data.nodes.map((node) => (node === 'c1' ? 'cache1' : node));
  const bands = bandsOf(new RunModel({ ...run.data, nodes }), rows);
  expect(bands).toContainEqual(expect.objectContaining({ kind: 'side', label: 'with cache1' }));
});

test('operations of the illegal core are marked, the culprit most', () => {
  expect(
    operationsOf(run, rows).map(({ highlight, isIndeterminate }) => [highlight, isIndeterminate]),
  ).toEqual([
    ['core', false],
    ['culprit', false],
  ]);
});

test('rows follow the filter, and always include the violation', () => {
  const messages = new Rows(run, { ...showAllFilter, groups: new Set(['messages'] as const) });
  const kinds = new Set(messages.events.map((i) => run.events[i]?.kind));
  expect([...kinds].sort()).toEqual(['deliver', 'drop', 'fail', 'note', 'send']);
  const appends = new Rows(run, { ...showAllFilter, method: 'append' });
  const methods = appends.events.flatMap((i) => run.headerOf(i)?.method ?? []);
  expect(new Set(methods)).toEqual(new Set(['append']));
  const n2 = new Rows(run, { ...showAllFilter, nodes: new Set([1]) });
  expect(new Set(n2.events.map((i) => run.events[i]?.lane))).toEqual(new Set([1, undefined]));
});

test('the state after an event marks the fields that it changed', () => {
  const [role, , log] = run.stateAt(0, eventAt('deliver', 5));
  expect(role).toEqual({ name: 'role', value: 'leader', isChanged: false });
  expect(log).toEqual({ name: 'log', value: ['x=1'], previous: [], isChanged: true });
  expect(run.stateAt(0, eventAt('crash', 13))).toEqual([]);
});

test('the state after an event has its changes, also if a reply comes between them', () => {
  const event = { atMs: 1, lane: 0, text: '' };
  const events = [
    { ...event, kind: 'deliver' },
    { ...event, kind: 'send' },
    { ...event, kind: 'change', changes: { term: 8 } },
    { ...event, kind: 'timer' },
    { ...event, kind: 'change', changes: { term: 9 } },
  ] as const;
  const model = new RunModel({ ...run.data, finding: undefined, events });
  expect(model.stateAt(0, 0)).toMatchObject([{ name: 'term', value: 8, isChanged: true }]);
});

test('the past of an event is all that happened before it', () => {
  const causalPast = run.causalPastOf(eventAt('deliver', 5));
  const isInPast = (kind: string, atMs: number) => causalPast[eventAt(kind, atMs)] === 1;
  expect([isInPast('call', 2), isInPast('send', 3), isInPast('state', 1)]).toEqual([
    true,
    true,
    true,
  ]);
  expect([isInPast('send', 5), isInPast('crash', 13)]).toEqual([false, false]);
  expect(causalPast[eventAt('boot', 0) + 1]).toBe(0); // n2 has sent nothing
});

test.each([
  ['{"term":4,"entries":[{"a":1}],"name":"x"}', '{term: 4, entries: [{a: 1}], name: "x"}'],
  ['"a, b"', '"a, b"'],
  ['["a,b","c"]', '["a,b", "c"]'],
  ['{"text":"{\\"k\\":1,2}"}', '{text: "{\\"k\\":1,2}"}'],
  ['[1,"cut,off', '[1, "cut,off'],
])('%s is read as %s', (json, text) => {
  expect(prettifyJson(json)).toBe(text);
});
