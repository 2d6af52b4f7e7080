/** Detects how a text file is encoded. Pure, so that every reader of files can use it. */
import { isUtf8 } from 'node:buffer';

export type Utf16 = 'utf-16le' | 'utf-16be';

/** This many bytes at the start of a file are enough to recognise UTF-16. */
const SAMPLE_BYTES = 4096;

/** The byte order if the bytes are UTF-16, with or without a byte-order mark. */
export function detectUtf16(bytes: Uint8Array): Utf16 | undefined {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';

  // An ASCII character has one zero byte in UTF-16, and most files are mostly ASCII.
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  const zeroCounts: [even: number, odd: number] = [0, 0];
  for (const [i, byte] of sample.entries()) if (byte === 0) zeroCounts[i % 2]!++;
  const [even, odd] = zeroCounts;
  if (Math.max(even, odd) > sample.length / 4) return odd > even ? 'utf-16le' : 'utf-16be';

  // A file in another script usually still begins with an ASCII character.
  if (second === undefined || (first === 0) === (second === 0)) return undefined;
  return second === 0 ? 'utf-16le' : 'utf-16be';
}

/** The Unicode encoding of the bytes; undefined if they are in a legacy code page. */
export function detectUnicode(bytes: Uint8Array): Utf16 | 'utf-8' | undefined {
  return detectUtf16(bytes) ?? (isUtf8(bytes) ? 'utf-8' : undefined);
}

/**
 * The likelier of two Western code pages. Accented letters are below 0xA0 in Mac Roman and from
 * 0xC0 on in Windows-1252, which has quotation marks and dashes at 0x91 to 0x97.
 */
export function guessCodePage(bytes: Uint8Array): 'macintosh' | 'windows-1252' {
  let [macScore, windowsScore] = [0, 0];
  for (const byte of bytes) {
    if (byte >= 0xc0) windowsScore++;
    else if (byte >= 0x80 && byte < 0xa0 && (byte < 0x91 || byte > 0x97)) macScore++;
  }
  return macScore > windowsScore ? 'macintosh' : 'windows-1252';
}
