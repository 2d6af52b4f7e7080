/**
 * Clients that write while faults are injected. Each write has a unique id and one of three
 * outcomes, which determines whether it must be present afterwards.
 */
import type { NodeId } from '../../../node.ts';
import { sleep } from '../../common.ts';

/**
 * - `ok`: acknowledged, so it must be present.
 * - `fail`: definitely rejected before it could take effect, so it must be absent.
 * - `unknown`: indeterminate. The reply was missing or inconclusive.
 */
export type WriteOutcome = 'ok' | 'fail' | 'unknown';

/** One write of a workload, with its outcome. */
export interface Write {
  readonly id: number;
  readonly client: number;
  readonly node: NodeId;
  /** Milliseconds since the start of the workload. */
  readonly invokedAtMs: number;
  completedAtMs: number;
  outcome: WriteOutcome;
  /** The message from the server or the connection. */
  detail: string;
  /** The PostgreSQL timeline on which the write was acknowledged. */
  timeline?: number;
}

export interface WorkloadOptions {
  /** @default 2 */
  readonly clients?: number;
  /** The pause between two writes of one client. @default 5 */
  readonly pauseMs?: number;
  /** Chooses the node for a client's next write. Clients are numbered from 1. */
  readonly to: (client: number) => NodeId;
  /** The node on which the table is created. @default the first node */
  readonly at?: NodeId;
  /** The size of each write's payload. @default 100 */
  readonly sizeBytes?: number;
}

export type WriteResult = Pick<Write, 'outcome' | 'detail' | 'timeline'>;

export function writeResult(outcome: WriteOutcome, detail = 'acknowledged'): WriteResult {
  return { outcome, detail };
}

/** The connection of one client to one node. */
export interface Writer {
  /** Stores the id of a write together with its payload. Never rejects. */
  write(write: Pick<Write, 'id' | 'client'>, body: string): Promise<WriteResult>;
  isLost(): boolean;
  close(): Promise<void>;
}

/** How a system stores the writes of a workload. */
export interface WriteStore {
  /** Creates the table or topic, if the system needs one. */
  prepare?(node: NodeId): Promise<void>;
  /** Connects over the link from `CLIENTS` to the node. Rejects only if nothing was sent. */
  connect(node: NodeId, client: number): Promise<Writer>;
  /** The ids of all writes that a read from this node returns. */
  read(node: NodeId): Promise<number[]>;
}

/** A client gives up after this long, and the outcome of its write is unknown. */
const WRITE_TIMEOUT_MS = 3000;
const IDS_PER_CLIENT = 1_000_000;

/** Clients that write to real servers, and record each outcome. */
export class Workload {
  readonly writes: Write[] = [];
  readonly #store: WriteStore;
  readonly #options: WorkloadOptions;
  readonly #clients: Promise<void>[];
  readonly #startMs = performance.now();
  #isStopped = false;

  constructor(store: WriteStore, options: WorkloadOptions) {
    this.#store = store;
    this.#options = options;
    const { clients = 2 } = options;
    this.#clients = Array.from({ length: clients }, (_, i) => this.#runClient(i + 1));
  }

  /** The number of writes acknowledged so far. */
  get acknowledged(): number {
    return this.with('ok').length;
  }

  with(outcome: WriteOutcome): Write[] {
    return this.writes.filter((write) => write.outcome === outcome);
  }

  /** Stops the clients, after each has finished its current write. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#clients);
  }

  async #runClient(client: number): Promise<void> {
    let session: Writer | undefined;
    let connectedTo: NodeId | undefined;
    for (let count = 1; !this.#isStopped; count++) {
      const node = this.#options.to(client);
      if (node !== connectedTo || session?.isLost()) {
        await session?.close();
        session = undefined;
        connectedTo = node;
      }
      const write: Write = {
        id: client * IDS_PER_CLIENT + count,
        client,
        node,
        invokedAtMs: this.nowMs,
        completedAtMs: Number.POSITIVE_INFINITY,
        ...writeResult('unknown', 'no answer yet'),
      };
      this.writes.push(write);
      try {
        session ??= await this.#store.connect(node, client);
        await this.#perform(session, write);
      } catch (error) {
        // The connection was refused, so nothing was sent.
        recordResult(write, writeResult('fail', (error as Error).message));
      }
      write.completedAtMs = this.nowMs;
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
    const result = session.write(write, body).then((reply) => recordResult(write, reply));
    await Promise.race([result, sleep(WRITE_TIMEOUT_MS)]);
    if (write.detail === 'no answer yet')
      recordResult(write, writeResult('unknown', `no answer in ${WRITE_TIMEOUT_MS / 1000} s`));
  }

  /** Milliseconds since the start. */
  get nowMs(): number {
    return Math.round(performance.now() - this.#startMs);
  }
}

/** Ignores a reply that arrives after the client has given up, since the client never saw it. */
function recordResult(write: Write, result: WriteResult): void {
  if (write.completedAtMs !== Number.POSITIVE_INFINITY) return;
  Object.assign(write, result);
}

export interface WritesAudit {
  /** Writes that were acknowledged but are missing. */
  readonly lost: readonly Write[];
  /** Writes that were rejected but are present. */
  readonly failedButPresent: readonly Write[];
  /** Ids that are duplicated, or that no client of this workload wrote. */
  readonly unexpected: readonly number[];
}

/** Compares the outcomes that clients saw with the ids that a server holds. */
export function auditWrites(writes: readonly Write[], ids: readonly number[]): WritesAudit {
  const indexById = new Map(ids.map((id, i) => [id, i]));
  const attempted = new Set(writes.map(({ id }) => id));
  return {
    lost: writes.filter(({ outcome, id }) => outcome === 'ok' && !indexById.has(id)),
    failedButPresent: writes.filter(({ outcome, id }) => outcome === 'fail' && indexById.has(id)),
    unexpected: ids.filter((id, i) => !attempted.has(id) || indexById.get(id) !== i),
  };
}
