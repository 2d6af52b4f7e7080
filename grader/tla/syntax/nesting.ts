/** The limit on nesting. Every recursion of a parser passes it, so that none overflows the stack. */
import { TlaError } from '../errors.ts';
import type { TlaLocation } from '../source.ts';

export class NestingLimit {
  readonly #depthMax: number;
  #depth = 0;

  constructor(depthMax = 500) {
    this.#depthMax = depthMax;
  }

  /** Reads one level, which begins at `at`. @throws {TlaError} if that is one too many */
  descend<Result>(at: TlaLocation, read: () => Result): Result {
    if (this.#depth === this.#depthMax)
      throw new TlaError(
        'syntax',
        `this is nested more than ${this.#depthMax} deep: give its parts names`,
        at,
      );
    this.#depth++;
    try {
      return read();
    } finally {
      this.#depth--;
    }
  }
}
