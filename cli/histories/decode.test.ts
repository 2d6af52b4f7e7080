import { Readable } from 'node:stream';
import iconv from 'iconv-lite';
import { expect, test } from 'vitest';
import { decodeHistory } from './decode.ts';

async function decode(bytes: Buffer, chunkBytes: number): Promise<string> {
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
    bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes),
  );
  let text = '';
  for await (const chunk of decodeHistory(Readable.from(chunks))) text += chunk;
  return text;
}

const LATIN_TEXT = '{:value "café €"}\n'.repeat(300);
const TEXT = `${LATIN_TEXT}{:value "😀😀 漢"}é`;

test.each([
  ['UTF-8', Buffer.from(TEXT), TEXT],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${TEXT}`), TEXT],
  ['UTF-16', iconv.encode(TEXT, 'utf-16le', { addBOM: true }), TEXT],
  ['big-endian UTF-16', iconv.encode(TEXT, 'utf-16be', { addBOM: true }), TEXT],
  ['UTF-16 without a byte-order mark', iconv.encode(TEXT, 'utf-16le', { addBOM: false }), TEXT],
  ['Windows-1252', iconv.encode(LATIN_TEXT, 'windows-1252'), LATIN_TEXT],
  [
    'UTF-8 with a stray byte',
    Buffer.concat([Buffer.from(TEXT), Buffer.of(0xe9), Buffer.from(TEXT)]),
    `${TEXT}é${TEXT}`,
  ],
  ['a byte that Windows-1252 lacks', Buffer.from('a\x81 b\x8d', 'latin1'), 'a\x81 b\x8d'],
])('%s is decoded wherever its chunks end', async (_, bytes, text) => {
  for (const chunkBytes of [5, 7, 1e6]) expect(await decode(bytes, chunkBytes)).toBe(text);
});

test('binary files are rejected', async () => {
  await expect(decode(Buffer.from('PK\u0003\u0004\0\0\0\u0001'), 9)).rejects.toThrow('zip archive');
  await expect(decode(Buffer.from([1, 2, 3, 0, 9, 9, 9, 9]), 9)).rejects.toThrow('not a text file');
});
