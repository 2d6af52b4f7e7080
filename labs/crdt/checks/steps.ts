/** Steps and inputs that the scenarios of several parts share. */
import { type Cluster, type NodeId, randomName } from 'faultlab';
import { crashAll, restartAll } from '../../kit/faults.ts';

/** On a fault-free network, every message arrives within this time. */
export const MAX_LATENCY_MS = 25;

/** Waits for the messages that a random plan has delayed, and turns off further delays. */
export function drainDelayedMessages(cluster: Cluster): void {
  cluster.run(600);
  cluster.network({ tailChance: 0 });
}

export function reboot(cluster: Cluster, node: NodeId): void {
  cluster.crash(node);
  cluster.restart(node);
}

/** An outage longer than any timeout or retention period that a submission is likely to use. */
export const LONG_OFFLINE_MS = 130_000;

/** The annotation between two independent histories of one run. */
export const NEW_HISTORY_NOTE = 'a new history begins, with empty replicas';

export function restartEmpty(cluster: Cluster, nodes: readonly NodeId[]): void {
  crashAll(cluster, nodes);
  restartAll(cluster, nodes);
  cluster.note(NEW_HISTORY_NOTE);
}

/** A string that breaks any program that joins and splits strings with a separator. */
export const STRING_WITH_SEPARATORS = 'a:b c,d|e/f#g@h.i-j_k';

/**
 * Strings that are falsy, look like numbers, are prefixes of each other, differ only in case, or
 * name a member that plain objects inherit.
 */
export const EDGE_CASE_STRINGS = [
  '',
  '0',
  '1',
  '10',
  'A',
  'a',
  'constructor',
  STRING_WITH_SEPARATORS,
];

/**
 * Maps a plan's placeholder, such as `key1`, to a random name for this run. Edge-case strings are
 * kept.
 */
export const randomizeString = (cluster: Cluster, word: string): string =>
  EDGE_CASE_STRINGS.includes(word) ? word : randomName(cluster, word);
