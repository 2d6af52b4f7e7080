/** Asserts what the handout of `zookeeper-recipes` promises, and then runs the reference. */
import type { ErrorCode, Session, ZooKeeperCluster, ZooKeeperError } from 'faultlab/zookeeper';
import {
  LOCK,
  type LockHandle,
  type Network,
  REGISTER,
  SCRATCH,
  type Storage,
} from '../../../labs/zookeeper-recipes/contract.ts';
import * as reference from '../../../solutions/zookeeper-recipes/reads.ts';
import { precondition } from '../precondition.ts';

const LOCK_ERRORS: readonly ErrorCode[] = ['connection-loss', 'session-expired'];

/** Carries a copy of its fields, because another process may be the one that gets it back. */
interface CheckedHandle extends LockHandle {
  readonly original?: LockHandle;
}

export async function experiment(cluster: ZooKeeperCluster, network: Network): Promise<void> {
  const session = await cluster.node('n1').connect();
  const paths = (await session.children('/')).map((name) => `/${name}`);
  const missing = [REGISTER, SCRATCH, LOCK].filter((path) => !paths.includes(path));
  precondition(missing.length === 0, 'the znodes of the contract all exist', missing);
  const { data } = await session.get(REGISTER);
  precondition(data === '0', 'the register begins with the data 0', data);
  await reference.experiment(cluster, network);
}

export function increment(
  cluster: ZooKeeperCluster,
  session: Session,
  path: string,
): Promise<number> {
  return reference.increment(cluster, checkedSession(session, ['bad-version']), path);
}

export function read(
  cluster: ZooKeeperCluster,
  session: Session,
  path: string,
): Promise<string | undefined> {
  return reference.read(cluster, checkedSession(session, ['connection-loss']), path);
}

export async function acquire(
  cluster: ZooKeeperCluster,
  session: Session,
): Promise<CheckedHandle | undefined> {
  const handle = await reference.acquire(cluster, checkedSession(session, LOCK_ERRORS));
  return handle && { ...handle, original: handle };
}

export async function release(
  cluster: ZooKeeperCluster,
  session: Session,
  handle: CheckedHandle,
): Promise<void> {
  assertUnchanged(handle);
  // A delete that is retried after a lost reply finds no znode.
  await reference.release(cluster, checkedSession(session, [...LOCK_ERRORS, 'no-node']), handle);
}

export async function write(
  cluster: ZooKeeperCluster,
  session: Session,
  handle: CheckedHandle,
  storage: Storage,
  value: string,
): Promise<boolean> {
  assertUnchanged(handle);
  return reference.write(cluster, session, handle, checkedStorage(storage), value);
}

function assertUnchanged(handle: CheckedHandle): void {
  const { path, token, original } = handle;
  const isUnchanged = path === original?.path && token === original?.token;
  precondition(isUnchanged, 'a lock handle is passed back unchanged', handle);
}

/**
 * Checks the errors of one call. It sends no request of its own, because faults are injected at the
 * n-th request.
 */
function checkedSession(session: Session, expected: readonly ErrorCode[]): Session {
  let wasLost = false;
  const check = (error: ZooKeeperError): never => {
    const { code, message } = error;
    precondition(expected.includes(code), 'a function meets only its listed faults', message);
    if (wasLost)
      precondition(code !== 'session-expired', 'a session outlives a connection-loss', message);
    wasLost ||= code === 'connection-loss';
    throw error;
  };
  return {
    id: () => session.id(),
    get: (path) => session.get(path).catch(check),
    children: (path) => session.children(path).catch(check),
    create: (...args) => session.create(...args).catch(check),
    set: (...args) => session.set(...args).catch(check),
    delete: (...args) => session.delete(...args).catch(check),
    sync: (path) => session.sync(path).catch(check),
  };
}

function checkedStorage(storage: Storage): Storage {
  return {
    load: () => assertSucceeds(storage.load()),
    compareAndSet: (version, next) => assertSucceeds(storage.compareAndSet(version, next)),
  };
}

async function assertSucceeds<T>(call: Promise<T>): Promise<T> {
  const error = await call.then(() => undefined, String);
  precondition(error === undefined, 'calls of the storage never fail', error);
  return call;
}
