/**
 * All randomness of a simulation, in two forms.
 *
 * `keyedRandom` is a hash. The fate of the 7th message from n1 to n2 depends only on the seed and
 * that key, not on how many choices were made before. Removing one fault therefore leaves all other
 * choices unchanged, so a failing run can be shrunk, edited and replayed. `SeededRandom` is an
 * ordinary generator, for drawing a whole plan at once.
 */

/** The kinds of keyed choices. The kind is part of the key, so they are independent. */
export const ChoiceKind = {
  latency: 1,
  tail: 2,
  tailLength: 3,
  drop: 4,
  duplicate: 5,
  duplicateDelay: 6,
  diskLatency: 7,
  tornWrite: 8,
  nodeRandom: 10,
  names: 11,
  uptime: 12,
  wallClock: 13,
  alias: 14,
  messageFault: 15,
  shadow: 20,
} as const;

/** Scrambles 32 bits (the finaliser of MurmurHash3, public domain). */
export function mix(value: number): number {
  let h = value | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** A uniform 32-bit integer that depends on nothing but the five arguments. */
export function keyedBits(seed: number, kind: number, a: number, b: number, n: number): number {
  let h = mix(seed ^ Math.imul(kind, 0x9e3779b1));
  h = mix(h ^ Math.imul(a + 1, 0x85ebca77));
  h = mix(h ^ Math.imul(b + 1, 0xc2b2ae3d));
  return mix(h ^ Math.imul(n + 1, 0x27d4eb2f)) >>> 0;
}

/** A uniform real in [0, 1) that depends on nothing but the five arguments. */
export function keyedRandom(seed: number, kind: number, a: number, b: number, n: number): number {
  return keyedBits(seed, kind, a, b, n) / 0x1_0000_0000;
}

/** A seeded random number generator. The same seed always gives the same sequence. */
export interface Rng {
  /** An integer, `min` ≤ x ≤ `max`. */
  int(min: number, max: number): number;
  /** A real number, `min` ≤ x < `max`. */
  real(min: number, max: number): number;
  /** Returns true with the given probability, from 0 to 1. */
  chance(probability: number): boolean;
  /** Returns a random item. @throws {Error} when the list is empty */
  pick<T>(items: readonly [T, ...T[]] | readonly T[]): T;
  /** Returns a shuffled copy. */
  shuffle<T>(items: readonly T[]): T[];
}

/** A stream of choices from one seed (SplitMix32-like: a counter through `mix`). */
export class SeededRandom implements Rng {
  #state: number;

  constructor(seed: number) {
    this.#state = mix(seed ^ 0x5bf03635);
  }

  /** Uniform in [0, 1). */
  next(): number {
    this.#state = (this.#state + 0x9e3779b9) | 0;
    return (mix(mix(this.#state) ^ 0x3c6ef372) >>> 0) / 0x1_0000_0000;
  }

  int(min: number, max: number): number {
    return min + Math.floor(this.next() * (max - min + 1));
  }

  real(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new Error('Rng.pick: the list is empty');
    return items[Math.floor(this.next() * items.length)] as T;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const result = [...items];
    for (let i = result.length - 1; i > 0; i--) {
      const j = this.int(0, i);
      [result[i], result[j]] = [result[j] as T, result[i] as T];
    }
    return result;
  }
}
