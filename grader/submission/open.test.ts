/**
 * Tests of opening submissions: zip files from various tools, and files that are missing or
 * misnamed.
 */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import * as fc from 'fast-check';
import { strToU8, type ZipOptions, zipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { loadLab } from '../lab/load.ts';
import { withSubmissionCopy } from './copy.ts';
import { describeSubmissionError } from './errors.ts';
import { openSubmissions } from './open.ts';

const [kvServer, raft, kvRaft] = [
  await loadLab('kv-server'),
  await loadLab('raft'),
  await loadLab('kv-raft'),
];

let tempDir: string;
beforeEach(() => {
  tempDir = realpathSync(mkdtempSync(join(tmpdir(), 'open-')));
});
afterEach(() => rmSync(tempDir, { recursive: true, force: true }));

type Files = Readonly<Record<string, string | Uint8Array>>;
const bytesOf = (contents: string | Uint8Array) =>
  typeof contents === 'string' ? strToU8(contents) : contents;
const zipOf = (files: Files, options: ZipOptions = {}) =>
  Buffer.from(
    zipSync(
      Object.fromEntries(Object.entries(files).map(([name, text]) => [name, bytesOf(text)])),
      options,
    ),
  );

/** Changes the central directory entry of a zip file with one entry. */
function patchHeader(zip: Buffer, change: (header: Buffer) => void): Buffer {
  change(zip.subarray(zip.lastIndexOf('PK\u0001\u0002')));
  return zip;
}

/** Hands in the files, and returns the reason for 0 points or else what would be graded. */
async function submit(files: Files, requestedLab = kvServer) {
  const folder = mkdtempSync(join(tempDir, 'ada-'));
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), contents);
  }
  const scratch = mkdtempSync(join(tempDir, 'scratch-'));
  const openResult = await openSubmissions(folder, {
    labs: [kvServer, raft, kvRaft],
    requestedLab,
    scratch,
  });
  if (openResult.type === 'ambiguous') throw new Error('the lab was named');
  if (openResult.type !== 'found') {
    const { text, advice } = describeSubmissionError(openResult, { lab: requestedLab });
    return { reason: `${text}. ${advice}` };
  }
  const [submission] = openResult.submissions;
  return withSubmissionCopy(requestedLab, submission?.folder ?? '', {}, async (copy) => ({
    reason: copy.problems[0]?.text,
    entry:
      copy.problems.length > 0 ? '' : readFileSync(join(copy.folder, requestedLab.entry), 'utf8'),
    uses: Object.keys(copy.uses),
    skippedFiles: copy.skippedFiles.map(({ name }) => name),
    notes: [...(submission?.notes ?? []), ...copy.notes].join(' '),
  }));
}

