/**
 * Reads zip files by random access, so that a large download is never in memory as a whole. Names
 * are made relative and portable here, and contents are checked against their size and checksum:
 * a damaged file must not be graded as if a student had written it.
 */
import { isUtf8 } from 'node:buffer';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import type { Entry, ZipFile } from 'yauzl';

export interface ZipEntry {
  /** A relative path with `/`, and without `.` or `..`. */
  readonly path: string;
  readonly type: 'file' | 'folder' | 'link';
  /** The declared unpacked size. Reading fails if the actual size differs. */
  readonly bytes: number;
  readonly header: Entry;
}

/** A zip file that cannot be used. The message is worded to follow the name of the file. */
export class ZipError extends Error {
  override readonly name = 'ZipError';
  readonly file: string;

  constructor(file: string, message: string) {
    super(message);
    this.file = file;
  }
}

export const isZip = (name: string) => /\.zip$/i.test(name);
export const isArchive = (name: string) => /\.(zip|t?gz|tar|bz2|xz|zst|7z|rar)$/i.test(name);

const FILE_TYPE_MASK = 0o170000;
const SYMLINK_TYPE = 0o120000;

/** @throws {ZipError} */
export function listZip(file: string, entriesMax: number): Promise<readonly ZipEntry[]> {
  return withZip(file, async (zip) => {
    if (zip.entryCount > entriesMax) {
      throw new ZipError(file, `has ${zip.entryCount} entries; it may have ${entriesMax}`);
    }
    const { getFileNameLowLevel } = await import('yauzl');
    const entries: ZipEntry[] = [];
    for await (const header of zip.eachEntry()) {
      const { fileNameRaw, generalPurposeBitFlag, extraFields } = header;
      // macOS and Canvas write UTF-8 without the flag that announces it.
      const name = isUtf8(fileNameRaw)
        ? fileNameRaw.toString()
        : getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, false);
      const isLink = ((header.externalFileAttributes >>> 16) & FILE_TYPE_MASK) === SYMLINK_TYPE;
      const type = isLink ? 'link' : /[/\\]$/.test(name) ? 'folder' : 'file';
      const path = relativePathOf(name);
      if (path !== '') entries.push({ path, type, bytes: header.uncompressedSize, header });
    }
    return entries;
  });
}

/** Drops segments that allow path traversal, as `unzip` does. PowerShell separates with `\`. */
const relativePathOf = (name: string) =>
  name
    .split(/[/\\]/)
    .filter((segment) => !/^[. ]*$/.test(segment))
    .map((segment) => segment.replace(/[\p{Cc}<>:"|?*]/gu, '_'))
    .join('/');

/** Calls `callback` with a function that reads entries of `listZip(file)`. @throws {ZipError} */
export function readZip<T>(
  file: string,
  callback: (read: (entry: ZipEntry) => Promise<Buffer>) => Promise<T>,
): Promise<T> {
  return withZip(file, (zip) =>
    callback(async ({ path, header }) => {
      if (header.isEncrypted()) throw new ZipError(file, 'is protected by a password');
      if (!header.canDecodeFileData()) {
        throw new ZipError(file, 'is compressed with another method than Deflate');
      }
      const contents = await buffer(await zip.openReadStreamPromise(header));
      if (crc32(contents) === header.crc32) return contents;
      throw new ZipError(file, `is damaged: ${path} does not match its checksum`);
    }),
  );
}

async function withZip<T>(file: string, callback: (zip: ZipFile) => Promise<T>): Promise<T> {
  const { openPromise } = await import('yauzl');
  let zip: ZipFile | undefined;
  try {
    zip = await openPromise(file, { autoClose: false, decodeStrings: false });
    return await callback(zip);
  } catch (error) {
    // A failed system call, such as on a full disk, is not the fault of the file.
    if (error instanceof ZipError || (error instanceof Error && 'syscall' in error)) throw error;
    throw new ZipError(file, 'is damaged, or is no zip file');
  } finally {
    zip?.close();
  }
}
