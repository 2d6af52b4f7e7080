/** A lock of ephemeral znodes, and the fence for what it protects. You write this. */
import type { Session, ZooKeeperCluster } from 'faultlab/zookeeper';
import { LOCK, type LockHandle, type Storage } from './contract.ts';

/** Takes the lock if it is free. Does not wait for it: undefined when another has it. */
export async function acquire(
  _cluster: ZooKeeperCluster,
  session: Session,
): Promise<LockHandle | undefined> {
  // TODO(B1): create an ephemeral child of LOCK.
  void [session, LOCK];
  return undefined;
}

export async function release(
  _cluster: ZooKeeperCluster,
  session: Session,
  handle: LockHandle,
): Promise<void> {
  // TODO(B1): free the lock, if it is still yours.
  void [session, handle];
}

/** Stores a value unless a later holder has stored one, and says whether it did. */
export async function write(
  _cluster: ZooKeeperCluster,
  session: Session,
  handle: LockHandle,
  storage: Storage,
  value: string,
): Promise<boolean> {
  // TODO(B3): fencing. Who can still reject a write from a holder whose session has expired?
  void [session, handle, storage, value];
  return false;
}
