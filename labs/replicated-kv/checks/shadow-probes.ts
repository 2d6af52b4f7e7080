/**
 * Asks the shadow of a store for its values, and that of a replica for its promise and its log. Each
 * then writes and loses power again, because a bad recovery may show only in what is written after it.
 */
import type { NodeId, Rule, Shadow, ShadowProbe } from 'faultlab';
import { hasOnlyFields } from '../../kit/fields.ts';
import { formatSeconds } from '../../kit/format.ts';
import { type Epoch, type LogPosition, type StoreLike, VIEW_SERVICE } from '../contract.ts';
import { clauses } from './clauses.ts';
import { formatPair } from './keys.ts';
import { DISK_BYTES_MAX } from './limits.ts';
import { describeDifference, type LogHistory, logHistory } from './log-history.ts';
import { promisesOf } from './promises.ts';
import { type StorePutRecord, storeWorkload } from './store-workload.ts';
import type { ReplicatedKvContract } from './types.ts';

type StoreShadow = Shadow<{ methods: StoreLike }>;
type ReplicaShadow = Shadow<ReplicatedKvContract>;

const KEYS_MAX = 6;
const NEW_PAIR = { key: 'probe', value: 'after the boot' };
const REWRITE_CHANCE = 0.02;
/** A rewrite may go on after the reply. */
const REWRITE_MS = 10;
const APPENDED_HINT =
  'what does a boot leave at the end of each file, and what is appended behind that?';

export const storeProbe: ShadowProbe<{ methods: StoreLike }> = {
  nodeKinds: ['s'],
  since: 'A6',
  watch: (cluster) => (store) => {
    const { puts } = storeWorkload(cluster);
    const [atMs, putCount] = [cluster.nowMs, puts.length];
    return (shadow) => {
      const ownPuts = puts.slice(0, putCount).filter((put) => put.store === store);
      const putsByKey = [...Map.groupBy(ownPuts, ({ key }) => key).values()].slice(-KEYS_MAX);
      for (const keyPuts of putsByKey) expectValue(shadow, keyPuts, atMs);
      const outcome = shadow.request('put', NEW_PAIR.key, NEW_PAIR.value);
      if (!outcome?.ok || !outcome.value?.ok) return;
      shadow.reboot();
      if (valueOn(shadow, NEW_PAIR.key) === null)
        shadow.violate(
          clauses.durability,
          'it would have lost what it wrote next: after the boot it acknowledges a put, which is gone after another crash',
          { hint: APPENDED_HINT },
        );
      for (const keyPuts of putsByKey) expectValue(shadow, keyPuts, atMs);
    };
  },
};

/** Checks a key against its puts, which are in the order of their calls. */
function expectValue(shadow: StoreShadow, puts: readonly StorePutRecord[], atMs: number): void {
  const latest = puts.findLast(({ acknowledgedAtMs }) => acknowledgedAtMs < atMs);
  const value = latest && valueOn(shadow, latest.key);
  if (latest === undefined || value === undefined) return;
  if (puts.some((put) => put.value === value && put.acknowledgedAtMs >= latest.callAtMs)) return;
  shadow.violate(
    clauses.durability,
    `it would have lost ${formatPair(latest.key, latest.value)}, which it had acknowledged at ${formatSeconds(latest.acknowledgedAtMs)}: a get finds ${value === null ? 'nothing' : formatPair(latest.key, value)}`,
  );
}

function valueOn(shadow: StoreShadow, key: string): string | null | undefined {
  const outcome = shadow.request('get', key);
  if (outcome === undefined)
    shadow.violate(clauses.noAnswer, 'it would have answered no get after the boot');
  const reply = outcome.ok ? outcome.value : undefined;
  if (reply?.ok === false)
    shadow.violate(
      clauses.notCorrupt,
      'it would have called its disk corrupt, though no bit has rotted',
    );
  return reply?.value;
}

