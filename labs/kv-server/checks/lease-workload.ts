/**
 * The workload of part D: clients hold a lease while they write to the storage service. A client's
 * belief can be out of date: after a pause it still uses its old token.
 */

import { type Cluster, type NodeId, randomName } from 'faultlab';
import { expectResolved } from '../../kit/clients.ts';
import { formatSeconds } from '../../kit/format.ts';
import { STORAGE } from '../contract.ts';
import { formatLastWrites } from './causality.ts';
import { clientPrograms } from './client-program.ts';
import { LeaseGrants, RENEW_RULE } from './lease-grants.ts';
import { ANSWER_WITHIN_MS, LEASE_MS_MIN, TAKEOVER_GRACE_MS } from './limits.ts';
import { WRITE_RULE } from './storage.ts';
import type { ClientMethods, KvServerCluster } from './types.ts';

const NO_REJECTION_RULE =
  'acquire, renew and release resolve; they never reject (contract, LeaseLike)';

export interface LeaseOptions {
  /** @default 500 to 800, by seed */
  readonly leaseMs?: number;
  /** @default 'lease' */
  readonly name?: string;
}

export class LeaseWorkload {
  /** Untyped, because methods are called by name and their results are validated at run time. */
  readonly #cluster: Cluster;
  readonly #lockName: string;
  readonly leaseMs: number;
  readonly #grants: LeaseGrants;
  /** The token of the lease that each client believes it holds. */
  readonly #tokens = new Map<NodeId, number>();
  /** The pending call of each client. */
  readonly #pendingCalls = new Map<NodeId, 'acquire' | 'renew' | 'release'>();
  /** The value that each client wrote last. */
  readonly #lastWrites = new Map<NodeId, string>();
  #areClientsRunning = false;
  #writeCount = 0;
  /** The values that the storage has accepted. */
  readonly #acceptedValues = new Set<string>();

