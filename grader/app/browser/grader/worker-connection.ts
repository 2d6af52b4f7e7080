/**
 * The page's side of one Web Worker with one submission. Idle workers are pooled for later
 * connections, because a new worker must load and warm up the grader.
 */
import type { WorkerResponse } from '../../../runners/simulation/jobs.ts';
import type { BundledSubmission, WorkerMessage, WorkerRequest } from './protocol.ts';

/**
 * A worker ends an endless loop itself, unless it is stuck in a built-in such as a regular
 * expression. The heartbeat timeout is counted in polls, to exclude time when the tab is suspended.
 */
const POLL_INTERVAL_MS = 1000;
const SILENT_POLLS_MAX = 20;

/** The worker stopped responding and was terminated. */
export class WorkerHungError extends Error {
  constructor() {
    super('a run did not return, not even when it was cut off, and its worker was ended');
  }
}

interface PendingRequest {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

const idleWorkers: Worker[] = [];

export class WorkerConnection {
  /** Resolves when the worker has loaded the lab. */
  readonly ready: Promise<unknown>;
  readonly #worker: Worker;
  readonly #pending: PendingRequest[] = [];
  readonly #timer: ReturnType<typeof setInterval>;
  #isOpen = false;
  #silentPolls = 0;
  #closeReason: Error | undefined;

  constructor(submission: BundledSubmission, onResponse?: (answer: WorkerResponse) => void) {
    this.#worker =
      idleWorkers.pop() ?? new Worker(new URL('worker.js', import.meta.url), { type: 'module' });
    this.#worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => {
      this.#silentPolls = 0;
      if (data.type === 'answer') onResponse?.(data.answer);
      if (data.type !== 'idle') return;
      const request = this.#pending.shift();
      if (data.outcome.kind === 'returned') request?.resolve(data.outcome.value);
      else request?.reject(new Error(data.outcome.message));
    };
    this.#worker.onerror = ({ message }) =>
      this.#terminate(new Error(message || 'the grader could not be loaded'));
    this.#timer = setInterval(() => this.#checkLiveness(), POLL_INTERVAL_MS);
    this.ready = this.request({ type: 'open', submission }).then(() => {
      this.#isOpen = true;
    });
    this.ready.catch((error) => this.#terminate(error));
  }

  get hasEnded(): boolean {
    return this.#closeReason !== undefined;
  }

  /** Rejects if the request throws, or if the connection ends before it is done. */
  request(request: WorkerRequest): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#closeReason !== undefined) throw this.#closeReason;
      this.#worker.postMessage(request);
      this.#pending.push({ resolve, reject });
    });
  }

  /** Stops the work in progress at once. */
  close(): void {
    if (this.#closeReason !== undefined) return;
    const reason = new DOMException('the run was cancelled', 'AbortError');
    if (this.#pending.length > 0) this.#terminate(reason);
    else {
      this.#dispose(reason);
      idleWorkers.push(this.#worker);
    }
  }

  /** The `open` request has no timeout, because it waits for the network. */
  #checkLiveness(): void {
    if (!this.#isOpen || this.#pending.length === 0) return;
    if (++this.#silentPolls > SILENT_POLLS_MAX) this.#terminate(new WorkerHungError());
  }

  #terminate(reason: Error): void {
    if (this.#closeReason !== undefined) return;
    this.#worker.terminate();
    this.#dispose(reason);
  }

  #dispose(reason: Error): void {
    this.#closeReason = reason;
    clearInterval(this.#timer);
    this.#worker.onmessage = null;
    this.#worker.onerror = null;
    for (const { reject } of this.#pending.splice(0)) reject(reason);
  }
}
