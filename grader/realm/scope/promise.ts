/**
 * A `Promise` whose jobs wait in a queue that the host drains, which a browser does not allow with
 * its own. Each operation takes as many jobs as ECMA-262 prescribes, so that callbacks run in the
 * order of V8 and a run has the same trace hash as in Node.
 */

type Callback = (value: unknown) => unknown;
type Settle = (value?: unknown) => void;
type Executor = (resolve: Settle, reject: Settle) => void;

/** The promises of one realm. */
export interface PromiseQueue {
  readonly Promise: { reject(reason: unknown): unknown };
  /** Runs jobs until there are none. */
  drain(): void;
  /** The reasons of the promises that were rejected since the last call and have no handler. */
  takeUnhandled(): unknown[];
}

/** Marks a promise that this module settles itself, and so needs no resolving functions. */
const NO_EXECUTOR: Executor = () => {};

export function createPromiseQueue(): PromiseQueue {
  let jobs: (() => void)[] = [];
  const unhandled = new Map<object, unknown>();

  class QueuedPromise {
    #state: 'pending' | 'fulfilled' | 'rejected' = 'pending';
    #value: unknown;
    #reactions: (() => void)[] | undefined;

    constructor(executor: Executor) {
      if (executor === NO_EXECUTOR) return;
      if (typeof executor !== 'function')
        throw new TypeError(`Promise resolver ${String(executor)} is not a function`);
      this.#runWithResolvers(executor, undefined);
    }

    // biome-ignore lint/suspicious/noThenProperty: this class is a promise.
    then(onFulfilled?: unknown, onRejected?: unknown): QueuedPromise {
      const derivedPromise = new QueuedPromise(NO_EXECUTOR);
      const reaction = () => this.#runReaction(derivedPromise, onFulfilled, onRejected);
      if (this.#state !== 'pending') jobs.push(reaction);
      else if (this.#reactions === undefined) this.#reactions = [reaction];
      else this.#reactions.push(reaction);
      if (this.#state === 'rejected') unhandled.delete(this);
      return derivedPromise;
    }

    catch(onRejected?: unknown): QueuedPromise {
      return this.then(undefined, onRejected);
    }

    finally(onSettled?: unknown): QueuedPromise {
      if (typeof onSettled !== 'function') return this.then(onSettled, onSettled);
      return this.then(
        (value: unknown) => QueuedPromise.resolve(onSettled()).then(() => value),
        (reason: unknown) =>
          QueuedPromise.resolve(onSettled()).then(() => {
            throw reason;
          }),
      );
    }

    get [Symbol.toStringTag](): string {
      return 'Promise';
    }

    static resolve(value?: unknown): QueuedPromise {
      if (value instanceof QueuedPromise) return value;
      const promise = new QueuedPromise(NO_EXECUTOR);
      promise.#resolve(value);
      return promise;
    }

    static reject(reason?: unknown): QueuedPromise {
      return new QueuedPromise((_, reject) => reject(reason));
    }

    static withResolvers(): object {
      let resolvers = {};
      const promise = new QueuedPromise((resolve, reject) => {
        resolvers = { resolve, reject };
      });
      return { promise, ...resolvers };
    }

    static race(items: Iterable<unknown>): QueuedPromise {
      return new QueuedPromise((resolve, reject) => {
        for (const item of items) QueuedPromise.resolve(item).then(resolve, reject);
      });
    }

    static all(items: Iterable<unknown>): QueuedPromise {
      return new QueuedPromise((resolve, reject) =>
        collectOutcomes(items, (recordOutcome) => [recordOutcome, reject], resolve),
      );
    }

    static allSettled(items: Iterable<unknown>): QueuedPromise {
      const handlersFor = (recordOutcome: Settle): Handlers => [
        (value) => recordOutcome({ status: 'fulfilled', value }),
        (reason) => recordOutcome({ status: 'rejected', reason }),
      ];
      return new QueuedPromise((resolve) => collectOutcomes(items, handlersFor, resolve));
    }

    static any(items: Iterable<unknown>): QueuedPromise {
      return new QueuedPromise((resolve, reject) => {
        const fail = (reasons: unknown[]) =>
          reject(new AggregateError(reasons, 'All promises were rejected'));
        collectOutcomes(items, (recordOutcome) => [resolve, recordOutcome], fail);
      });
    }

    /** Calls an executor, or the `then` of a thenable. Only its first outcome counts. */
    #runWithResolvers(executor: Executor, receiver: unknown): void {
      let isResolved = false;
      const resolve: Settle = (value) => {
        if (isResolved) return;
        isResolved = true;
        this.#resolve(value);
      };
      const reject: Settle = (reason) => {
        if (isResolved) return;
        isResolved = true;
        this.#settle('rejected', reason);
      };
      try {
        executor.call(receiver, resolve, reject);
      } catch (error) {
        reject(error);
      }
    }

    #resolve(value: unknown): void {
      try {
        if (value === this) throw new TypeError('Chaining cycle detected for promise #<Promise>');
        const then = thenOf(value);
        if (then === undefined) this.#settle('fulfilled', value);
        else jobs.push(() => this.#runWithResolvers(then, value));
      } catch (error) {
        this.#settle('rejected', error);
      }
    }

    #settle(state: 'fulfilled' | 'rejected', value: unknown): void {
      this.#state = state;
      this.#value = value;
      if (this.#reactions !== undefined) for (const job of this.#reactions) jobs.push(job);
      else if (state === 'rejected') unhandled.set(this, value);
      this.#reactions = undefined;
    }

    #runReaction(derivedPromise: QueuedPromise, onFulfilled: unknown, onRejected: unknown): void {
      const isFulfilled = this.#state === 'fulfilled';
      const handler = isFulfilled ? onFulfilled : onRejected;
      try {
        if (typeof handler === 'function') derivedPromise.#resolve(handler(this.#value));
        else if (isFulfilled) derivedPromise.#resolve(this.#value);
        else derivedPromise.#settle('rejected', this.#value);
      } catch (error) {
        derivedPromise.#settle('rejected', error);
      }
    }
  }
  // The error for a value that is not plain data names its class, which must read as in Node.
  Object.defineProperty(QueuedPromise, 'name', { value: 'Promise' });

  type Handlers = readonly [onFulfilled: Callback, onRejected: Callback];

  /** Calls `onComplete` once the handlers of every item have called `recordOutcome`. */
  function collectOutcomes(
    items: Iterable<unknown>,
    handlersFor: (recordOutcome: Settle) => Handlers,
    onComplete: (outcomes: unknown[]) => void,
  ): void {
    const outcomes: unknown[] = [];
    let remaining = 1;
    const countDown = () => {
      if (--remaining === 0) onComplete(outcomes);
    };
    for (const item of items) {
      const index = outcomes.push(undefined) - 1;
      remaining++;
      const recordOutcome: Settle = (outcome) => {
        outcomes[index] = outcome;
        countDown();
      };
      QueuedPromise.resolve(item).then(...handlersFor(recordOutcome));
    }
    countDown();
  }

  return {
    Promise: QueuedPromise,
    drain() {
      while (jobs.length > 0) {
        const batch = jobs;
        jobs = [];
        for (const job of batch) job();
      }
    },
    takeUnhandled() {
      const reasons = [...unhandled.values()];
      unhandled.clear();
      return reasons;
    },
  };
}

/** Reads `then` only once, as the standard demands. */
function thenOf(value: unknown): Executor | undefined {
  if (typeof value === 'object' ? value === null : typeof value !== 'function') return undefined;
  const { then } = value as { then?: Executor };
  return typeof then === 'function' ? then : undefined;
}
