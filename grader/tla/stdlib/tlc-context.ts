/**
 * The search as seen by the impure operators of module TLC. It can be a global, because a search is
 * synchronous and installs its context before it evaluates anything.
 */
import { string } from '../values/atoms.ts';
import type { Value } from '../values/value.ts';

export interface TlcContext {
  /** Ends the search after the state that is being expanded. */
  exit(): void;
  /** `TLCGet("distinct")` and the like; undefined for an unknown name. */
  statistic(name: string): Value | undefined;
  /** `PrintT` */
  print(text: string): void;
  /** In [0, 1). */
  random(): number;
  /** The seed for random constants. */
  readonly seed: number;
  /** The registers of `TLCSet` and `TLCGet`. */
  readonly registers: Pick<Map<Value, Value>, 'get' | 'set'>;
  /** `IOEnv` */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const DEFAULT_CONTEXT: TlcContext = {
  exit: () => {},
  statistic: () => undefined,
  print: () => {},
  random: () => 0.5,
  seed: 1,
  registers: new Map(),
  environment: {},
};

let activeContext = DEFAULT_CONTEXT;

export function currentContext(): TlcContext {
  return activeContext;
}

export function setContext(next: TlcContext): void {
  activeContext = next;
}

/** A seeded generator of numbers in [0, 1) (mulberry32). */
export function seededRandom(seed: number): () => number {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), 1 | state);
    bits = (bits + Math.imul(bits ^ (bits >>> 7), 61 | bits)) ^ bits;
    return ((bits ^ (bits >>> 14)) >>> 0) / 4294967296;
  };
}

/**
 * Evaluates a random constant. Its value depends only on the seed and the name, so the viewer and a
 * search that resumes from a checkpoint see the same model as the original search.
 */
export function drawRandomConstant(name: string, compute: () => Value): Value {
  const previous = activeContext;
  activeContext = { ...previous, random: seededRandom(previous.seed ^ string(name).hash()) };
  try {
    return compute();
  } finally {
    activeContext = previous;
  }
}
