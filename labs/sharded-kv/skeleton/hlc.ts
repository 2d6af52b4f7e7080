/** Your hybrid logical clock (Kulkarni and others, 2014), for part E. */
import { TICKS, type Timestamp } from './contract.ts';

export class Hlc {
  /**
   * A time that no earlier call has returned, and that is later than every time that `observe` was
   * given.
   */
  now(): Timestamp {
    // TODO(E): wall clocks jump backwards.
    return Date.now() * TICKS;
  }

  /** Records a time that another node has seen. */
  observe(at: Timestamp): void {
    // TODO(E)
    void at;
  }
}
