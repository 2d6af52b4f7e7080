/**
 * The controller: looks at all databases, keeps track of which is the primary, and tells everybody.
 * It represents a cluster of controllers that agree by consensus. Most of them are outside the data
 * centre in the East, and so is this one. `Failover` decides what to do about what it sees.
 */
import { RpcError, sleep } from 'faultlab/node';
import type {
  ControllerContext,
  DatabaseRpcs,
  DatabaseView,
  Epoch,
  Fleet,
  Status,
} from '../contract.ts';
import { Failover } from '../failover.ts';

const POLL_INTERVAL_MS = 1000;
const TIMEOUT = { timeoutMs: 800 };
const CATCH_UP_MS = 5000;

export class Controller implements Fleet {
  readonly #node: ControllerContext;
  readonly #failover: Failover;
  readonly #databases: readonly string[];
  readonly #statuses = new Map<string, Status & { readonly atMs: number }>();
  #primary = 'e1';
  #epoch: Epoch = 1;

  constructor(node: ControllerContext) {
    this.#node = node;
    this.#databases = node.peers.filter((peer) => /^[ew]/.test(peer));
    this.#failover = new Failover(this);
    node.serve('primary', () => ({ primary: this.#primary, epoch: this.#epoch }));
  }

  async start(): Promise<void> {
    for (;;) {
      const round = sleep(POLL_INTERVAL_MS);
      await Promise.all(this.#databases.map((name) => this.#poll(name)));
      const views = this.#databases.map((name) => this.#viewOf(name));
      const [primary] = views.filter(({ name }) => name === this.#primary);
      const replicas = views.filter(({ name }) => name !== this.#primary);
      if (primary !== undefined) await this.#failover.look({ primary, replicas });
      await round;
    }
  }

  /** Called by the grader: the manual repair, which took the operators a day. */
  async repairByHand(): Promise<void> {
    for (const name of this.#databases.filter((database) => database !== this.#primary)) {
      await this.setAside(name);
      await this.rejoin(name);
    }
  }

  async promote(name: string): Promise<boolean> {
    const epoch = this.#epoch + 1;
    const followArgs = { source: name, epoch: this.#epoch };
    if (await this.#call(this.#primary, 'follow', followArgs)) await this.#catchUp(name);
    if (!(await this.#call(name, 'promote', { epoch }))) return false;
    this.#primary = name;
    this.#epoch = epoch;
    return true;
  }

  setAside(name: string): Promise<number | undefined> {
    return this.#call(name, 'setAside', {});
  }

  rejoin(name: string): Promise<number | undefined> {
    return this.#call(name, 'rejoin', {});
  }

  /** Polls a database's status, and points it at the current primary if it is out of date. */
  async #poll(name: string): Promise<void> {
    const leaseMs = this.#failover.leaseMs ?? null;
    const status = await this.#call(name, 'status', { leaseMs });
    if (status === undefined) return;
    this.#statuses.set(name, { ...status, atMs: performance.now() });
    const isOutdated = status.epoch < this.#epoch || (status.isPrimary && name !== this.#primary);
    if (isOutdated) await this.#call(name, 'follow', { source: this.#primary, epoch: this.#epoch });
  }

  #viewOf(name: string): DatabaseView {
    const { atMs, ...status } = this.#statuses.get(name) ?? { ...INITIAL_STATUS, atMs: 0 };
    const region = name.startsWith('e') ? 'east' : 'west';
    return { ...status, name, region, silentMs: performance.now() - atMs };
  }

  /** Gives the new primary time to catch up with the old one, which has stopped taking writes. */
  async #catchUp(name: string): Promise<void> {
    const untilMs = performance.now() + CATCH_UP_MS;
    const oldStatus = await this.#call(this.#primary, 'status', { leaseMs: null });
    while (oldStatus !== undefined && performance.now() < untilMs) {
      await this.#call(name, 'follow', { source: this.#primary, epoch: this.#epoch });
      const status = await this.#call(name, 'status', { leaseMs: null });
      if (status !== undefined && status.position >= oldStatus.position) return;
      await sleep(200);
    }
  }

  /** Resolves to undefined if no reply arrives in time. */
  async #call<Method extends keyof DatabaseRpcs>(
    name: string,
    method: Method,
    args: Parameters<DatabaseRpcs[Method]>[0],
  ): Promise<Awaited<ReturnType<DatabaseRpcs[Method]>> | undefined> {
    try {
      return await this.#node.call(name, method, args, TIMEOUT);
    } catch (error) {
      if (error instanceof RpcError) return undefined;
      throw error;
    }
  }
}

const INITIAL_STATUS: Status = {
  isPrimary: false,
  epoch: 1,
  position: 0,
  sourceSilentMs: 0,
  isDiverged: false,
};
