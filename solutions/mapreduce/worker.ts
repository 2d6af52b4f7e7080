/**
 * A worker requests a task, runs it, reports the result, and repeats. Map output stays on its disk,
 * where other workers fetch it. Reduce output goes into a temporary file (a draft) on `f1`, and the
 * coordinator decides whether that becomes the final output.
 */
import { DiskError, RpcError, sleep } from 'faultlab/node';
import { COORDINATOR, FILES, type Functions, type Pair, WRITE_CHARS_MAX } from './contract.ts';
import {
  type Assignment,
  type AttemptId,
  type Context,
  type OutputLocation,
  type Report,
  retry,
  TIMEOUT_MS,
  tempPathOf,
} from './messages.ts';

/** How often an idle worker asks for a task, and how often a busy one sends a heartbeat. */
const IDLE_MS = 100;
const HEARTBEAT_MS = 250;
/** After this many calls without a reply, the worker abandons the attempt. */
const RPC_TRIES_MAX = 5;

export default class Worker {
  readonly #node: Context;
  readonly #functions: Functions;

  constructor(node: Context, functions: Functions) {
    this.#node = node;
    this.#functions = functions;
    node.serve('fetch', ({ attempt, reduce }) => this.#readMapOutput(attempt, reduce));
    void this.#work();
  }

  async #work(): Promise<void> {
    for (;;) {
      const assignment = await this.#requestTask();
      if (assignment === null) await sleep(IDLE_MS);
      else await this.#runTask(assignment);
    }
  }

  async #requestTask(): Promise<Assignment | null> {
    try {
      return await this.#node.call(COORDINATOR, 'ask', {}, { timeoutMs: TIMEOUT_MS });
    } catch {
      return null;
    }
  }

  async #runTask(assignment: Assignment): Promise<void> {
    const { job, phase, task, attempt } = assignment;
    const heartbeatTimer = setInterval(() => {
      this.#node.call(COORDINATOR, 'beat', { attempt }).catch(() => {});
    }, HEARTBEAT_MS);
    const result = await (phase === 'map' ? this.#map(assignment) : this.#reduce(assignment));
    const report = { job: job.id, phase, task, attempt, result };
    const isNeeded = await retry(() =>
      this.#node.call(COORDINATOR, 'report', report, { timeoutMs: TIMEOUT_MS }),
    );
    clearInterval(heartbeatTimer);
    // A worker that fails at once must not take one task after the other.
    if (result !== 'done') await sleep(IDLE_MS);
    if (isNeeded || phase === 'map') return;
    this.#node.call(FILES, 'remove', { name: tempPathOf(attempt) }).catch(() => {});
  }

  async #map({ job, task, attempt }: Assignment): Promise<Report['result']> {
    const { disk } = this.#node;
    try {
      // No worker will fetch the pairs of earlier jobs.
      for (const file of await disk.list())
        if (!file.startsWith(`${job.id}.`)) await disk.remove(file);
      const name = job.inputs[task] ?? '';
      const read = () => this.#node.call(FILES, 'read', { name }, { timeoutMs: TIMEOUT_MS });
      const input = await retry(read, RPC_TRIES_MAX);
      const partitions = await this.#functions.map(job, task, input.ok ? input.text : '');
      await disk.write(attempt, JSON.stringify(partitions));
      // After the report, other workers rely on this file.
      await disk.fsync(attempt);
      return 'done';
    } catch (error) {
      return this.#handleError(error);
    }
  }

  async #reduce({ job, task, attempt, sources }: Assignment): Promise<Report['result']> {
    const fetched = await Promise.all(sources.map((source) => this.#fetch(source, task)));
    const lost = sources.filter((_, i) => fetched[i] === null);
    if (lost.length > 0) return { lost };
    const text = await this.#functions.reduce(
      job,
      task,
      fetched.flatMap((pairs) => pairs ?? []),
    );
    try {
      const name = tempPathOf(attempt);
      for (let at = 0; at === 0 || at < text.length; at += WRITE_CHARS_MAX) {
        const piece = { name, at, text: text.slice(at, at + WRITE_CHARS_MAX) };
        const write = () => this.#node.call(FILES, 'write', piece, { timeoutMs: TIMEOUT_MS });
        await retry(write, RPC_TRIES_MAX);
      }
      return 'done';
    } catch (error) {
      return this.#handleError(error);
    }
  }

  /**
   * The disk is full or broken, or the file service is out of reach. Another worker may succeed.
   */
  #handleError(error: unknown): 'failed' {
    if (!(error instanceof DiskError || error instanceof RpcError)) throw error;
    this.#node.log(String(error));
    return 'failed';
  }

  /** Null when the worker does not have the pairs any more, or does not reply. */
  async #fetch(
    { worker, attempt }: OutputLocation,
    reduce: number,
  ): Promise<readonly Pair[] | null> {
    if (worker === this.#node.id) return this.#readMapOutput(attempt, reduce);
    const args = { attempt, reduce };
    try {
      const call = () => this.#node.call(worker, 'fetch', args, { timeoutMs: TIMEOUT_MS });
      return await retry(call, RPC_TRIES_MAX);
    } catch {
      return null;
    }
  }

  /** The pairs that a map task has produced on this worker for a reduce task. */
  async #readMapOutput(attempt: AttemptId, reduce: number): Promise<readonly Pair[] | null> {
    const text = await this.#node.disk.read(attempt);
    return text === undefined ? null : ((JSON.parse(text) as Pair[][])[reduce] ?? null);
  }
}