describe('a zip file is unpacked', () => {
  test.each<[string, Files]>([
    ['with the files at its top', { 'final.zip': zipOf({ 'server.ts': 'mine' }) }],
    [
      'from macOS',
      { 'Übung.ZIP': zipOf({ 'Ü/server.ts': 'mine', '__MACOSX/Ü/._server.ts': 'x' }) },
    ],
    ['from PowerShell', { 'a.zip': zipOf({ 'work\\kv-server\\server.ts': 'mine' }) }],
    ['inside another', { 'a.zip': zipOf({ 'b.zip': zipOf({ 'server.ts': 'mine' }) }) }],
    ['named like a folder of tools', { 'dist.zip': zipOf({ 'server.ts': 'mine' }) }],
    [
      'without its packages',
      { 'a.zip': zipOf({ 'server.ts': 'mine', 'node_modules/x/server.ts': '' }) },
    ],
  ])('%s', async (_, files) => expect(await submit(files)).toMatchObject({ entry: 'mine' }));

  test('never outside its folder', async () => {
    const names = [
      '../../up.ts',
      'a/../../../up2.ts',
      '..\\..\\up3.ts',
      `${tempDir}/up4.ts`,
      'C:\\up5.ts',
    ];
    await submit({ 'a.zip': zipOf(Object.fromEntries(names.map((name) => [name, '']))) });
    const writtenFolders = readdirSync(tempDir, { recursive: true, withFileTypes: true })
      .filter(({ name }) => /^up\d?\.ts$/.test(name))
      .map(({ parentPath }) => relative(tempDir, parentPath).split(sep).slice(1, 3).join('/'));
    expect(writtenFolders).toEqual(names.map(() => 'unpacked-0/a'));
  });

  test('and what is not graded is listed', async () => {
    const files = { 'a.zip': zipOf({ 'server.ts': '', 'report.pdf': 'x' }), 'lock.ts': '' };
    expect(await submit(files)).toMatchObject({
      skippedFiles: ['report.pdf'],
      notes: expect.stringContaining('Only what is in a.zip was graded, not lock.ts.'),
    });
  });

  test('unless the lab lies beside it', async () => {
    expect(await submit({ 'server.ts': '', 'final.zip': '' })).toMatchObject({
      notes: expect.stringContaining('The files beside final.zip were graded, not what is in it.'),
    });
  });

  test('and damage never changes the code', async () => {
    const zip = zipOf({ 'server.ts': 'export const mine = 1;' }, { level: 0, mtime: '2026-01-01' });
    const property = fc.property(
      fc.nat(zip.length - 1),
      fc.integer({ min: 1, max: 255 }),
      async (offset, bits) => {
        const result = await submit({
          'a.zip': zip.map((byte, i) => (i === offset ? byte ^ bits : byte)),
        });
        if (result.reason === undefined)
          expect(result).toMatchObject({ entry: 'export const mine = 1;' });
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 30 });
  });
});

describe('0 points, with the reason', () => {
  const singleFileZip = () => zipOf({ 'server.ts': 'mine' });
  const SIZE_OFFSET = 24;
  test.each<[Files, string]>([
    [
      {},
      'the submission has no server.ts: it is empty. Hand in the files of work/kv-server: client.ts, lease.ts, lock.ts, server.ts, storage.ts.',
    ],
    [{ 'a.zip': zipOf({}) }, 'the submission has no server.ts: it is empty.'],
    [{ 'essay.pdf': '' }, 'the submission has no server.ts: it has essay.pdf.'],
    [{ 'Server.ts': '' }, 'it has Server.ts. Rename it to server.ts, and hand in again.'],
    [{ 'server.ts': '', 'Lock.ts': '' }, 'the submission has no lock.ts: it has Lock.ts'],
    [{ 'a.zip': zipOf({ 'server.ts.txt': '' }) }, 'it has a/server.ts.txt. Rename it'],
    [
      { 'work/raft/raft.ts': '', 'package.json': '{"faultlab":""}' },
      'kv-server is not begun yet. Begin with "npx lab start kv-server"',
    ],
    [{ 'work/kv-raft/server.ts': '' }, 'the submission has no kv-server: work/kv-raft is kv-raft.'],
    [
      { 'a.zip': singleFileZip(), 'b.zip': singleFileZip() },
      'holds kv-server more than once: in a, b.',
    ],
    [{ 'a.rar': '' }, 'a.rar is not a zip file.'],
    [{ 'a.zip': singleFileZip().subarray(0, 50) }, 'a.zip is damaged, or is no zip file.'],
    [
      { 'a.zip': patchHeader(singleFileZip(), (header) => header.writeUInt16LE(1, 8)) },
      'a.zip is protected by a password.',
    ],
    [
      { 'a.zip': patchHeader(singleFileZip(), (header) => header.writeUInt32LE(2, SIZE_OFFSET)) },
      'a.zip is damaged',
    ],
    [
      {
        'a.zip': patchHeader(singleFileZip(), (header) =>
          header.writeUInt32LE(2 ** 31, SIZE_OFFSET),
        ),
      },
      'more than the 1048576 bytes that a file may have',
    ],
    [
      {
        'a.zip': patchHeader(zipOf({ 'b.zip': 'x' }), (header) =>
          header.writeUInt32LE(2 ** 31, SIZE_OFFSET),
        ),
      },
      'a.zip unpacks to more than 256 MiB.',
    ],
    [
      { 'a.zip': zipOf({ 'b.zip': zipOf({ 'c.zip': singleFileZip() }) }) },
      'c.zip lies in too many other zip files.',
    ],
    [
      { 'a.zip': zipOf({ 'server.ts': '../bob/server.ts' }, { os: 3, attrs: 0o120777 << 16 }) },
      'the submission holds a link',
    ],
    [{ 'a.zip': zipOf({ 'server.ts': 'a', '../server.ts': 'b' }) }, 'a.zip holds server.ts twice.'],
  ])('case %#', async (files, reason) => expect((await submit(files)).reason).toContain(reason));
});

