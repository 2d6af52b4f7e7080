/**
 * A lock with a fencing token: the revision at which the lock's key was created. etcd checks the
 * token with each write.
 */
import { type EtcdCluster, EtcdError, sleep } from 'faultlab/etcd';
import { LOCK_KEY, type LockHandle } from './contract.ts';

export { mirror } from './mirror.ts';

/** Sends a request until it is answered. Every request in this file is safe to retry. */
async function retry<T>(request: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof EtcdError) || error.code === 'refused') throw error;
      await sleep(50);
    }
  }
}

/** For `catch`: etcd refuses a request that names an expired lease. */
function ignoreExpiredLease(error: EtcdError): undefined {
  if (error.code !== 'refused') throw error;
}

export async function acquire(
  cluster: EtcdCluster,
  name: string,
  ttlSeconds: number,
): Promise<LockHandle | undefined> {
  const node = cluster.node(name);
  const lease = await retry(() => node.grant(ttlSeconds));
  const isFree = { key: LOCK_KEY, createRevision: 0 };
  const claim = { compare: [isFree], success: [{ put: LOCK_KEY, value: 'held', lease }] };
  await retry(() => node.txn(claim)).catch(ignoreExpiredLease);
  // A retry fails if the first try succeeded, so read the key to find out who holds the lock.
  const entry = await retry(() => node.get(LOCK_KEY));
  if (entry?.lease === lease) return { lease, token: entry.createRevision };
  // Revoke the lease, so that a try that is still in flight cannot take the lock later.
  await retry(() => node.revoke(lease)).catch(ignoreExpiredLease);
  return undefined;
}

export async function renew(
  cluster: EtcdCluster,
  name: string,
  handle: LockHandle,
): Promise<boolean> {
  const ttlSeconds = await retry(() => cluster.node(name).keepAlive(handle.lease));
  return ttlSeconds > 0;
}

export async function write(
  cluster: EtcdCluster,
  name: string,
  handle: LockHandle,
  key: string,
  value: string,
): Promise<boolean> {
  const compare = [{ key: LOCK_KEY, createRevision: handle.token }];
  // A retry can be fenced off even though the first try succeeded. The receipt key reveals that.
  const receipt = `receipts/${crypto.randomUUID()}`;
  const fenced = {
    compare,
    success: [
      { put: key, value },
      { put: receipt, value: key },
    ],
  };
  const { succeeded } = await retry(() => cluster.node(name).txn(fenced));
  const isWritten = succeeded || (await retry(() => cluster.node(name).get(receipt))) !== undefined;
  await retry(() => cluster.node(name).delete(receipt));
  return isWritten;
}

export async function release(
  cluster: EtcdCluster,
  name: string,
  handle: LockHandle,
): Promise<void> {
  await retry(() => cluster.node(name).revoke(handle.lease)).catch(ignoreExpiredLease);
}
