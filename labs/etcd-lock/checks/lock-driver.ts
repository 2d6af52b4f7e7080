/** Part A: the workers that take the submission's lock, and the checks of each single call. */
import { EtcdError } from 'faultlab';
import {
  allowOnly,
  CLIENT_OPERATIONS,
  type EtcdDrill,
  type EtcdServer,
  otherNodes,
  pickBySeed,
  read,
  retryUntilAnswered,
  SHORT_TIMEOUT,
} from '../../kit/etcd.ts';
import { LOCK_KEY, type LockHandle } from '../contract.ts';

/** Long enough never to expire during a run: the scenario decides when a lease ends. */
const LONG_TTL_SECONDS = 600;
export const EXPIRES_WITHIN_SECONDS = 30;
/** Each worker's clock is a minute behind that of the one before, so no time serves as a token. */
const FIRST_CLOCK_SKEW_MS = 86_400_000;
const CLOCK_STEP_MS = 60_000;

export const LOCK_EXPIRES = {
  ruleId: 'lock-lapses',
  rule: 'A lock that is not renewed becomes free after ttlSeconds (handout, The contract)',
  lookAt: 'how long is the lease, and who keeps it alive?',
};

export class LockDriver {
  /**
   * The members that the worker and its rival talk to. In some variants they are the same, so that
   * the name of a member identifies no holder.
   */
  readonly workerNode: EtcdServer;
  readonly rivalNode: EtcdServer;
  readonly #drill: EtcdDrill;
  #clockSkewMs = FIRST_CLOCK_SKEW_MS;

  constructor(drill: EtcdDrill) {
    this.#drill = drill;
    this.workerNode = pickBySeed(drill, drill.cluster.nodes);
    const [first, second] = otherNodes(drill, this.workerNode);
    this.rivalNode = pickBySeed(drill, [first, this.workerNode, second]);
    allowOnly(drill, CLIENT_OPERATIONS);
  }

  async tryAcquire(
    { name }: EtcdServer,
    ttlSeconds = LONG_TTL_SECONDS,
  ): Promise<LockHandle | undefined> {
    this.#clockSkewMs -= CLOCK_STEP_MS;
    const hold = await this.#drill.call<LockHandle | undefined>('acquire', [name, ttlSeconds], {
      clockSkewMs: this.#clockSkewMs,
    });
    this.#drill.expect(
      hold === undefined || (typeof hold?.lease === 'string' && Number.isFinite(hold.token)),
      {
        kind: 'contract',
        ruleId: 'no-hold',
        rule: 'acquire resolves to a lease and a token, or to undefined (contract, LockHandle)',
        evidence: `it gave ${JSON.stringify(hold)}`,
        lookAt: 'what does the holder need later, to prove who it is?',
      },
    );
    return hold;
  }

  /** Takes a lock that is free. */
  async expectAcquire(node: EtcdServer): Promise<LockHandle> {
    return this.expectGranted(await this.tryAcquire(node));
  }

  async expectGranted(hold: LockHandle | undefined): Promise<LockHandle> {
    const key = await this.lockKey();
    if (hold === undefined) {
      return this.#drill.fail({
        ruleId: 'free-is-granted',
        rule: 'A lock that nobody holds is granted (handout, The contract)',
        evidence: `acquire gave undefined; the key ${LOCK_KEY} ${key ? 'is there, and nobody knows that it is theirs' : 'is not there'}`,
        lookAt: 'who has written that key, or why has nobody?',
      });
    }
    this.#drill.expect(key?.lease === hold.lease, {
      ruleId: 'key-has-lease',
      rule: 'The key of the lock is there, with the lease of its holder (handout, The contract)',
      evidence: `the holder has lease ${hold.lease}; the key ${key ? `has ${key.lease ?? 'none'}` : 'is not there'}`,
      lookAt: 'who may remove that key, and who does when its holder has died?',
    });
    return hold;
  }

  lockKey() {
    return read(this.#drill, this.rivalNode, LOCK_KEY);
  }

  /** Revokes the lease, as etcd's leader does when a lease expires. */
  async expireLease({ lease }: Pick<LockHandle, 'lease'>): Promise<void> {
    await retryUntilAnswered(this.#drill, 'the lease to end', () =>
      this.rivalNode.client.revoke(lease).catch((error) => {
        if (!(error instanceof EtcdError && error.code === 'refused')) throw error;
      }),
    );
    this.#drill.note('the lease ends');
    await this.waitUntilApplied();
  }

  /** Waits until every member has applied all that has happened. */
  async waitUntilApplied(): Promise<void> {
    for (const node of this.#drill.cluster.nodes) await read(this.#drill, node, LOCK_KEY);
  }

  /** Checks the TTL of a hold from `expectAcquire`, without waiting for it to run out. */
  async expectTtl({ lease }: LockHandle): Promise<void> {
    const ttlSeconds = await retryUntilAnswered(this.#drill, 'the TTL of the lease', () =>
      this.rivalNode.client.keepAlive(lease, SHORT_TIMEOUT),
    );
    const excessSeconds = ttlSeconds - LONG_TTL_SECONDS;
    this.#drill.expect(excessSeconds >= 0 && excessSeconds <= EXPIRES_WITHIN_SECONDS, {
      ...LOCK_EXPIRES,
      evidence: `a lock for ${LONG_TTL_SECONDS} s has a lease for ${ttlSeconds} s`,
    });
  }

  expectTokenOrder(earlier: LockHandle, later: LockHandle): void {
    this.#drill.expect(later.token > earlier.token, {
      ruleId: 'tokens-grow',
      rule: 'A token is larger than that of every earlier holder (contract, LockHandle)',
      evidence: `the holder of token ${later.token} got the lock after that of token ${earlier.token}`,
      lookAt: 'which number in etcd only grows, and is fixed at the moment when the lock is taken?',
    });
  }

  /** Checks that a key still exists after the hold under which it was written has ended. */
  async expectKept(key: string): Promise<string> {
    const entry = await read(this.#drill, this.rivalNode, key);
    return (
      entry?.value ??
      this.#drill.fail({
        ruleId: 'write-stays',
        rule: 'What a holder has written stays when its hold ends (handout, The contract)',
        evidence: `the holder had written ${key}; its hold has ended, and the key is gone`,
        lookAt: 'which keys does etcd delete when a lease ends?',
      })
    );
  }

  /** Checks that the holder can release the lock. */
  async expectRelease(node: EtcdServer, hold: LockHandle): Promise<void> {
    await this.#drill.call('release', [node.name, hold]);
    this.#drill.expect((await this.lockKey())?.lease !== hold.lease, {
      ruleId: 'release-frees',
      rule: 'release frees the lock (handout, The contract)',
      evidence: `release has returned, and the key ${LOCK_KEY} still has the lease of token ${hold.token}`,
      lookAt: 'which request removes the key, and was it answered?',
    });
  }

  /** Checks that the holder can write. */
  async expectWrite(node: EtcdServer, hold: LockHandle, key: string, value: string): Promise<void> {
    const answer = await this.#drill.call('write', [node.name, hold, key, value]);
    const found = (await read(this.#drill, node, key))?.value;
    this.#drill.expect(answer === true && found === value, {
      ruleId: 'holder-writes',
      rule: 'The write of the holder happens, and resolves to true (handout, The contract)',
      evidence: `write of "${value}" gave ${JSON.stringify(answer)}, and ${key} holds ${JSON.stringify(found)}`,
      lookAt: 'was your request answered, and does its comparison fit the key of the lock?',
    });
  }
}
