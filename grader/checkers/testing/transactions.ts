/**
 * Generates long transaction histories: 20 clients, up to four reads or writes, 32 writes per key.
 */
import type { TransactionHistory } from '../transactions/check.ts';
import type { MicroOperation } from '../transactions/columns.ts';

const CLIENTS = 20;
const WRITES_PER_KEY = 32;
const ACTIVE_KEYS = 8;

/** The history is strictly serializable, except that `staleFraction` of the reads are stale. */
export function generateTransactions(
  count: number,
  write: 'append' | 'w',
  staleFraction: number,
): TransactionHistory {
  let seed = 1;
  const randomInt = (n: number) => {
    seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
    return Math.floor((seed / 4294967296) * n);
  };
  const lists = new Map<number, number[]>();
  let firstKey = 0;
  const readValueOf = (list: readonly number[]) =>
    write === 'append' ? [...list] : (list.at(-1) ?? null);
  return Array.from({ length: count }, (_, t) => {
    const microOps: MicroOperation[] = [];
    for (let i = 1 + randomInt(4); i > 0; i--) {
      const key = firstKey + randomInt(ACTIVE_KEYS);
      const list = lists.getOrInsert(key, []);
      const isStale = randomInt(1e6) < staleFraction * 1e6;
      const isKeyUsed = microOps.some(([, k]) => k === key);
      const read: MicroOperation = [
        'r',
        key,
        readValueOf(isStale && !isKeyUsed ? list.slice(0, -2) : list),
      ];
      if (randomInt(2) === 0) microOps.push(read);
      else {
        // Registers are read before they are written.
        if (write === 'w') microOps.push(['r', key, readValueOf(list)]);
        list.push(list.length + 1);
        microOps.push([write, key, list.length]);
        if (list.length === WRITES_PER_KEY) firstKey++;
      }
    }
    const callAt = t * 10 - randomInt(CLIENTS * 4);
    return {
      client: `c${t % CLIENTS}`,
      input: microOps,
      output: microOps,
      outcome: 'ok',
      callAt,
      returnAt: t * 10 + 1,
    };
  });
}
