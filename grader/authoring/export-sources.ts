/**
 * Reads the files that go into a copy of the course. The output is platform-independent: paths use
 * `/` and line endings are LF, regardless of the checkout or the author's editor.
 */
import { type Dirent, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../os/root.ts';

/** File contents by relative path, `/`-separated on every platform. */
export type Files = ReadonlyMap<string, Buffer>;

/** `setup.ts` is exempt, because `vitest.config.ts` loads it for a lab's editor tests. */
const GRADER_TEST_PATTERN =
  /\.test\.ts$|\/(__snapshots__|testdata)\/|^grader\/(tla\/)?testing\/(?!setup\.ts$)/;
const EDITOR_TEST_PATTERN = /^(labs|outages)\/(?!kit\/)[^/]+\/[^/]+\.test\.ts$/;

/** The file `name` in `baseFolder`, or all files below it, without the grader's tests. */
export function readSources(name: string, baseFolder = ROOT): Files {
  const names = listFilesRecursively(baseFolder, name).filter(
    (file) => EDITOR_TEST_PATTERN.test(file) || !GRADER_TEST_PATTERN.test(file),
  );
  return new Map(
    names.map((file) => [file, normalizeLineEndings(readFileSync(join(baseFolder, file)))]),
  );
}

/** A file of `docs/templates/`. */
export const readTemplate = (name: string): string =>
  normalizeLineEndings(readFileSync(join(ROOT, 'docs', 'templates', name))).toString();

/** Replaces CRLF by LF. As in Git, contents with a zero byte are binary, and stay as they are. */
export function normalizeLineEndings(contents: Buffer): Buffer {
  if (contents.includes(0) || !contents.includes('\r\n')) return contents;
  return Buffer.from(contents.toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
}

function listFilesRecursively(baseFolder: string, name: string): string[] {
  let entries: Dirent[];
  try {
    entries = readdirSync(join(baseFolder, name), { withFileTypes: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOTDIR') return [name];
    if (code === 'ENOENT') return [];
    throw error;
  }
  return entries
    .map((entry) => entry.name)
    .filter((entry) => !entry.startsWith('.') && entry !== 'node_modules')
    .sort()
    .flatMap((entry) => listFilesRecursively(baseFolder, `${name}/${entry}`));
}
