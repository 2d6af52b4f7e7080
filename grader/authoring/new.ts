/**
 * A new lab as text: the smallest one that works (`grader/testdata/echo`, which AUTHORING.md shows),
 * under another name. Made from files that are tested, so it cannot be out of date.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../os/paths.ts';

const EXAMPLE = join(ROOT, 'grader', 'testdata', 'echo');

const read = (...names: readonly string[]) => readFileSync(join(EXAMPLE, ...names), 'utf8');

/** `two-phase` → `TwoPhase`. */
const className = (slug: string) =>
  slug.replace(/(?:^|-)([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());

/** Path below the folder that holds `labs/` → contents. The course has a test of its own for each lab. */
export function newLab(
  slug: string,
  { isInCourse }: { isInCourse: boolean },
): ReadonlyMap<string, string> {
  const named = (text: string) =>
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
    [join(lab, 'lab.ts'), named(read('lab.ts'))],
    [join(lab, 'skeleton', `${slug}.ts`), named(read('skeleton', 'echo.ts'))],
    [
      join(lab, 'README.md'),
      isInCourse ? handout(slug) : `${handout(slug).replace(GENERATED, '').trimEnd()}\n`,
    ],
    [join(lab, 'hints.md'), hints(slug)],
    [join(lab, `${slug}.test.ts`), asTests(slug)],
    [join(solution, `${slug}.ts`), named(read('solution', 'echo.ts'))],
    [join(solution, 'mutants.ts'), named(read('solution', 'mutants.ts'))],
    ...(isInCourse
      ? [[join('tests', 'contract', `${slug}.test.ts`), asContract(slug)] as const]
      : []),
  ]);
}

/** Filled in by `npm run docs`, which only the course has. */
const GENERATED = /<!-- generated: .* -->\n<!-- end -->\n\n?/g;

const handout = (slug: string) => `# ${className(slug)}

The problem that the last lab left, in two or three sentences, and what it costs.

<!-- generated: parts -->
<!-- end -->

## The contract

Everything that is enforced, with its limits: what is not said here may not be tested.

A node sends back the text that it was sent, within a second, even when it is cut off from all others.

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

const asContract = (slug: string) => `import { contract } from './contract.ts';

await contract('${slug}');
`;

const asTests = (
  slug: string,
) => `// The lab, scenario by scenario, in an editor: grades work/${slug}. The command: npx lab test ${slug}
import { labAsTests } from 'faultlab/vitest';

await labAsTests('${slug}');
`;
