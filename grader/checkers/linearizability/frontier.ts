/**
 * The operations that may be linearized next, for methods that never backtrack: those whose
 * predecessors, in real time and of their own client, have all been linearized.
 */
import { byCall, type History, type Operation } from '../history.ts';

export class Frontier<Input, Output> {
  readonly #byCall: History<Input, Output>;
  /** The completed operations, in return order. */
  readonly #byReturn: History<Input, Output>;
  /** operation → the same client's operation that returned at the time of its call */
  readonly #predecessors = new Map<Operation, Operation>();
  readonly #linearized = new Set<Operation>();
  /** The operations that were called by the first remaining return, and are not linearized. */
  readonly #pendingOps = new Set<Operation<Input, Output>>();
  #nextCall = 0;
  #nextReturn = 0;

  constructor(operations: History<Input, Output>) {
    this.#byCall = operations.toSorted(byCall);
    this.#byReturn = this.#byCall
      .filter(({ outcome }) => outcome === 'ok')
      .sort((a, b) => a.returnAt - b.returnAt);
    const lastOpByClient = new Map<string, Operation>();
    for (const operation of this.#byCall) {
      const previous = lastOpByClient.get(operation.client);
      if (previous?.returnAt === operation.callAt) this.#predecessors.set(operation, previous);
      if (operation.outcome === 'ok') lastOpByClient.set(operation.client, operation);
    }
    this.#advance();
  }

  /** The remaining operation that returns first; undefined once no completed one remains. */
  get firstToReturn(): Operation<Input, Output> | undefined {
    return this.#byReturn[this.#nextReturn];
  }

  /** The operations that may come next, in call order. */
  available(): Operation<Input, Output>[] {
    return [...this.#pendingOps].filter((operation) => this.isAvailable(operation));
  }

  isAvailable(operation: Operation<Input, Output>): boolean {
    if (!this.#pendingOps.has(operation)) return false;
    const predecessor = this.#predecessors.get(operation);
    return predecessor === undefined || this.#linearized.has(predecessor);
  }

  markLinearized(operation: Operation<Input, Output>): void {
    this.#pendingOps.delete(operation);
    this.#linearized.add(operation);
    this.#advance();
  }

  #advance(): void {
    while (this.firstToReturn && this.#linearized.has(this.firstToReturn)) this.#nextReturn++;
    const deadline = this.firstToReturn?.returnAt ?? Infinity;
    for (; this.#nextCall < this.#byCall.length; this.#nextCall++) {
      const operation = this.#byCall[this.#nextCall]!;
      if (operation.callAt > deadline) break;
      this.#pendingOps.add(operation);
    }
  }
}
