/**
 * The layout of records in a file: length, checksum of the length, checksum of the payload,
 * payload. The length has its own checksum so that a rotted length is never mistaken for a torn
 * tail.
 */
import { crc32 } from '../../crc32.ts';

/** Each header field is a 32-bit number in hexadecimal. */
const FIELD_BYTES = 8;
const HEADER_BYTES = 3 * FIELD_BYTES;

/** The file does not contain what was written to it. Continuing would mean guessing. */
export class CorruptLog extends Error {
  override readonly name = 'CorruptLog';
}

/** One record as it is appended to the file. ASCII only, so that a character is a byte. */
export function encode(record: unknown): string {
  const payload = toAsciiJson(record);
  const length = payload.length.toString(16).padStart(FIELD_BYTES, '0');
  return length + crc32(length) + crc32(payload) + payload;
}

/** The size of `encode(record)`. */
export function encodedBytes(record: unknown): number {
  return HEADER_BYTES + toAsciiJson(record).length;
}

/**
 * The records of a file, and how many bytes they take. The rest is a torn tail.
 * @throws {CorruptLog}
 */
export function decode(bytes: Uint8Array): { records: unknown[]; wholeBytes: number } {
  const text = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
  const records: unknown[] = [];
  let offset = 0;
  const field = (n: number) => text.slice(offset + n * FIELD_BYTES, offset + (n + 1) * FIELD_BYTES);

  while (offset + HEADER_BYTES <= text.length) {
    const [length, lengthCrc, payloadCrc] = [field(0), field(1), field(2)];
    if (crc32(length) !== lengthCrc) throw new CorruptLog(`bad record length at byte ${offset}`);
    const end = offset + HEADER_BYTES + Number.parseInt(length, 16);
    if (end > text.length) break;
    const payload = text.slice(offset + HEADER_BYTES, end);
    if (crc32(payload) !== payloadCrc) throw new CorruptLog(`bad record at byte ${offset}`);
    records.push(JSON.parse(payload));
    offset = end;
  }
  return { records, wholeBytes: offset };
}

function toAsciiJson(value: unknown): string {
  return JSON.stringify(value).replace(/[\u0080-\uffff]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
