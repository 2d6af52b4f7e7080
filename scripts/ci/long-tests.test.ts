import { describe, expect, test } from 'vitest';
import { findLongTests, LONG_TAG } from './long-tests.ts';

// Built from the tag, so that this file does not count as one with long tests.
const TAGS = `{ tags: ['${LONG_TAG}'] }`;
const OPTIONS = LONG_TAG.toUpperCase();

const LABS = [
  { slug: 'raft' },
  { slug: 'kv-raft', uses: ['raft'] },
  { slug: 'paxos' },
  { slug: 'joint' },
];
const FILES = {
  'CHANGELOG.md': '',
  'cli/main.ts': '',
  'cli/other.test.ts': '',
  'cli/__snapshots__/a.test.ts.snap': '',
  'cli/__snapshots__/other.test.ts.snap': '',
  'docs/guide.md': '',
  'labs/joint/lab.ts': "import { checks } from '../raft/checks.ts';",
  'labs/kit/index.ts': '',
  'labs/kv-raft/README.md': '',
  'labs/paxos/lab.ts': '',
  'solutions/raft/messages.txt': '',
  'tests/options.ts': `export const ${OPTIONS} = ${TAGS};`,
  'tests/paxos-suite.ts': `export const define = () => describe('paxos', ${TAGS});`,
};

/** The inputs of a test file with this text; none if it has no long tests. */
function inputsOf(text: string): readonly string[] | undefined {
  const texts: Record<string, string> = { ...FILES, 'cli/a.test.ts': text };
  const repository = { files: Object.keys(texts), read: (file: string) => texts[file] ?? '' };
  return findLongTests(repository, LABS).find(({ file }) => file === 'cli/a.test.ts')?.inputs;
}

describe('a file has long tests', () => {
  test.each([
    ['if it has the tag', `test('a', ${TAGS})`, true],
    ['if it uses options with the tag', `import { ${OPTIONS} } from '../tests/options.ts';`, true],
    ['if a helper defines them', "import { define } from '../tests/paxos-suite.ts';", true],
    ['not if a helper only has such options', "import { run } from '../tests/options.ts';", false],
    ['not without the tag', "test('a')", false],
  ])('%s', (_, text, expected) => expect(inputsOf(text) !== undefined).toBe(expected));
});

describe('the inputs of a long test', () => {
  test('are all files but labs, other tests and the change log', () => {
    expect(inputsOf(TAGS)).toEqual([
      'cli/main.ts',
      'cli/__snapshots__/a.test.ts.snap',
      'docs/guide.md',
      'labs/kit/index.ts',
      'tests/options.ts',
      'tests/paxos-suite.ts',
      'cli/a.test.ts',
    ]);
  });

  test.each([
    ['a lab that it names', "lab('start raft')", ['raft']],
    ['a lab that this one uses', "lab('start kv-raft')", ['kv-raft', 'raft']],
    ['a lab that this one imports', "lab('start joint')", ['joint', 'raft']],
    ['a lab that its helper names', "import { define } from '../tests/paxos-suite.ts';", ['paxos']],
    [
      'all labs if it imports the catalog',
      "import { course } from '../grader/lab/catalog.ts';",
      ['joint', 'kv-raft', 'paxos', 'raft'],
    ],
  ])('include %s', (_, text, slugs) => {
    const labFiles = inputsOf(`${text}\n${TAGS}`)?.filter(
      (file) => !inputsOf(TAGS)?.includes(file),
    );
    expect(labFiles?.map((file) => file.split('/')[1])).toEqual(slugs);
  });
});
