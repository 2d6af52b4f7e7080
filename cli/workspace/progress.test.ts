import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { writeAtomically } from '../../grader/os/files.ts';
import { ensureLabState, type State } from '../../grader/progress/state.ts';
import { presentCode } from './progress.ts';

const LAB = { slug: 'store', uses: ['raft'] };

let root: string;
let state: State;
const write = (file: string, text: string) => writeAtomically(join(root, 'work', file), text);
const codeIn = (folder = root) => presentCode(folder, LAB, state);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-progress-'));
  state = { version: 1, labs: {} };
  write('store/store.ts', 'first');
  write('raft/raft.ts', 'first');
});
afterEach(() => rmSync(root, { recursive: true }));

test.each(['store/store.ts', 'store/new.ts', 'raft/raft.ts'])(
  'the present code changes with %s',
  (file) => {
    const before = codeIn();
    write(file, 'second');
    expect(codeIn()).not.toBe(before);
  },
);

test('the present code changes when a reference takes the place of a lab underneath', () => {
  const before = codeIn();
  ensureLabState(state, LAB.slug).reference = 'raft';
  expect(codeIn()).not.toBe(before);
});

test('the present code is the same in a copy of the workspace', () => {
  cpSync(join(root, 'work'), join(root, 'clone', 'work'), { recursive: true });
  expect(codeIn(join(root, 'clone'))).toBe(codeIn());
});
