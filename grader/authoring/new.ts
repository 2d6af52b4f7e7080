/**
 * Generates the files of a new lab by renaming the smallest working one (`grader/testdata/echo`,
 * which docs/authors/first-lab.md shows). That example is tested, so the template cannot go out of
 * date.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../os/paths.ts';

const EXAMPLE = join(ROOT, 'grader', 'testdata', 'echo');

const read = (...names: readonly string[]) => readFileSync(join(EXAMPLE, ...names), 'utf8');

/** `two-phase` → `TwoPhase`. */
const className = (slug: string) =>
  slug.replace(/(?:^|-)([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());

/**
 * Returns the contents of each file, by its path relative to the folder that holds `labs/`. A lab
 * inside the course also gets a contract test.
 */
export function newLab(
  slug: string,
  { isInCourse }: { isInCourse: boolean },
): ReadonlyMap<string, string> {
  const rename = (text: string) =>
    text
      .replace(
        /Echo: the smallest lab there is\./,
        `${className(slug)}: say in a sentence what it teaches.`,
      )
      .replaceAll("'echo.ts'", `'${slug}.ts'`)
      .replaceAll("slug: 'echo'", `slug: '${slug}'`)
      .replaceAll("title: 'Echo'", `title: '${className(slug)}'`)
      .replaceAll('class Echo', `class ${className(slug)}`)
      .replaceAll('/** Echo, ', `/** ${className(slug)}, `);
  const [lab, solution] = [join('labs', slug), join('solutions', slug)];
  return new Map([
    [join(lab, 'lab.ts'), rename(read('lab.ts'))],
    [join(lab, 'skeleton', `${slug}.ts`), rename(read('skeleton', 'echo.ts'))],
    [
      join(lab, 'README.md'),
      isInCourse ? handout(slug) : `${handout(slug).replace(GENERATED, '').trimEnd()}\n`,
    ],
    [join(lab, 'hints.md'), hints(slug)],
    [join(lab, `${slug}.test.ts`), editorTest(slug)],
    [join(solution, `${slug}.ts`), rename(read('solution', 'echo.ts'))],
    [join(solution, 'mutants.ts'), rename(read('solution', 'mutants.ts'))],
    ...(isInCourse
      ? [[join('tests', 'contract', `${slug}.test.ts`), contractTest(slug)] as const]
      : []),
  ]);
}

/** Blocks that `npm run docs` fills in. That script exists only in the course's repository. */
const GENERATED = /<!-- generated: .* -->\n<!-- end -->\n\n?/g;

const handout = (slug: string) => `# ${className(slug)}

The problem that the last lab left, in two or three sentences, and what it costs.

<!-- generated: parts -->
<!-- end -->

## The contract

<!-- generated: contract -->

**Always:**

- A node sends back a text within a second, even if it is cut off.

<!-- end -->

## Part A: answer

**Goal.** \`echo\` resolves to the text it was given.

**Done when** \`npx lab test ${slug}\` is green.

<!-- generated: scenarios A -->
<!-- end -->
`;

const hints = (slug: string) => `# Hints

Three for each scenario: a nudge, the place, nearly the answer. \`npx lab hint ${slug} A1\` shows one at a time.

## A1 a text comes back while other nodes are cut off

### 1

Whom does a node need in order to answer?

### 2

Look at what \`echo\` gives back, and compare it with what it was given.

### 3

Give back the argument itself.
`;

const contractTest = (slug: string) => `import { contract } from './contract.ts';

await contract('${slug}');
`;

const editorTest = (
  slug: string,
) => `// The lab, scenario by scenario, in an editor: grades work/${slug}. The command: npx lab test ${slug}
import { labAsTests } from 'faultlab/vitest';

await labAsTests('${slug}');
`;
