/**
 * The operations of the `kv` model, and two ways to prune its search. Without them, the search
 * would try every order of concurrent appends.
 */
import type { Operation } from '../history.ts';
import { addTo, partitionPoint } from '../lists.ts';

/** An operation of the `kv` model: a get, put, append or cas of one key. */
export type KvInput =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'append'; readonly key: string; readonly value: string }
  | { readonly kind: 'cas'; readonly key: string; readonly from: string; readonly to: string };

/** A get returns `value` ('' for a missing key), a cas returns `done`, and the others nothing. */
export interface KvOutput {
  readonly value?: string;
  readonly done?: boolean;
}

/**
 * Merges all values that are not a prefix of anything that a get returned or a cas expected. Such a
 * value stays unobserved until a put replaces it, so k concurrent appends before a put cost 2^k
 * subsets instead of k! orders.
 */
export function mergeUnobservedValues(operations: readonly Operation<KvInput, KvOutput>[]) {
  const kinds = new Set<string>(operations.map(({ input }) => input.kind));
  for (const kind of ['get', 'put', 'cas']) kinds.delete(kind);
  // A model that extends this one may have other operations that observe a value.
  if (!kinds.has('append') || kinds.size > 1) return undefined;
  const observedValues = operations
    .flatMap(({ input, output }) => (input.kind === 'cas' ? input.from : output?.value) ?? [])
    .map(String)
    .sort();
  let unobservedRepresentative: string | undefined;
  return (state: string): string => {
    if (
      hasPrefix(
        observedValues[partitionPoint(observedValues, (value) => value < state)] ?? '',
        state,
      )
    )
      return state;
    unobservedRepresentative ??= state;
    return unobservedRepresentative;
  };
}

/** V8 compares whole strings many times faster than it runs `startsWith`. */
const hasPrefix = (value: string, start: string) => value.slice(0, start.length) === start;

/** All appends of one string, and how many of them a longer value requires. */
interface RequiredAppends {
  readonly operations: readonly number[];
  count: number;
}

/**
 * Checking every get at every step would be quadratic, and checking fewer is sound. So the
 * look-ahead checks this many nearby gets and the one that last pruned a branch, and only
 * occasionally all of them.
 */
const GET_WINDOW = 128;
/** Similarly, only this many appends beyond the current value are checked for each get. */
const APPEND_WINDOW = 16;

/**
 * A look-ahead that requires every remaining get to be still possible: its result must be the
 * current value, or the value of a remaining put, followed by remaining appends. Values can be
 * parsed only if no appended string is a prefix of another; otherwise there is no look-ahead.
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
  /** Parses `rest`, up to a length, into appends; undefined if it does not consist of them. */
  const parse = (rest: string, lengthLimit = rest.length): RequiredAppends[] | undefined => {
    const parts = new Map<string, RequiredAppends>();
    for (let at = 0; at < Math.min(lengthLimit, rest.length);) {
      let end = at + 1;
      while (end <= rest.length && end - at <= lengthMax && !appends.has(rest.slice(at, end)))
        end++;
      const value = rest.slice(at, end);
      const indices = appends.get(value);
      if (indices === undefined) return undefined;
      const part = parts.get(value);
      if (part) part.count++;
      else parts.set(value, { operations: indices, count: 1 });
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
      /** The puts that this value can start with, each with the appends that must follow it. */
      basePuts: putLengths.flatMap((length) => {
        const indices = length <= value.length && puts.get(value.slice(0, length));
        const parts = indices && parse(value.slice(length));
        if (!indices || !parts) return [];
        const calledCount = partitionPoint(
          indices,
          (put) => operations[put]!.callAt <= operation.returnAt,
        );
        return [{ indices, calledCount, parts }];
      }),
    }));
  const windowChars = APPEND_WINDOW * lengthMax;
  let callCount = 0;
  let lastInfeasibleGet: (typeof gets)[number] | undefined;
  return (
    state: string,
    isLinearized: (i: number) => boolean,
    reportInfeasible?: (i: number) => void,
  ) => {
    const areAvailable = ({ operations: indices, count }: RequiredAppends) => {
      let available = 0;
      for (const i of indices) if (!isLinearized(i)) available++;
      return available >= count;
    };
    const isAnyAvailable = (indices: readonly number[], calledCount: number) => {
      for (let at = calledCount - 1; at >= 0; at--)
        if (!isLinearized(indices[at] as number)) return true;
      return false;
    };
    /** A one-entry cache, because most gets continue the current value in the same way. */
    let lastPossibleSuffix = '';
    const isPossible = ({ i, value, basePuts }: (typeof gets)[number]) => {
      if (isLinearized(i)) return true;
      if (hasPrefix(value, state)) {
        const next = value.slice(state.length, state.length + windowChars + lengthMax);
        if (next === lastPossibleSuffix || parse(next, windowChars)?.every(areAvailable)) {
          lastPossibleSuffix = next;
          return true;
        }
      }
      return basePuts.some(
        ({ indices, calledCount, parts }) =>
          isAnyAvailable(indices, calledCount) && parts.every(areAvailable),
      );
    };
    if (lastInfeasibleGet !== undefined && !isPossible(lastInfeasibleGet)) {
      reportInfeasible?.(lastInfeasibleGet.i);
      return false;
    }
    // The cursor is approximate, because concurrent gets are linearized in any order.
    const cursor = partitionPoint(gets, ({ i }) => isLinearized(i));
    const window =
      callCount++ % Math.ceil(gets.length / GET_WINDOW) === 0 ? gets.length : GET_WINDOW;
    const infeasibleGet = gets
      .slice(Math.max(0, cursor - window), cursor + window)
      .find((get) => !isPossible(get));
    if (infeasibleGet === undefined) return true;
    lastInfeasibleGet = infeasibleGet;
    reportInfeasible?.(infeasibleGet.i);
    return false;
  };
}
