/**
 * A hybrid logical clock as one integer, with the logical part in its low 16 bits. The cases of the
 * paper's Figure 5 become one maximum, and a full logical part carries into the next millisecond.
 */
import type { HlcLike, HlcOptions, HlcTimestamp } from '../../contract.ts';
import { LOGICAL_MAX } from '../../contract.ts';

const RADIX = BigInt(LOGICAL_MAX + 1);

export default class Hlc implements HlcLike {
  readonly #physicalMs: () => number;
  readonly #maxOffsetMs: number;
  /** The lowest stamp that the next event may get. */
  #floor = 0n;

  constructor({ physicalMs, maxOffsetMs }: HlcOptions) {
    this.#physicalMs = physicalMs;
    this.#maxOffsetMs = maxOffsetMs;
  }

  /** @see HlcLike.tick */
  tick(): HlcTimestamp {
    return this.#stamp(this.#physicalMs());
  }

  /** @see HlcLike.receive */
  receive(sent: HlcTimestamp): HlcTimestamp | 'refused' {
    const nowMs = this.#physicalMs();
    if (sent.wallMs - nowMs > this.#maxOffsetMs) return 'refused';
    this.#floor = max(this.#floor, pack(sent) + 1n);
    return this.#stamp(nowMs);
  }

  #stamp(nowMs: number): HlcTimestamp {
    const packed = max(this.#floor, pack({ wallMs: nowMs, logical: 0 }));
    this.#floor = packed + 1n;
    return { wallMs: Number(packed / RADIX), logical: Number(packed % RADIX) };
  }
}

/** Below 0 if a is before b, above 0 if it is after, 0 if they are equal. */
export function compareHlc(a: HlcTimestamp, b: HlcTimestamp): number {
  return Number(pack(a) - pack(b));
}

function pack({ wallMs, logical }: HlcTimestamp): bigint {
  return BigInt(wallMs) * RADIX + BigInt(logical);
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
