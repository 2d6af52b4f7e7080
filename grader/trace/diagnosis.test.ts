import { expect, test } from 'vitest';
import type { Finding } from '../results/report.ts';
import { pictureOf } from '../results/timeline.ts';
import { explainFinding } from './diagnosis.ts';
import type { Diagnoser } from './failed-run.ts';
import { TraceRecord } from './trace.ts';

const finding: Finding = {
  kind: 'safety',
  ruleId: 'lost',
  rule: 'Nothing is lost',
  evidence: 'n2 lost it',
  lookAt: 'why?',
  atMs: 900,
};
const trace = [
  new TraceRecord(100, 'n1', { kind: 'pause' }),
  new TraceRecord(800, 'n2', { kind: 'pause' }),
].map((record, index) => Object.assign(record, { index }));
const run = { finding, trace, epochMs: 0 };

test('a diagnosis follows the picture in time order, and may replace the question', () => {
  const diagnose: Diagnoser = ({ about }) => ({
    title: `Steps of ${about.nodes}`,
    moments: [
      { atMs: 10_000, text: 'late\n\u001b[31mand red' },
      { atMs: 5, text: 'early' },
    ],
    hint: 'who?',
  });
  const explained = explainFinding(
    { ...run, finding: { ...finding, picture: ['drawn'] } },
    { diagnose },
  );
  expect(pictureOf(explained)).toEqual([
    'drawn',
    '',
    'Steps of n2:',
    '   0.005 early',
    '  10.000 late and red',
  ]);
  expect(explained.lookAt).toBe('who?');
});

test('a diagnosis without entries keeps the generic steps, and may replace the question', () => {
  expect(explainFinding(run, { diagnose: () => ({ hint: 'who?' }) })).toMatchObject({
    steps: { entries: [{ atMs: 800, text: 'n2 is paused', event: 1 }] },
    lookAt: 'who?',
  });
});

const stepsFor = (texts: readonly string[], evidence = finding.evidence) =>
  explainFinding(
    { ...run, finding: { ...finding, evidence } },
    { diagnose: () => ({ moments: texts.map((text, atMs) => ({ atMs, text })) }) },
  ).steps?.entries ?? [];

test('steps that repeat are folded into their first round', () => {
  const texts = ['boot', 'ask', 'lost', 'ask', 'lost', 'ask', 'lost', 'ask', 'ok', 'ok'];
  expect(stepsFor(texts).map(({ text }) => text)).toEqual([
    'boot',
    'ask (3 times, until 0.005)',
    'lost (3 times, until 0.006)',
    'ask',
    'ok',
    'ok',
  ]);
});

test('a step that the evidence cites is needed, even in the middle of a long timeline', () => {
  const texts = Array.from({ length: 100 }, (_, i) => `step ${i}`);
  const needed = stepsFor(texts, 'n2 had it at 0.050 s').filter(({ rank }) => rank === 0);
  expect(needed.map(({ text }) => text)).toContain('step 50');
});

test('a story lists the nodes of a group in order', () => {
  const note = new TraceRecord(1, undefined, { kind: 'note', words: 'cut {n10,n4,n2} | {n9,n1}' });
  const { story } = explainFinding({ ...run, trace: [note] }, undefined);
  expect(story?.[0]?.text).toBe('cut {n2,n4,n10} | {n1,n9}');
});

test('the middle of a long timeline is omitted, and no line is too long', () => {
  const entries = stepsFor(Array.from({ length: 100 }, (_, i) => `${i}${'ab'.repeat(60)}`));
  const picture = pictureOf({ steps: { title: 'All', entries } });
  expect(picture).toContain('      ⋮ 84 more');
  expect(picture.filter((line) => line.length > 78)).toEqual([]);
});

test('the story ends when things went wrong, not when that was detected', () => {
  expect(explainFinding({ ...run, about: { atMs: 500 } }, undefined)).toEqual({
    ...finding,
    story: [{ atMs: 100, text: 'n1 is paused', event: 0, rank: 0 }],
  });
});

test('a diagnoser that throws leaves the generic diagnosis', () => {
  expect(explainFinding(run, { diagnose: () => JSON.parse('{') })).toEqual(
    explainFinding(run, undefined),
  );
});

test('a run of the system as it was shipped gets no generic steps', () => {
  expect(explainFinding(run, { isShipped: true }).steps).toBeUndefined();
});
