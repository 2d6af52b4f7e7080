import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { isServerLab, isSimulated } from '../../grader/lab/lab.ts';
import { givenFile, ROOT } from '../../grader/os/paths.ts';

test('the contract of every lab that needs no servers is tested', { timeout: 0 }, async () => {
  for (const { slug, load } of course) {
    const hasTest = existsSync(join(ROOT, 'tests', 'contract', `${slug}.test.ts`));
    expect([slug, hasTest]).toEqual([slug, !isServerLab(await load())]);
  }
});

test('every simulated lab has a strict variant', { timeout: 0 }, async () => {
  for (const { slug, load, variants } of course) {
    if (!isSimulated(await load())) continue;
    expect(
      (await variants()).map(({ name }) => name),
      slug,
    ).toContainEqual(expect.stringContaining('strict'));
  }
});

test('every lab on real servers has a strict solution', { timeout: 0 }, async () => {
  for (const { slug, load } of course) {
    // Its submission only returns experiments, and so observes nothing.
    if (slug === 'consistency-etcd') continue;
    const hasSolution = existsSync(join(ROOT, 'tests', 'strict', 'solutions', `${slug}.ts`));
    expect([slug, hasSolution]).toEqual([slug, isServerLab(await load())]);
  }
});

test('every given class of a simulated lab is sealed', { timeout: 0 }, async () => {
  const labs = await Promise.all(course.map(({ load }) => load()));
  for (const { slug, given, shipped, sealed = shipped ? given : [] } of labs.filter(isSimulated)) {
    const hasClass = (name: string) =>
      /^(\w+ )*class /m.test(readFileSync(givenFile(slug, name), 'utf8'));
    expect(sealed, slug).toEqual(expect.arrayContaining(given.filter(hasClass)));
  }
});
