import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { outages, syllabus } from './catalog.ts';
import { type LabOverview, pointsOf, pointsOfPart } from './lab.ts';
import { OVERVIEWS_FILE } from './overview.ts';

const shown = (lab: LabOverview) => [
  [lab.slug, lab.title, lab.summary, lab.hours, lab.on, lab.uses, pointsOf(lab)],
  lab.parts.map((part) => [part.id, pointsOfPart(part)]),
];

test('the stored overviews say what the labs say', async () => {
  const stored: LabOverview[] = JSON.parse(readFileSync(OVERVIEWS_FILE, 'utf8'));
  const labs = await Promise.all([...syllabus, ...outages].map(({ load }) => load()));
  const listed = labs.filter(({ slug }) => stored.some((other) => other.slug === slug));
  expect(listed.length).toBeGreaterThan(0);
  expect(new Set(stored.map(shown))).toEqual(new Set(listed.map(shown)));
});
