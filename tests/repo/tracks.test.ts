/** Checks that the syllabus and each track list prerequisites before the labs that need them. */
import { describe, expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { SYLLABUS } from '../../grader/lab/syllabus.ts';
import { estimateHours, loadStep, prerequisitesOf, tracks } from '../../grader/lab/tracks.ts';

const slugs = course.map(({ slug }) => slug);
const namesOf = (slug: string, parts: readonly { id: string }[]) =>
  parts.map(({ id }) => `${slug} ${id}`);

test('a lab builds only on labs that come before it', async () => {
  const referencedSlugs = Object.entries(SYLLABUS.buildsOn ?? {}).flat(2);
  expect(referencedSlugs.filter((slug) => !slugs.includes(slug))).toEqual([]);
  for (const [i, { load }] of course.entries())
    expect(slugs.slice(0, i)).toEqual(expect.arrayContaining(prerequisitesOf(await load())));
});

test('no track names a lab that is missing', () => expect(tracks).toEqual(SYLLABUS.tracks));

describe.each(tracks)('$name', ({ steps }) => {
  test('has the parts that it names, and all that these need', async () => {
    for (const [i, step] of steps.entries()) {
      const { lab, parts } = await loadStep(step);
      const ids = parts.map(({ id }) => id);
      expect(ids).toEqual(step.parts ?? ids);
      expect(ids).toEqual(expect.arrayContaining(parts.flatMap(({ needs = [] }) => needs)));
      const earlierLabs = steps.slice(0, i).map((other) => other.lab);
      // A track of single steps leaves out what is only recommended.
      const needed = step.only ? (lab.uses ?? []) : prerequisitesOf(lab);
      expect(earlierLabs).toEqual(expect.arrayContaining([...needed]));
      const titles = parts.flatMap(({ steps = [] }) => steps.map(({ title }) => title));
      expect(titles).toEqual(step.only ?? titles);
    }
  });

  test('has each part of an earlier lab that a later one builds on', async () => {
    const loadedSteps = await Promise.all(steps.map(loadStep));
    const assigned = loadedSteps.flatMap(({ lab, parts }) => namesOf(lab.slug, parts));
    for (const { lab, parts } of loadedSteps)
      for (const slug of lab.uses ?? []) {
        const needed = lab.parts.some(({ usesParts }) => usesParts?.[slug])
          ? parts.flatMap(({ usesParts }) => usesParts?.[slug] ?? []).map((id) => ({ id }))
          : (await loadStep({ lab: slug })).parts;
        expect(assigned, lab.slug).toEqual(expect.arrayContaining(namesOf(slug, needed)));
      }
  });
});

test('hours add up, and a part takes its share of the points', async () => {
  const { lab, parts } = await loadStep({ lab: 'payments' });
  const [part] = parts;
  if (part === undefined) throw new Error('payments has no part');
  const halfLabStep = { lab: { ...lab, hours: '4–8', parts: [part, part] }, parts: [part] };
  expect(estimateHours([{ lab, parts }])).toBe('0.25');
  expect(estimateHours([halfLabStep, { lab: { ...lab, hours: '3' }, parts }])).toBe('5–7');
});

test('a track ends with a store that it has built', async () => {
  for (const { steps, ending } of tracks) {
    if (ending === undefined) continue;
    expect(steps.map(({ lab }) => lab)).toContain(ending.lab);
    expect((await loadStep(ending)).lab).toHaveProperty('live');
  }
});

test('the estimates of a lab’s steps add up to its hours, within a tenth', async () => {
  for (const { slug, hours, parts } of await Promise.all(course.map(({ load }) => load()))) {
    const minutes = parts.flatMap(({ steps = [] }) => steps).map((step) => step.minutes);
    if (minutes.every((range) => range === undefined)) continue;
    for (const [i, labHours] of hours.split('–').map(Number).entries()) {
      const sumHours = minutes.reduce((sum, range) => sum + (range?.[i] ?? Number.NaN), 0) / 60;
      expect(Math.abs(sumHours / labHours - 1), slug).toBeLessThan(0.1);
    }
  }
});

test('the track to a store of one’s own takes at most 20 hours', async () => {
  const { steps = [] } = tracks.find(({ name }) => name === 'store') ?? {};
  const hours = estimateHours(await Promise.all(steps.map(loadStep)));
  expect(Number(hours.split('–')[1])).toBeLessThanOrEqual(20);
});
