/**
 * Reads the files that go into a copy of the course. A copy is the same on every system: its names
 * have `/`, and its text has LF, whatever the checkout or an author's editor has.
 */
import { type Dirent, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../os/root.ts';

/** Contents by name. A name is relative, and has `/` on every system. */
export type Files = ReadonlyMap<string, Buffer>;

/** `vitest.config.ts` names `setup.ts`, so the tests of a lab in an editor need it. */
const TESTS_OF_THE_GRADER =
  /\.test\.ts$|\/(__snapshots__|testdata)\/|^grader\/(tla\/)?testing\/(?!setup\.ts$)/;
const EDITOR_TESTS = /^(labs|outages)\/(?!kit\/)[^/]+\/[^/]+\.test\.ts$/;

/** The file `name` of the folder `base`, or all files below it, without the grader's tests. */
export function readSources(name: string, base = ROOT): Files {
  const names = namesBelow(base, name).filter(
    (file) => EDITOR_TESTS.test(file) || !TESTS_OF_THE_GRADER.test(file),
  );
  return new Map(names.map((file) => [file, withLf(readFileSync(join(base, file)))]));
}

/** A file of `docs/templates/`. */
export const readTemplate = (name: string): string =>
  withLf(readFileSync(join(ROOT, 'docs', 'templates', name))).toString();

/** Replaces CRLF by LF. As in Git, contents with a zero byte are binary, and stay as they are. */
export function withLf(contents: Buffer): Buffer {
  if (contents.includes(0) || !contents.includes('\r\n')) return contents;
  return Buffer.from(contents.toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
}

function namesBelow(base: string, name: string): string[] {
  let entries: Dirent[];
  try {
    entries = readdirSync(join(base, name), { withFileTypes: true });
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
    .flatMap((entry) => namesBelow(base, `${name}/${entry}`));
}
