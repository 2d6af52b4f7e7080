/**
 * Mutants and variants quote the reference, so a change of its comments or formatting can break
 * them. This test finds edits whose search text no longer matches, without running them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { applyEdit } from '../../grader/bundler/loaded-bundle.ts';
import { course } from '../../grader/lab/catalog.ts';
import type { Lab } from '../../grader/lab/lab.ts';
import type { Variant } from '../../grader/lab/mutant.ts';
import { givenFile, solutionFolder } from '../../grader/os/paths.ts';

function applyAll(lab: Lab, edits: Variant['edit']): void {
  const texts = new Map<string, string>();
  for (const edit of edits) {
    const path = lab.given.includes(edit.file)
      ? givenFile(lab.slug, edit.file)
      : join(solutionFolder(lab.slug), edit.file);
    const text = texts.get(edit.file) ?? readFileSync(path, 'utf8');
    texts.set(edit.file, applyEdit(text, edit));
  }
}

for (const entry of course) {
  test(`${entry.slug}: every mutant and variant applies to the reference`, async () => {
    const lab = await entry.load();
    const programs = [...(await entry.mutants()), ...(await entry.variants())];
    expect(programs).not.toEqual([]);
    for (const { name, edit } of programs)
      expect.soft(() => applyAll(lab, edit), name).not.toThrow();
  });
}
