/**
 * The workload of part C: clients acquire a lock, hold it for a while and release it. A client
 * counts as the holder from the instant `acquire` resolves until `release` is called.
 */

import { type Cluster, type NodeId, randomName } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { GetResult } from '../contract.ts';
import { expectCausalHandover, type LockEvent, lastWrites } from './causality.ts';
import { ACQUIRE_WITHIN_MS, HANDOVER_WITHIN_MS } from './limits.ts';
import type { KvServerContract } from './types.ts';

export class LockWorkload {
  readonly #cluster: Cluster<KvServerContract>;
  readonly #lockName: string;
  #holder: { readonly client: NodeId; readonly sinceMs: number } | undefined;
  #lastRelease: LockEvent | undefined;
  /** How often each client has held the lock. */
  readonly turns = new Map<NodeId, number>();
  /** The start time of each pending call, keyed by a description such as `acquire of c1`. */
  readonly #pending = new Map<string, number>();
  /** The question to ask when two clients hold the lock. A scenario may set a more specific one. */
  conflictQuestion = 'how does a client know that the lock is its own?';

  constructor(cluster: Cluster<KvServerContract>, name: string) {
    this.#cluster = cluster;
    this.#lockName = randomName(cluster, name);
  }

  get holder(): NodeId | undefined {
    return this.#holder?.client;
  }

  acquire(client: NodeId, then?: () => void): void {
    const requestedAtMs = this.#cluster.nowMs;
    this.#call(client, 'acquire', () => {
      const { nowMs } = this.#cluster;
      const other = this.#holder;
      if (other !== undefined)
        this.#cluster.fail({
          kind: 'safety',
          ruleId: 'mutual-exclusion',
          rule: 'Mutual exclusion: at most one client holds the lock (contract, LockLike)',
          evidence: `${other.client} has held it since ${formatSeconds(other.sinceMs)}; ${client} was given it at ${formatSeconds(nowMs)}`,
          lookAt: this.conflictQuestion,
          picture: lastWrites(this.#cluster, client),
        });
      expectCausalHandover(this.#cluster, client, requestedAtMs, this.#lastRelease);
      this.#holder = { client, sinceMs: nowMs };
      this.turns.set(client, (this.turns.get(client) ?? 0) + 1);
      then?.();
    });
  }

  release(client: NodeId, then?: () => void): void {
    this.#holder = undefined;
    this.#lastRelease = { client, atMs: this.#cluster.nowMs, description: 'released it' };
    this.#call(client, 'release', () => then?.());
  }

  #call(client: NodeId, method: 'acquire' | 'release', then: () => void): void {
    const key = `${method} of ${client}`;
    this.#pending.set(key, this.#cluster.nowMs);
    this.#cluster.request(client, method, [this.#lockName], (outcome) => {
      if (!outcome.ok) {
        this.#cluster.fail({
          kind: 'contract',
          ruleId: 'rejected',
          rule: 'acquire and release resolve; they never reject (contract, LockLike)',
          evidence: `the ${key} was rejected with ${outcome.error}${outcome.where}`,
        });
      }
      this.#cluster.after(0, () => {
        this.#pending.delete(key);
        then();
      });
    });
  }

  /** Acquires the lock, holds it for about `holdMs` (occasionally much longer), and releases it. */
  takeTurn(client: NodeId, holdMs: number, then?: () => void): void {
    const { draw } = this.#cluster;
    const ms = draw.chance(0.15) ? draw.int(200, 600) : draw.int(holdMs / 2, 1.5 * holdMs);
    this.acquire(client, () => this.#cluster.after(ms, () => this.release(client, then)));
  }

  /** All clients take turns in a loop until the time is up. */
  contend(options: {
    readonly ms: number;
    readonly holdMs: number;
    readonly restMs: number;
  }): void {
    const endMs = this.#cluster.nowMs + options.ms;
    for (const client of this.#cluster.clients) {
      const nextTurn = () => {
        if (this.#cluster.nowMs >= endMs) return;
        this.takeTurn(client, options.holdMs, () => this.#cluster.after(options.restMs, nextTurn));
      };
      this.#cluster.after(this.#cluster.draw.int(0, 10), nextTurn);
    }
    this.#cluster.run(options.ms);
  }

  /** Waits until nobody holds the lock and nobody wants it. */
  settle(withinMs = ACQUIRE_WITHIN_MS * this.#cluster.clients.length): void {
    const isIdle = () => this.#pending.size === 0 && this.#holder === undefined;
    if (this.#cluster.runUntil(isIdle, withinMs)) return;
    this.failStuck();
  }

  expectHolder(client: NodeId, withinMs = ACQUIRE_WITHIN_MS): void {
    if (!this.#cluster.runUntil(() => this.holder === client, withinMs)) this.failStuck();
  }

  /** The holder releases just after a poll, the worst case for a client with a long backoff. */
  expectQuickHandover(): void {
    const cluster = this.#cluster;
    const polls = cluster.count('requests');
    cluster.runUntil(() => cluster.count('requests') > polls, ACQUIRE_WITHIN_MS);
    cluster.run(20);
    this.release(this.holder ?? this.failStuck());
    if (!cluster.runUntil(() => this.holder !== undefined, HANDOVER_WITHIN_MS))
      this.failStuck('how soon after a release must somebody look? (handout)');
  }

  failStuck(
    lookAt = 'if the key names a holder, who could take that away, and if not, when do those who wait look again?',
  ): never {
    const pending = [...this.#pending].map(
      ([what, sinceMs]) => `the ${what} since ${formatSeconds(sinceMs)}`,
    );
    const waiting = [...this.#pending.keys()].map((what) => what.split(' of ')[1] ?? '');
    const silence = this.#cluster.describeSilence(...waiting);
    const holder =
      this.#holder && `${this.#holder.client} since ${formatSeconds(this.#holder.sinceMs)}`;
    const evidence = `still open at ${formatSeconds(this.#cluster.nowMs)}: ${pending.join(', ') || 'no calls'}; holder: ${holder ?? 'nobody'}`;
    // Take the picture first, because reading the key adds a call.
    const picture = lastWrites(this.#cluster, waiting[0]);
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'lock-stuck',
      rule: 'A lock that is free is given to somebody who wants it (handout, The contract)',
      evidence: `${evidence}${silence}${this.#describeKey()}`,
      lookAt,
      picture,
    });
  }

  /** Reads the lock's key through a client and describes it. Empty if there is no answer. */
  #describeKey(): string {
    const [client = ''] = this.#cluster.clients;
    let result: GetResult | undefined;
    this.#cluster.request(client, 'get', [this.#lockName], (outcome) => {
      if (outcome.ok) result = outcome.value;
    });
    if (!this.#cluster.runUntil(() => result !== undefined, 1000) || result === undefined)
      return '';
    if (!result.ok) return '; its key was never written';
    return `; its key holds ${JSON.stringify(result.value).slice(0, 60)} at version ${result.version}`;
  }
}

/** The workload of the lock with this name, created on first use. */
export function lockWorkload(cluster: Cluster<KvServerContract>, name = 'lock'): LockWorkload {
  return cluster.state(`holders of ${name}`, () => new LockWorkload(cluster, name));
}