  constructor(cluster: KvServerCluster, { name = 'lease', leaseMs }: LeaseOptions) {
    this.#cluster = cluster;
    this.#lockName = randomName(cluster, name);
    this.leaseMs = leaseMs ?? LEASE_MS_MIN + 100 * (cluster.seed % 4);
    this.#grants = new LeaseGrants(cluster, this.#lockName, this.leaseMs);
    const programs = clientPrograms(cluster);
    cluster.onEmit((node, output, write) => {
      if (node === STORAGE && output === 'written' && write) this.#acceptedValues.add(write.value);
    });
    cluster.onBoot((node) => {
      this.#forgetLeaseOf(node);
      this.#pendingCalls.delete(node);
      if (this.#areClientsRunning && cluster.clients.includes(node))
        programs.scheduleStep(node, 1, () => this.#runClient(node));
    });
  }

  /** The client that was given the lock last, unless it has released it or restarted. */
  get holder(): NodeId | undefined {
    return this.#grants.holder;
  }

  acquire(client: NodeId, onDone?: (token: number) => void): void {
    const recordGrant = this.#grants.beginAcquire(client);
    this.#call(client, 'acquire', [this.leaseMs], (token) => {
      if (typeof token !== 'number' || !Number.isInteger(token))
        return this.#cluster.fail({
          kind: 'contract',
          ruleId: 'no-token',
          rule: 'acquire resolves to a fencing token, a whole number (contract, LeaseLike)',
          evidence: `acquire of ${client} ended with ${JSON.stringify(token)}`,
        });
      recordGrant(token);
      this.#tokens.set(client, token);
      onDone?.(token);
    });
  }

  release(client: NodeId, onDone?: () => void): void {
    this.#forgetLeaseOf(client);
    this.#call(client, 'release', [], () => onDone?.());
  }

  #forgetLeaseOf(client: NodeId): void {
    if (this.holder === client) this.#grants.holder = undefined;
    this.#tokens.delete(client);
  }

  renew(client: NodeId, onDone: (isHeld: boolean) => void): void {
    const recordRenewal = this.#grants.beginRenew(client, this.#tokens.get(client));
    this.#call(client, 'renew', [], (answer) => {
      if (answer === true) recordRenewal();
      onDone(answer === true);
    });
  }

  /** Renews periodically. With a live holder and no message loss, every renewal must succeed. */
  renewEvery(client: NodeId, ms: number): void {
    clientPrograms(this.#cluster).scheduleStep(client, ms, () => {
      this.renew(client, (isHeld) => {
        if (isHeld) this.renewEvery(client, ms);
        // Wait a little: if another client took the lock, that is the better finding.
        else this.#cluster.after(50, () => this.expectRenewResult(client, isHeld, true));
      });
    });
  }

  /** Writes with the client's token. The invariant `fence` judges what the storage does. */
  write(client: NodeId, onDone?: () => void): void {
    const value = randomName(this.#cluster, `w${++this.#writeCount}`);
    this.#lastWrites.set(client, value);
    this.#request(client, 'write', [this.#tokens.get(client) ?? 0, value], () => onDone?.());
  }

  /** Waits until the client holds the lock. The default allows for the last lease to expire. */
  expectHolder(client: NodeId, withinMs?: number): void {
    this.expectAnyHolder([client], withinMs);
  }

  expectAnyHolder(clients: readonly NodeId[], withinMs = this.leaseMs + TAKEOVER_GRACE_MS): NodeId {
    const holder = () => clients.find((client) => client === this.holder);
    this.#cluster.runUntil(() => holder() !== undefined, withinMs);
    return holder() ?? this.failStuck(clients[0] ?? '');
  }

  failStuck(client: NodeId): never {
    const call = this.#pendingCalls.get(client) ?? 'acquire';
    const now = formatSeconds(this.#cluster.nowMs);
    const [problem, hint] =
      call === 'acquire'
        ? [
            `${client} wants the lock, and does not have it at ${now}`,
            this.holder === undefined
              ? 'nobody holds the lock: how does a waiting client notice that?'
              : 'how does a waiting client notice that the holder is silent?',
          ]
        : [`the ${call} of ${client} has not ended at ${now}`, `what does ${call} wait for?`];
    return this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'lease-stuck',
      rule: 'A lock whose holder is silent goes to somebody who wants it (contract, LeaseLike)',
      evidence: `${problem}; a lease runs for ${this.leaseMs} ms; ${this.#grants.describeLatest()}`,
      hint,
      diagram: formatLastWrites(this.#cluster, client),
    });
  }

  /** The last write of the current holder must have been accepted. */
  expectWritten(client: NodeId): void {
    const value = this.#lastWrites.get(client) ?? '';
    this.#cluster.expect(this.#acceptedValues.has(value), {
      kind: 'liveness',
      ruleId: 'write-refused',
      rule: WRITE_RULE,
      evidence: `${client}, with token ${this.#tokens.get(client)}, wrote ${value}, and ${STORAGE} has not reported that; ${this.#grants.describeLatest()}`,
      hint: 'which tokens are too old, and which one is current?',
    });
  }

  /** Renews, and returns the answer; undefined if none comes in time. */
  awaitRenewal(client: NodeId, withinMs = ANSWER_WITHIN_MS): boolean | undefined {
    let answer: boolean | undefined;
    this.renew(client, (isHeld) => {
      answer = isHeld;
    });
    this.#cluster.runUntil(() => answer !== undefined, withinMs);
    return answer;
  }

  renewAndExpect(client: NodeId, expected: boolean): void {
    this.expectRenewResult(client, this.awaitRenewal(client), expected);
  }

  expectRenewResult(client: NodeId, answer: boolean | undefined, expected: boolean): void {
    if (answer === expected) return;
    const isReleased = this.holder === undefined;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'renewed',
      rule: RENEW_RULE,
      evidence: `renew of ${client} gave ${answer ?? 'no answer in time'}; ${this.#grants.describeLatest()}${isReleased ? ', and no longer has it' : ''}`,
      hint: expected
        ? 'who has written to the key of the lock since this holder did, and what was that client entitled to?'
        : isReleased
          ? 'what does a client still know of a lock that it has given back?'
          : 'how does a holder find out that somebody else has the lock?',
      diagram: formatLastWrites(this.#cluster, client),
    });
  }

  /** Checks that, without faults, an idle client can acquire, and renew only until it releases. */
  expectLeaseCycle(client: NodeId): void {
    const expectCallEnds = () => {
      const hasEnded = () => !this.#pendingCalls.has(client);
      if (!this.#cluster.runUntil(hasEnded, this.leaseMs + TAKEOVER_GRACE_MS))
        this.failStuck(client);
    };
    this.acquire(client);
    expectCallEnds();
    this.renewAndExpect(client, true);
    this.release(client);
    expectCallEnds();
    this.renewAndExpect(client, false);
  }

  /**
   * Starts all clients in a loop: acquire, write and renew three times, release. A client that
   * restarts resumes the loop.
   */
  startClients(): void {
    if (this.#areClientsRunning) return;
    this.#areClientsRunning = true;
    for (const client of this.#cluster.clients) this.#runClient(client);
  }

  #runClient(client: NodeId): void {
    const afterDelay = (ms: number, onDone: () => void) =>
      clientPrograms(this.#cluster).scheduleStep(client, ms, onDone);
    const writeAndRenew = (remaining: number) => {
      if (remaining === 0) {
        this.release(client, () => afterDelay(20, () => this.#runClient(client)));
        return;
      }
      this.write(client, () => {
        this.renew(client, (isHeld) =>
          afterDelay(30, () => writeAndRenew(isHeld ? remaining - 1 : 0)),
        );
      });
    };
    this.acquire(client, () => writeAndRenew(3));
  }

  /** Checks progress: the storage accepts ten more writes within `ms`. */
  expectProgress(ms: number): void {
    this.startClients();
    const initialCount = this.#acceptedValues.size;
    const targetCount = initialCount + 10;
    if (this.#cluster.runUntil(() => this.#acceptedValues.size >= targetCount, ms)) return;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-work',
      rule: 'Once all faults have ended, holders take turns and their writes are taken',
      evidence: `${this.#acceptedValues.size - initialCount} writes were taken in ${formatSeconds(ms)}; ${this.#grants.describeLatest()}`,
      hint: 'whom does the key of the lock name now, and does that client know?',
    });
  }

  #call(
    client: NodeId,
    call: 'acquire' | 'renew' | 'release',
    args: readonly unknown[],
    onResult: (result: unknown) => void,
  ): void {
    this.#pendingCalls.set(client, call);
    this.#request(client, `${call}Lease`, [this.#lockName, ...args], (result) => {
      this.#pendingCalls.delete(client);
      onResult(result);
    });
  }

  /** A request to a crashed client is lost; one to a paused client waits until it resumes. */
  #request(
    client: NodeId,
    method: keyof ClientMethods,
    args: readonly unknown[],
    onResult: (result: unknown) => void,
  ): void {
    const [cluster, programs] = [this.#cluster, clientPrograms(this.#cluster)];
    programs.runWhenUnpaused(client, () =>
      cluster.request(client, method, args, (outcome) => {
        const operationText = `the ${method.replace('Lease', '')} of ${client}`;
        const result = expectResolved(cluster, outcome, operationText, NO_REJECTION_RULE);
        programs.scheduleStep(client, 0, () => onResult(result));
      }),
    );
  }
}

/** The workload of the lease with this name. It is created on first use, with these options. */
export function leaseWorkload(cluster: KvServerCluster, options: LeaseOptions = {}): LeaseWorkload {
  return cluster.state(`lease ${options.name ?? ''}`, () => new LeaseWorkload(cluster, options));
}
