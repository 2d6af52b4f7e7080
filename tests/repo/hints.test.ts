/** Checks the hints of every lab: each is about a scenario or a rule that exists. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { rulesOf } from '../../grader/lab/clause.ts';
import { hintsOf, parseHints, ruleKey } from '../../grader/lab/hints.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';

/** The names of all rules that the sources in a folder can break. */
function rulesIn(folder: string): Set<string> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const sources = files.filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'));
  const texts = sources.map((file) => readFileSync(join(folder, file), 'utf8'));
  const mentions = texts.flatMap((text) => text.match(/\b(ruleId|id):[^,}]*/g) ?? []);
  return new Set(mentions.flatMap((text) => text.match(/(?<=')[a-z][a-z-]*(?=')/g) ?? []));
}

const isRule = (key: string) => key.startsWith(ruleKey(''));
const sharedHints = parseHints(readFileSync(join(ROOT, 'labs', 'hints.md'), 'utf8'));

test('hints for all labs are about rules of the grader, and not empty', () => {
  const rules = rulesIn(join(ROOT, 'grader'));
  expect(
    [...sharedHints.keys()].filter((key) => !rules.has(key.slice(ruleKey('').length))),
  ).toEqual([]);
  const texts = [...sharedHints.values()].flat();
  expect(texts).not.toContain('');
});

test('every lab and outage gets the hints for all labs', () => {
  const slugs = course.map(({ slug }) => slug);
  expect(slugs.filter((slug) => !hintsOf({ slug }).has(ruleKey('trigger-budget')))).toEqual([]);
});

test.each(['go', 'python'] as const)('no hint for all labs speaks TypeScript to %s', (language) => {
  const hints = hintsOf({ slug: 'payments' }, language);
  const texts = [...sharedHints.keys()].flatMap((key) => hints.get(key));
  expect(texts.join()).not.toMatch(/\.then|\.ts\b|`void|`await`|`catch`|RpcError|throw/);
});

for (const { slug, load } of course) {
  describe(slug, async () => {
    const lab = await load();
    const scenarios = lab.parts.flatMap((part) => part.scenarios);
    const file = join(labFolder(slug), 'hints.md');
    const markdown = existsSync(file) ? readFileSync(file, 'utf8') : '';
    const hints = parseHints(markdown);

    test('a heading names a scenario, with its true title or none', () => {
      const allowed = scenarios.flatMap(({ id, title }) => [id, `${id} ${title}`]);
      const headings = markdown.match(/(?<=^## ).*/gm) ?? [];
      expect(headings.filter((text) => !isRule(text) && !allowed.includes(text))).toEqual([]);
    });

    test('a hint on a rule is about one that the lab can break', () => {
      const known = lab.clauses?.flatMap(rulesOf).map(ruleKey) ?? [];
      const unknown = [...hints.keys()].filter((key) => isRule(key) && !known.includes(key));
      expect(unknown.filter((key) => !sharedHints.has(key))).toEqual([]);
    });

    test('no hint is empty', () => {
      const bad = [...hints].filter(([, stages]) => stages.length === 0 || stages.includes(''));
      expect(bad).toEqual([]);
    });
  });
}
