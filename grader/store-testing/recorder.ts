/**
 * Records the calls of a test's clients as a history. A call that threw or timed out may still have
 * taken effect, so by default its outcome is unknown.
 */
import type { Annotation } from '../checkers/exports/formats.ts';
import { canonicalJson, formatTruncated, type History, type Operation } from '../checkers/index.ts';

export interface RecorderOptions {
  /** A call that takes longer is given up, with an unknown outcome. @default no limit */
  readonly timeoutMs?: number;
  /**
   * Whether an error proves that the call had no effect, as a rollback or a refused connection
   * does.
   * @default no error does
   */
  readonly isDefiniteFailure?: (error: unknown) => boolean;
}

export type CallResult<Result> =
  | { readonly outcome: 'ok'; readonly output: Result }
  | { readonly outcome: 'fail' | 'unknown'; readonly error: unknown };

const MICROSECONDS_PER_MS = 1000;

export class Recorder<Input = unknown, Output = unknown> {
  readonly #options: RecorderOptions;
  readonly #operations: Operation<Input, Output>[] = [];
  readonly #annotations: Annotation[] = [];
  readonly #errors: unknown[] = [];
  readonly #busyClients = new Set<string>();
  readonly #startMs = performance.now();
  #lastUs = 0;

  constructor(options: RecorderOptions = {}) {
    const { timeoutMs } = options;
    if (timeoutMs !== undefined && !(timeoutMs > 0 && timeoutMs < 2 ** 31))
      throw new RangeError(
        `timeoutMs is ${formatTruncated(timeoutMs)}; expected 1 to ${2 ** 31 - 1}`,
      );
    this.#options = options;
  }

  /**
   * The operations so far, in call order. Times are milliseconds since the recorder was made. A
   * call that is still pending has an unknown outcome.
   */
  get history(): History<Input, Output> {
    return [...this.#operations];
  }

  get annotations(): readonly Annotation[] {
    return [...this.#annotations];
  }

  /** What the calls have thrown, oldest first. */
  get errors(): readonly unknown[] {
    return [...this.#errors];
  }

  /**
   * Runs `perform` as one operation of `client`. A result of `undefined` is recorded as null, since
   * models treat `undefined` as no response. Errors are returned, but programming errors such as a
   * ReferenceError are rethrown.
   *
   * @param perform gets a signal that is aborted when the call times out
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: `perform` may be a function that returns void
  async call<Result extends Output | undefined | void>(
    client: string | number,
    input: Input,
    perform: (signal: AbortSignal) => Result | PromiseLike<Result>,
  ): Promise<CallResult<Result>> {
    const name = `${client}`;
    if (typeof perform !== 'function')
      throw new TypeError(
        'the third argument of call must be a function that starts the operation',
      );
    if (this.#busyClients.has(name))
      throw new Error(`client ${name} is still busy; await its last call, or use another name`);
    this.#busyClients.add(name);
    const invocation = { client: name, input: snapshot(input), callAt: this.#nextTimestampMs() };
    const index =
      this.#operations.push({ ...invocation, outcome: 'unknown', returnAt: Infinity }) - 1;
    try {
      const output = await withTimeout(perform, this.#options.timeoutMs);
      const completion = {
        output: snapshot((output ?? null) as Output),
        returnAt: this.#nextTimestampMs(),
      };
      this.#operations[index] = { ...invocation, ...completion, outcome: 'ok' };
      return { outcome: 'ok', output };
    } catch (error) {
      this.#errors.push(error);
      if (!(error instanceof CallTimeout) && this.#options.isDefiniteFailure?.(error)) {
        this.#operations[index] = {
          ...invocation,
          outcome: 'fail',
          returnAt: this.#nextTimestampMs(),
        };
        return { outcome: 'fail', error };
      }
      if (isProgrammingError(error)) throw error;
      return { outcome: 'unknown', error };
    } finally {
      this.#busyClients.delete(name);
    }
  }

  /** Adds an annotation to the history at the current time, such as "cut the link". */
  annotate(text: string): void {
    this.#annotations.push({ at: this.#nextTimestampMs(), text });
  }

  /** The history as a file for `lab check-history`. A `Map` becomes an object, a `Set` an array. */
  toJsonLines(): string {
    const operations = this.#operations.map((operation) =>
      operation.outcome === 'unknown' ? { ...operation, returnAt: null } : operation,
    );
    const annotations = this.#annotations.map(({ at, text }) => ({ annotation: text, at }));
    return [...operations, ...annotations].map((line) => `${canonicalJson(line)}\n`).join('');
  }

  /** No two events get the same time, so the history has exactly the order that was observed. */
  #nextTimestampMs(): number {
    const nowUs = Math.round((performance.now() - this.#startMs) * MICROSECONDS_PER_MS);
    this.#lastUs = Math.max(this.#lastUs + 1, nowUs);
    return this.#lastUs / MICROSECONDS_PER_MS;
  }
}

class CallTimeout extends Error {
  override readonly name = 'TimeoutError';
}

async function withTimeout<Result>(
  perform: (signal: AbortSignal) => Result | PromiseLike<Result>,
  timeoutMs: number | undefined,
): Promise<Result> {
  const controller = new AbortController();
  if (timeoutMs === undefined) return perform(controller.signal);
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const error = new CallTimeout(`there was no answer in ${timeoutMs} ms`);
      reject(error);
      controller.abort(error);
    }, timeoutMs);
  });
  try {
    return await Promise.race([perform(controller.signal), timeout]);
  } finally {
    clearTimeout(timer);
  }
}

/** `fetch` reports a network failure as a TypeError, but gives it a cause. */
const isProgrammingError = (error: unknown) =>
  error instanceof ReferenceError || (error instanceof TypeError && error.cause === undefined);

/** Copies arrays, maps, sets and plain objects, because a store may change what it has returned. */
function snapshot<Value>(value: Value, copies = new Map<unknown, unknown>()): Value {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value) as Value;
  // A circular reference keeps pointing to the original.
  copies.set(value, value);
  const copyItem = (item: unknown) => snapshot(item, copies);
  let copy: unknown = value;
  if (Array.isArray(value)) copy = value.map(copyItem);
  else if (value instanceof Set) copy = new Set(Array.from(value, copyItem));
  else if (value instanceof Map)
    copy = new Map(Array.from(value, ([key, item]) => [key, copyItem(item)]));
  else if (Object.getPrototypeOf(value) === Object.prototype)
    copy = Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copyItem(item)]));
  copies.set(value, copy);
  return copy as Value;
}
