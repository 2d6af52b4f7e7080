import iconv from 'iconv-lite';
import { describe, expect, test } from 'vitest';
import { detectUnicode, guessCodePage } from './encoding.ts';

describe.each(['utf-8', 'utf-16le', 'utf-16be'])('%s is detected', (encoding) => {
  test.each([
    ['with a byte-order mark', '\ufeff学生'],
    ['in mostly ASCII text', '学生,name\nada,Müller'],
    ['in another script, after an ASCII character', '#分布式系统的实验课程'],
  ])('%s', (_, text) => {
    expect(detectUnicode(iconv.encode(text, encoding))).toBe(encoding);
  });
});

test('an empty file is UTF-8', () => {
  expect(detectUnicode(new Uint8Array())).toBe('utf-8');
});

test.each(['windows-1252', 'macintosh'])('%s is not Unicode, and is guessed', (codePage) => {
  const bytes = iconv.encode('Müller, Renée', codePage);
  expect([detectUnicode(bytes), guessCodePage(bytes)]).toEqual([undefined, codePage]);
});
