/**
 * The workload of part D: clients hold a lease while they write to the storage service. A client's
 * belief can be out of date: after a pause it still uses its old token.
 */

import {
  type Client,
  driverOf,
  type NodeId,
  randomName,
  type Sequence,
  seconds,
  type Task,
  type ViolationDetails,
} from 'faultlab';
import { STORAGE } from '../contract.ts';
import { clauses } from './clauses.ts';
import { describeKey, formatLastWrites, lastPutsOf } from './last-puts.ts';
import { LeaseGrants } from './lease-grants.ts';
import { ACQUIRE_WITHIN_MS, ANSWER_WITHIN_MS, LEASE_MS_MIN, TAKEOVER_GRACE_MS } from './limits.ts';
import type { KvServerCluster, KvServerContract } from './types.ts';

type LeaseClient = Client<KvServerContract>;

export interface LeaseOptions {
  /** @default 500 to 800, by seed */
  readonly leaseMs?: number;
  /** @default 'lease' */
  readonly name?: string;
}

export class LeaseWorkload {
  readonly #cluster: KvServerCluster;
  readonly #key: string;
  readonly leaseMs: number;
  readonly #grants: LeaseGrants;
  /** The token of the lease that each client believes it holds. */
  readonly #tokens = new Map<NodeId, number>();
  #writeCount = 0;
  #lastValue = '';
  /** The values that the storage has accepted. */
  readonly #acceptedValues = new Set<string>();
  /** The token and the value of each write that was sent to the storage. */
  readonly #sentWrites = new Set<string>();
  /** The time since a client last took, renewed or released the lease. Each is a new object. */
  silence: { readonly releasedAtMs?: number } = {};

