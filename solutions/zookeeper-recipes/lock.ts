/** The ephemeral znode with the lowest sequence number holds the lock. Its czxid is the token. */
import type { Session, ZooKeeperCluster } from 'faultlab/zookeeper';
import { LOCK, type LockHandle, type Storage } from './contract.ts';
import { rethrowUnless, retryOn } from './errors.ts';

const sequenceOf = (path: string) => Number(path.slice(-10));

async function contenders(session: Session): Promise<string[]> {
  const paths = (await session.children(LOCK)).map((name) => `${LOCK}/${name}`);
  return paths.sort((a, b) => sequenceOf(a) - sequenceOf(b));
}

async function tryLock(session: Session): Promise<LockHandle | undefined> {
  // The name has the session id, so a retry finds the znode of a create whose reply was lost.
  const prefix = `${LOCK}/${await session.id()}-`;
  const earlier = (await contenders(session)).find((path) => path.startsWith(prefix));
  const path = earlier ?? (await session.create(prefix, '', { ephemeral: true, sequential: true }));
  const [first] = await contenders(session);
  if (first === path) return { path, token: (await session.get(path)).czxid };
  await session.delete(path);
  // Retry if the lock is free now: this znode may have made another client give up as well.
  const isFree = (await contenders(session)).length === 0;
  return isFree ? tryLock(session) : undefined;
}

export function acquire(_: ZooKeeperCluster, session: Session): Promise<LockHandle | undefined> {
  const acquiring = retryOn('connection-loss', () => tryLock(session));
  return acquiring.catch((error) => rethrowUnless(error, 'session-expired'));
}

export function release(_: ZooKeeperCluster, session: Session, handle: LockHandle): Promise<void> {
  const deleting = retryOn('connection-loss', () => session.delete(handle.path));
  return deleting.catch((error) => rethrowUnless(error, 'no-node', 'session-expired'));
}

export async function write(
  _: ZooKeeperCluster,
  _session: Session,
  handle: LockHandle,
  storage: Storage,
  value: string,
): Promise<boolean> {
  for (;;) {
    const { token, version } = await storage.load();
    if (token > handle.token) return false;
    if (await storage.compareAndSet(version, { value, token: handle.token })) return true;
  }
}
