import { expect, test } from 'vitest';
import { createDecoder, decode } from './decode.ts';

const POLISH = Buffer.from('Wa\xb3\xeasa', 'latin1');
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  [undefined, Buffer.from('Wałęsa'), 'Wałęsa'],
  [undefined, Buffer.from('\ufeffWałęsa'), 'Wałęsa'],
  ['windows-1250', POLISH, 'Wałęsa'],
  ['Windows-1252', Buffer.from('\x80 O\x92Brien', 'latin1'), '€ O’Brien'],
  ['macintosh', Buffer.from('Jos\x8e', 'latin1'), 'José'],
  ['utf-16le', utf16('\ufeffWałęsa 🙂'), 'Wałęsa 🙂'],
  ['utf-16be', utf16('Wałęsa').swap16(), 'Wałęsa'],
])('reads %s, whole and byte by byte', (encoding, bytes, text) => {
  expect(decode(bytes, encoding)).toBe(text);
  const decodePiece = createDecoder(encoding);
  const pieces = [...bytes].map((byte, i) => decodePiece(Buffer.of(byte), i === bytes.length - 1));
  expect(pieces.join('')).toBe(text);
});

test.each([
  [undefined, POLISH, 'it is not text in UTF-8'],
  [undefined, utf16('\ufeffada'), 'it is not text in UTF-8'],
  [undefined, utf16('ada'), 'it is not text in UTF-8'],
  [undefined, Buffer.from('ł').subarray(0, 1), 'it is not text in UTF-8'],
  ['windows-1252', utf16('ada'), 'it is not text in windows-1252'],
  ['windows-1250', Buffer.from('\ufeffWałęsa'), 'it is marked as UTF-8'],
  ['polish', POLISH, 'there is no encoding "polish"'],
])('refuses what does not fit %s: %#', (encoding, bytes, problem) => {
  expect(() => decode(bytes, encoding)).toThrow(problem);
});
