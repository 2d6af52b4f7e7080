import { expect, test } from 'vitest';
import { storyOf } from './story.ts';

/** A line that begins with `!` is an annotation. */
const textsOf = (lines: readonly string[], evidence = '') =>
  storyOf(
    lines.map((text, atMs) => ({
      atMs,
      text,
      isStoryCandidate: true,
      isAnnotation: text.startsWith('!'),
    })),
    evidence,
  ).map(({ text }) => text);

const sends = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => `n1: produce order-${from + i}`);

test('a short run is shown in full', () => {
  const lines = ['!n2 crashes', 'n2: start', 'n2: start'];
  expect(textsOf(lines)).toEqual(lines);
});

test('a retry loop pushes out neither the fault nor the first request about the evidence', () => {
  const lines = [...sends(1, 5), '!n2 has lost its disk', ...sends(6, 20), '!the orders end'];
  expect(textsOf(lines, 'order-7 is twice on n1')).toEqual([
    'n1: produce order-1',
    '… 4 more steps',
    '!n2 has lost its disk',
    '… 1 more step',
    'n1: produce order-7',
    '… 12 more steps',
    'n1: produce order-20',
    '!the orders end',
  ]);
});

test('each kind of request is shown once, however often another one is repeated', () => {
  const starts = ['n1: start', 'n2: start', 'n3: start'];
  const lines = ['n1: stop', 'n2: stop', 'n1: run etcdutl snapshot restore', ...starts, ...starts];
  expect(textsOf(lines)).toContain('n1: run etcdutl snapshot restore');
});

test('of many rounds, the first faults and the last are kept', () => {
  const lines = Array.from({ length: 30 }, (_, i) => `!round ${i + 1}`);
  expect(textsOf(lines)).toEqual([...lines.slice(0, 2), '… 22 more steps', ...lines.slice(-6)]);
});

test('a fault amid many rounds is kept, for each node that it strikes', () => {
  const rounds = Array.from({ length: 30 }, (_, i) => `!round ${i + 1}`);
  const faults = ['!n2 has lost its disk', '!n3 has lost its disk'];
  expect(textsOf(rounds.toSpliced(10, 0, ...faults))).toEqual([
    ...rounds.slice(0, 2),
    '… 8 more steps',
    ...faults,
    '… 14 more steps',
    ...rounds.slice(-6),
  ]);
});
