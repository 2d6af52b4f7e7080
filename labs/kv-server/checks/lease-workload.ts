/**
 * The workload of part D: clients hold a lease while they write to the storage service. A client's
 * belief can be out of date: after a pause it still uses its old token.
 */

import { type Cluster, type NodeId, type RequestOutcome, randomName } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { STORAGE, type WriteReply } from '../contract.ts';
import { expectCausalHandover, lastWrites } from './causality.ts';
import type { ClientMethods, KvServerContract } from './types.ts';

/** The grant of a lease to a client. */
interface Grant {
  readonly client: NodeId;
  readonly requestedAtMs: number;
  readonly atMs: number;
  /** When the client began its last successful acquisition or renewal. */
  renewedAtMs: number;
}

export class LeaseWorkload {
  /** Untyped, because methods are called by name and their results are validated at run time. */
  readonly #cluster: Cluster;
  readonly #lockName: string;
  /** The duration of a lease, which depends on the seed. */
  readonly leaseMs: number;
  /** The token of the lease that each client believes it holds. */
  readonly #tokens = new Map<NodeId, number>();
  /** The grants, by token. */
  readonly #grants = new Map<number, Grant>();
  readonly #lastWrite = new Map<NodeId, { value: string; reply?: WriteReply | null }>();
  /** The highest token given out, if any. */
  #highestToken: number | undefined;
  #areClientsRunning = false;
  #writeCount = 0;
  /** The values that the storage has accepted. */
  readonly #written = new Set<string>();
  /** The client that was given the lock last, unless it has released it. */
  holder: NodeId | undefined;

