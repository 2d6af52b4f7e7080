/**
 * Clients that write while things break. Every write has a number of its own, and one of three
 * outcomes, so that afterwards it can be said of each whether it had to be kept.
 */
import type { NodeId } from '../../../node.ts';
import { sleep } from '../../common.ts';

/**
 * - `ok`: acknowledged; must be there.
 * - `fail`: surely refused, before it could take effect; must not be there.
 * - `unknown`: no answer, or one that promises nothing; may be either.
 */
export type WriteOutcome = 'ok' | 'fail' | 'unknown';

export interface Write {
  readonly id: number;
  readonly client: number;
  readonly node: NodeId;
  /** Milliseconds since the start of the workload. */
  readonly askedAtMs: number;
  answeredAtMs: number;
  outcome: WriteOutcome;
  /** What the server or the connection said. */
  said: string;
  /** PostgreSQL's timeline on which it was acknowledged. */
  timeline?: number;
}

export interface WorkloadOptions {
  /** @default 2 */
  readonly clients?: number;
  /** Between two writes of one client. @default 5 */
  readonly pauseMs?: number;
  /** Which node a client writes to now; asked before each write. Clients are numbered from 1. */
  readonly to: (client: number) => NodeId;
  /** Where the table is made. @default the first node */
  readonly at?: NodeId;
  /** Length of the text that goes with the number of a write, in bytes. @default 100 */
  readonly sizeBytes?: number;
}

export type WriteAnswer = Pick<Write, 'outcome' | 'said' | 'timeline'>;

/** The connection of one client to one node. */
export interface Writer {
  /** Stores the number of a write, with a text. Never rejects. */
  write(write: Pick<Write, 'id' | 'client'>, body: string): Promise<WriteAnswer>;
  isLost(): boolean;
  close(): Promise<void>;
}

/** How a system keeps numbered writes. */
export interface WriteStore {
  /** Makes the table or topic, if there has to be one. */
  prepare?(node: NodeId): Promise<void>;
  /** By the link from `CLIENTS` to the node. Rejects only when nothing was sent. */
  connect(node: NodeId, client: number): Promise<Writer>;
  /** The numbers of all writes that a client finds by asking this node. */
  read(node: NodeId): Promise<number[]>;
}

/** A server that hangs is given up on after this long, and the outcome is unknown. */
const ANSWER_WITHIN_MS = 3000;
const IDS_PER_CLIENT = 1_000_000;

export class Workload {
  readonly writes: Write[] = [];
  readonly #store: WriteStore;
  readonly #options: WorkloadOptions;
  readonly #clients: Promise<void>[];
  readonly #startMs = performance.now();
  #isOver = false;

  constructor(store: WriteStore, options: WorkloadOptions) {
    this.#store = store;
    this.#options = options;
    const { clients = 2 } = options;
    this.#clients = Array.from({ length: clients }, (_, i) => this.#client(i + 1));
  }

  /** How many have been acknowledged so far. */
  get acknowledged(): number {
    return this.with('ok').length;
  }

  with(outcome: WriteOutcome): Write[] {
    return this.writes.filter((write) => write.outcome === outcome);
  }

  /** Lets each client finish its current write. */
  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#clients);
  }

  async #client(number: number): Promise<void> {
    let session: Writer | undefined;
    let at: NodeId | undefined;
    for (let count = 1; !this.#isOver; count++) {
      const node = this.#options.to(number);
      if (node !== at || session?.isLost()) {
        await session?.close();
        session = undefined;
        at = node;
      }
      const write: Write = {
        id: number * IDS_PER_CLIENT + count,
        client: number,
        node,
        askedAtMs: this.nowMs,
        answeredAtMs: Number.POSITIVE_INFINITY,
        outcome: 'unknown',
        said: 'no answer yet',
      };
      this.writes.push(write);
      try {
        session ??= await this.#store.connect(node, number);
        await this.#perform(session, write);
      } catch (error) {
        // The connection was refused: nothing was sent.
        settle(write, { outcome: 'fail', said: (error as Error).message });
      }
      write.answeredAtMs = this.nowMs;
      if (write.outcome !== 'ok') {
        await session?.close();
        session = undefined;
        await sleep(20);
      }
      await sleep(this.#options.pauseMs ?? 5);
    }
    await session?.close();
  }

  async #perform(session: Writer, write: Write): Promise<void> {
    const body = 'x'.repeat(this.#options.sizeBytes ?? 100);
    const answer = session.write(write, body).then((answered) => settle(write, answered));
    await Promise.race([answer, sleep(ANSWER_WITHIN_MS)]);
    if (write.said === 'no answer yet') write.said = `no answer in ${ANSWER_WITHIN_MS / 1000} s`;
  }

  /** Milliseconds since the start. */
  get nowMs(): number {
    return Math.round(performance.now() - this.#startMs);
  }
}

/** A late answer, after the client has given up, does not count: the client has not heard it. */
function settle(write: Write, answer: WriteAnswer): void {
  if (write.answeredAtMs !== Number.POSITIVE_INFINITY) return;
  Object.assign(write, answer);
}

export interface WritesAudit {
  /** Acknowledged, and not there. */
  readonly lost: readonly Write[];
  /** Refused, and there all the same. */
  readonly refused: readonly Write[];
  /** There twice, or never asked for by a client of this workload. */
  readonly strange: readonly number[];
}

/** Compares what clients were told with what a server holds. */
export function compare(writes: readonly Write[], ids: readonly number[]): WritesAudit {
  const there = new Map(ids.map((id, i) => [id, i]));
  const asked = new Set(writes.map(({ id }) => id));
  return {
    lost: writes.filter(({ outcome, id }) => outcome === 'ok' && !there.has(id)),
    refused: writes.filter(({ outcome, id }) => outcome === 'fail' && there.has(id)),
    strange: ids.filter((id, i) => !asked.has(id) || there.get(id) !== i),
  };
}
