/**
 * Checks `hints.md` of every lab: three short stages under the title of each scenario, and one hint
 * for each rule. A lab without hints for rules falls back on those for its scenarios.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { course } from '../../grader/lab/catalog.ts';
import { hintsOf, parseHints, ruleKey } from '../../grader/lab/hints.ts';
import { labFolder, ROOT } from '../../grader/os/paths.ts';

const STAGES = ['1', '2', '3'];
/** A hint is read by somebody who is stuck: it has to fit on half a screen. */
const WORDS_MAX = 110;

const wordCount = (text: string) => text.split(/\s+/).filter((word) => word !== '').length;

/** Replaces `ruleId: NAME` by the value of that constant in the same file. */
function inlineRuleIds(source: string): string {
  return source.replace(
    /(?<=ruleId: )[A-Z_]+\b/g,
    (name) => new RegExp(`const ${name} = ('.*');`).exec(source)?.[1] ?? name,
  );
}

/** The names of all rules that the sources in a folder can break. */
function rulesIn(folder: string): Set<string> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const sources = files.filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'));
  const texts = sources.map((file) => readFileSync(join(folder, file), 'utf8'));
  const mentions = texts.flatMap((text) => inlineRuleIds(text).match(/ruleId:[^,}]*/g) ?? []);
  return new Set(mentions.flatMap((text) => text.match(/(?<=')[a-z][a-z-]*(?=')/g) ?? []));
}

/** The rules of the kit. Which of them a lab can break depends on what it calls. */
const kitRules = rulesIn(join(ROOT, 'labs', 'kit'));
const isRule = (key: string) => key.startsWith(ruleKey(''));
const sharedHints = parseHints(readFileSync(join(ROOT, 'labs', 'hints.md'), 'utf8'));

test('hints for all labs are about rules of the grader, short, and not empty', () => {
  const rules = rulesIn(join(ROOT, 'grader'));
  expect(
    [...sharedHints.keys()].filter((key) => !rules.has(key.slice(ruleKey('').length))),
  ).toEqual([]);
  const texts = [...sharedHints.values()].flat();
  expect(texts.filter((text) => text === '' || wordCount(text) > WORDS_MAX)).toEqual([]);
});

test('every lab and outage gets the hints for all labs', () => {
  const slugs = course.map(({ slug }) => slug);
  expect(slugs.filter((slug) => !hintsOf(slug).has(ruleKey('trigger-budget')))).toEqual([]);
});

for (const { slug, load } of course) {
  describe(slug, async () => {
    const lab = await load();
    const scenarios = lab.parts.flatMap((part) => part.scenarios);
    const markdown = readFileSync(join(labFolder(slug), 'hints.md'), 'utf8');
    const hints = parseHints(markdown);
    const headings = (prefix: string) =>
      markdown
        .split('\n')
        .flatMap((line) => (line.startsWith(prefix) ? line.slice(prefix.length) : []));

    test('the headings are the scenarios, in the order of the lab, with their titles', () => {
      const scenarioHeadings = headings('## ').filter((heading) => !isRule(heading));
      expect(scenarioHeadings).toEqual(scenarios.map(({ id, title }) => `${id} ${title}`));
      expect(headings('### ')).toEqual(scenarios.flatMap(() => STAGES));
    });

    test.each(scenarios)('$id has three stages, none empty or too long', ({ id }) => {
      const stages = hints.get(id) ?? [];
      expect(stages).toHaveLength(STAGES.length);
      expect(stages.filter((stage) => wordCount(stage) === 0)).toEqual([]);
      expect(stages.filter((stage) => wordCount(stage) > WORDS_MAX)).toEqual([]);
    });

    const ruleHints = [...hints].filter(([key]) => isRule(key));
    test.skipIf(ruleHints.length === 0)('each rule has a hint, and nothing else has', () => {
      const rules = rulesIn(labFolder(slug));
      const rulesWithoutHint = [...rules].filter((rule) => !hints.has(ruleKey(rule)));
      expect(rulesWithoutHint).toEqual([]);
      const knownKeys = new Set([...rules, ...kitRules].map(ruleKey));
      const unknownKeys = ruleHints.map(([key]) => key).filter((key) => !knownKeys.has(key));
      expect(unknownKeys.filter((key) => !sharedHints.has(key))).toEqual([]);
      const invalidHints = ruleHints.filter(
        ([, [text = '']]) => text === '' || wordCount(text) > WORDS_MAX,
      );
      expect(invalidHints).toEqual([]);
    });

    test('no sentence is in two hints', () => {
      const sentences = [...hints.values()]
        .flat()
        .flatMap((stage) => stage.replaceAll(/\s+/g, ' ').split(/(?<=[.?!]) /))
        .filter((sentence) => wordCount(sentence) > 3);
      expect(sentences.filter((sentence, i) => sentences.indexOf(sentence) < i)).toEqual([]);
    });
  });
}
