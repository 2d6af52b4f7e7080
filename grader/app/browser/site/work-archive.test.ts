import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import type { UploadedFile } from '../../backend.ts';
import { readWork, zipWork } from './work-archive.ts';

function upload(path: string, contents: string | Uint8Array): UploadedFile {
  const bytes = typeof contents === 'string' ? strToU8(contents) : contents;
  return { path, size: bytes.length, bytes: async () => bytes };
}

const folderOf = (files: Record<string, string | Uint8Array>) =>
  Object.entries(files).map(([path, contents]) => upload(path, contents));

const best = { lab: 40, parts: { A: 40 }, scenarios: { A1: 20, A2: 20 } };

test('a download is read as it was written', async () => {
  const work = {
    files: new Map([['raft', { 'raft.ts': 'ä', 'log/file.ts': '', 'explain.json': '{}' }]]),
    notes: { 'notes/raft-b7.md': '# Mine', 'notes/raft-b7/failing.json': '{}' },
    progress: { track: 'weekend', last: 'raft', labs: { raft: { best, hints: { A1: 2 } } } },
  };
  expect(await readWork([upload('Work (1).ZIP', zipWork(work))])).toEqual({ ...work, skipped: [] });
});

test('of a workspace, only the work and the points are read', async () => {
  const { files, progress, skipped } = await readWork(
    folderOf({
      'course/work/raft/raft.ts': '\ufeffa\r\nb',
      'course/work/raft/.raft.ts': 'of an editor',
      'course/work/tsconfig.json': '{}',
      'course/node_modules/x/work/raft/raft.ts': 'of a package',
      'course/.lab/backups/work/raft/raft.ts': 'older',
      'course/.lab/state.json': JSON.stringify({ version: 1, labs: { raft: { best } } }),
    }),
  );
  expect([...files]).toEqual([['raft', { 'raft.ts': 'a\nb' }]]);
  expect(progress?.labs).toEqual({ raft: { best, hints: {} } });
  expect(skipped).toEqual([]);
});

test('a file that cannot be used is named, and costs only itself', async () => {
  const { files, skipped } = await readWork(
    folderOf({
      'work/raft/raft.ts': 'fine',
      'work/raft/my log.ts': '',
      'work/raft/old.ts': Uint8Array.of(0xff, 0xfe, 0x61, 0),
      'faultlab-progress.json': '{"labs": {"raft": {"best": {"lab": "all"}}}}',
    }),
  );
  expect([...files]).toEqual([['raft', { 'raft.ts': 'fine' }]]);
  expect(skipped.map((line) => line.split(':')[0])).toEqual([
    'raft/my log.ts',
    'raft/old.ts',
    'faultlab-progress.json',
  ]);
});

test.each<[string, Record<string, string | Uint8Array>]>([
  ['no folder work/', { 'notes/raft.ts': '' }],
  ['not a whole zip file', { 'work.zip': 'text' }],
  ['twice', { 'a/work/raft/raft.ts': '', 'b/work/raft/raft.ts': '' }],
  ['more than 1 MiB', { 'a.zip': zipSync({ 'work/raft/raft.ts': new Uint8Array(2 ** 21) }) }],
])('a choice is refused for: %s', async (reason, files) => {
  await expect(readWork(folderOf(files))).rejects.toThrow(reason);
});
