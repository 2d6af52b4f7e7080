/** Memory that grows, for one thread or for several. */
import { Stop } from './finding.ts';

/** As far as a typed array reaches in Node 20. */
const BYTES_MAX = 2 ** 32;
const BYTES_AT_FIRST = 4096;

/** Node 20 has this part of ES2024. */
type Growable = SharedArrayBuffer & { grow(bytes: number): void };
type GrowableClass = new (bytes: number, options: { maxByteLength: number }) => Growable;

export type Region = ArrayBuffer | Growable;

export function region(isShared: boolean): Region {
  if (!isShared) return new ArrayBuffer(BYTES_AT_FIRST);
  const Shared = SharedArrayBuffer as unknown as GrowableClass;
  return new Shared(BYTES_AT_FIRST, { maxByteLength: BYTES_MAX });
}

/**
 * The same content with room for `bytes`, as a power of two. A shared region grows in place, so what other threads
 * see of it stays valid. Room that is not written to takes no memory.
 * @throws {Stop} when there is no such room
 */
export function grown(old: Region, bytes: number): Region {
  let size = old.byteLength;
  if (bytes <= size) return old;
  if (bytes >= BYTES_MAX) throw new Stop('memory');
  while (size < bytes) size *= 2;
  if ('grow' in old) {
    old.grow(size);
    return old;
  }
  const larger = new Uint8Array(size);
  larger.set(new Uint8Array(old));
  return larger.buffer;
}
