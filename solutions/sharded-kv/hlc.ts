/**
 * A hybrid logical clock (Kulkarni et al., 2014): the wall clock, except that it never goes back.
 */
import { TICKS, type Timestamp } from './contract.ts';

export class Hlc {
  #last: Timestamp = 0;

  /** A timestamp later than all that `now` has returned and `observe` has received. */
  now(): Timestamp {
    this.#last = Math.max(this.#last + 1, Date.now() * TICKS);
    return this.#last;
  }

  /** Records a timestamp that another node has seen. */
  observe(at: Timestamp): void {
    this.#last = Math.max(this.#last, at);
  }
}