describe('a second copy', () => {
  test.each([
    'server (1).ts',
    'server(2).ts',
    'server+%281%29.ts',
    'server (1) (1).ts',
    'server (1)-2.ts',
    'server-1.ts',
    'server_1.ts',
    'server 2.ts',
    'server copy.ts',
    'server copy 2.ts',
    'server - Copy (2).ts',
    'server (another copy).ts',
    'Copy of server.ts',
  ])('named %s is graded as the file', async (name) => {
    expect(await submit({ 'a.zip': zipOf({ [name]: 'mine' }), 'essay.pdf': '' })).toMatchObject({
      entry: 'mine',
      notes: expect.stringContaining(`${name} was graded as server.ts.`),
    });
  });

  test('with the highest number counts', async () => {
    const files = { 'server (2).ts': 'old', 'server (10).ts': 'mine' };
    expect(await submit(files)).toMatchObject({ entry: 'mine', skippedFiles: ['server (2).ts'] });
  });

  test('displaces no file with the right name, in any folder', async () => {
    const files = { 'a/server.ts': 'mine', 'a/server (1).ts': 'other', 'b/server (1).ts': 'other' };
    expect(await submit(files)).toMatchObject({ entry: 'mine' });
  });

  test('of a helper gets its name back, unless its name could be meant', async () => {
    expect(await submit({ 'server.ts': '', 'log (1).ts': '', 'phase-2.ts': '' })).toMatchObject({
      notes: expect.stringMatching(/^log \(1\).ts was graded as log.ts. Not handed in/),
    });
  });
});

test('an unused link in a zip file is skipped', async () => {
  const link = [Buffer.from('../bob/log.ts'), { os: 3, attrs: 0o120777 << 16 }] as const;
  const zip = zipSync({ 'server.ts': Buffer.from('mine'), 'log.ts': [...link] });
  expect(await submit({ 'a.zip': zip })).toMatchObject({ entry: 'mine', skippedFiles: ['log.ts'] });
});

describe('missing files', () => {
  test('come from the skeleton, and a misnamed one is pointed out', async () => {
    expect(await submit({ 'server.ts': 'mine', 'client.ts': '', 'my_lock.ts': '' })).toMatchObject({
      entry: 'mine',
      notes:
        'Not handed in, and taken from the skeleton of kv-server: lease.ts, lock.ts, storage.ts. If my_lock.ts is your lock.ts, rename it.',
    });
  });
  test.each(['client.ts', 'final/client.ts', 'work/kv-server/client.ts'])(
    'may include the entry file, beside %s',
    async (name) => {
      expect(await submit({ [name]: '' })).toMatchObject({
        notes: expect.stringContaining('server.ts, storage.ts.'),
      });
    },
  );
});

test.each<[string, Files]>([
  [
    'in a zip file each',
    { 'kv-raft.zip': zipOf({ 'kv-raft/server.ts': '' }), 'raft.zip': zipOf({ 'raft.ts': '' }) },
  ],
  [
    'in second copies of zip files',
    { 'kv-raft (1).zip': zipOf({ 'server.ts': '' }), 'raft (1).zip': zipOf({ 'raft.ts': '' }) },
  ],
  ['as loose files', { 'server.ts': '', 'raft.ts': '' }],
])('a lab finds the one that it builds on, %s', async (_, files) => {
  expect(await submit(files, kvRaft)).toMatchObject({ uses: ['raft'] });
});
