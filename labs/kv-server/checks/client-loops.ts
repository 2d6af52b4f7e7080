/**
 * The client loops of the lock and lease swarms. A cycle consists of acquiring, holding and
 * releasing. A client makes one call at a time, so each has at most one series of cycles under way.
 */

import type { NodeId, Rng } from 'faultlab';
import { clientPrograms } from './client-program.ts';
import type { LeaseInput, LockInput } from './envelope.ts';
import { leaseWorkload } from './lease-workload.ts';
import { ACQUIRE_WITHIN_MS, ANSWER_WITHIN_MS, TAKEOVER_GRACE_MS } from './limits.ts';
import { lockWorkload } from './lock-workload.ts';
import type { KvServerCluster } from './types.ts';

export class ClientLoops {
  readonly #cluster: KvServerCluster;
  readonly #busyClients = new Set<NodeId>();
  /** The time of the last completed call, or of the last scheduled one if that is later. */
  #lastProgressMs = 0;

  constructor(cluster: KvServerCluster) {
    this.#cluster = cluster;
    cluster.onBoot((node) => this.#busyClients.delete(node));
  }

  /** Picks a client that can begin a cycle, if there is one. */
  pickIdle(rng: Rng): NodeId | undefined {
    const idleClients = this.#cluster.clients.filter(
      (client) => !this.#busyClients.has(client) && this.#cluster.isUp(client),
    );
    return idleClients.length === 0 ? undefined : rng.pick(idleClients);
  }

  runLockCycles(client: NodeId, { turns, holdMs, restMs }: LockInput): void {
    const lock = lockWorkload(this.#cluster);
    const runCycles = (remaining: number) => {
      if (remaining === 0) return this.#endLoop(client);
      const release = () =>
        lock.release(client, () =>
          this.#scheduleCall(client, restMs, () => runCycles(remaining - 1)),
        );
      lock.acquire(client, () => this.#scheduleCall(client, holdMs, release));
    };
    this.#startLoop(client, () => runCycles(turns));
  }

  runLeaseCycle(client: NodeId, { renewals, pauseInLeases, releases }: LeaseInput): void {
    const lease = leaseWorkload(this.#cluster);
    const release = () => lease.release(client, () => this.#endLoop(client));
    const letExpire = () =>
      this.#scheduleCall(client, lease.leaseMs + 1, () => this.#endLoop(client));
    const writeAndRenew = (remaining: number) => {
      if (remaining === 0) return releases === 'never' ? letExpire() : release();
      const afterRenewal = (isHeld: boolean) => {
        if (isHeld) this.#scheduleCall(client, 0, () => writeAndRenew(remaining - 1));
        else if (releases === 'always') this.#scheduleCall(client, 0, release);
        else this.#endLoop(client);
      };
      this.#scheduleCall(client, pauseInLeases * lease.leaseMs, () =>
        lease.write(client, () => lease.renew(client, afterRenewal)),
      );
    };
    this.#startLoop(client, () =>
      lease.acquire(client, () => this.#scheduleCall(client, 0, () => writeAndRenew(renewals))),
    );
  }

  expectLockCyclesEnd(): void {
    if (this.#findStuck(this.#cluster.clients, ACQUIRE_WITHIN_MS) !== undefined)
      lockWorkload(this.#cluster).failStuck();
  }

  expectLeaseCyclesEnd(clients: readonly NodeId[]): void {
    const lease = leaseWorkload(this.#cluster);
    const stuckClient = this.#findStuck(clients, lease.leaseMs + TAKEOVER_GRACE_MS);
    if (stuckClient !== undefined) lease.failStuck(stuckClient);
  }

  /**
   * Runs until these clients are idle. Returns one of them if none makes progress for `stallMs`.
   */
  #findStuck(clients: readonly NodeId[], stallMs: number): NodeId | undefined {
    const cluster = this.#cluster;
    const busyClient = () => clients.find((client) => this.#busyClients.has(client));
    // First allow time for calls that the faults have delayed.
    this.#lastProgressMs = Math.max(this.#lastProgressMs, cluster.nowMs + ANSWER_WITHIN_MS);
    const remainingMs = () => Math.ceil(this.#lastProgressMs + stallMs - cluster.nowMs);
    while (remainingMs() > 0)
      if (cluster.runUntil(() => busyClient() === undefined, remainingMs())) break;
    return busyClient();
  }

  #startLoop(client: NodeId, firstCall: () => void): void {
    this.#busyClients.add(client);
    clientPrograms(this.#cluster).runWhenUnpaused(client, firstCall);
  }

  #scheduleCall(client: NodeId, ms: number, nextCall: () => void): void {
    this.#lastProgressMs = Math.max(this.#lastProgressMs, this.#cluster.nowMs + ms);
    clientPrograms(this.#cluster).scheduleStep(client, ms, nextCall);
  }

  #endLoop(client: NodeId): void {
    this.#lastProgressMs = Math.max(this.#lastProgressMs, this.#cluster.nowMs);
    this.#busyClients.delete(client);
  }
}

export const clientLoopsOf = (cluster: KvServerCluster): ClientLoops =>
  cluster.state('turns', () => new ClientLoops(cluster));
