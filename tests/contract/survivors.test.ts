/** Finds the entries of `survivors.txt` that an edit has made stale, without running a mutant. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { mutationsOf } from '../../grader/authoring/mutation/mutations.ts';
import { loadCorrectPrograms } from '../../grader/authoring/mutation/programs.ts';
import { parseSurvivors } from '../../grader/authoring/mutation/survivors.ts';
import { course } from '../../grader/lab/catalog.ts';
import { asSimulated } from '../../grader/lab/lab.ts';
import { readText } from '../../grader/os/files.ts';
import { solutionFolder } from '../../grader/os/paths.ts';

for (const entry of course) {
  const path = join(solutionFolder(entry.slug), 'survivors.txt');
  if (!existsSync(path)) continue;

  test(`every listed survivor of ${entry.slug} is a mutant`, { tags: ['long'] }, async () => {
    const programs = await loadCorrectPrograms(asSimulated(await entry.load()));
    const mutations = programs.flatMap(({ files }) => files).flatMap(mutationsOf);
    const keys = new Set(mutations.map(({ key }) => key));
    expect(parseSurvivors(readText(path)).filter(({ key }) => !keys.has(key))).toEqual([]);
  });
}
