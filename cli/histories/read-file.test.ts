import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { gunzipIfNeeded } from './read-file.ts';

test('unpacks a gzip stream whose first byte arrives alone', async () => {
  const compressed = gzipSync('a history');
  async function* chunks(): AsyncGenerator<Buffer> {
    yield compressed.subarray(0, 1);
    yield compressed.subarray(1);
  }
  expect(await text(gunzipIfNeeded(chunks()))).toBe('a history');
});

test('unpacks a gzip stream whose chunks share one buffer', async () => {
  async function* chunks(): AsyncGenerator<Buffer> {
    const buffer = Buffer.alloc(1);
    for (const byte of gzipSync('a history')) yield buffer.fill(byte);
  }
  expect(await text(gunzipIfNeeded(chunks()))).toBe('a history');
});
