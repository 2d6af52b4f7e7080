/**
 * Checks linearizability of grow-only counters. To decide which adds a read has seen is a
 * subset-sum problem, so no method is both complete and fast. Bounds refute most wrong reads at
 * once, and `counter-order.ts` finds an order for most right histories. The rest goes to the
 * search, where a look-ahead ends each branch whose count has passed a read that is still to come.
 */
import type { History } from '../history.ts';
import { countWhile } from '../lists.ts';
import type { LookAhead, Model } from '../model.ts';
import type { CounterInput } from '../models.ts';
import {
  amountOf,
  type CounterOperation,
  type CounterOutput,
  countOf,
  findCounterOrder,
  isRead,
} from './counter-order.ts';
import type { DirectMethod, Proof } from './direct-method.ts';
import { isLinearization } from './verify-order.ts';

type CounterProof = Proof<CounterInput, CounterOutput>;

/** Fractions are left to the search, as their sum depends on the order of the adds. */
const onlyGrows = (operations: History<CounterInput, CounterOutput>) =>
  operations.every(
    (operation) => Number.isInteger(amountOf(operation)) && amountOf(operation) >= 0,
  );

/** Of many reads of one value, only those called last can still be waiting. */
const READS_CHECKED_MAX = 32;

export function growingCounterLookAhead(
  operations: History<CounterInput, CounterOutput>,
): LookAhead<number> | undefined {
  if (!onlyGrows(operations)) return undefined;
  const valueAt = (i: number) => countOf(operations[i]!);
  const reads = [...operations.keys()]
    .filter((i) => isRead(operations[i]!))
    .sort((a, b) => valueAt(a) - valueAt(b) || a - b);
  return (state, isLinearized, blame) => {
    const passed = countWhile(reads, (i) => valueAt(i) < state);
    for (let at = passed - 1; at >= Math.max(0, passed - READS_CHECKED_MAX); at--) {
      if (isLinearized(reads[at]!)) continue;
      blame?.(reads[at]!);
      return false;
    }
    return true;
  };
}

/** The second is tried if the first finds no order. */
const BEAM_WIDTHS = [8, 256];

export function growingCounter(
  model: Model<number, CounterInput, CounterOutput>,
): DirectMethod<CounterInput, CounterOutput> {
  const { initial } = model;
  return (operations) => {
    if (!onlyGrows(operations)) return undefined;
    const proof = findReadOutOfBounds(operations, initial);
    if (proof !== undefined) return { verdict: 'violated', proof };
    for (const beamWidth of BEAM_WIDTHS) {
      const order = findCounterOrder(operations, { initial, beamWidth });
      if (order && isLinearization(model, order, operations)) return { verdict: 'ok', order };
    }
    return undefined;
  };
}

function findReadOutOfBounds(
  operations: History<CounterInput, CounterOutput>,
  initial: number,
): CounterProof | undefined {
  const adds = operations.filter(({ input }) => input.kind === 'add');
  const acknowledged = adds.filter(({ outcome }) => outcome === 'ok');
  const sums = {
    begun: new RunningSum(adds, ({ callAt }) => callAt),
    acknowledgedBegun: new RunningSum(acknowledged, ({ callAt }) => callAt),
    acknowledged: new RunningSum(acknowledged, ({ returnAt }) => returnAt),
  };
  const reads = operations.filter(isRead).sort((a, b) => a.returnAt - b.returnAt);
  /**
   * A read's excess over all acknowledged adds that it can have seen. Later reads must include it.
   */
  const surplusOf = (read: CounterOperation) =>
    countOf(read) - sums.acknowledgedBegun.upTo(read.returnAt);
  const highest = runningBest(reads, countOf);
  const mostSurplus = runningBest(reads, surplusOf);
  for (const read of reads) {
    const last = countWhile(reads, ({ returnAt }) => returnAt < read.callAt) - 1;
    const certain = sums.acknowledged.before(read.callAt);
    const [higher, ahead] = [highest[last], mostSurplus[last]];
    const proof =
      tooHigh(read, initial + sums.begun.upTo(read.returnAt)) ??
      tooLow(read, initial + certain, sums.acknowledged.lastBefore(read.callAt)) ??
      (higher && nonMonotonicRead(read, higher, countOf(higher))) ??
      (ahead && nonMonotonicRead(read, ahead, surplusOf(ahead) + certain));
    if (proof !== undefined) return proof;
  }
  return undefined;
}

function tooHigh(culprit: CounterOperation, most: number): CounterProof | undefined {
  if (countOf(culprit) <= most) return undefined;
  const sentence: CounterProof['sentence'] = (describe) =>
    `${describe(culprit)} is too high: all adds that had begun by then make only ${most}.`;
  return { pattern: 'too-high', culprit, witnesses: [], sentence };
}

function tooLow(
  culprit: CounterOperation,
  least: number,
  lastAdd: CounterOperation | undefined,
): CounterProof | undefined {
  if (countOf(culprit) >= least || lastAdd === undefined) return undefined;
  const sentence: CounterProof['sentence'] = (describe) =>
    `${describe(culprit)} is too low: the adds that had been acknowledged before it began, up to ${describe(lastAdd)}, make ${least}.`;
  return { pattern: 'lost-write', culprit, witnesses: [lastAdd], sentence };
}

function nonMonotonicRead(
  culprit: CounterOperation,
  earlier: CounterOperation,
  least: number,
): CounterProof | undefined {
  if (countOf(culprit) >= least) return undefined;
  const since = least - countOf(earlier);
  const more =
    since > 0 ? `, and adds of at least ${since} began and were acknowledged in between` : '';
  const sentence: CounterProof['sentence'] = (describe) =>
    `${describe(culprit)} is too low: ${describe(earlier)} was over before it began${more}.`;
  return { pattern: 'stale-read', culprit, witnesses: [earlier], sentence };
}

/** For each prefix of `items`, the one with the highest score. */
function runningBest<Item>(items: readonly Item[], scoreOf: (item: Item) => number): Item[] {
  let best: { readonly item: Item; readonly score: number } | undefined;
  return items.map((item) => {
    const score = scoreOf(item);
    if (best === undefined || score >= best.score) best = { item, score };
    return best.item;
  });
}

/** The sum of the adds up to a time. */
class RunningSum {
  readonly #adds: readonly CounterOperation[];
  readonly #times: readonly number[];
  readonly #sums = [0];

  constructor(adds: readonly CounterOperation[], timeOf: (add: CounterOperation) => number) {
    this.#adds = adds.toSorted((a, b) => timeOf(a) - timeOf(b));
    this.#times = this.#adds.map(timeOf);
    for (const add of this.#adds) this.#sums.push(this.#sums.at(-1)! + amountOf(add));
  }

  upTo(time: number): number {
    return this.#sums[countWhile(this.#times, (at) => at <= time)]!;
  }

  before(time: number): number {
    return this.#sums[countWhile(this.#times, (at) => at < time)]!;
  }

  lastBefore(time: number): CounterOperation | undefined {
    return this.#adds[countWhile(this.#times, (at) => at < time) - 1];
  }
}
