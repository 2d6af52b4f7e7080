/**
 * What real clients may ask of a store, whichever protocol they speak. Keys and values are byte
 * strings: each character stands for one byte, so any bytes come back as they went in.
 */
import type { Live } from '../../harness/live/declaration.ts';
import type { StoreInput } from './history.ts';
import { type Answer, OPERATION_TIMEOUT_MS, type Session } from './session.ts';

export const LIMITS = {
  keyBytes: 1024,
  valueBytes: 64 * 1024,
  connections: 256,
  pipelinedRequests: 10_000,
};

/** A request that was not passed to the store. */
export class RequestError extends Error {
  override readonly name = 'RequestError';
  readonly isTooLarge: boolean;

  constructor(message: string, { isTooLarge = false } = {}) {
    super(message);
    this.isTooLarge = isTooLarge;
  }
}

export class Gateway {
  readonly live: Live;
  readonly #openSession: () => Session;
  /** The session that was used last comes first, since its client knows the leader. */
  readonly #idle: Session[] = [];
  /** For each key, the last increment that has not ended. */
  readonly #increments = new Map<string, Promise<unknown>>();
  #busyCount = 0;

  constructor(live: Live, openSession: () => Session) {
    this.live = live;
    this.#openSession = openSession;
  }

  /** @throws {RequestError} */
  async perform(input: StoreInput): Promise<Answer> {
    const { kind, key, ...values } = input;
    if (this.live[kind] === undefined)
      throw new RequestError(`this store has no ${kind === 'remove' ? 'del' : kind}`);
    if (key === '') throw new RequestError('a key cannot be empty');
    requireAtMost('key', key, LIMITS.keyBytes);
    for (const value of Object.values<string>(values))
      requireAtMost('value', value, LIMITS.valueBytes);
    return this.withSession((session) => session.perform(input));
  }

  /**
   * Adds to a number by a get and a cas, which is atomic. The increments of one key take turns, as
   * they would otherwise keep making each other's cas fail. @throws {RequestError}
   */
  async increment(key: string, by: bigint): Promise<Answer<bigint>> {
    const deadlineMs = performance.now() + OPERATION_TIMEOUT_MS;
    const refuse = (reason: string) =>
      this.withSession(async (session) => session.refuseWrite(reason));
    const run = async (): Promise<Answer<bigint>> => {
      while (performance.now() < deadlineMs) {
        const read = await this.perform({ kind: 'get', key });
        if (read.outcome !== 'ok') return refuse(read.reason);
        const [from] = read.output.values ?? [];
        const to = parseInteger(`${parseInteger(from ?? '0', 'the value') + by}`, 'the result');
        const write = await this.perform({ kind: 'cas', key, from: from ?? '', to: `${to}` });
        if (write.outcome !== 'ok') return write;
        if (write.output.done) return { outcome: 'ok', output: to };
      }
      return refuse('other writes to this key kept coming first');
    };
    const turn = Promise.resolve(this.#increments.get(key)).then(run, run);
    this.#increments.set(key, turn);
    try {
      return await turn;
    } finally {
      if (this.#increments.get(key) === turn) this.#increments.delete(key);
    }
  }

  /** @throws {RequestError} */
  async withSession<T>(action: (session: Session) => Promise<T>): Promise<T> {
    if (this.#busyCount >= LIMITS.connections)
      throw new RequestError(`the limit is ${LIMITS.connections} requests at a time`);
    const session = this.#idle.pop() ?? this.#openSession();
    this.#busyCount += 1;
    try {
      return await action(session);
    } finally {
      this.#busyCount -= 1;
      this.#idle.push(session);
    }
  }
}

/** @throws {RequestError} */
export function parseInteger(text: string, what: string): bigint {
  const number = /^(0|-?[1-9]\d{0,18})$/.test(text) ? BigInt(text) : undefined;
  if (number !== undefined && BigInt.asIntN(64, number) === number) return number;
  throw new RequestError(`${what} is not an integer of 64 bits`);
}

function requireAtMost(what: string, text: string, bytesMax: number): void {
  if (text.length <= bytesMax) return;
  const message = `this ${what} has ${text.length} bytes, and the limit is ${bytesMax}`;
  throw new RequestError(message, { isTooLarge: true });
}

/** Says what the caller can conclude from an answer that is not `ok`. */
export function describeFailure(
  { outcome, reason }: Exclude<Answer<unknown>, { outcome: 'ok' }>,
  isRead: boolean,
): string {
  if (isRead) return `nothing was read: ${reason}`;
  return outcome === 'fail'
    ? `it has not taken effect: ${reason}`
    : `it may or may not take effect: ${reason}`;
}
