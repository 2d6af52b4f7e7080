/**
 * Reads a shadow's own copy of some keys, which must have the puts that a get at `one` sees. Then it
 * gets a further put and loses power again: the new value must stand beside the old ones.
 */
import type { Shadow, ShadowProbe } from 'faultlab';
import { clauses } from './clauses.ts';
import { describeMiss, formatValues, type Get, type Put } from './history.ts';
import { formatText } from './texts.ts';
import type { LeaderlessContract } from './types.ts';
import { workloadOf } from './workload.ts';

const KEYS_MAX = 2;
/** A boot reads and rewrites all tables, so the shadow of a large one would cost more than its run. */
const DISK_BYTES_MAX = 8000;
const NEW_VALUE = 'probe-0';

export const replicaProbe: ShadowProbe<LeaderlessContract> = {
  nodeKinds: ['n'],
  since: 'B7',
  watch: (cluster) => (node) => {
    if (cluster.diskBytes(node) > DISK_BYTES_MAX) return undefined;
    const callAtMs = cluster.nowMs;
    // Only an owner is called at these levels.
    const isOnOwner = (put: Put) => put.node === node && put.level !== 'sloppy';
    const isPromised = ({ effectiveLevel, node: calledNode }: Put) =>
      effectiveLevel === 'all' || (effectiveLevel === 'one' && calledNode === node);
    return (shadow) => {
      const histories = [...workloadOf(cluster).histories].filter(([, { puts }]) =>
        puts.some((put) => isOnOwner(put) && put.callAtMs <= callAtMs),
      );
      for (const [key, history] of histories.slice(-KEYS_MAX)) {
        const values = ownCopyOf(shadow, key);
        if (values === undefined) return;
        const get = { key, values, callAtMs } as Get;
        const miss = history.putsMissedBy(get).find(({ put }) => isPromised(put));
        if (miss !== undefined)
          shadow.violate(
            miss.staleValue === undefined ? clauses.lost : clauses.cameBack,
            `its copy of ${formatText(key)} would have been ${formatValues(values)}, though ${describeMiss(miss)}`,
            { about: { keys: [key] } },
          );
      }
      const [key] = histories.at(-1) ?? [];
      if (key !== undefined) expectNewSibling(shadow, key);
    };
  },
};

function expectNewSibling(shadow: Shadow<LeaderlessContract>, key: string): void {
  const expected = [...(ownCopyOf(shadow, key) ?? []), NEW_VALUE];
  const outcome = shadow.request('put', key, NEW_VALUE, '', 'one');
  if (!outcome?.ok || !outcome.value?.ok) return;
  shadow.reboot();
  const values = ownCopyOf(shadow, key);
  if (values !== undefined && !expected.every((value) => values.includes(value)))
    shadow.violate(
      clauses.lost,
      `a further put of ${formatText(key)} that replaces nothing, and another crash, would have left it with ${formatValues(values)} instead of ${formatValues(expected)}`,
      {
        hint: 'which dot does the first put after a boot get, and has an earlier value had it?',
        about: { keys: [key] },
      },
    );
}

function ownCopyOf(shadow: Shadow<LeaderlessContract>, key: string): readonly string[] | undefined {
  const outcome = shadow.request('get', key, 'one');
  const result = outcome?.ok ? outcome.value : undefined;
  return result?.ok && Array.isArray(result.values) ? result.values : undefined;
}
