/**
 * Unpacks one student's zip files, within limits that apply to their total. Files are created only
 * below the target, and a link leads nowhere. A file that grading would not read becomes a
 * placeholder, so that it is still listed but costs neither time nor space.
 */

import {
  copyFileSync,
  mkdirSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { isIgnored } from '../bundler/file-names.ts';
import { hasSupportedExtension, isSource, LIMITS } from './collect.ts';
import { isZip, readZip, type ZipEntry, ZipError } from './zip.ts';

export const ZIP_LIMITS = {
  /** The entries of one zip file, including those that are skipped, such as `node_modules`. */
  entries: 100_000,
  files: 10_000,
  bytes: 256 * 1024 * 1024,
  /** How many zip files may lie inside one another. */
  depth: 2,
} as const;

/** The error codes for a path that already exists, or that the file system rejects. */
const NAME_ERRORS = /^(EEXIST|ENOTDIR|EISDIR|ENAMETOOLONG|ENOENT|EPERM)$/;

export class Unpacker {
  #fileCount = 0;
  #totalBytes = 0;

  /** @throws {ZipError} before anything is read, if the entries exceed a limit */
  async unpack(zip: string, entries: readonly ZipEntry[], destination: string): Promise<void> {
    const files = entries.filter(
      ({ path, type }) => type !== 'folder' && !path.split('/').some(isIgnored),
    );
    for (const file of files) this.#countAgainstLimits(zip, file);
    requireUnambiguous(zip, files);
    mkdirSync(destination, { recursive: true });
    await readZip(zip, async (read) => {
      for (const file of files) {
        const contents = file.type === 'file' && needsContents(file) ? await read(file) : undefined;
        try {
          createFile(join(destination, ...file.path.split('/')), file, contents);
        } catch (error) {
          if (!NAME_ERRORS.test(String((error as NodeJS.ErrnoException).code))) throw error;
          if (isSource(file.path)) throw new ZipError(zip, `has an unusable name: ${file.path}`);
        }
      }
    });
  }

  /** Copies a loose file of a download under the same rules. @throws {ZipError} */
  copy(source: string, destination: string): void {
    const file = { path: source, bytes: statSync(source).size, type: 'file' } as const;
    this.#countAgainstLimits(source, file);
    if (needsContents(file)) copyFileSync(source, destination);
    else createFile(destination, file);
  }

  #countAgainstLimits(zip: string, file: SizedFile): void {
    if (needsContents(file)) this.#totalBytes += file.bytes;
    if (++this.#fileCount > ZIP_LIMITS.files) {
      throw new ZipError(zip, `has more than ${ZIP_LIMITS.files} files`);
    }
    if (this.#totalBytes > ZIP_LIMITS.bytes) {
      throw new ZipError(zip, `unpacks to more than ${ZIP_LIMITS.bytes / 2 ** 20} MiB`);
    }
  }
}

type SizedFile = Pick<ZipEntry, 'path' | 'bytes' | 'type'>;

const needsContents = ({ path, bytes }: SizedFile) =>
  isZip(path) || (hasSupportedExtension(path) && bytes <= LIMITS.fileBytes);

/** Rejects sources whose contents would depend on the order of the entries, or on the system. */
function requireUnambiguous(zip: string, files: readonly ZipEntry[]): void {
  const seen = new Set<string>();
  for (const { path } of files.filter(({ path }) => isSource(path))) {
    if (seen.has(path.toLowerCase())) throw new ZipError(zip, `holds ${path} twice`);
    seen.add(path.toLowerCase());
  }
}

function createFile(target: string, { path, bytes, type }: SizedFile, contents?: Buffer): void {
  mkdirSync(dirname(target), { recursive: true });
  // No entry can create the target of this link, as names that begin with a dot are left out.
  if (type === 'link') symlinkSync('.nowhere', target);
  else writeFileSync(target, contents ?? '', { flag: 'wx' });
  // An oversized file stays oversized, so that `collectFiles` rejects it instead of accepting an
  // empty placeholder.
  if (type === 'file' && hasSupportedExtension(path) && bytes > LIMITS.fileBytes)
    truncateSync(target, LIMITS.fileBytes + 1);
}
