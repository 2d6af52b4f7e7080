/**
 * Checks that everything the docs refer to exists: files, headings, commands, options, labs,
 * scenarios and mutants.
 */
import { assert, describe, expect, test } from 'vitest';
import { collectDeclarations } from '../../cli/declarations.ts';
import { bundleWithReferences } from '../../grader/authoring/first-failure.ts';
import { linksOf } from '../../grader/authoring/links.ts';
import { course } from '../../grader/lab/catalog.ts';
import { asSimulated, findScenario } from '../../grader/lab/lab.ts';
import { openBundle } from '../../grader/runners/simulation/open.ts';
import { deadLinks } from '../../grader/testing/links.ts';
import { variablesInSource } from '../../scripts/docs/environment.ts';
import { openRepository } from '../../scripts/repository.ts';

const { files, read } = openRepository();
const manual = files.filter((file) => /^docs\/.*\.md$/.test(file));

test('a dead link and a dead anchor are found', () => {
  const text = '# A `b`, c?\n## Twice\n## Twice\n[1](#a-b-c) [2](#twice-1) [3](#twice-2) [4](b.md)';
  expect(deadLinks(['a.md'], () => text)).toEqual([
    'a.md: a.md has no heading #twice-2',
    'a.md: there is no b.md',
  ]);
});

test('every relative link leads to a file, and to a heading in it', () => {
  expect(deadLinks(files, read)).toEqual([]);
});

test('no page names the tarball or tag of one version, or test data, which no package has', () => {
  const pages = files.filter((file) => /^docs\/.*\.(?:md|yml|sh|py)$|^README\.md$/.test(file));
  const outdatedPattern = /faultlab[-@#]v?\d|lab [^\n`]*testdata\//;
  expect(pages.filter((page) => outdatedPattern.test(read(page)))).toEqual([]);
});

test('the README links to every page', () => {
  const linkedPages = linksOf('README.md', read('README.md')).map(({ path }) => path);
  expect(manual.filter((page) => !linkedPages.includes(page))).toEqual([]);
});

test('the reference has every environment variable of the source, and no other', () => {
  const documentedVariables = read('docs/reference/environment.md').match(
    /(?<=^\| `)FAULTLAB_\w+/gm,
  );
  expect(documentedVariables).toEqual(variablesInSource());
});

test('every command that a page prints exists, and has the options that it is given', async () => {
  const declarations = Object.entries(await collectDeclarations());
  const isKnown = (name: string, flag?: string) =>
    declarations.some(([command, { alias, options = {}, passThroughOptions }]) => {
      if (name !== command && name !== alias) return false;
      const key = flag?.replace(/^no-/, '').replaceAll(/-(.)/g, (_, c: string) => c.toUpperCase());
      return key === undefined || key === 'help' || key in options || passThroughOptions;
    });
  const pages = files.filter((file) => file.endsWith('.md'));
  const unknownCommands = pages.flatMap((page) =>
    [...read(page).matchAll(/(?:npx |`)lab ([a-z][a-z-]*)([^`\n#&|;]*)/g)].flatMap(
      ([command, name = '', rest = '']) => {
        const flags = rest.match(/(?<= --)[a-z-]+/g) ?? [undefined];
        return flags.every((flag) => isKnown(name, flag)) ? [] : [`${page}: ${command}`];
      },
    ),
  );
  expect(unknownCommands).toEqual([]);
});

describe('the page of concepts', () => {
  const sections = read('docs/students/concepts.md')
    .split(/^## /m)
    .slice(1)
    .map((text) => ({ title: text.slice(0, text.indexOf('\n')), text }))
    .filter(({ title }) => title !== 'What has no lab');

  function entryOf(slug: string | undefined) {
    const entry = course.find((other) => other.slug === slug);
    if (entry === undefined) throw new Error(`the course has no lab ${slug}`);
    return entry;
  }

  test.each(sections)('$title names parts that exist', async ({ text }) => {
    const partReferences = [
      ...text.matchAll(/\[([\w-]+)\]\([^)]+\/README\.md\) ([A-Z](?:, [A-Z])*)\b/g),
    ];
    expect(partReferences).not.toEqual([]);
    for (const [, slug, letters = ''] of partReferences) {
      const { parts } = await entryOf(slug).load();
      expect(
        parts.map(({ id }) => id),
        slug,
      ).toEqual(expect.arrayContaining(letters.split(', ')));
    }
  });

  test.each(sections)(
    '$title shows a run that exists, and fails if it has a bug',
    { tags: ['long'] },
    async ({ text }) => {
      const runs = [
        ...text.matchAll(
          /^npx lab view (\S+) (\S+) --(?:solution|mutant (\S+))(?: --seed (\d+))?$/gm,
        ),
      ];
      expect(runs).not.toEqual([]);
      for (const [command, slug, id = '', name, seed = '1'] of runs) {
        const { load, mutants } = entryOf(slug);
        const lab = asSimulated(await load());
        const scenario = findScenario(lab, id);
        assert(scenario, `${slug} has no scenario ${id}`);
        if (name === undefined) continue;
        const mutant = (await mutants()).find((other) => other.name === name);
        assert(mutant, `${slug} has no mutant ${name}`);
        const session = await openBundle(lab, await bundleWithReferences(lab, mutant.edit));
        const { result } = await session.run(scenario, Number(seed)).finally(() => session.close());
        expect(result.verdict, command).toBe('failed');
      }
    },
  );
});
