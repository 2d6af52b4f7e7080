/** The server and the client for calling a function in a dedicated Web Worker. */

type Reply<Result> = { readonly result: Result } | { readonly error: string };

/** Makes this worker answer each request with the result of `handler`, one after another. */
export function serveWorkerRpc<Request, Result>(
  handler: (request: Request) => Promise<Result>,
): void {
  const reply = (message: Reply<Result>) => postMessage(message);
  let requestQueue = Promise.resolve();
  addEventListener('message', ({ data }: MessageEvent<Request>) => {
    requestQueue = requestQueue
      .then(() => handler(data))
      .then((result) => reply({ result }))
      .catch((error: Error) => reply({ error: error.message }));
  });
}

/** The worker is started at the first use, and restarted after any error. */
export class WorkerRpcClient<Request, Result> {
  readonly #path: string;
  readonly #name: string;
  readonly #pending: ((reply: Reply<Result>) => void)[] = [];
  #worker: Worker | undefined;

  /** `name` is the subject of error messages, such as `The compiler`. */
  constructor({ path, name }: { readonly path: string; readonly name: string }) {
    this.#path = path;
    this.#name = name;
  }

  get isRunning(): boolean {
    return this.#worker !== undefined;
  }

  #start(): Worker {
    if (this.#worker !== undefined) return this.#worker;
    const worker = new Worker(this.#path, { type: 'module' });
    worker.onmessage = ({ data }: MessageEvent<Reply<Result>>) =>
      'error' in data ? this.#fail(data.error) : this.#pending.shift()?.(data);
    worker.onerror = ({ message }) => this.#fail(message || 'it could not be loaded');
    this.#worker = worker;
    return worker;
  }

  async run(request: Request): Promise<Result> {
    this.#start().postMessage(request);
    const reply = await new Promise<Reply<Result>>((resolve) => this.#pending.push(resolve));
    if ('result' in reply) return reply.result;
    throw new Error(`${this.#name} has stopped: ${reply.error}. Your work is kept; try again.`);
  }

  #fail(error: string): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    for (const resolve of this.#pending.splice(0)) resolve({ error });
  }
}
