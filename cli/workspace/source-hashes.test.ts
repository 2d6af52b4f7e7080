import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withTempFolder } from '../../grader/submission/temp-folder.ts';
import { watchSaves } from './saves.ts';
import { hashSources } from './source-hashes.ts';

const LAB = { uses: ['raft'] };

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

test.each([
  { file: 'kv-raft/server.ts', counts: true },
  { file: 'kv-raft/helpers/log.ts', counts: true },
  { file: 'raft/raft.ts', counts: true },
  { file: 'paxos/paxos.ts', counts: false },
  { file: 'kv-raft/explain.json', counts: false },
  { file: 'kv-raft/.server.ts', counts: false },
])('a save of $file changes the hash: $counts', ({ file, counts }) =>
  withTempFolder(async (work) => {
    const folders = { submission: join(work, 'kv-raft') };
    write(join(work, 'kv-raft', 'server.ts'), 'one');
    const before = hashSources(LAB, folders);
    write(join(work, file), 'two');
    expect(hashSources(LAB, folders) !== before).toBe(counts);
  }),
);

test.each<[string, (folder: string) => void]>([
  ['nothing else', () => {}],
  ['its folder was removed', (folder) => rmSync(folder, { recursive: true })],
  ['its folder was renamed', (folder) => renameSync(folder, `${folder}.old`)],
  [
    'its folder was replaced by a copy',
    (folder) => {
      cpSync(folder, `${folder}.new`, { recursive: true });
      rmSync(folder, { recursive: true });
      renameSync(`${folder}.new`, folder);
    },
  ],
  [
    'work/ was moved away and copied back',
    (folder) => {
      renameSync(dirname(folder), `${dirname(folder)}.old`);
      cpSync(`${dirname(folder)}.old`, dirname(folder), { recursive: true });
    },
  ],
])('each change of a file is reported once, after %s', (_, disturb) =>
  withTempFolder(async (workspace) => {
    const work = join(workspace, 'work');
    const submission = join(work, 'kv-raft');
    const file = join(submission, 'server.ts');
    write(file, 'one');
    const onSave = vi.fn();
    const expectSaves = (count: number) =>
      expect.poll(() => onSave, { timeout: 20_000, interval: 1 }).toHaveBeenCalledTimes(count);
    // This hash is outdated, so the first call tells that the watcher is ready.
    onTestFinished(watchSaves(LAB, { submission }, { knownHash: '', onSave }));
    await expectSaves(1);
    disturb(submission);
    for (const [i, text] of ['two', 'six', 'ten'].entries()) {
      write(file, text);
      await expectSaves(i + 2);
    }
    write(file, 'ten');
    await sleep(200);
    // The lab underneath was not started when the watching began.
    write(join(work, 'raft', 'raft.ts'), 'one');
    await expectSaves(5);
  }),
);