  constructor(cluster: Cluster<KvServerContract>) {
    this.#cluster = cluster;
    this.#lockName = randomName(cluster, 'lease');
    this.leaseMs = 500 + 100 * (cluster.seed % 4);
    cluster.onEmit((node, name, write) => {
      if (node === STORAGE && name === 'written' && write) this.#written.add(write.value);
    });
    cluster.onBoot((node) => {
      // After a boot a client knows nothing of its lease.
      this.#tokens.delete(node);
      if (this.holder === node) this.holder = undefined;
      if (this.#areClientsRunning && cluster.clients.includes(node)) {
        cluster.after(1, () => this.#runClient(node));
      }
    });
  }

  acquire(client: NodeId, then?: () => void): void {
    const highestBefore = this.#highestToken;
    const requestedAtMs = this.#cluster.nowMs;
    this.#request(client, 'acquireLease', [this.#lockName, this.leaseMs], (outcome) => {
      const token = outcome.ok ? outcome.value : outcome.error;
      this.#cluster.expect(outcome.ok && Number.isInteger(token), {
        kind: 'contract',
        ruleId: 'no-token',
        rule: 'acquire resolves to a fencing token, a whole number (contract, LeaseLike)',
        evidence: `acquire of ${client} ended with ${JSON.stringify(token)}${outcome.ok ? '' : outcome.where}`,
      });
      this.#recordGrant(client, token as number, requestedAtMs, highestBefore);
      then?.();
    });
  }

  /** Checks and records a grant. A paused client may learn of it late, when its token is stale. */
  #recordGrant(
    client: NodeId,
    token: number,
    requestedAtMs: number,
    highestBefore: number | undefined,
  ): void {
    const { nowMs } = this.#cluster;
    const grant = this.#grants.get(token);
    const isHigher = highestBefore === undefined || token > highestBefore;
    if (!isHigher || grant !== undefined)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'token-order',
        rule: 'A fencing token is given out once, and is higher than those before (contract, LeaseLike)',
        evidence: `${client} was given token ${token} at ${formatSeconds(nowMs)}; ${grant ? this.#describeGrant(token) : `before it asked, ${this.#describeGrant(highestBefore)}`}`,
        lookAt: 'what grows with each holder, and is known to all?',
        picture: lastWrites(this.#cluster, client),
      });
    const previousGrant = highestBefore === undefined ? undefined : this.#grants.get(highestBefore);
    const event = previousGrant && {
      client: previousGrant.client,
      atMs: previousGrant.requestedAtMs,
      description: 'asked for it',
    };
    expectCausalHandover(this.#cluster, client, requestedAtMs, event);
    this.#grants.set(token, { client, requestedAtMs, atMs: nowMs, renewedAtMs: requestedAtMs });
    this.#tokens.set(client, token);
    if (this.#highestToken !== undefined && token < this.#highestToken) return;
    this.#expectExpired(client);
    this.#highestToken = token;
    this.holder = client;
  }

  /** Checks that the previous holder's lease has expired or was released. */
  #expectExpired(next: NodeId): void {
    const { nowMs } = this.#cluster;
    const { holder } = this;
    const lease =
      this.#highestToken === undefined ? undefined : this.#grants.get(this.#highestToken);
    const isAvailable =
      !holder || holder === next || !lease || nowMs - lease.renewedAtMs >= this.leaseMs;
    const hasClockJumped = this.#cluster.faultCount('clock') > 0;
    if (!isAvailable)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'lease-taken',
        rule: 'A lease that is renewed in time is not taken away (contract, LeaseLike)',
        evidence: `${holder} ${lease?.renewedAtMs === lease?.requestedAtMs ? 'took' : 'renewed'} its lease of ${this.leaseMs} ms at ${formatSeconds(lease?.renewedAtMs ?? 0)}, and ${next} was given the lock at ${formatSeconds(nowMs)}`,
        ...(hasClockJumped
          ? {}
          : { lookAt: 'since when has the holder been silent, and who sees that?' }),
        picture: lastWrites(this.#cluster, next),
      });
  }

  /** Describes the grant of a token: `c1 was given token 4 at 1.204 s`. */
  #describeGrant(token: number | undefined): string {
    const grant = token === undefined ? undefined : this.#grants.get(token);
    return grant === undefined
      ? 'no token was given out'
      : `${grant.client} was given token ${token} at ${formatSeconds(grant.atMs)}`;
  }

  release(client: NodeId, then?: () => void): void {
    if (this.holder === client) this.holder = undefined;
    this.#tokens.delete(client);
    this.#request(client, 'releaseLease', [this.#lockName], () => then?.());
  }

  renew(client: NodeId, then: (isHeld: boolean) => void): void {
    const { nowMs } = this.#cluster;
    const token = this.#tokens.get(client) ?? Number.NaN;
    const lease = this.#grants.get(token);
    const highestToken = this.#highestToken ?? token;
    this.#request(client, 'renewLease', [this.#lockName], (outcome) => {
      const isHeld = outcome.ok && outcome.value === true;
      // A higher token was granted before this call began, so this lease was already over.
      if (isHeld && highestToken > token)
        this.#cluster.fail({
          kind: 'safety',
          ruleId: 'renewed',
          rule: 'renew tells whether the lock is still held (contract, LeaseLike)',
          evidence: `${client}, with token ${token}, asked at ${formatSeconds(nowMs)} and was told at ${formatSeconds(this.#cluster.nowMs)} that it still holds the lock; ${this.#describeGrant(highestToken)}`,
          lookAt: 'what did the server answer to this renewal, and what does that say?',
          picture: lastWrites(this.#cluster, client),
        });
      if (isHeld && lease) lease.renewedAtMs = nowMs;
      then(isHeld);
    });
  }

  /** Renews periodically. With a live holder and no message loss, every renewal must succeed. */
  renewEvery(client: NodeId, ms: number): void {
    this.#cluster.after(ms, () => {
      this.renew(client, (isHeld) => {
        if (isHeld) this.renewEvery(client, ms);
        // Wait a little: if another client took the lock, that is the better finding.
        else this.#cluster.after(50, () => this.#expectRenewed(client, isHeld, true));
      });
    });
  }

  write(client: NodeId, then?: (reply: WriteReply | null) => void): void {
    const token = this.#tokens.get(client) ?? 0;
    const write: { value: string; reply?: WriteReply | null } = {
      value: randomName(this.#cluster, `w${++this.#writeCount}`),
    };
    this.#lastWrite.set(client, write);
    this.#request(client, 'write', [token, write.value], (outcome) => {
      write.reply = outcome.ok ? (outcome.value as WriteReply | null) : null;
      then?.(write.reply);
    });
  }

  /** Waits until the client holds the lock. The default allows for the last lease to expire. */
  expectHolder(client: NodeId, withinMs = this.leaseMs + 2000): void {
    if (this.#cluster.runUntil(() => this.holder === client, withinMs)) return;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'lease-stuck',
      rule: 'A lock whose holder is silent goes to somebody who wants it (contract, LeaseLike)',
      evidence: `${client} wants the lock, and does not have it at ${formatSeconds(this.#cluster.nowMs)}; a lease runs for ${this.leaseMs} ms; the last lease: ${this.#describeGrant(this.#highestToken)}`,
      lookAt: 'how does a waiting client notice that the holder is silent?',
      picture: lastWrites(this.#cluster, client),
    });
  }

  expectWritten(client: NodeId): void {
    const { value = '', reply } = this.#lastWrite.get(client) ?? {};
    const isAccepted = this.#written.has(value);
    this.#cluster.expect(reply?.ok === true && isAccepted, {
      kind: 'liveness',
      ruleId: 'write-refused',
      rule: 'The storage takes the writes of the current holder, and reports them (contract, StorageLike)',
      evidence: `${client}, with token ${this.#tokens.get(client)}, wrote ${value}; the reply of ${STORAGE} was ${JSON.stringify(reply)}, and it reported ${isAccepted ? 'the write' : 'nothing'}; the last lease: ${this.#describeGrant(this.#highestToken)}`,
      lookAt: 'which tokens are too old, and which one is current?',
    });
  }

  expectRefused(client: NodeId): void {
    const { value, reply } = this.#lastWrite.get(client) ?? {};
    this.#cluster.expect(reply?.ok === false, {
      kind: 'safety',
      ruleId: 'late-write-taken',
      rule: 'The storage refuses a token that is older than one it has seen (contract, WriteReply)',
      evidence: `${client}, with token ${this.#tokens.get(client)}, wrote ${value} after the next holder had written; the reply of ${STORAGE} was ${JSON.stringify(reply)}; the last lease: ${this.#describeGrant(this.#highestToken)}`,
      lookAt: 'who is able to notice that this writer is late?',
    });
  }

  expectRenewal(client: NodeId, expected: boolean): void {
    let answer: boolean | undefined;
    this.renew(client, (isHeld) => {
      answer = isHeld;
    });
    this.#cluster.runUntil(() => answer !== undefined, 3000);
    this.#expectRenewed(client, answer, expected);
  }

  #expectRenewed(client: NodeId, answer: boolean | undefined, expected: boolean): void {
    const isReleased = this.holder === undefined;
    if (answer !== expected)
      this.#cluster.fail({
        kind: 'safety',
        ruleId: 'renewed',
        rule: 'renew tells whether the lock is still held (contract, LeaseLike)',
        evidence: `renew of ${client} gave ${answer ?? 'nothing within 3 s'}; the last lease: ${this.#describeGrant(this.#highestToken)}${isReleased ? ', and no longer has it' : ''}`,
        lookAt: expected
          ? 'who has written to the key of the lock since this holder did, and what was that client entitled to?'
          : isReleased
            ? 'what does a client still know of a lock that it has given back?'
            : 'how does a holder find out that somebody else has the lock?',
        picture: lastWrites(this.#cluster, client),
      });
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
    const pause = (ms: number, then: () => void) => this.#cluster.after(ms, then);
    const writeAndRenew = (remaining: number) => {
      if (remaining === 0) {
        this.release(client, () => pause(20, () => this.#runClient(client)));
        return;
      }
      this.write(client, () => {
        this.renew(client, (isHeld) =>
          pause(30, () => (isHeld ? writeAndRenew(remaining - 1) : writeAndRenew(0))),
        );
      });
    };
    this.acquire(client, () => writeAndRenew(3));
  }

  /** Checks progress: the storage accepts ten more writes within `ms`. */
  expectProgress(ms: number): void {
    this.startClients();
    const before = this.#written.size;
    const goal = before + 10;
    if (this.#cluster.runUntil(() => this.#written.size >= goal, ms)) return;
    this.#cluster.fail({
      kind: 'liveness',
      ruleId: 'no-work',
      rule: 'Once all faults have ended, holders take turns and their writes are taken',
      evidence: `${this.#written.size - before} writes were taken in ${formatSeconds(ms)}; the last lease: ${this.#describeGrant(this.#highestToken)}`,
      lookAt: 'whom does the key of the lock name now, and does that client know?',
    });
  }

  /** A request to a crashed client is lost; one to a paused client waits until it resumes. */
  #request(
    client: NodeId,
    method: keyof ClientMethods,
    args: readonly unknown[],
    done: (outcome: RequestOutcome) => void,
  ): void {
    if (this.#cluster.isPaused(client)) {
      this.#cluster.after(50, () => this.#request(client, method, args, done));
      return;
    }
    this.#cluster.request(client, method, args, (outcome) => {
      this.#cluster.after(0, () => done(outcome));
    });
  }
}

/** The lease workload of a run, created on first use. */
export function leaseWorkload(cluster: Cluster<KvServerContract>): LeaseWorkload {
  return cluster.state('leases', () => new LeaseWorkload(cluster));
}
