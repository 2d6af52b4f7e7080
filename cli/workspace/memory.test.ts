import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { writeAtomically } from '../../grader/os/files.ts';
import { ROOT } from '../../grader/os/root.ts';
import { openShelf } from './cache.ts';
import { openMemory } from './memory.ts';

function newFolder(): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'faultlab-memory-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  return folder;
}

describe('a shelf', () => {
  function filled() {
    const folder = newFolder();
    for (const key of ['a', 'b']) openShelf(folder, 'x').set(key, { verdict: 'failed' });
    const file = join(folder, 'x.shelf');
    const known = () => ['a', 'b', 'c'].filter((key) => openShelf(folder, 'x').get(key));
    return { folder, file, text: fs.readFileSync(file, 'utf8'), known };
  }

  test('loses only the value that is damaged', () => {
    const { file, text, known } = filled();
    fs.writeFileSync(file, text.replace('failed', 'passed'));
    expect(known()).toEqual(['b']);
  });

  test('takes values after one that was cut off', () => {
    const { folder, file, text, known } = filled();
    fs.writeFileSync(file, text.slice(0, -3));
    openShelf(folder, 'x').set('c', 1);
    expect(known()).toEqual(['a', 'c']);
  });

  test('keeps the values of two writers', () => {
    const { folder, known } = filled();
    const [first, second] = [openShelf(folder, 'x'), openShelf(folder, 'x')];
    first.set('c', 1);
    second.set('d', 1);
    expect(known()).toEqual(['a', 'b', 'c']);
  });

  test('that cannot be written only forgets', () => {
    const { file } = filled();
    openShelf(file, 'y').set('a', 1);
    expect(openShelf(file, 'y').get('a')).toBeUndefined();
  });

  test('is removed when many others have been used since', () => {
    const { folder, file } = filled();
    fs.utimesSync(file, 1, 1);
    for (let i = 0; i < 199; i++) fs.writeFileSync(join(folder, `${i}.shelf`), '');
    openShelf(folder, 'new').set('a', 1);
    expect(fs.globSync('*.shelf', { cwd: folder })).toHaveLength(200);
    expect(fs.existsSync(file)).toBe(false);
  });
});

describe('the memory of the sources', () => {
  async function tested() {
    const root = newFolder();
    const write = (name: string, text: string) => writeAtomically(join(root, 'work', name), text);
    const open = () => openMemory(root, 'kv-raft', { submission: join(root, 'work', 'kv-raft') });
    write('kv-raft/server.ts', 'A');
    write('raft/raft.ts', 'A');
    const memory = await open();
    memory?.ofSources.set('key', true);
    return { memory, write, isKnown: async () => (await open())?.ofSources.get('key') === true };
  }

  test.each([
    ['kv-raft/server.ts', false],
    ['kv-raft/dist/left-out.mts', false],
    ['raft/raft.ts', false],
    ['kv-raft/explain.json', true],
    ['kv-raft/.server.ts.swp', true],
  ])('depends on all files that a build may read: %s', async (name, isKept) => {
    const { memory, write, isKnown } = await tested();
    write(name, 'B');
    expect([await isKnown(), memory?.isCurrent()]).toEqual([isKept, isKept]);
  });

  test('is found again when an edit is undone', async () => {
    const { write, isKnown } = await tested();
    for (const text of ['B', 'A']) write('kv-raft/server.ts', text);
    expect(await isKnown()).toBe(true);
  });
});

test('runs on real servers, and those of a process, are never remembered', async () => {
  const submission = newFolder();
  expect(await openMemory(submission, 'payments', { submission })).toBeDefined();
  expect(await openMemory(submission, 'payments', { submission, program: 'x' })).toBeUndefined();
  expect(await openMemory(submission, 'postgres-lag', { submission })).toBeUndefined();
});

test('only the commands that give no marks open the memory', () => {
  const opensIt = (name: string) =>
    !name.endsWith('.test.ts') &&
    /\bopen(Memory|Shelf)\(/.test(fs.readFileSync(join(ROOT, name), 'utf8'));
  const names = fs.globSync('cli/**/*.ts', { cwd: ROOT }).filter(opensIt);
  expect(names.map((name) => name.replaceAll('\\', '/')).sort()).toEqual([
    'cli/commands/drill.ts',
    'cli/commands/explain.ts',
    'cli/explain/write-up.ts',
    'cli/grading/leads.ts',
    'cli/grading/test-command.ts',
    'cli/grading/watch.ts',
    'cli/open/replayer.ts',
    'cli/open/test-submission.ts',
    'cli/workspace/cache.ts',
    'cli/workspace/memory.ts',
  ]);
});
