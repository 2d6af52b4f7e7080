/**
 * Enumerates all short histories of replicas that apply operations and merge each other's states.
 * Most bugs of a pure replicated class need only a few steps, but in one particular order, which a
 * random run seldom draws (the small scope hypothesis).
 *
 * Three reductions keep the number small:
 * - Histories that differ only in the names of replicas, or in the order of independent steps, count
 *   as one.
 * - Every step leads to the last one. Otherwise the history is two shorter ones side by side.
 * - Every merge brings an operation that its replica did not know.
 */

/** Replicas count from 0. `stateOf` is the index of the step after which the state was taken. */
export type HistoryStep<Operation> = { readonly replica: number } & (
  | { readonly do: 'operate'; readonly operation: Operation }
  | { readonly do: 'merge'; readonly stateOf: number }
  /** The replica loses its memory, and goes on with an earlier state of its own, or with none. */
  | { readonly do: 'restart'; readonly stateOf?: number }
);

export type ShortHistory<Operation> = readonly HistoryStep<Operation>[];

/** A history has exactly this many steps of each kind, on at most this many replicas. */
export interface HistoryScope {
  readonly replicas: number;
  readonly operations: number;
  readonly merges: number;
  /** @default 0 */
  readonly restarts?: number;
}

/** The operations to try at step `index`, on a replica that knows those in `known`. */
export type OperationsAfter<Operation> = (
  known: readonly Operation[],
  index: number,
) => readonly Operation[];

export function allHistories<Operation>(
  scope: HistoryScope,
  operationsAfter: OperationsAfter<Operation>,
): ShortHistory<Operation>[] {
  const shapes = new Map([...extensionsOf([], scope)].map((shape) => [canonicalKey(shape), shape]));
  return [...shapes.values()].flatMap((shape) => withOperations(shape, operationsAfter));
}

/**
 * The share of `items` that a seed runs. Any `seeds` consecutive seeds together run all of them,
 * and each run stays short.
 */
export const shareOfSeed = <T>(items: readonly T[], seed: number, seeds: number): T[] =>
  items.filter((_, i) => i % seeds === (seed + seeds - 1) % seeds);

/** A step whose operation is still open. `past` has a bit for it and each step that leads to it. */
interface Slot {
  readonly step: HistoryStep<undefined>;
  readonly past: number;
}

/** A history without its operations: who acts, and who merges which state. */
type Shape = readonly Slot[];

const bit = (index: number) => 1 << index;
const stateIndexOf = (step: HistoryStep<unknown>) =>
  step.do === 'operate' ? undefined : step.stateOf;

/** All complete shapes that begin with `shape`. `left` counts the steps that are still to come. */
function* extensionsOf(shape: Shape, left: HistoryScope): Generator<Shape> {
  const { operations, merges, restarts = 0 } = left;
  if (operations + merges + restarts === 0) {
    if (shape.at(-1)?.past === bit(shape.length) - 1) yield shape;
    return;
  }
  const remaining = {
    operate: operations > 0 && { ...left, operations: operations - 1 },
    merge: merges > 0 && { ...left, merges: merges - 1 },
    restart: restarts > 0 && { ...left, restarts: restarts - 1 },
  };
  const replicaCount = Math.min(left.replicas, replicasIn(shape).length + 1);
  for (let replica = 0; replica < replicaCount; replica++)
    for (const slot of nextSlots(shape, replica)) {
      const rest = remaining[slot.step.do];
      if (rest && isInOrder(shape, slot)) yield* extensionsOf([...shape, slot], rest);
    }
}

const replicasIn = (shape: Shape) => [...new Set(shape.map(({ step }) => step.replica))];

/** Of two neighbouring steps that are independent, the lower replica's comes first. */
function isInOrder(shape: Shape, { step }: Slot): boolean {
  const previous = shape.at(-1)?.step.replica ?? 0;
  return previous <= step.replica || stateIndexOf(step) === shape.length - 1;
}

function nextSlots(shape: Shape, replica: number): Slot[] {
  const self = bit(shape.length);
  const latest = shape.findLast(({ step }) => step.replica === replica);
  const ownPast = latest?.past ?? 0;
  const operationBits = shape.reduce(
    (bits, { step }, i) => (step.do === 'operate' ? bits | bit(i) : bits),
    0,
  );
  const slots: Slot[] = [
    { step: { replica, do: 'operate', operation: undefined }, past: ownPast | self },
  ];
  if (latest !== undefined) slots.push({ step: { replica, do: 'restart' }, past: self });
  for (const [stateOf, { step, past }] of shape.entries()) {
    if (step.replica === replica)
      slots.push({ step: { replica, do: 'restart', stateOf }, past: past | self });
    else if ((past & ~ownPast & operationBits) !== 0)
      slots.push({ step: { replica, do: 'merge', stateOf }, past: ownPast | past | self });
  }
  return slots;
}

/** The same for shapes that differ only in the names of replicas, or in an independent order. */
function canonicalKey(shape: Shape): string {
  // A walk back from the last step meets the replicas in an order that depends on neither.
  const order = new Set<number>();
  const visit = (index: number | undefined): void => {
    const step = shape[index ?? -1]?.step;
    if (step === undefined) return;
    order.add(step.replica);
    visit(shape.slice(0, index).findLastIndex((slot) => slot.step.replica === step.replica));
    visit(stateIndexOf(step));
  };
  visit(shape.length - 1);
  const steps = shape.map(({ step }) => step);
  const lanes = [...order].map((replica) => steps.filter((step) => step.replica === replica));
  const sorted = lanes.flat();
  const describe = (step: HistoryStep<undefined>) => {
    const source = steps[stateIndexOf(step) ?? -1];
    return `${step.do}${source === undefined ? '' : sorted.indexOf(source)}`;
  };
  return lanes.map((lane) => lane.map(describe).join(' ')).join(' / ');
}

function withOperations<Operation>(
  shape: Shape,
  operationsAfter: OperationsAfter<Operation>,
): ShortHistory<Operation>[] {
  let histories: ShortHistory<Operation>[] = [[]];
  for (const [index, { step, past }] of shape.entries())
    histories = histories.flatMap((history) => {
      if (step.do !== 'operate') return [[...history, step]];
      const known = history.flatMap((earlier, i) =>
        earlier.do === 'operate' && (past & bit(i)) !== 0 ? [earlier.operation] : [],
      );
      return operationsAfter(known, index).map((operation) => [...history, { ...step, operation }]);
    });
  return histories;
}
