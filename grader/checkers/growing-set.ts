/**
 * Linearizability of a set that only grows, without a search: whatever a read holds came before it, and what it
 * lacks comes after it. So reads are in the order of their sizes, and each is given the earliest instant that what
 * must come before it allows. That is too late if the read, or the adding of something that it lacks, was over.
 */
import { byCall, isOver, type Operation } from './history.ts';
import { partition } from './linearizability.ts';
import type { SetInput } from './models.ts';

export type SetOutput = { readonly values: readonly string[] };
export type SetOperation = Operation<SetInput, SetOutput>;

export type GrowingSet =
  | { readonly verdict: 'ok' }
  | {
      readonly verdict: 'violated';
      readonly key: string;
      /**
       * - `never-written`: a read holds an element that nobody added.
       * - `read-from-the-future`: a read holds what was added only after it was over.
       * - `lost-write`: a read lacks what was added, or seen by the second operation, before the third began; the
       *   third is the read itself, or something that the read must come after.
       * - `no-order`: two reads lack an element of each other.
       */
      readonly pattern: 'never-written' | 'read-from-the-future' | 'lost-write' | 'no-order';
      /** The element that proves it. */
      readonly element: string;
      /** Of `no-order`: what the first read holds, and the second lacks. */
      readonly other?: string;
      /** The read first, then what it contradicts. */
      readonly operations: readonly [read: SetOperation, ...SetOperation[]];
    };

/**
 * The latest calls of all that must have happened by now. Where several adds of an element began in the same
 * instant, one of them must: those that can no longer be the one are taken away.
 */
interface Instant {
  readonly at: number;
  readonly calls: readonly SetOperation[][];
}

/** At least one of `operations` must have happened; they were called in the same instant. */
const later = (a: Instant, operations: readonly SetOperation[]): Instant => {
  const { callAt } = operations[0] as SetOperation;
  if (callAt < a.at) return a;
  return { at: callAt, calls: [...(callAt === a.at ? a.calls : []), [...operations]] };
};

export function checkGrowingSet(
  model: { key?(input: SetInput): string },
  history: readonly SetOperation[],
): GrowingSet {
  for (const [key, operations] of partition(model, history)) {
    const wrong = whatIsWrong(operations);
    if (wrong !== undefined) return { verdict: 'violated', key, ...wrong };
  }
  return { verdict: 'ok' };
}

type Wrong = Omit<Extract<GrowingSet, { verdict: 'violated' }>, 'verdict' | 'key'>;

function whatIsWrong(operations: readonly SetOperation[]): Wrong | undefined {
  const place = new Map(operations.map((operation, i) => [operation, i]));
  const placeOf = (operation: SetOperation) => place.get(operation) as number;
  const isEarlier = (a: SetOperation, b: SetOperation) =>
    isOver(a, b) && (byCall(a, b) || placeOf(a) - placeOf(b)) < 0;
  /** What must have happened by `instant` and began only when `a` was over; undefined if nothing need have. */
  const overBefore = (a: SetOperation, { calls }: Instant): SetOperation | undefined => {
    for (const some of calls) {
      const [first] = some;
      some.splice(0, some.length, ...some.filter((b) => !isEarlier(a, b)));
      if (some.length === 0) return first;
    }
    return undefined;
  };

  const adds = new Map<string, SetOperation[]>();
  for (const operation of operations) {
    if (operation.input.kind !== 'add') continue;
    const all = adds.get(operation.input.value);
    if (all) all.push(operation);
    else adds.set(operation.input.value, [operation]);
  }
  const reads = operations
    .filter(({ input, outcome }) => input.kind === 'read' && outcome === 'ok')
    .map((read) => ({ read, values: new Set((read.output as SetOutput).values) }))
    .sort((a, b) => a.values.size - b.values.size || byCall(a.read, b.read));

  let now: Instant = { at: Number.NEGATIVE_INFINITY, calls: [] };
  let before: (typeof reads)[number] | undefined;
  for (const { read, values } of reads) {
    const lost = before && [...before.values].find((value) => !values.has(value));
    if (before !== undefined && lost !== undefined) {
      const other = [...values].find((value) => !before?.values.has(value)) as string;
      const operations = [read, before.read] as const;
      return { pattern: 'no-order', element: lost, other, operations };
    }
    const lastNow = now;
    now = later(now, [read]);
    for (const value of values) {
      if (before?.values.has(value)) continue;
      const [first, ...more] = adds.get(value) ?? [];
      if (first === undefined)
        return { pattern: 'never-written', element: value, operations: [read] };
      const all = [first, ...more];
      const at = Math.min(...all.map(({ callAt }) => callAt));
      const earliest = all.filter(({ callAt }) => callAt === at);
      now = later(now, earliest);
      // It was lacking until now.
      for (const add of all) {
        const next = overBefore(add, lastNow);
        if (next !== undefined && before !== undefined)
          return { pattern: 'lost-write', element: value, operations: [before.read, add, next] };
      }
    }
    const next = overBefore(read, now);
    if (next?.input.kind === 'add') {
      const { value: element } = next.input;
      return { pattern: 'read-from-the-future', element, operations: [read, next] };
    }
    if (next !== undefined) {
      const less = new Set((next.output as SetOutput).values);
      const element = [...values].find((value) => !less.has(value)) as string;
      return { pattern: 'lost-write', element, operations: [next, read, next] };
    }
    before = { read, values };
  }
  if (before === undefined) return undefined;
  for (const [element, all] of adds)
    for (const add of before.values.has(element) ? [] : all) {
      const next = overBefore(add, now);
      if (next !== undefined)
        return { pattern: 'lost-write', element, operations: [before.read, add, next] };
    }
  return undefined;
}

/** The contradiction in one sentence; `at` writes a time. */
export function tellGrowingSet(
  { pattern, element, other, operations }: Extract<GrowingSet, { verdict: 'violated' }>,
  at: (time: number) => string,
): string {
  const name = ({ client, input, returnAt, callAt }: SetOperation) => {
    const when = at(Number.isFinite(returnAt) ? returnAt : callAt);
    return `${client}'s ${input.kind === 'add' ? `add ${input.value}` : 'read'} at ${when}`;
  };
  const [read, second = read, third = read] = operations;
  if (pattern === 'never-written') return `${name(read)} holds ${element}, which was never added.`;
  if (pattern === 'read-from-the-future')
    return `${name(read)} holds ${element}, which ${second.client} only began to add at ${at(second.callAt)}.`;
  if (pattern === 'no-order')
    return `${name(read)} holds ${other} and lacks ${element}; of ${name(second)}, the opposite is true. No order explains both.`;
  const done = second.input.kind === 'add' ? 'was acknowledged' : 'had seen it';
  const lacks = `${name(read)} lacks ${element}, although ${name(second)} ${done}`;
  if (third === read) return `${lacks} before that read began, at ${at(read.callAt)}.`;
  const began = `before ${name(third)} began, at ${at(third.callAt)}`;
  return `${lacks} ${began}, ${third.input.kind === 'add' ? 'whose element it holds' : 'which saw no more than it'}.`;
}
