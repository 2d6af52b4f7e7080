/**
 * Convergence checks for replicas. Eventual convergence: once no message is in flight, all replicas
 * have the same state. Strong convergence (Shapiro et al. 2011): at any time, two replicas that
 * have delivered the same operations, in any order, have the same state. This module also finds
 * lost and resurrected elements of a set.
 */
import type { History } from '../history.ts';
import { formatValue } from '../transactions/columns.ts';

/** A sentence about the first two replicas whose final states differ, or undefined if none do. */
export function whyNotConverged(states: ReadonlyMap<string, unknown>): string | undefined {
  const [first, ...others] = [...states];
  if (first === undefined) return undefined;
  const [name, state] = first;
  for (const [other, otherState] of others)
    if (toCanonicalJson(otherState) !== toCanonicalJson(state))
      return `everything is delivered, but ${name} has ${formatState(state)} and ${other} has ${formatState(otherState)}`;
  return undefined;
}

/**
 * Checks strong convergence at every delivery. A set of operations is identified by the sum of
 * their hashes, so a check costs the same however many have been delivered.
 */
export class StrongConvergence {
  readonly #delivered = new Map<string, { ids: Set<string>; sum: bigint }>();
  readonly #states = new Map<bigint, { replica: string; state: unknown; text: string }>();

  /**
   * Records that `replica` has delivered operation `id`, perhaps again, and now has `state`.
   *
   * @returns on a violation, a sentence that names the other replica and both states
   */
  deliver(replica: string, id: string, state: unknown): string | undefined {
    const deliveredOps = this.#delivered.get(replica) ?? { ids: new Set(), sum: 0n };
    this.#delivered.set(replica, deliveredOps);
    if (!deliveredOps.ids.has(id)) {
      deliveredOps.ids.add(id);
      deliveredOps.sum = BigInt.asUintN(64, deliveredOps.sum + hash(id));
    }
    const text = toCanonicalJson(state);
    const other = this.#states.get(deliveredOps.sum);
    if (other === undefined) {
      this.#states.set(deliveredOps.sum, { replica, state, text });
      return undefined;
    }
    if (other.text === text) return undefined;
    return (
      `${replica} and ${other.replica} have delivered the same ${deliveredOps.ids.size} operations, ` +
      `but ${replica} has ${formatState(state)} and ${other.replica} has ${formatState(other.state)}`
    );
  }

  /** Records that the replica restarts empty, or with the operations that `sourceReplica` has. */
  reset(replica: string, sourceReplica?: string): void {
    const from = sourceReplica === undefined ? undefined : this.#delivered.get(sourceReplica);
    this.#delivered.set(replica, { ids: new Set(from?.ids), sum: from?.sum ?? 0n });
  }
}

export interface SetUpdate {
  readonly kind: 'add' | 'remove';
  readonly element: string | number;
}

export interface SetAnomalies {
  /** Elements that are gone, although an acknowledged add began when all removes were over. */
  readonly lost: readonly (string | number)[];
  /** Elements that are there, although an acknowledged remove began when all adds were over. */
  readonly resurrected: readonly (string | number)[];
}

/** Finds the elements of a final set that are certainly lost or resurrected. */
export function setAnomalies(
  history: History<SetUpdate, unknown>,
  finalElements: ReadonlySet<string | number>,
): SetAnomalies {
  const lost: (string | number)[] = [];
  const resurrected: (string | number)[] = [];
  const elements = new Map<string | number, { add: OperationSpans; remove: OperationSpans }>();
  for (const operation of history) {
    if (operation.outcome === 'fail') continue;
    const { element, kind } = operation.input;
    const updates = elements.get(element) ?? { add: [], remove: [] };
    elements.set(element, updates);
    updates[kind].push(operation);
  }
  for (const [element, { add, remove }] of elements) {
    const present = finalElements.has(element);
    if (!present && anyFollowsAll(add, remove)) lost.push(element);
    if (present && anyFollowsAll(remove, add)) resurrected.push(element);
  }
  return { lost, resurrected };
}

type OperationSpans = { outcome: string; callAt: number; returnAt: number }[];

/** Whether an acknowledged candidate was called after all `conflictingOps` had returned. */
function anyFollowsAll(candidates: OperationSpans, conflictingOps: OperationSpans): boolean {
  const lastReturnAt = Math.max(
    Number.NEGATIVE_INFINITY,
    ...conflictingOps.map(({ returnAt }) => returnAt),
  );
  return candidates.some(({ outcome, callAt }) => outcome === 'ok' && callAt > lastReturnAt);
}

/**
 * 64-bit FNV-1a, and the finaliser of SplitMix64: without it, the hashes of `12` and `23` often
 * have the same sum as those of `13` and `22`.
 */
function hash(text: string): bigint {
  let value = 0xcbf29ce484222325n;
  for (let i = 0; i < text.length; i++)
    value = BigInt.asUintN(64, (value ^ BigInt(text.charCodeAt(i))) * 0x100000001b3n);
  value = BigInt.asUintN(64, (value ^ (value >> 30n)) * 0xbf58476d1ce4e5b9n);
  value = BigInt.asUintN(64, (value ^ (value >> 27n)) * 0x94d049bb133111ebn);
  return value ^ (value >> 31n);
}

/** A JSON-serialisable copy. `JSON.stringify` alone turns every `Map` and `Set` into `{}`. */
function toPlain(value: unknown, { isSorted }: { readonly isSorted: boolean }): unknown {
  const convert = (part: unknown) => toPlain(part, { isSorted });
  const sortIfNeeded = (items: unknown[]) => (isSorted ? sortedByJson(items) : items);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return value;
  if (Array.isArray(value)) return value.map(convert);
  if (value instanceof Map) return { Map: sortIfNeeded([...value].map(convert)) };
  if (value instanceof Set) return { Set: sortIfNeeded([...value].map(convert)) };
  const entries = Object.entries(value).map(([key, part]) => [key, convert(part)] as const);
  return Object.fromEntries(isSorted ? entries.sort(([a], [b]) => (a < b ? -1 : 1)) : entries);
}

function sortedByJson<T>(items: T[]): T[] {
  const keyed = items.map((item) => ({ item, text: JSON.stringify(item) }));
  return keyed.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item);
}

/** JSON with sorted keys and elements: how a state was built must not matter. */
const toCanonicalJson = (state: unknown): string =>
  JSON.stringify(toPlain(state, { isSorted: true }));

const formatState = (state: unknown): string => formatValue(toPlain(state, { isSorted: false }));
