/**
 * Your format for records in a file: each has its length and a checksum, so that a reader can tell
 * an incomplete record (a torn write) from a corrupt one (bit rot).
 *
 * A crash tears an append by leaving only its first part. It never leaves a whole record with a
 * hole.
 */

/** The file does not contain what was written to it. Continuing would mean guessing. */
export class CorruptLog extends Error {
  override readonly name = 'CorruptLog';
}

/** One record as it is appended to the file. ASCII only, so that a character is a byte. */
export function encode(record: unknown): string {
  // A worked example of plain ASCII: JSON with everything else escaped.
  const text = JSON.stringify(record).replace(/[\u0080-\uffff]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
  // TODO(A): add the length, and checksums (crc32.ts) of everything that a reader relies on.
  return text;
}

/** The records of a file, and how many bytes they take. The rest is a torn tail. */
export function decode(bytes: Uint8Array): { records: unknown[]; wholeBytes: number } {
  // TODO(A): which damage can a crash cause, and which must be corruption? @throws {CorruptLog}
  void bytes;
  return { records: [], wholeBytes: 0 };
}
