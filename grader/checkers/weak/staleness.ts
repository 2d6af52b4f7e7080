/**
 * Measures how stale reads of registers are: how many newer values had been acknowledged when a
 * read began, and for how long. A value counts as newer only if its writer was called after the
 * writer of the returned value had returned. A lost acknowledged write shows up as a stale read
 * once the writes stop.
 */
import { partitionPoint } from '../lists.ts';
import type { TransactionHistory } from '../transactions/columns.ts';
import { INITIAL, readsFromOf } from './reads-from.ts';

export interface StaleRead {
  /** Index into the history. */
  readonly reader: number;
  readonly key: string | number;
  /** The number of newer values that had been acknowledged before the read began. */
  readonly versions: number;
  /** For how long the first of them had been acknowledged, in the history's unit of time. */
  readonly time: number;
}

/** How many reads were stale, and by how much. */
export interface Staleness {
  /** The number of reads of other transactions' writes or of the initial value. */
  readonly reads: number;
  readonly stale: readonly StaleRead[];
  /** How far behind the worst reads were. */
  readonly versionsMax: number;
  readonly timeMax: number;
}

/**
 * Finds the reads of registers that began after a newer value had been acknowledged.
 * @throws MalformedHistory naming the line
 */
export function stalenessOf(history: TransactionHistory, initial?: unknown): Staleness {
  const { columns, readsByTxn, writes } = readsFromOf(history, 'w', initial);
  /** key → its acknowledged writers, by the time of the acknowledgement */
  const writers: number[][] = columns.keys.map(() => []);
  for (const [t, keys] of writes.entries())
    if (history[t]!.outcome === 'ok') for (const key of keys) writers[key]!.push(t);
  for (const list of writers) list.sort((a, b) => history[a]!.returnAt - history[b]!.returnAt);

  const stale: StaleRead[] = [];
  let reads = 0;
  for (const [reader, list] of readsByTxn.entries())
    for (const { key, from } of list) {
      reads++;
      const { callAt } = history[reader]!;
      const sourceReturnAt = from === INITIAL ? Number.NEGATIVE_INFINITY : history[from]!.returnAt;
      let versions = 0;
      let firstOverwriteAt = Number.POSITIVE_INFINITY;
      const list = writers[key]!;
      // A write called after `sourceReturnAt` also returned after it, so skip the earlier ones.
      const start = partitionPoint(list, (writer) => history[writer]!.returnAt <= sourceReturnAt);
      for (let i = start; i < list.length; i++) {
        const writer = list[i]!;
        const { callAt: writeCallAt, returnAt: writeReturnAt } = history[writer]!;
        if (writeReturnAt >= callAt) break;
        if (writer === from || writer === reader || writeCallAt <= sourceReturnAt) continue;
        versions++;
        firstOverwriteAt = Math.min(firstOverwriteAt, writeReturnAt);
      }
      if (versions === 0) continue;
      const name = columns.keys[key]!;
      const keyName = typeof name === 'number' ? name : String(name);
      stale.push({ reader, key: keyName, versions, time: callAt - firstOverwriteAt });
    }
  return {
    reads,
    stale,
    versionsMax: stale.reduce((max, { versions }) => Math.max(max, versions), 0),
    timeMax: stale.reduce((max, { time }) => Math.max(max, time), 0),
  };
}
