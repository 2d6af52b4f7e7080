/** The record of all that clients have asked of a store and were told, for `lab verify`. */
import type { Annotation } from '../../../checkers/exports/formats.ts';
import type { KvInput, Outcome } from '../../../checkers/index.ts';

const OPERATIONS_MAX = 500_000;
const DATA_MB_MAX = 32;

export type StoreInput = KvInput | { readonly kind: 'remove'; readonly key: string };

/** `values` is for a get: none, one, or several siblings. `done` is for a cas and a remove. */
export interface StoreOutput {
  readonly values?: readonly string[];
  readonly done?: boolean;
}

/** Times are milliseconds since the start. An operation without `returnAt` is still running. */
export interface RecordedOperation {
  readonly client: string;
  readonly input: StoreInput;
  readonly callAt: number;
  outcome: Outcome;
  output?: StoreOutput;
  returnAt?: number;
}

export interface StoreHistory {
  readonly operations: readonly RecordedOperation[];
  readonly annotations: readonly Annotation[];
  /** When and why the recording has ended, if it has. */
  readonly end?: { readonly atMs: number; readonly reason: string } | undefined;
}

export class Recording implements StoreHistory {
  readonly operations: RecordedOperation[] = [];
  readonly annotations: Annotation[] = [];
  end: StoreHistory['end'];
  readonly #startMs = performance.now();
  #dataChars = 0;

  get #nowMs(): number {
    return performance.now() - this.#startMs;
  }

  /**
   * Records a call, and returns the function that records its outcome. Only a get may be recorded
   * after it has begun, with its time by `performance.now()`.
   */
  begin(
    client: string,
    input: StoreInput,
    beganMs = performance.now(),
  ): (outcome: Outcome, output?: StoreOutput) => void {
    if (this.operations.length >= OPERATIONS_MAX)
      this.stop(`it had reached ${OPERATIONS_MAX.toLocaleString('en')} operations`);
    this.#count(Object.values(input));
    if (this.end) return () => {};
    const callAt = beganMs - this.#startMs;
    const operation: RecordedOperation = { client, input, callAt, outcome: 'unknown' };
    this.operations.push(operation);
    return (outcome, output) => {
      this.#count(output?.values ?? []);
      // A later reply may show operations that the record lacks.
      if (this.end || outcome === 'unknown') return;
      Object.assign(operation, { outcome, output, returnAt: this.#nowMs });
    };
  }

  annotate(text: string): void {
    if (!this.end) this.annotations.push({ text, at: this.#nowMs });
  }

  stop(reason: string): void {
    this.end ??= { atMs: this.#nowMs, reason };
  }

  #count(texts: readonly string[]): void {
    for (const { length } of texts) this.#dataChars += length;
    if (this.#dataChars > DATA_MB_MAX * 2 ** 20) this.stop(`it had reached ${DATA_MB_MAX} MB`);
  }
}
