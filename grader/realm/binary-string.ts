/**
 * Converts between strings and UTF-8 "binary strings" (one character per byte), as the disk stores
 * them.
 */

/** V8 has many string representations, so looking this method up costs more than calling it. */
export const { charCodeAt } = String.prototype;

/** ASCII is its own encoding. Copying it by character would allocate a string for each one. */
const NON_ASCII_RUNS = /[\u0080-\uffff]+/g;
const NON_ASCII = new RegExp(NON_ASCII_RUNS.source);
/** How many bytes `String.fromCharCode` gets at a time. Its arguments go on the stack. */
const CHUNK_BYTES = 1024;

/** Encodes UTF-8. A lone surrogate becomes U+FFFD. */
export const toBinary = (text: string): string => replaceNonAscii(text, encodeRun);

/** Decodes UTF-8. Invalid sequences, such as those left by a torn write, become U+FFFD. */
export const fromBinary = (binary: string): string => replaceNonAscii(binary, decodeRun);

/** Where `RegExp.prototype` is frozen, `replace` takes V8's slow path even if nothing matches. */
const replaceNonAscii = (text: string, replaceRun: (run: string) => string) =>
  NON_ASCII.exec(text) === null ? text : text.replace(NON_ASCII_RUNS, replaceRun);

function encodeRun(text: string): string {
  let result = '';
  for (const character of text) {
    let code = character.codePointAt(0) as number;
    if (code >= 0xd800 && code <= 0xdfff) code = 0xfffd;
    if (code < 0x800) result += String.fromCharCode(0xc0 | (code >> 6), 0x80 | (code & 63));
    else if (code < 0x10000) {
      result += String.fromCharCode(
        0xe0 | (code >> 12),
        0x80 | ((code >> 6) & 63),
        0x80 | (code & 63),
      );
    } else {
      result += String.fromCharCode(
        0xf0 | (code >> 18),
        0x80 | ((code >> 12) & 63),
        0x80 | ((code >> 6) & 63),
        0x80 | (code & 63),
      );
    }
  }
  return result;
}

function decodeRun(binary: string): string {
  let result = '';
  let i = 0;
  while (i < binary.length) {
    const first = binary.charCodeAt(i++);
    const continuationBytes = first >= 0xf0 ? 3 : first >= 0xe0 ? 2 : first >= 0xc2 ? 1 : 0;
    let code = continuationBytes === 0 ? -1 : first & (0x3f >> continuationBytes);
    for (let k = 0; k < continuationBytes; k++) {
      const next = binary.charCodeAt(i);
      if (!(next >= 0x80 && next < 0xc0)) {
        code = -1;
        break;
      }
      code = (code << 6) | (next & 63);
      i++;
    }
    result += code < 0 || code > 0x10ffff ? '\ufffd' : String.fromCodePoint(code);
  }
  return result;
}

export function bytesToBinary(bytes: Uint8Array): string {
  let result = '';
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES)
    result += Reflect.apply(
      String.fromCharCode,
      undefined,
      bytes.subarray(start, start + CHUNK_BYTES),
    );
  return result;
}

export function binaryToBytes(binary: string): Uint8Array {
  const { length } = binary;
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = charCodeAt.call(binary, i);
  return bytes;
}
