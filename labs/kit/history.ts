/** Records the invocations and completions of a run as a history for the consistency checkers. */
import type { Operation } from 'faultlab';

/** The start of an operation. A lab may add fields of its own. */
export interface Invocation {
  readonly client: string;
  readonly input: unknown;
  readonly callAt: number;
  /** In a simulation, `client.nextCallId`. */
  readonly callId?: number;
}

/** A simulated cluster, the context of a scenario on servers, or a logical clock. */
interface Clock {
  readonly nowMs: number;
}

/** Collects operations as they begin and end. Its `operations` are a history for a checker. */
export class HistoryRecorder<Call extends Invocation, Output> {
  readonly #clock: Clock;
  readonly #pending = new Set<Call>();
  readonly #completed: Operation<Call['input'], Output>[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The operations that have not ended, oldest first. */
  get pending(): ReadonlySet<Call> {
    return this.#pending;
  }

  /** The operations that have ended, in order of completion. */
  get completed(): readonly Operation<Call['input'], Output>[] {
    return this.#completed;
  }

  /** The whole history so far. Pending operations are indeterminate. */
  get operations(): Operation<Call['input'], Output>[] {
    return [...this.#completed, ...[...this.#pending].map(toIndeterminate)];
  }

  /** Like `operations`, in order of invocation. */
  get operationsByInvocation(): Operation<Call['input'], Output>[] {
    return this.operations.sort((a, b) => a.callAt - b.callAt);
  }

  invoke(call: Call): void {
    this.#pending.add(call);
  }

  /** Records that the operation returns now. It took effect (`ok`) or did not (`fail`). */
  complete(call: Call, output: Output | undefined, outcome: 'ok' | 'fail' = 'ok'): void {
    this.#pending.delete(call);
    this.#completed.push({ ...call, output, outcome, returnAt: this.#clock.nowMs });
  }

  /** Records that the client has stopped waiting, and that the operation may still take effect. */
  completeIndeterminate(call: Call, output?: Output): void {
    this.#pending.delete(call);
    this.#completed.push({ ...toIndeterminate(call), output });
  }

  /** Leaves the operation out of the history. */
  discard(call: Call): void {
    this.#pending.delete(call);
  }
}

const toIndeterminate = <Call extends Invocation>(call: Call) => ({
  ...call,
  outcome: 'unknown' as const,
  returnAt: Number.POSITIVE_INFINITY,
});
