import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { stateFile } from '../../grader/os/workspace.ts';
import { ensureLabState, type State } from '../../grader/progress/state.ts';
import { bundleProgram } from '../../grader/testing/program.ts';
import { readState, updateState } from './state.ts';

let root: string;
let stderr = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'faultlab-state-'));
  stderr = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    stderr += text;
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(root, { recursive: true, force: true });
});

const writeState = (value: unknown) => {
  mkdirSync(join(root, '.lab'), { recursive: true });
  writeFileSync(stateFile(root), typeof value === 'string' ? value : JSON.stringify(value));
};
const markHintRead = (state: State) => {
  ensureLabState(state, 'toy').hints.A1 = 2;
};
const storedFiles = () => readdirSync(join(root, '.lab')).sort();

it('a change is kept, and nothing else is left behind', () => {
  updateState(root, markHintRead);
  expect(readState(root).labs.toy?.hints).toEqual({ A1: 2 });
  expect(storedFiles()).toEqual(['state.json']);
  expect(stderr).toBe('');
});

it('unknown fields survive a change', () => {
  const best = { lab: 1, parts: {}, scenarios: {}, more: 3 };
  writeState({ version: 1, more: 1, labs: { toy: { best, hints: {}, more: [2] } } });
  updateState(root, markHintRead);
  expect(JSON.parse(readFileSync(stateFile(root), 'utf8'))).toEqual({
    version: 1,
    more: 1,
    labs: { toy: { best, hints: { A1: 2 }, more: [2] } },
  });
});

it('damage is reported, valid fields survive, and a change backs the file up first', () => {
  const corruptState = { version: 1, labs: { toy: { best: { lab: 'many', parts: { A: 5 } } } } };
  writeState(corruptState);
  expect(readState(root).labs.toy?.best).toEqual({ lab: 0, parts: { A: 5 }, scenarios: {} });
  expect(stderr).toContain('state.json is damaged; what is whole in it counts\n');
  expect(stderr).toContain('labs.toy.best.lab is "many"; allowed: a number from 0 on\n');
  expect(storedFiles()).toEqual(['state.json']);
  updateState(root, markHintRead);
  const [, backupName = ''] = storedFiles();
  expect(backupName).toMatch(/^state\.json\.damaged-\d{4}-/);
  expect(JSON.parse(readFileSync(join(root, '.lab', backupName), 'utf8'))).toEqual(corruptState);
  expect(readState(root).labs.toy).toMatchObject({ best: { parts: { A: 5 } }, hints: { A1: 2 } });
  updateState(root, markHintRead);
  expect(storedFiles()).toEqual(['state.json', backupName]);
});

it('the state of a later version is refused, and left as it is', () => {
  writeState('{"version":9}');
  expect(() => readState(root)).toThrow('has version 9');
  expect(() => updateState(root, markHintRead)).toThrow('has version 9');
  expect(storedFiles()).toEqual(['state.json']);
  expect(readFileSync(stateFile(root), 'utf8')).toBe('{"version":9}');
});

it('a state that cannot be written causes only a warning', () => {
  // Permissions would not work here, because the tests may run as root.
  writeFileSync(join(root, '.lab'), 'a file, not a folder');
  expect(updateState(root, markHintRead).labs.toy?.hints).toEqual({ A1: 2 });
  expect(stderr).toMatch(/lab: progress is not kept: .*\.lab is not a folder/);
});

it('an unreadable state is an error, not an empty state', () => {
  mkdirSync(stateFile(root), { recursive: true });
  expect(() => readState(root)).toThrow('cannot be read: EISDIR');
  expect(() => updateState(root, markHintRead)).toThrow('cannot be read: EISDIR');
});

it('concurrent commands lose no updates', async () => {
  const program = bundleProgram(
    'changes-state',
    `import { updateState } from './cli/workspace/state.ts';
    import { ensureLabState } from './grader/progress/state.ts';
    const [root, name] = process.argv.slice(2);
    for (let i = 1; i <= 5; i++) updateState(root, (state) => {
      const { hints } = ensureLabState(state, 'toy');
      hints.all = (hints.all ?? 0) + 1;
      hints[name] = i;
    });`,
  );
  const names = Array.from({ length: 8 }, (_, i) => `A${i}`);
  const exits = names.map((name) => once(spawn(process.execPath, [program, root, name]), 'exit'));
  expect(await Promise.all(exits)).toEqual(names.map(() => [0, null]));
  const expectedHints = Object.fromEntries(names.map((name) => [name, 5]));
  expect(readState(root).labs.toy?.hints).toEqual({ ...expectedHints, all: 40 });
  expect(storedFiles()).toEqual(['state.json']);
});

it('keeps fractional points', () => {
  const best = { lab: 2.5, parts: { A: 2.5 }, scenarios: { A1: 2.5 } };
  writeState({ version: 1, labs: { toy: { best } } });
  expect(readState(root).labs.toy?.best).toEqual(best);
});
