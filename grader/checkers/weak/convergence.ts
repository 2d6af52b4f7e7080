/**
 * Convergence checks for replicas. Eventual convergence: once no message is in flight, all replicas
 * have the same state. Strong convergence (Shapiro et al. 2011): at any time, two replicas that
 * have delivered the same operations, in any order, have the same state. This module also finds
 * lost and resurrected elements of a set.
 */
import type { History } from '../history.ts';
import { formatValue } from '../transactions/columns.ts';

/** Compares the final states of replicas. @returns a sentence about the first two that differ */
export function whyNotConverged(states: ReadonlyMap<string, unknown>): string | undefined {
  const [first, ...others] = [...states];
  if (first === undefined) return undefined;
  const [name, state] = first;
  for (const [other, theirs] of others)
    if (canonical(theirs) !== canonical(state))
      return `everything is delivered, but ${name} has ${formatState(state)} and ${other} has ${formatState(theirs)}`;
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
    const known = this.#delivered.get(replica) ?? { ids: new Set(), sum: 0n };
    this.#delivered.set(replica, known);
    if (!known.ids.has(id)) {
      known.ids.add(id);
      known.sum = BigInt.asUintN(64, known.sum + hash(id));
    }
    const text = canonical(state);
    const other = this.#states.get(known.sum);
    if (other === undefined) {
      this.#states.set(known.sum, { replica, state, text });
      return undefined;
    }
    if (other.text === text) return undefined;
    return (
      `${replica} and ${other.replica} have delivered the same ${known.ids.size} operations, ` +
      `but ${replica} has ${formatState(state)} and ${other.replica} has ${formatState(other.state)}`
    );
  }

  /** Records that the replica restarts empty, or with the operations that replica `like` has. */
  reset(replica: string, like?: string): void {
    const from = like === undefined ? undefined : this.#delivered.get(like);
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
  final: ReadonlySet<string | number>,
): SetAnomalies {
  const lost: (string | number)[] = [];
  const resurrected: (string | number)[] = [];
  const elements = new Map<string | number, { add: Operations; remove: Operations }>();
  for (const operation of history) {
    if (operation.outcome === 'fail') continue;
    const { element, kind } = operation.input;
    const of = elements.get(element) ?? { add: [], remove: [] };
    elements.set(element, of);
    of[kind].push(operation);
  }
  for (const [element, { add, remove }] of elements) {
    const present = final.has(element);
    if (!present && isLast(add, remove)) lost.push(element);
    if (present && isLast(remove, add)) resurrected.push(element);
  }
  return { lost, resurrected };
}

type Operations = { outcome: string; callAt: number; returnAt: number }[];

/** Whether one of `these` was acknowledged and was called after all of `those` had returned. */
function isLast(these: Operations, those: Operations): boolean {
  const lastReturnAt = Math.max(Number.NEGATIVE_INFINITY, ...those.map(({ returnAt }) => returnAt));
  return these.some(({ outcome, callAt }) => outcome === 'ok' && callAt > lastReturnAt);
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

/** A copy that JSON can hold. JSON itself would make `{}` of every `Map` and `Set`. */
function toPlain(value: unknown, { isSorted }: { readonly isSorted: boolean }): unknown {
  const convert = (part: unknown) => toPlain(part, { isSorted });
  const arrange = (items: unknown[]) => (isSorted ? sortedByJson(items) : items);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return value;
  if (Array.isArray(value)) return value.map(convert);
  if (value instanceof Map) return { Map: arrange([...value].map(convert)) };
  if (value instanceof Set) return { Set: arrange([...value].map(convert)) };
  const entries = Object.entries(value).map(([key, part]) => [key, convert(part)] as const);
  return Object.fromEntries(isSorted ? entries.sort(([a], [b]) => (a < b ? -1 : 1)) : entries);
}

function sortedByJson<T>(items: T[]): T[] {
  const keyed = items.map((item) => ({ item, text: JSON.stringify(item) }));
  return keyed.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item);
}

/** JSON with sorted keys and elements: how a state was built must not matter. */
const canonical = (state: unknown): string => JSON.stringify(toPlain(state, { isSorted: true }));

const formatState = (state: unknown): string => formatValue(toPlain(state, { isSorted: false }));
