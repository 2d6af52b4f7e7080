/** Decodes the bytes of a history as they are read, in any common encoding. */
import { isUtf8 } from 'node:buffer';
import iconv from 'iconv-lite';
import { HistoryError } from '../../grader/checkers/formats/parser.ts';
import { detectUtf16 } from '../../grader/text/encoding.ts';

/** The length of the prefix used to detect the encoding and binary files. */
const SAMPLE_BYTES = 4096;

/** @throws {HistoryError} if the bytes are not text */
export async function* decodeHistory(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let decoder: Decoder | undefined;
  let sample = Buffer.alloc(0);
  const decodeSample = () => {
    const utf16 = detectUtf16(sample);
    decoder = utf16 === undefined ? createFallbackDecoder() : iconv.getDecoder(utf16);
    const text = decoder.write(sample).replace(/^\ufeff/, '');
    if (!text.slice(0, SAMPLE_BYTES).includes('\0')) return text;
    const isZip = sample.toString('latin1', 0, 4) === 'PK\u0003\u0004';
    throw new HistoryError(
      1,
      isZip ? 'it is a zip archive: unpack it first' : 'it is not a text file',
    );
  };
  for await (const chunk of chunks) {
    if (decoder !== undefined) yield decoder.write(chunk);
    else {
      sample = Buffer.concat([sample, chunk]);
      if (sample.length >= SAMPLE_BYTES) yield decodeSample();
    }
  }
  if (decoder === undefined) yield decodeSample();
  yield decoder?.end() ?? '';
}

interface Decoder {
  write(bytes: Buffer): string;
  end(): string | undefined;
}

/** byte → its character in Windows-1252. Unassigned bytes stay distinct. */
const CODE_PAGE = Array.from({ length: 256 }, (_, byte) =>
  iconv.decode(Buffer.of(byte), 'windows-1252').replace('\ufffd', String.fromCharCode(byte)),
);

/** Matches a UTF-8 sequence, or any other non-ASCII byte, in text decoded as Latin-1. */
const NON_ASCII_SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

/**
 * Decodes UTF-8, falling back to Windows-1252 for invalid bytes. The choice of code page is
 * irrelevant, because checkers only compare strings, but equal bytes must decode equally throughout
 * the file.
 */
function decode(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes.toString('latin1').replace(NON_ASCII_SEQUENCE, (match) => {
    const sequence = Buffer.from(match, 'latin1');
    return isUtf8(sequence)
      ? sequence.toString()
      : Array.from(sequence, (byte) => CODE_PAGE[byte]).join('');
  });
}

function createFallbackDecoder(): Decoder {
  let pendingBytes: Buffer = Buffer.alloc(0);
  return {
    write(chunk) {
      const bytes = pendingBytes.length === 0 ? chunk : Buffer.concat([pendingBytes, chunk]);
      // The last character may lack up to three of its bytes.
      const tail = bytes.subarray(-3);
      const leadByteIndex = tail.findLastIndex((byte) => byte >= 0xc0);
      pendingBytes = tail.subarray(leadByteIndex === -1 ? tail.length : leadByteIndex);
      return decode(bytes.subarray(0, bytes.length - pendingBytes.length));
    },
    end: () => decode(pendingBytes),
  };
}
