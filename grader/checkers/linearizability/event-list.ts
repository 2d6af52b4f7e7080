/**
 * The calls and returns that a search has yet to linearize, as a doubly linked list in time order.
 * As in Porcupine, linearizing an operation lifts its two entries out of the list, and
 * backtracking puts them back.
 *
 * Entry 2i + 1 is the call of operation i, entry 2i + 2 is its return, and entry 0 is the sentinel.
 */
import type { History, Operation } from '../history.ts';

export const isCall = (entry: number) => (entry & 1) === 1;
export const operationAt = (entry: number) => (entry - 1) >> 1;

export class EventList {
  /** Indeterminate operations, in call order. They never return, and are not in the list. */
  readonly indeterminate: number[] = [];
  /** The largest number of operations that were pending at the same time. */
  readonly concurrency: number;
  /** entry → the next entry */
  readonly next: Int32Array;
  /** entry → the previous entry */
  readonly previous: Int32Array;
  /** operation → the rank of its return among all returns; indeterminate ones share the last */
  readonly rank: Int32Array;
  /** rank → the completed operation that has it */
  readonly byRank: Int32Array;
  /** operation → a number below `concurrency` that no overlapping operation has */
  readonly slot: Int32Array;
  /** entry → its index in time order */
  readonly #position: Int32Array;

  constructor(operations: History) {
    const count = operations.length;
    this.next = new Int32Array(2 * count + 1);
    this.previous = new Int32Array(2 * count + 1);
    this.#position = new Int32Array(2 * count + 1);
    this.rank = new Int32Array(count);
    this.slot = new Int32Array(count);

    const freeSlots: number[] = [];
    const returnOrder: number[] = [];
    let slots = 0;
    let last = 0;
    for (const [position, entry] of sortedEntries(operations).entries()) {
      const i = operationAt(entry);
      this.#position[entry] = position;
      if (operations[i]!.outcome === 'ok') {
        this.next[last] = entry;
        this.previous[entry] = last;
        last = entry;
      } else this.indeterminate.push(i);
      if (isCall(entry)) this.slot[i] = freeSlots.pop() ?? slots++;
      else {
        freeSlots.push(this.slot[i]!);
        this.rank[i] = returnOrder.push(i) - 1;
      }
    }
    this.previous[0] = last;
    for (const i of this.indeterminate) this.rank[i] = returnOrder.length;
    this.byRank = new Int32Array(returnOrder);
    this.concurrency = slots;
  }

  /** The earliest return in the list; 0 when the list is empty. */
  firstReturn(): number {
    let entry = this.next[0]!;
    while (isCall(entry)) entry = this.next[entry]!;
    return entry;
  }

  /** The rank of a return entry. The sentinel ranks after all returns. */
  rankAt(entry: number): number {
    return entry === 0 ? this.byRank.length : this.rank[operationAt(entry)]!;
  }

  isCalledBefore(i: number, entry: number): boolean {
    return this.#position[2 * i + 1]! < this.#position[entry]!;
  }

  /** Takes a completed operation out of the list. */
  remove(i: number): void {
    this.#unlink(2 * i + 1);
    this.#unlink(2 * i + 2);
  }

  /** Puts back the operation that was removed last. */
  restore(i: number): void {
    this.#relink(2 * i + 2);
    this.#relink(2 * i + 1);
  }

  #unlink(entry: number): void {
    const previous = this.previous[entry]!;
    const next = this.next[entry]!;
    this.next[previous] = next;
    this.previous[next] = previous;
  }

  #relink(entry: number): void {
    this.next[this.previous[entry]!] = entry;
    this.previous[this.next[entry]!] = entry;
  }
}

/** At equal times calls come before returns, which makes the operations concurrent. */
function sortedEntries(operations: History): number[] {
  const entries: number[] = [];
  for (let i = 0; i < operations.length; i++) {
    entries.push(2 * i + 1);
    if (operations[i]!.outcome === 'ok') entries.push(2 * i + 2);
  }
  const timeOf = (entry: number): number => {
    const operation = operations[operationAt(entry)] as Operation;
    return isCall(entry) ? operation.callAt : operation.returnAt;
  };
  return entries.sort((a, b) => timeOf(a) - timeOf(b) || (b & 1) - (a & 1) || a - b);
}
