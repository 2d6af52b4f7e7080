import { expect, test } from 'vitest';
import type { StudentProgress } from '../backend.ts';
import type { Course, LabSummary } from '../course.ts';
import { nextStepOf, stepsOf } from './steps.ts';

const labOf = (slug: string): LabSummary => ({
  slug,
  title: slug,
  summary: '',
  hours: '1',
  kind: 'simulation',
  isOutage: false,
  isSteerable: true,
  entry: '',
  buildsOn: [],
  hasQuestions: false,
  parts: ['A', 'B'].map((id) => ({ id, points: 50 })),
});
const steps = [
  { lab: 'c', parts: ['A'] },
  { lab: 'b', parts: ['A'] },
];
const course: Course = {
  labs: ['a', 'b', 'c'].map(labOf),
  tracks: [{ name: 'short', summary: '', hours: '1', steps }],
  manual: [],
};
const progressWith = (parts: Record<string, number>, track?: string): StudentProgress => ({
  track,
  last: 'b',
  started: ['b'],
  labs: { b: { best: { lab: 0, parts, scenarios: {} }, hints: {} } },
});

test('a step of a track is done with the parts that the track asks for', () => {
  const statusesOf = (track?: string) =>
    stepsOf(course, progressWith({ A: 50 }), track).map(
      ({ lab, status }) => `${lab.slug} ${status}`,
    );
  expect(statusesOf()).toEqual(['a new', 'b started', 'c new']);
  expect(statusesOf('short')).toEqual(['c new', 'b done']);
});

test('the next step is the last lab until it is done', () => {
  expect(nextStepOf(course, progressWith({ A: 50 }))?.lab.slug).toBe('b');
  expect(nextStepOf(course, progressWith({ A: 50, B: 50 }))?.lab.slug).toBe('c');
  expect(nextStepOf(course, progressWith({ A: 50 }, 'short'))?.lab.slug).toBe('c');
  expect(nextStepOf(course, progressWith({ A: 50 }, 'removed'))?.lab.slug).toBe('b');
});
