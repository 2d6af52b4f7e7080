/** Decodes the bytes of a history file, which may be gzipped and in any common encoding. */
import { constants } from 'node:buffer';
import { gunzipSync } from 'node:zlib';
import iconv from 'iconv-lite';
import { detectUnicode } from '../../text/encoding.ts';
import { HistoryError } from './events.ts';

/** A binary file has a NUL character among this many at its start. */
const SAMPLE_LENGTH = 4096;

/** @throws {HistoryError} if the bytes are not text */
export function decodeHistory(bytes: Buffer): string {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) return decodeHistory(unpack(bytes));
  if (bytes.length > constants.MAX_STRING_LENGTH) throw tooLarge(bytes.length);
  // Any code page will do: verdicts only compare strings. iconv-lite strips a byte-order mark.
  const text = iconv.decode(bytes, detectUnicode(bytes) ?? 'windows-1252');
  if (!text.slice(0, SAMPLE_LENGTH).includes('\0')) return text;
  const isZip = bytes.toString('latin1', 0, 4) === 'PK\u0003\u0004';
  const what = isZip ? 'it is a zip archive: unpack it first' : 'it is not a text file';
  throw new HistoryError(1, what);
}

function unpack(bytes: Buffer): Buffer {
  try {
    return gunzipSync(bytes);
  } catch (error) {
    throw new HistoryError(
      1,
      `it is packed with gzip, but cannot be unpacked: ${(error as Error).message}`,
    );
  }
}

function tooLarge(length: number): HistoryError {
  const megabytes = (count: number) => `${Math.floor(count / 1e6)} MB`;
  const most = megabytes(constants.MAX_STRING_LENGTH);
  return new HistoryError(
    1,
    `it has ${megabytes(length)}, and at most ${most} can be read at once: split it by key, or cut it off`,
  );
}
