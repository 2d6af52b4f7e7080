/** Reads a history from a file or from standard input as a stream, gzipped or not. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import { HistoryError, type HistoryReader } from '../../grader/checkers/exports/formats.ts';
import { createDecoder, requireNoZeros } from '../../grader/text/decode.ts';
import { UsageError } from '../terminal/errors.ts';
import { STANDARD_INPUT } from './request.ts';

const CHUNK_BYTES = 1 << 16;
const RETRY_MS = 5;
/** A binary file has a zero among this many characters at its start. */
const SAMPLE_CHARS = 4096;

/** @throws {EncodingError | HistoryError | UsageError} */
export async function readInto(
  reader: HistoryReader,
  file: string,
  encoding: string | undefined,
  onProgress: (text: string) => void,
): Promise<void> {
  const decodePiece = createDecoder(encoding);
  let isFirst = true;
  for await (const chunk of gunzipIfNeeded(readChunks(file, onProgress))) {
    if (isFirst && chunk.toString('latin1', 0, 4) === 'PK\u0003\u0004')
      throw new HistoryError(1, 'it is a zip archive: unpack it first');
    const text = decodePiece(chunk, false);
    if (isFirst) requireNoZeros(text.slice(0, SAMPLE_CHARS), encoding);
    isFirst = false;
    reader.push(text);
  }
  reader.push(decodePiece(new Uint8Array(), true));
}

/** Each chunk is overwritten by the next. New buffers would make V8 collect garbage more often. */
async function* readChunks(
  file: string,
  onProgress: (text: string) => void,
): AsyncGenerator<Buffer> {
  const megabytes = (bytes: number) => Math.floor(bytes / 1e6);
  let descriptor = 0;
  try {
    if (file !== STANDARD_INPUT) descriptor = openSync(file, 'r');
    const totalMb = megabytes(fstatSync(descriptor).size);
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    let readBytes = 0;
    for (
      let chunk = await readChunk(descriptor, buffer);
      chunk.length > 0;
      chunk = await readChunk(descriptor, buffer)
    ) {
      const previousMb = megabytes(readBytes);
      readBytes += chunk.length;
      if (megabytes(readBytes) > previousMb)
        onProgress(`reading: ${megabytes(readBytes)}${totalMb > 0 ? ` of ${totalMb}` : ''} MB`);
      yield chunk;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const problem = code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`;
    const advice = 'give the file of a history';
    throw new UsageError({ problem: `${JSON.stringify(file)} ${problem}`, advice });
  } finally {
    if (descriptor !== 0) closeSync(descriptor);
  }
}

/** Node makes a piped standard input non-blocking, so an empty pipe gives EAGAIN and is retried. */
async function readChunk(descriptor: number, buffer: Buffer): Promise<Buffer> {
  for (;;) {
    try {
      return buffer.subarray(0, readSync(descriptor, buffer));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Windows reports the end of a pipe as an error.
      if (code === 'EOF') return buffer.subarray(0, 0);
      if (code !== 'EAGAIN') throw error;
      await sleep(RETRY_MS);
    }
  }
}

export async function* gunzipIfNeeded(chunks: AsyncGenerator<Buffer>): AsyncGenerator<Buffer> {
  const { value: first, done } = await chunks.next();
  if (done) return;
  async function* allChunks() {
    yield first;
    yield* chunks;
  }
  // A stream reads ahead, so it needs copies.
  async function* copies() {
    for await (const chunk of allChunks()) yield Buffer.from(chunk);
  }
  try {
    // A pipe may deliver the first byte alone. That suffices, as no text begins with 0x1f.
    const isGzip = first[0] === 0x1f && (first.length === 1 || first[1] === 0x8b);
    // The callback can ignore errors, because iterating the last stream throws them too.
    yield* isGzip ? pipeline(Readable.from(copies()), createGunzip(), () => {}) : allChunks();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const problem = `it is packed with gzip, but cannot be unpacked: ${(error as Error).message}`;
    throw new HistoryError(1, problem, 'give the whole file');
  } finally {
    await chunks.return(undefined);
  }
}
