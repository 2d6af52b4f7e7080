/** The datastore of the region: one policy per row, and admission control for starting tasks. */
import { Admission } from '../admit.ts';
import type { Policy, Settings, StoreContext } from '../contract.ts';

/** The CPU time of a `mayStart` request, which reads no row. */
const ADMISSION_CPU_MS = 2;
const QUEUED_READS_MAX = 2000;
const QUOTA = 100;

export class Datastore {
  readonly #node: StoreContext;
  readonly #admission = new Admission();
  #readMs = 0;
  readonly #quotas = new Map<number, number | undefined>();
  #queuedReads = 0;

  constructor(node: StoreContext) {
    this.#node = node;
    node.serve('read', ({ row }) => this.#read(row));
    node.serve('mayStart', async (_args, from) => {
      await node.work(ADMISSION_CPU_MS);
      return this.#admission.mayStart(from);
    });
    node.serve('started', (_args, from) => {
      this.#admission.started(from);
      return null;
    });
  }

  /** Called by the grader: the run begins. */
  configure({ readMs }: Settings): void {
    this.#readMs = readMs;
  }

  /** Called by the grader: somebody writes a policy; without a quota its fields are blank. */
  write(row: number, quota?: number): void {
    this.#quotas.set(row, quota);
  }

  async #read(row: number): Promise<Policy> {
    // A read that does not fit into the queue is never answered.
    if (this.#queuedReads >= QUEUED_READS_MAX) await new Promise(() => {});
    this.#queuedReads++;
    await this.#node.work(this.#readMs);
    this.#queuedReads--;
    const name = `policy-${row}`;
    const perMinute = this.#quotas.has(row) ? this.#quotas.get(row) : QUOTA;
    return perMinute === undefined ? { name } : { name, quota: { perMinute } };
  }
}