export const replicaProbe: ShadowProbe<ReplicatedKvContract> = {
  nodeKinds: ['n'],
  since: 'C5',
  watch: (cluster) => {
    let canInventAppends = true;
    cluster.onSend(({ kind, method, body }) => {
      if (kind !== 'request' || method !== 'append') return;
      canInventAppends &&=
        hasOnlyFields(body, ['epoch', 'prev', 'entries', 'commit']) &&
        body.entries.every((entry) => hasOnlyFields(entry, ['index', 'epoch', 'key', 'value']));
    });
    return (node) => {
      const promises = promisesOf(cluster);
      const [promise, ack] = [promises.promiseOf(node), promises.bindingAckOf(node)];
      const peer = cluster.nodes.find((other) => other !== node && other !== VIEW_SERVICE);
      if (peer === undefined) return undefined;
      return (shadow) => {
        if (canInventAppends && hasForgotten(shadow, peer, promise.epoch))
          shadow.violate(
            clauses.promiseForgotten,
            `it would have forgotten that it had ${promise.description}`,
          );
        const epoch = promises.highestEpoch + 2;
        const last = logEndOf(shadow, epoch);
        if (last === undefined) return;
        if (ack !== undefined && last.index < ack.index)
          shadow.violate(
            clauses.copyForgotten,
            `its log would have ended at index ${last.index}, though at ${formatSeconds(ack.atMs)} it had said that it had everything up to index ${ack.index}`,
            { about: { indices: [ack.index] } },
          );
        // A primary may hold entries that it never sent.
        if (promises.primaryOf(last.epoch) !== node)
          expectContents(shadow, last, logHistory(cluster));
        if (canInventAppends) expectWritable(shadow, peer, epoch, last);
      };
    };
  },
};

/** A replica that has promised an epoch names it in its answer to a heartbeat of an earlier one. */
function hasForgotten(shadow: ReplicaShadow, from: NodeId, promised: Epoch): boolean {
  if (promised <= 1) return false;
  const heartbeat = { epoch: promised - 1, prev: { index: 0, epoch: 0 }, entries: [], commit: 0 };
  return (shadow.call(from, 'append', heartbeat)?.epoch ?? promised) < promised;
}

function logEndOf(shadow: ReplicaShadow, epoch: Epoch): LogPosition | undefined {
  const reply = shadow.call(VIEW_SERVICE, 'fence', { epoch });
  if (reply === undefined && shadow.request('contents') === undefined)
    shadow.violate(
      clauses.noContents,
      'it would not have come back: after a boot it answers neither a fence nor contents()',
    );
  return reply?.ok ? reply.last : undefined;
}

function expectContents(shadow: ReplicaShadow, last: LogPosition, history: LogHistory): void {
  const expected = history.valuesAt(last);
  const outcome = expected && shadow.request('contents');
  const difference = expected && outcome?.ok && describeDifference(outcome.value ?? {}, expected);
  if (difference)
    shadow.violate(
      clauses.wrongContents,
      `its log would have ended at index ${last.index}, and it would have had ${difference}`,
      { about: { indices: [last.index] } },
    );
}

/**
 * The primary of the epoch that the shadow has just promised sends it committed entries of the epoch
 * before. Now and then these are so large that it must rewrite its log, whose entries then do not show
 * its promise.
 */
function expectWritable(
  shadow: ReplicaShadow,
  primary: NodeId,
  epoch: Epoch,
  last: LogPosition,
): void {
  const isLarge = shadow.rng.chance(REWRITE_CHANCE);
  const value = isLarge ? NEW_PAIR.value.padEnd(DISK_BYTES_MAX / 4, '~') : NEW_PAIR.value;
  let prev = last;
  for (let count = isLarge ? 5 : 1; count > 0; count--) {
    const entry = {
      index: prev.index + 1,
      epoch: epoch - 1,
      key: NEW_PAIR.key,
      value: `${count} ${value}`,
    };
    const args = { epoch, prev, entries: [entry], commit: entry.index };
    if (!shadow.call(primary, 'append', args)?.ok) break;
    prev = { index: entry.index, epoch: entry.epoch };
  }
  shadow.runUntil(() => false, REWRITE_MS);
  shadow.reboot();
  const fail = (rule: Rule, what: string) =>
    shadow.violate(
      rule,
      `it would have lost what it wrote next: after the boot it promises epoch ${epoch} and says ok to entries of epoch ${epoch - 1} up to index ${prev.index}; after another crash ${what}`,
      {
        hint: isLarge
          ? 'what does a rewrite of the log keep, and where does it take that from?'
          : APPENDED_HINT,
      },
    );
  if (hasForgotten(shadow, primary, epoch)) fail(clauses.promiseForgotten, 'that promise is gone');
  const index = logEndOf(shadow, epoch + 1)?.index ?? prev.index;
  if (index < prev.index) fail(clauses.copyForgotten, `its log ends at index ${index}`);
}
