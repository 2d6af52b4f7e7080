/** A compact notation for small transaction histories in tests. */
import type { MicroOperation, TransactionHistory } from '../transactions/columns.ts';

/**
 * "c1 r x 1, w y 2" is a transaction of client c1. Each line starts after the previous one has
 * returned; a line that begins with "|" is concurrent with it. "c1!" marks a failed transaction,
 * "c1?" an indeterminate one, and "c1~" a slow one. Lists are written 1.2.3.
 */
export function parse(text: string, isList: boolean): TransactionHistory {
  let now = 0;
  return text
    .trim()
    .split('\n')
    .map((line) => {
      const [, concurrencyMark, client = '', mark = '', rest = ''] =
        /^\s*(\|?)\s*(\w+)([!?~]?) (.*)$/.exec(line) ?? [];
      if (concurrencyMark === '') now += 10;
      const microOps = rest.split(', ').map((part): MicroOperation => {
        const [f = '', key = '', value] = part.split(' ');
        if (f !== 'r') return [f, key, Number(value)];
        if (isList) return [f, key, value === undefined ? [] : value.split('.').map(Number)];
        return [f, key, value === undefined ? null : Number(value)];
      });
      const outcome = mark === '!' ? 'fail' : mark === '?' ? 'unknown' : 'ok';
      return {
        client,
        input: microOps,
        ...(outcome === 'ok' ? { output: microOps } : {}),
        outcome,
        callAt: now + 1,
        returnAt: outcome === 'unknown' ? Number.POSITIVE_INFINITY : now + (mark === '~' ? 50 : 5),
      };
    });
}
