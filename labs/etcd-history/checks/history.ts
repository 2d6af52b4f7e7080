/** The history of a run, and the checker's verdict on it. */
import { kv, type Operation as Recorded, verifyHistory } from 'faultlab';
import type { Operation, Result } from '../contract.ts';

type Output = Omit<Extract<Result, { outcome: 'ok' }>, 'outcome'>;

export class History {
  readonly operations: Recorded<Operation, Output>[] = [];
  /** A logical clock: only the order of invocations and completions matters. */
  #now = 0;

  /**
   * Records an operation under a unique client id. It is indeterminate while it is pending,
   * and stays so if `perform` throws.
   */
  async record(
    clientPrefix: string,
    input: Operation,
    perform: () => Promise<Result>,
  ): Promise<Result> {
    const index = this.operations.length;
    const call = { client: `${clientPrefix}#${index + 1}`, input, callAt: ++this.#now };
    this.operations.push({ ...call, outcome: 'unknown', returnAt: Number.POSITIVE_INFINITY });
    const result = await perform();
    const { outcome, ...output } = result;
    if (outcome !== 'unknown')
      this.operations[index] = { ...call, outcome, output, returnAt: ++this.#now };
    return result;
  }

  check() {
    return verifyHistory(this.operations, { model: kv, width: 78 });
  }
}
