import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadCourseOutline, OUTLINES_FILE } from './load.ts';
import type { LabOutline } from './outline.ts';

test('the stored outlines say what the labs say', async () => {
  const stored: LabOutline[] = JSON.parse(readFileSync(OUTLINES_FILE, 'utf8'));
  const { labs } = await loadCourseOutline();
  expect(stored.length).toBeGreaterThan(0);
  expect(stored.map(({ slug }) => labs.find((lab) => lab.slug === slug))).toEqual(stored);
});