  constructor(cluster: KvServerCluster, { name = 'lease', leaseMs }: LeaseOptions) {
    this.#cluster = cluster;
    this.#key = randomName(cluster, name);
    this.leaseMs = leaseMs ?? LEASE_MS_MIN + 100 * (cluster.seed % 4);
    this.#grants = new LeaseGrants(cluster, this.#key, this.leaseMs);
    cluster.onEmit((node, output, write) => {
      if (node === STORAGE && output === 'written' && write) this.#acceptedValues.add(write.value);
    });
    cluster.onSend((message) => {
      if (message.to === STORAGE && message.method === 'write')
        this.#sentWrites.add(`${message.args?.token} ${message.args?.value}`);
    });
    cluster.onBoot((node) => this.#forgetLeaseOf(node));
  }

  /** The client that was given the lock last, unless it has released it or restarted. */
  get holder(): NodeId | undefined {
    return this.#grants.holder;
  }

  /** How long the lease may stay as it is while a client waits. */
  get handoverWithinMs(): number {
    const { releasedAtMs = Number.NEGATIVE_INFINITY } = this.silence;
    const isReleased = releasedAtMs > this.#cluster.calmSinceMs;
    return isReleased ? ACQUIRE_WITHIN_MS : this.leaseMs + TAKEOVER_GRACE_MS;
  }

  *take(client: LeaseClient): Sequence<number> {
    const recordGrant = this.#grants.beginAcquire(client.node);
    const token = yield* client.call('acquireLease', this.#key, this.leaseMs);
    if (!Number.isInteger(token))
      this.#cluster.violate(
        clauses.noToken,
        `acquire of ${client.node} ended with ${JSON.stringify(token)}`,
      );
    recordGrant(token);
    this.#tokens.set(client.node, token);
    this.silence = {};
    return token;
  }

  /** Renews, and checks the answer. */
  *renew(client: LeaseClient): Sequence<boolean> {
    const [cluster, { node }] = [this.#cluster, client];
    const [token, requestedAtMs] = [this.#tokens.get(node), cluster.nowMs];
    const recordRenewal = this.#grants.beginRenew(node, token);
    const isHeld = (yield* client.call('renewLease', this.#key)) === true;
    if (token !== undefined) this.silence = {};
    if (isHeld) recordRenewal();
    else if (this.#grants.isInTime(node) && cluster.calmSinceMs < requestedAtMs) {
      // If another client has taken the lease, that is the better finding.
      yield* client.sleep(50);
      this.#grants.failRenewal(node, false);
    } else this.#grants.recordDoubt(node);
    return isHeld;
  }

  *giveBack(client: LeaseClient): Sequence {
    const isInTime = this.#grants.isInTime(client.node);
    this.silence = isInTime ? { releasedAtMs: this.#cluster.nowMs } : {};
    this.#forgetLeaseOf(client.node);
    yield* client.call('releaseLease', this.#key);
  }

  /** Writes with the client's token. */
  *store(client: LeaseClient): Sequence {
    this.#lastValue = randomName(this.#cluster, `w${++this.#writeCount}`);
    yield* this.send(client, this.#tokens.get(client.node) ?? 0, this.#lastValue);
  }

  /** The invariant `fence` judges the storage by its messages, so no client may keep a write back. */
  *send(client: LeaseClient, token: number, value: string): Sequence {
    yield* client.call('write', token, value);
    this.#cluster.check(
      this.#sentWrites.has(`${token} ${value}`),
      clauses.fence,
      `${client.node} was to write "${value}" with token ${token}, and sent no such request to ${STORAGE}`,
      { hint: 'what keeps the given program of this client from sending it?' },
    );
  }

  #forgetLeaseOf(node: NodeId): void {
    if (this.holder === node) this.#grants.holder = undefined;
    this.#tokens.delete(node);
  }

  #start<Result>(node: NodeId, program: (client: LeaseClient) => Sequence<Result>): Task<Result> {
    return driverOf(this.#cluster).start(node, (client) => program.call(this, client));
  }

  acquire(node: NodeId): Task<number> {
    return this.#start(node, this.take);
  }

  release(node: NodeId): void {
    this.#start(node, this.giveBack);
  }

  write(node: NodeId): void {
    this.#start(node, this.store);
  }

  /** Renews every quarter of the lease. Without lost messages, every renewal must succeed. */
  keepRenewing(node: NodeId): void {
    const lease = this;
    this.#start(node, function* (client) {
      do yield* client.sleep(lease.leaseMs / 4);
      while (yield* lease.renew(client));
      yield* client.sleep(50);
      lease.#grants.failRenewal(node, false);
    });
  }

  /** Renews, and returns the answer. */
  awaitRenewal(node: NodeId): boolean | undefined {
    const task = this.#start(node, this.renew);
    this.awaitIdle([node]);
    return task.result;
  }

  expectRenewal(node: NodeId, expected: boolean): void {
    if (this.awaitRenewal(node) !== expected) this.#grants.failRenewal(node, !expected);
  }

  /** Waits until one of the clients holds the lease. The default allows for the last to expire. */
  awaitHolder(nodes: readonly NodeId[], withinMs = this.leaseMs + TAKEOVER_GRACE_MS): NodeId {
    const sinceMs = this.#cluster.nowMs;
    const holder = () => nodes.find((node) => node === this.holder);
    this.#cluster.runUntil(() => holder() !== undefined, withinMs);
    return holder() ?? this.#failStuck(sinceMs);
  }

  acquireAndWait(node: NodeId, withinMs?: number): void {
    this.acquire(node);
    this.awaitHolder([node], withinMs);
  }

  /** Waits until the calls of these clients are over. It allows for calls that a fault has delayed. */
  awaitIdle(nodes?: readonly NodeId[]): void {
    const sinceMs = this.#cluster.nowMs;
    const stallMs = ANSWER_WITHIN_MS + this.leaseMs + TAKEOVER_GRACE_MS;
    const task = driverOf(this.#cluster).runUntilIdle(stallMs, nodes);
    if (task === undefined) return;
    if (!this.#isRenewedUnheard(stallMs)) this.#failStuck(Math.max(sinceMs, task.activeAtMs), task);
    this.awaitIdle(nodes);
  }

  /** Whether a recent renewal has reached the key, although its holder still waits for the reply. */
  #isRenewedUnheard(withinMs: number): boolean {
    const put = lastPutsOf(this.#cluster).get(this.#key);
    if (put === undefined || put.atMs <= this.#cluster.nowMs - withinMs) return false;
    const tasks = driverOf(this.#cluster).tasksOf(put.client);
    return tasks.some(({ call }) => call?.method === 'renewLease');
  }

  /** The oldest call, as `c2 waited in acquire`, after the state of the lease. */
  describeWait(task = this.#oldestCaller()): string {
    const state = `a lease runs for ${this.leaseMs} ms; ${this.#grants.describeLatest()}; ${describeKey(this.#cluster, this.#key)}`;
    return `${state}; ${task?.node} waited in ${task?.call?.method.replace('Lease', '')}`;
  }

  detailsOfWait(task = this.#oldestCaller()): ViolationDetails {
    const hint =
      task?.call?.method !== 'acquireLease'
        ? 'what does this call wait for?'
        : this.silence.releasedAtMs === undefined
          ? 'how does a waiting client notice that the holder is silent, and how soon?'
          : 'the holder has called release: how does a waiting client learn of that?';
    return { hint, diagram: formatLastWrites(this.#cluster, task?.node) };
  }

  #oldestCaller(): Task | undefined {
    const callers = driverOf(this.#cluster).tasks.filter(({ call }) => call !== undefined);
    return callers.sort((a, b) => a.activeAtMs - b.activeAtMs)[0];
  }

  #failStuck(sinceMs: number, task?: Task): never {
    const evidence = `${this.describeWait(task)} from ${seconds(sinceMs)} to ${seconds(this.#cluster.nowMs)}`;
    return this.#cluster.violate(clauses.leaseStuck, evidence, this.detailsOfWait(task));
  }

  /** The current holder writes, and the storage must have accepted that `ms` later. */
  expectWrite(node: NodeId, ms = 100): void {
    this.write(node);
    this.#cluster.run(ms);
    this.#cluster.check(
      this.#acceptedValues.has(this.#lastValue),
      clauses.writeRefused,
      `${node} wrote with token ${this.#tokens.get(node)}, and ${STORAGE} has not reported that; ${this.#grants.describeLatest()}`,
    );
  }

  /** Checks that, without faults, an idle client can acquire, and renew only until it releases. */
  expectLeaseCycle(node: NodeId): void {
    this.acquire(node);
    this.awaitIdle([node]);
    this.expectRenewal(node, true);
    this.release(node);
    this.awaitIdle([node]);
    this.expectRenewal(node, false);
  }
}

/** The workload of the lease with this name. It is created on first use, with these options. */
export function leaseWorkload(cluster: KvServerCluster, options: LeaseOptions = {}): LeaseWorkload {
  return cluster.state(`lease ${options.name ?? ''}`, () => new LeaseWorkload(cluster, options));
}
