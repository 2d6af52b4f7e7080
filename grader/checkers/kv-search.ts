/** The operations of the model `kv`, and two reductions without which a search tries every order of appends. */
import type { Operation } from './history.ts';
import { addTo, countWhile } from './lists.ts';

export type KvInput =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }
  | { readonly kind: 'cas'; readonly key: string; readonly from: string; readonly to: string };

/** Of a get: the value, '' for a missing key. Of a cas: whether it was done. Otherwise nothing. */
export interface KvOutput {
  readonly value?: string;
  readonly done?: boolean;
}

/**
 * A value that begins nothing that was seen, or asked for by a cas, can only grow unseen until a put replaces it. All
 * such values are one state, so k overlapping appends before a put have 2^k sets instead of k! orders.
 */
export function oneForAllUnseen(operations: readonly Operation<KvInput, KvOutput>[]) {
  const kinds = new Set<string>(operations.map(({ input }) => input.kind));
  for (const kind of ['get', 'put', 'cas']) kinds.delete(kind);
  // A model that extends this one may have other ways to look at a value.
  if (!kinds.has('append') || kinds.size > 1) return undefined;
  const seen = operations
    .flatMap(({ input, output }) => (input.kind === 'cas' ? input.from : output?.value) ?? [])
    .map(String)
    .sort();
  let unseen: string | undefined;
  return (state: string): string => {
    if (begins(seen[countWhile(seen, (value) => value < state)] ?? '', state)) return state;
    unseen ??= state;
    return unseen;
  };
}

/** V8 compares whole texts many times as fast as `startsWith` does. */
const begins = (value: string, start: string) => value.slice(0, start.length) === start;

/** The appends of one value, and how many of them the rest of a longer value needs. */
interface Needed {
  readonly operations: readonly number[];
  count: number;
}

/**
 * Looking at all gets at each step would cost the square of a long history, and looking at fewer is sound. So a
 * look takes in the nearest ones and the one that last ended a branch, and all of them only now and then.
 */
const GETS_IN_SIGHT = 128;
/** Likewise, of what a get saw beyond the present value. */
const APPENDS_IN_SIGHT = 16;

/**
 * Every get that is left must still be possible. Either what it saw begins with the present value
 * and continues with appends that are left, or a put that is left starts it anew. A value shows what
 * was appended only if no appended value is a prefix of another; otherwise there is no look-ahead.
 */
export function appendLookAhead(operations: readonly Operation<KvInput, KvOutput>[]) {
  const appends = new Map<string, number[]>();
  const puts = new Map<string, number[]>();
  let lengthMax = 0;
  for (const [i, { input }] of operations.entries()) {
    if (input.kind === 'cas') return undefined;
    if (input.kind === 'put') addTo(puts, input.value, i);
    if (input.kind !== 'append') continue;
    if (input.value === '') return undefined;
    addTo(appends, input.value, i);
    lengthMax = Math.max(lengthMax, input.value.length);
  }
  for (const value of appends.keys()) {
    for (let end = 1; end < value.length; end++) {
      if (appends.has(value.slice(0, end))) return undefined;
    }
  }
  /** The appends that make up `rest`, up to a length; undefined when it is not made of appends. */
  const parse = (rest: string, upTo = rest.length): Needed[] | undefined => {
    const parts = new Map<string, Needed>();
    for (let at = 0; at < Math.min(upTo, rest.length); ) {
      let end = at + 1;
      while (end <= rest.length && end - at <= lengthMax && !appends.has(rest.slice(at, end)))
        end++;
      const value = rest.slice(at, end);
      const same = appends.get(value);
      if (same === undefined) return undefined;
      const part = parts.get(value);
      if (part) part.count++;
      else parts.set(value, { operations: same, count: 1 });
      at = end;
    }
    return [...parts.values()];
  };
  const putLengths = [...new Set([...puts.keys()].map(({ length }) => length))];
  const gets = operations
    .map((operation, i) => ({ i, operation, value: operation.output?.value ?? '' }))
    .filter(({ operation }) => operation.input.kind === 'get' && operation.outcome === 'ok')
    .sort((a, b) => a.operation.returnAt - b.operation.returnAt)
    .map(({ i, operation, value }) => ({
      i,
      value,
      /** Puts that can start this value anew, with the appends that must follow. */
      anew: putLengths.flatMap((length) => {
        const same = length <= value.length && puts.get(value.slice(0, length));
        const parts = same && parse(value.slice(length));
        if (!same || !parts) return [];
        const called = countWhile(same, (put) => operations[put]!.callAt <= operation.returnAt);
        return [{ same, called, parts }];
      }),
    }));
  const sightChars = APPENDS_IN_SIGHT * lengthMax;
  let looks = 0;
  let lastImpossible: (typeof gets)[number] | undefined;
  return (state: string, isPlaced: (i: number) => boolean, blame?: (i: number) => void) => {
    const isLeft = ({ operations: same, count }: Needed) => {
      let left = 0;
      for (const i of same) if (!isPlaced(i)) left++;
      return left >= count;
    };
    const isAnyLeft = (same: readonly number[], called: number) => {
      for (let at = called - 1; at >= 0; at--) if (!isPlaced(same[at] as number)) return true;
      return false;
    };
    /** Most gets continue the value in the same way. */
    let possible = '';
    const isPossible = ({ i, value, anew }: (typeof gets)[number]) => {
      if (isPlaced(i)) return true;
      if (begins(value, state)) {
        const next = value.slice(state.length, state.length + sightChars + lengthMax);
        if (next === possible || parse(next, sightChars)?.every(isLeft)) {
          possible = next;
          return true;
        }
      }
      return anew.some(({ same, called, parts }) => isAnyLeft(same, called) && parts.every(isLeft));
    };
    if (lastImpossible !== undefined && !isPossible(lastImpossible)) {
      blame?.(lastImpossible.i);
      return false;
    }
    // Only about right: gets that overlap are placed in any order.
    const now = countWhile(gets, ({ i }) => isPlaced(i));
    const sight =
      looks++ % Math.ceil(gets.length / GETS_IN_SIGHT) === 0 ? gets.length : GETS_IN_SIGHT;
    const impossible = gets
      .slice(Math.max(0, now - sight), now + sight)
      .find((get) => !isPossible(get));
    if (impossible === undefined) return true;
    lastImpossible = impossible;
    blame?.(impossible.i);
    return false;
  };
}
