/** Trace hashes. The same submission and seed must always give the same hash. */
import type { EventKind, TraceEvent } from './event.ts';

/** The code of each kind of event in the hash. Changing one would change the hashes of all runs. */
export const EVENT_CODES = {
  boot: 1,
  restart: 2,
  crash: 3,
  pause: 4,
  resume: 5,
  fault: 6,
  send: 7,
  deliver: 8,
  drop: 9,
  timer: 10,
  disk: 11,
  emit: 12,
  log: 14,
  note: 15,
  work: 17,
} as const satisfies Partial<Record<EventKind, number>>;

/** An event that is hashed in every run. The other kinds are recorded only when a trace is kept. */
export type HashedEvent = TraceEvent & { readonly kind: keyof typeof EVENT_CODES };

/** The incremental hash of a run. */
export class RunHash {
  #low = 0x811c9dc5 | 0;
  #high = 0x01000193 | 0;

  /** Adds an event. `kind` is its code, and `detail` is any number derived from its content. */
  add(kind: number, atUs: number, node: number, detail: number): void {
    let h = Math.imul(this.#low ^ kind, 0x01000193);
    h = Math.imul(h ^ atUs, 0x01000193);
    h = Math.imul(h ^ (node + (detail << 4)), 0x01000193);
    this.#low = h ^ (h >>> 15);
    this.#high = (Math.imul(this.#high, 0x9e3779b1) + h + detail) | 0;
  }

  /** 16 hex digits. */
  get text(): string {
    const hex = (n: number) => (n >>> 0).toString(16).padStart(8, '0');
    return hex(this.#high) + hex(this.#low);
  }
}

/** The 32-bit FNV-1a hash of a string. */
export function hashOf(text: string): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  return h;
}

/** Combines the hashes of two consecutive runs. */
export function combineHashes(first: string, second: string): string {
  const combinedHash = new RunHash();
  for (const hash of [first, second]) {
    combinedHash.add(
      0,
      Number.parseInt(hash.slice(0, 8), 16),
      0,
      Number.parseInt(hash.slice(8), 16),
    );
  }
  return combinedHash.text;
}
