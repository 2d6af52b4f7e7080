/** A lock between threads, for work that mostly takes less time than falling asleep. It is one shared number. */

const FREE = 0;
const HELD = 1;
const AWAITED = 2;

/** Tries before a thread sleeps. */
const SPINS = 200;
/** A holder that takes longer has died. Counted second by second, so a process that was suspended goes on. */
const PATIENCE_SECONDS = 300;

export const newLock = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

export function acquire(lock: Int32Array): void {
  for (let i = 0; i < SPINS; i++) if (Atomics.compareExchange(lock, 0, FREE, HELD) === FREE) return;
  for (let seconds = 0; Atomics.exchange(lock, 0, AWAITED) !== FREE; )
    if (Atomics.wait(lock, 0, AWAITED, 1000) === 'timed-out' && ++seconds === PATIENCE_SECONDS)
      throw new Error('a worker has ended while it held a lock');
}

export function release(lock: Int32Array): void {
  if (Atomics.exchange(lock, 0, FREE) === AWAITED) Atomics.notify(lock, 0, 1);
}
