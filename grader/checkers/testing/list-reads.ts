/** What the reads of a list-append history show, for oracles that try every order. */
import type { TransactionHistory } from '../transactions/columns.ts';

export function listReadsOf(history: TransactionHistory) {
  const appendsOf = (t: number, key: unknown, end?: number) =>
    history[t]!.input.slice(0, end).flatMap(([f, k, value]) =>
      f === 'append' && k === key ? [value] : [],
    );
  const reads = history.flatMap(({ output = [] }, reader) =>
    output.flatMap(([f, key, value], i) => {
      if (f !== 'r') return [];
      const list = value as readonly unknown[];
      const ownAppends = appendsOf(reader, key, i);
      const external = list.filter((element) => !ownAppends.includes(element));
      const writers = external.map((element) =>
        history.findIndex(
          ({ outcome }, t) => outcome !== 'fail' && appendsOf(t, key).includes(element),
        ),
      );
      return [
        { reader, key, i, list, ownAppends, writers, from: writers.at(-1), last: external.at(-1) },
      ];
    }),
  );
  return {
    /**
     * `writers` lists each element's writer (-1 if none), skipping the reader's earlier appends.
     */
    reads,
    /** Whether every read is a prefix of the list that this order of transactions builds. */
    fitsOrder: (order: readonly number[]) =>
      reads.every(({ key, list }) => {
        const finalList = order.flatMap((t) => appendsOf(t, key));
        return list.every((element, at) => element === finalList[at]);
      }),
    missesOwnAppend: reads.some(({ list, ownAppends }) =>
      ownAppends.some((element) => !list.includes(element)),
    ),
    shrinksWithinTransaction: reads.some((a) =>
      reads.some(
        (b) =>
          a.reader === b.reader && a.key === b.key && a.i < b.i && a.list.length > b.list.length,
      ),
    ),
    hasIntermediateRead: reads.some(
      ({ from = -1, key, last }) => from !== -1 && appendsOf(from, key).at(-1) !== last,
    ),
  };
}
