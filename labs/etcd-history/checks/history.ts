/** The history of a run, and the checker's verdict on it. */
import { kv, type Operation as Recorded, verifyHistory } from 'faultlab';
import { HistoryRecorder, type Invocation } from '../../kit/history.ts';
import type { Operation, Result } from '../contract.ts';

type Output = Omit<Extract<Result, { outcome: 'ok' }>, 'outcome'>;

export class History {
  /** A logical clock: only the order of invocations and completions matters. */
  readonly #clock = { nowMs: 0 };
  readonly #recorder = new HistoryRecorder<Invocation & { input: Operation }, Output>(this.#clock);

  get operations(): Recorded<Operation, Output>[] {
    return this.#recorder.operationsByInvocation;
  }

  /**
   * Records an operation under a unique client id. It is indeterminate while it is pending,
   * and stays so if `perform` throws.
   */
  async record(
    clientPrefix: string,
    input: Operation,
    perform: () => Promise<Result>,
  ): Promise<Result> {
    const client = `${clientPrefix}#${this.operations.length + 1}`;
    const call = { client, input, callAt: ++this.#clock.nowMs };
    this.#recorder.invoke(call);
    const result = await perform();
    const { outcome, ...output } = result;
    if (outcome === 'unknown') return result;
    this.#clock.nowMs++;
    this.#recorder.complete(call, output, outcome);
    return result;
  }

  check() {
    return verifyHistory(this.operations, { model: kv, width: 78 });
  }
}
