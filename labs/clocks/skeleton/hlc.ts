/**
 * Your hybrid logical clock: Kulkarni, Demirbas, Madappa, Avva and Leone, "Logical Physical Clocks"
 * (2014), §3 and Figure 5. `contract.ts` has the rules for overflow of the logical part, and for
 * timestamps from the future.
 */
import type { HlcLike, HlcOptions, HlcTimestamp } from './contract.ts';

export default class Hlc implements HlcLike {
  readonly #physicalMs: () => number;
  readonly #maxOffsetMs: number;

  constructor({ physicalMs, maxOffsetMs }: HlcOptions) {
    this.#physicalMs = physicalMs;
    this.#maxOffsetMs = maxOffsetMs;
  }

  /** @see HlcLike.tick */
  tick(): HlcTimestamp {
    // TODO(C): return a stamp above all earlier ones, and never behind the wall clock.
    return { wallMs: this.#physicalMs(), logical: 0 };
  }

  /** @see HlcLike.receive */
  receive(sent: HlcTimestamp): HlcTimestamp | 'refused' {
    // TODO(C): return a stamp that is also above `sent`, or refuse `sent` if it is too far ahead.
    void [sent, this.#maxOffsetMs];
    return this.tick();
  }
}

/** Below 0 if a is before b, above 0 if it is after, 0 if they are equal. */
export function compareHlc(a: HlcTimestamp, b: HlcTimestamp): number {
  // TODO(C): compare the logical part, too.
  return a.wallMs - b.wallMs;
}
