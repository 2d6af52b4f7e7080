/** Part A: the workers that take the submission's lock, and the checks of each single call. */
import { EtcdError } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  allowOnly,
  CLIENT_OPERATIONS,
  type EtcdContext,
  type EtcdServer,
  otherNodes,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';
import { LOCK_KEY, type LockHandle } from '../contract.ts';
import { clauses } from './clauses.ts';

/** Long enough never to expire during a run: the scenario decides when a lease ends. */
const LONG_TTL_SECONDS = 600;
export const EXPIRES_WITHIN_SECONDS = 30;
/** Each worker's clock is a minute behind that of the one before, so timestamps fail as tokens. */
const FIRST_CLOCK_SKEW_MS = 86_400_000;
const CLOCK_STEP_MS = 60_000;

export class LockDriver {
  /**
   * The members that the worker and its rival talk to. With some seeds they are the same, so that a
   * member's name cannot identify the holder.
   */
  readonly workerNode: EtcdServer;
  readonly rivalNode: EtcdServer;
  readonly #ctx: EtcdContext;
  #clockSkewMs = FIRST_CLOCK_SKEW_MS;

  constructor(ctx: EtcdContext) {
    this.#ctx = ctx;
    this.workerNode = pickBySeed(ctx, ctx.cluster.nodes);
    const [first, second] = otherNodes(ctx, this.workerNode);
    this.rivalNode = pickBySeed(ctx, [first, this.workerNode, second]);
    allowOnly(ctx, CLIENT_OPERATIONS);
  }

  async tryAcquire(
    { name }: EtcdServer,
    ttlSeconds = LONG_TTL_SECONDS,
  ): Promise<LockHandle | undefined> {
    this.#clockSkewMs -= CLOCK_STEP_MS;
    const handle = await this.#ctx.call<LockHandle | undefined>('acquire', [name, ttlSeconds], {
      clockSkewMs: this.#clockSkewMs,
    });
    this.#ctx.check(
      handle === undefined || (typeof handle?.lease === 'string' && Number.isFinite(handle.token)),
      clauses.noHold,
      `it gave ${JSON.stringify(handle)}`,
    );
    return handle;
  }

  /** Takes a lock that is free. */
  async expectAcquire(node: EtcdServer): Promise<LockHandle> {
    return this.expectGranted(await this.tryAcquire(node));
  }

  async expectGranted(handle: LockHandle | undefined): Promise<LockHandle> {
    const key = await this.readLockKey();
    if (handle === undefined) {
      return this.#ctx.violate(
        clauses.freeIsGranted,
        `acquire gave undefined; the key ${LOCK_KEY} ${key ? 'is there, and nobody knows that it is theirs' : 'is not there'}`,
      );
    }
    const evidence = `the holder has lease ${handle.lease}; the key ${key ? `has ${key.lease ?? 'none'}` : 'is not there'}`;
    this.#ctx.check(key?.lease === handle.lease, clauses.keyHasLease, evidence);
    return handle;
  }

  readLockKey() {
    return read(this.#ctx, this.rivalNode, LOCK_KEY);
  }

  /** Revokes the lease, as etcd's leader does when a lease expires. */
  async expireLease({ lease }: Pick<LockHandle, 'lease'>): Promise<void> {
    await retryUntilAnswered(this.#ctx, 'the lease to end', () =>
      this.rivalNode.client.revoke(lease).catch((error) => {
        if (!(error instanceof EtcdError && error.code === 'refused')) throw error;
      }),
    );
    this.#ctx.note('the lease ends');
    await this.waitUntilApplied();
  }

  /** Waits until every member has applied all that has happened. */
  async waitUntilApplied(): Promise<void> {
    for (const node of this.#ctx.cluster.nodes) await read(this.#ctx, node, LOCK_KEY);
  }

  /** Checks the TTL of a lock from `expectAcquire`, without waiting for it to run out. */
  async expectTtl({ lease }: LockHandle): Promise<void> {
    const ttlSeconds = await this.ttlSecondsOf(lease);
    const excessSeconds = ttlSeconds - LONG_TTL_SECONDS;
    this.#ctx.check(
      excessSeconds >= 0 && excessSeconds <= EXPIRES_WITHIN_SECONDS,
      clauses.lockLapses,
      `a lock for ${LONG_TTL_SECONDS} s has a lease for ${ttlSeconds} s`,
    );
  }

  /** Renews a lease, and returns the TTL that it was granted with. */
  ttlSecondsOf(lease: string): Promise<number> {
    return retryUntilAnswered(this.#ctx, 'the TTL of the lease', () =>
      this.rivalNode.client.keepAlive(lease, SHORT_TIMEOUT),
    );
  }

  expectTokenOrder(earlier: LockHandle, later: LockHandle): void {
    const evidence = `the holder of token ${later.token} got the lock after that of token ${earlier.token}`;
    this.#ctx.check(later.token > earlier.token, clauses.tokensGrow, evidence);
  }

  /** Checks that a key still exists after its writer has lost the lock, and returns its value. */
  async expectKeyExists(key: string): Promise<string> {
    const entry = await read(this.#ctx, this.rivalNode, key);
    return (
      entry?.value ??
      this.#ctx.violate(
        clauses.writeStays,
        `the holder had written ${key}; its hold has ended, and the key is gone`,
      )
    );
  }

  /** Checks that the holder can release the lock. */
  async expectRelease(node: EtcdServer, handle: LockHandle): Promise<void> {
    await this.#ctx.call('release', [node.name, handle]);
    this.#ctx.check(
      (await this.readLockKey())?.lease !== handle.lease,
      clauses.releaseFrees,
      `release has returned, and the key ${LOCK_KEY} still has the lease of token ${handle.token}`,
    );
  }

  /** Checks that the holder can write. */
  async expectWrite(
    node: EtcdServer,
    handle: LockHandle,
    key: string,
    value: string,
  ): Promise<void> {
    const result = await this.#ctx.call('write', [node.name, handle, key, value]);
    const stored = (await read(this.#ctx, node, key))?.value;
    const evidence = `write of "${value}" gave ${JSON.stringify(result)}, and ${key} holds ${JSON.stringify(stored)}`;
    this.#ctx.check(result === true && stored === value, clauses.holderWrites, evidence);
  }
}
