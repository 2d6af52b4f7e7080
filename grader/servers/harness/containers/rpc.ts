/** Calls between two processes over a stream of text, with one line of JSON for each message. */
import { InfrastructureError } from '../../wait.ts';

// biome-ignore lint/suspicious/noExplicitAny: each interface has its own parameters
type Methods<T> = { [Name in keyof T]: (...args: any[]) => unknown };

type Message =
  | { readonly id: number; readonly method: string; readonly args: unknown[] }
  | { readonly id: number; readonly value?: unknown; readonly error?: string };

const STRAY_CHARS_MAX = 2000;

/** One end. `Remote` has the methods of the other end. Every error arrives as an `InfrastructureError`. */
export class Rpc<Remote extends Methods<Remote>> {
  /** The end of the text that was not a message, such as the last words of a process that crashed. */
  strayText = '';
  readonly #write: (line: string) => void;
  readonly #handlers: Readonly<Record<string, (...args: unknown[]) => unknown>>;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #nextId = 1;
  #partialLine = '';
  #endError: Error | undefined;

  constructor(write: (line: string) => void, handlers: object) {
    this.#write = write;
    this.#handlers = handlers as Record<string, () => unknown>;
  }

  call<Name extends keyof Remote & string>(
    method: Name,
    ...args: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    if (this.#endError) return Promise.reject(this.#endError);
    const [id, reply] = [this.#nextId++, Promise.withResolvers<unknown>()];
    this.#pending.set(id, reply);
    this.#send({ id, method, args });
    return reply.promise as never;
  }

  /** Like {@link call}, without a reply. */
  notify<Name extends keyof Remote & string>(
    method: Name,
    ...args: Parameters<Remote[Name]>
  ): void {
    if (!this.#endError) this.#send({ id: 0, method, args });
  }

  /** Takes the next piece of what the other end has written. */
  receive(text: string): void {
    const lines = text.split('\n');
    lines[0] = this.#partialLine + lines[0];
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) {
      const message = parse(line);
      if (message) void this.#handle(message);
      else this.strayText = `${this.strayText}${line}\n`.slice(-STRAY_CHARS_MAX);
    }
  }

  /** Rejects all calls, now and later. */
  end(reason: string): void {
    this.#endError ??= new InfrastructureError(reason);
    for (const { reject } of this.#pending.values()) reject(this.#endError);
    this.#pending.clear();
  }

  #send(message: Message): void {
    this.#write(`${JSON.stringify(message)}\n`);
  }

  async #handle(message: Message): Promise<void> {
    const { id } = message;
    if (!('method' in message)) {
      const reply = this.#pending.get(id);
      this.#pending.delete(id);
      if (message.error === undefined) reply?.resolve(message.value);
      else reply?.reject(new InfrastructureError(message.error));
      return;
    }
    try {
      const value = await this.#handlers[message.method]?.(...message.args);
      if (id !== 0) this.#send({ id, value });
    } catch (error) {
      if (id !== 0) this.#send({ id, error: (error as Error).message });
    }
  }
}

function parse(line: string): Message | undefined {
  try {
    return line.startsWith('{"id":') ? JSON.parse(line) : undefined;
  } catch {
    return undefined;
  }
}
