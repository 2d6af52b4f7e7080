/**
 * The client loops of the lock and lease swarms. A turn is one cycle of acquiring, holding and
 * releasing. A client makes one call at a time, so each has at most one series of turns under way.
 */

import type { Draw, NodeId } from 'faultlab';
import { clientPrograms } from './client-program.ts';
import type { LeaseInput, LockInput } from './envelope.ts';
import { leaseWorkload } from './lease-workload.ts';
import { ACQUIRE_WITHIN_MS, ANSWER_WITHIN_MS, TAKEOVER_MS } from './limits.ts';
import { lockWorkload } from './lock-workload.ts';
import type { KvServerCluster } from './types.ts';

export class ClientLoops {
  readonly #cluster: KvServerCluster;
  readonly #busy = new Set<NodeId>();
  /** When a call last ended, or the last pause between two calls will end. */
  #progressMs = 0;

  constructor(cluster: KvServerCluster) {
    this.#cluster = cluster;
    cluster.onBoot((node) => this.#busy.delete(node));
  }

  /** Picks a client that can begin a turn, if there is one. */
  pickIdle(draw: Draw, clients = this.#cluster.clients): NodeId | undefined {
    const idle = clients.filter((client) => !this.#busy.has(client) && this.#cluster.isUp(client));
    return idle.length === 0 ? undefined : draw.pick(idle);
  }

  takeLock(client: NodeId, { turns, holdMs, restMs }: LockInput): void {
    const lock = lockWorkload(this.#cluster);
    const take = (remaining: number) => {
      if (remaining === 0) return this.#end(client);
      const release = () =>
        lock.release(client, () => this.#wait(client, restMs, () => take(remaining - 1)));
      lock.acquire(client, () => this.#wait(client, holdMs, release));
    };
    this.#begin(client, () => take(turns));
  }

  takeLease(client: NodeId, { renewals, pauseInLeases, releases }: LeaseInput): void {
    const lease = leaseWorkload(this.#cluster);
    const release = () => lease.release(client, () => this.#end(client));
    const letExpire = () => this.#wait(client, lease.leaseMs + 1, () => this.#end(client));
    const work = (remaining: number) => {
      if (remaining === 0) return releases === 'never' ? letExpire() : release();
      const afterRenewal = (isHeld: boolean) => {
        if (isHeld) this.#wait(client, 0, () => work(remaining - 1));
        else if (releases === 'always') this.#wait(client, 0, release);
        else this.#end(client);
      };
      this.#wait(client, pauseInLeases * lease.leaseMs, () =>
        lease.write(client, () => lease.renew(client, afterRenewal)),
      );
    };
    this.#begin(client, () =>
      lease.acquire(client, () => this.#wait(client, 0, () => work(renewals))),
    );
  }

  expectLockTurnsEnd(): void {
    if (this.#findStuck(this.#cluster.clients, ACQUIRE_WITHIN_MS) !== undefined)
      lockWorkload(this.#cluster).failStuck();
  }

  expectLeaseTurnsEnd(clients: readonly NodeId[]): void {
    const lease = leaseWorkload(this.#cluster);
    const stuck = this.#findStuck(clients, lease.leaseMs + TAKEOVER_MS);
    if (stuck !== undefined) lease.failStuck(stuck);
  }

  /**
   * Runs until these clients are idle. Returns one of them if none makes progress for `stallMs`.
   */
  #findStuck(clients: readonly NodeId[], stallMs: number): NodeId | undefined {
    const cluster = this.#cluster;
    const busyClient = () => clients.find((client) => this.#busy.has(client));
    // The calls that the faults have held up come first.
    this.#progressMs = Math.max(this.#progressMs, cluster.nowMs + ANSWER_WITHIN_MS);
    const remainingMs = () => Math.ceil(this.#progressMs + stallMs - cluster.nowMs);
    while (remainingMs() > 0)
      if (cluster.runUntil(() => busyClient() === undefined, remainingMs())) break;
    return busyClient();
  }

  #begin(client: NodeId, firstCall: () => void): void {
    this.#busy.add(client);
    clientPrograms(this.#cluster).whenRunning(client, firstCall);
  }

  #wait(client: NodeId, ms: number, nextCall: () => void): void {
    this.#progressMs = Math.max(this.#progressMs, this.#cluster.nowMs + ms);
    clientPrograms(this.#cluster).after(client, ms, nextCall);
  }

  #end(client: NodeId): void {
    this.#progressMs = Math.max(this.#progressMs, this.#cluster.nowMs);
    this.#busy.delete(client);
  }
}

export const clientLoopsOf = (cluster: KvServerCluster): ClientLoops =>
  cluster.state('turns', () => new ClientLoops(cluster));
