/**
 * What a few operators of module TLC see of the search that evaluates them. A search is synchronous and
 * puts itself in place before it evaluates anything.
 */
import { string } from '../values/atoms.ts';
import type { Value } from '../values/value.ts';

export interface Session {
  /** Of the state whose successors are being computed; initial states have 1. */
  level(): number;
  /** `TLCGet("distinct")` and the like; undefined for what is not known. */
  statistic(name: string): Value | undefined;
  /** `PrintT` */
  print(text: string): void;
  /** In [0, 1). */
  random(): number;
  /** Of definitions that are drawn once. */
  readonly seed: number;
  /** `TLCSet` with a number. */
  readonly registers: Pick<Map<Value, Value>, 'get' | 'set'>;
  /** `IOEnv` */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const IDLE: Session = {
  level: () => 1,
  statistic: () => undefined,
  print: () => {},
  random: () => 0.5,
  seed: 1,
  registers: new Map(),
  environment: {},
};

let active = IDLE;

export function session(): Session {
  return active;
}

export function enter(next: Session): void {
  active = next;
}

/** In [0, 1), the same sequence for the same seed (mulberry32). */
export function randomFrom(seed: number): () => number {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), 1 | state);
    bits = (bits + Math.imul(bits ^ (bits >>> 7), 61 | bits)) ^ bits;
    return ((bits ^ (bits >>> 14)) >>> 0) / 4294967296;
  };
}

/**
 * The value of a random constant. It depends on the seed and the name alone, so a page, and a search that goes on
 * from a checkpoint, have the model that the first search had.
 */
export function drawn(name: string, compute: () => Value): Value {
  const before = active;
  active = { ...before, random: randomFrom(before.seed ^ string(name).hash()) };
  try {
    return compute();
  } finally {
    active = before;
  }
}
