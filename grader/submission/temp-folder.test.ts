import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ROOT } from '../os/paths.ts';
import { waitFor } from '../servers/wait.ts';

const tempRoot = mkdtempSync(join(tmpdir(), 'scratch-'));
const staleCopy = join(tempRoot, 'faultlab-copy-forgotten');
const listCopies = () => readdirSync(tempRoot).filter((name) => name.startsWith('faultlab-copy-'));

afterAll(() => rmSync(tempRoot, { recursive: true, force: true }));

test('a grading that is interrupted leaves no copy, and removes a forgotten one', async () => {
  mkdirSync(staleCopy);
  utimesSync(staleCopy, 0, 0);
  const args = ['grade', join(ROOT, 'solutions', 'raft'), '--lab', 'raft', '--jobs', '1'];
  const child = spawn(process.execPath, [join(ROOT, 'bin', 'lab.mjs'), ...args], {
    stdio: 'ignore',
    env: { ...process.env, TMPDIR: tempRoot },
  });
  const exitEvent = once(child, 'exit');
  const isCopied = () => listCopies().some((name) => join(tempRoot, name) !== staleCopy);
  await waitFor('a copy of the submission', isCopied, { withinMs: 20_000 });
  expect(listCopies()).not.toContain('faultlab-copy-forgotten');
  child.kill('SIGINT');
  expect(await exitEvent).toEqual([null, 'SIGINT']);
  expect(listCopies()).toEqual([]);
});
