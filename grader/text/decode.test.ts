import { Readable } from 'node:stream';
import iconv from 'iconv-lite';
import { describe, expect, test } from 'vitest';
import { decode, decodeStream, encodingOf } from './decode.ts';

const specificationWith = (comment: string) => `---- MODULE A ----\n\\* ${comment}\n====\n`;
const WESTERN_NAMES = ['Müller', 'José García', 'Søren', 'François', 'Zoë', 'O’Brien', 'Weiß'];
const UNICODE_TEXTS = [
  ...['x ∧ y', 'x ≤ y', '□', '😀', 'Дима'].map(specificationWith),
  '学生,name\nada,Müller',
  '#分布式系统的实验课程',
  '{"a": "ä"}\n',
  '{}',
];

test.each([
  ...UNICODE_TEXTS,
  ...WESTERN_NAMES,
  '',
  'é',
  'x +AGE- y',
  'MZ,é\n',
  '# coding: latin-1\né',
  '{"name": "é"}\0\0\0\0',
])('valid UTF-8 is read as that, with or without a mark: %j', (text) => {
  expect([text, `\ufeff${text}`].map((each) => decode(Buffer.from(each)))).toEqual([text, text]);
});

describe.each(['utf-16le', 'utf-16be'])('%s', (encoding) => {
  test.each([...UNICODE_TEXTS, '学生', ''])('with a mark: %j', (text) => {
    expect(decode(iconv.encode(`\ufeff${text}`, encoding))).toBe(text);
  });

  test.each(UNICODE_TEXTS)('without a mark: %j', (text) => {
    expect(decode(iconv.encode(text, encoding))).toBe(text);
  });
});

test.each(WESTERN_NAMES)('a short roster in Windows-1252: %s', (name) => {
  for (const text of [`student,name\r\nada,${name}\r\n`, `student;name\nada;${name}`])
    expect(decode(iconv.encode(text, 'windows-1252'))).toBe(text);
});

test('Mac Roman is told from Windows-1252', () => {
  const encodings = ['windows-1252', 'macintosh'].map((codePage) =>
    encodingOf(iconv.encode('Müller, Renée', codePage)),
  );
  expect(encodings).toEqual(['Windows-1252', 'Mac Roman']);
});

test('an accent at the end of a long file is read', () => {
  const text = `${'ada,Lovelace\n'.repeat(30_000)}bob,Müller\n`;
  expect(decode(iconv.encode(text, 'windows-1252')).slice(-11)).toBe('bob,Müller\n');
});

describe('a stream', () => {
  const ASCII_TEXT = '{:value "tea"}\n'.repeat(600);
  const LATIN_TEXT = '{:value "café €"}\n'.repeat(300);
  const TEXT = `${LATIN_TEXT}{:value "😀😀 漢"}é`;
  const EMOJI_TEXT = '{:value "😀😀😀"}\n'.repeat(300);

  test.each([
    ['UTF-8', Buffer.from(TEXT), TEXT],
    ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`), TEXT],
    ['UTF-16', iconv.encode(`\ufeff${TEXT}`, 'utf-16le'), TEXT],
    ['big-endian UTF-16', iconv.encode(`\ufeff${TEXT}`, 'utf-16be'), TEXT],
    ['UTF-16 of a few bytes', iconv.encode('\ufeff[]', 'utf-16le'), '[]'],
    ['UTF-16 without a mark', iconv.encode(TEXT, 'utf-16le'), TEXT],
    ['UTF-16 with many surrogates', iconv.encode(EMOJI_TEXT, 'utf-16be'), EMOJI_TEXT],
    ['Windows-1252', iconv.encode(LATIN_TEXT, 'windows-1252'), LATIN_TEXT],
    [
      'Windows-1252 that begins as ASCII',
      iconv.encode(ASCII_TEXT + LATIN_TEXT, 'windows-1252'),
      ASCII_TEXT + LATIN_TEXT,
    ],
    [
      'UTF-8 with a stray byte',
      Buffer.concat([Buffer.from(LATIN_TEXT), Buffer.of(0xe9), Buffer.from(TEXT)]),
      `${LATIN_TEXT}é${TEXT}`,
    ],
    ['bytes that Windows-1252 lacks', Buffer.from('a\x81 b\x8d', 'latin1'), 'a\x81 b\x8d'],
    ['nothing', Buffer.of(), ''],
  ])('of %s is decoded wherever its chunks end', async (_, bytes, text) => {
    for (const chunkBytes of [5, 7, 4097, 4099, 4102, 4106, 4110, 1e6]) {
      const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
        bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes),
      );
      const pieces = await Readable.from(decodeStream(Readable.from(chunks))).toArray();
      expect(pieces.join('')).toBe(text);
    }
  });
});
