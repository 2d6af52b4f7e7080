/** What a batch does besides marking: it keeps edits, and finds copies. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { givenFilesIn, referenceFolder } from '../lab/language.ts';
import { loadLab } from '../lab/load.ts';
import { labFolder, solutionFolder } from '../os/paths.ts';
import { findCopies, fingerprintsOf } from './copies.ts';
import { EditableFiles } from './edits.ts';
import { updateFolder } from './output-folder.ts';
import type { ResultLine } from './results.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'term-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(name: string, text: string): string {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
  return join(root, name);
}

describe('an edited file', () => {
  const regrade = async (first: string, edited: string, second: string) => {
    const writeVersion = async (text: string) => {
      const files = new EditableFiles(root);
      files.set('a.csv', text.replaceAll(' ', '\n'));
      await updateFolder(root, files.changes);
      return files.conflicts;
    };
    await writeVersion(first);
    write('a.csv', edited.replaceAll(' ', '\n'));
    const conflicts = await writeVersion(second);
    return [readFileSync(join(root, 'a.csv'), 'utf8').replaceAll('\n', ' '), conflicts.length];
  };

  test.each([
    ['keeps an edit beside a change', 'a b c', 'a B c', 'a b C', 'a B C', 0],
    ['keeps added and removed lines', 'a b c', 'x a c y', 'A b c', 'x A c y', 0],
    ['is not edited by other line ends', 'a b c', 'a\r b\r c', 'a B c', 'a B c', 0],
    ['gives way on the same line, and says so', 'a b c', 'x a 1 c', 'a 2 c', 'x a 2 c', 1],
  ])('%s', async (_, first, edited, second, ...expected) =>
    expect(await regrade(first, edited, second)).toEqual(expected),
  );
});

describe('copies', async () => {
  const raft = await loadLab('raft');
  const reference = readFileSync(join(solutionFolder('raft'), 'raft.ts'), 'utf8');
  const skeleton = readFileSync(join(labFolder('raft'), 'skeleton', 'raft.ts'), 'utf8');
  // Reversed lines are no program, but they are code that no reference has.
  const own = reference
    .split('\n')
    .filter((line) => !/[*/`]/.test(line))
    .reverse()
    .join('\n');
  const disguise = (code: string) =>
    `// Mine.\n${code.replaceAll('term', 'epoch').replaceAll(';\n', '\n\n')}`;
  const findingsIn = (codes: Record<string, string>, uploadName?: string) =>
    findCopies(
      Object.entries(codes).map(([student, code]): ResultLine => {
        const fingerprints = fingerprintsOf(raft, dirname(write(`${student}/raft.ts`, code)));
        const conditions = { files: '', grader: '', seeds: '' };
        return { version: 1, student, lab: 'raft', conditions, fingerprints, uploadName };
      }),
    ).map(({ students, finding }) => `${students}: ${finding}`);

  test('other names, comments and layout hide nothing', () =>
    expect(findingsIn({ ada: own, bob: disguise(own), cy: disguise(reference) })).toEqual([
      'cy: 100 % of a reference solution',
      'ada,bob: the same code in raft.ts',
    ]));
  test('the comments of Python hide nothing either', () => {
    const code = readFileSync(join(referenceFolder('raft', 'python'), 'raft.py'), 'utf8');
    const file = write('ada/raft.py', code.replaceAll(/:\n/g, ":  # it's mine\n"));
    const original = write('bob/raft.py', code);
    const [ada, bob] = [file, original].map((path) => fingerprintsOf(raft, dirname(path))?.files);
    expect(ada).toEqual({ 'raft.py': bob?.['raft.py'] });
  });
  test.each(['go', 'python'] as const)('the given files in %s are no copy', (language) => {
    for (const [name, path] of givenFilesIn(language, raft))
      write(name, readFileSync(path, 'utf8'));
    expect(fingerprintsOf(raft, root)).toBeUndefined();
  });
  test('the skeleton is no copy', () =>
    expect(findingsIn({ ada: skeleton, bob: skeleton })).toEqual([]));
  test('a team’s upload is no copy', () =>
    expect(findingsIn({ ada: own, bob: own }, 'team-1')).toEqual([]));
});
