/** Asserts what the handout of `etcd-lock` promises, and then runs the reference. */
import type { EtcdCluster, EtcdNode, Watch } from 'faultlab/etcd';
import { type Copy, LOCK_KEY, type LockHandle } from '../../../labs/etcd-lock/contract.ts';
import * as reference from '../../../solutions/etcd-lock/holder.ts';
import { precondition } from '../precondition.ts';

/** Carries a copy of the handle as it was issued, because workers may be separate processes. */
interface StrictHandle extends LockHandle {
  readonly original?: LockHandle;
}

const CONSECUTIVE_ERRORS_MAX = 6;
const OUTAGE_MAX_MS = 4000;

const leasesWithOpenWrite = new Set<string>();
let errorTimesMs: number[] = [];

export const acquire: typeof reference.acquire = async (cluster, name, ttlSeconds) => {
  const handle = await reference.acquire(cluster, name, ttlSeconds);
  return handle && { ...handle, original: handle };
};

export const renew: typeof reference.renew = async (cluster, name, handle) => {
  checkHandle(handle);
  return reference.renew(cluster, name, handle);
};

export const write: typeof reference.write = async (cluster, name, handle, key, value) => {
  checkHandle(handle);
  precondition(key !== LOCK_KEY, 'no write is to the key of the lock', value);
  const { lease } = handle;
  precondition(!leasesWithOpenWrite.has(lease), 'the writes of a holder do not overlap', handle);
  leasesWithOpenWrite.add(lease);
  try {
    return await reference.write(cluster, name, handle, key, value);
  } finally {
    leasesWithOpenWrite.delete(lease);
  }
};

export const release: typeof reference.release = async (cluster, name, handle) => {
  checkHandle(handle);
  await reference.release(cluster, name, handle);
};

function checkHandle(handle: StrictHandle): void {
  const { lease, token, original } = handle;
  const isUnchanged = lease === original?.lease && token === original?.token;
  precondition(isUnchanged, 'a handle is passed back unchanged', handle);
}

export function mirror(cluster: EtcdCluster, prefix: string, copy: Copy): Promise<void> {
  return reference.mirror({ ...cluster, nodes: cluster.nodes.map(strictNode) }, prefix, copy);
}

function strictNode(node: EtcdNode): EtcdNode {
  const checked: Pick<EtcdNode, 'get' | 'range' | 'watch'> = {
    get: (...args) => countErrors(node.get(...args)),
    range: (...args) => countErrors(node.range(...args)),
    watch: async (...args) => strictWatch(await countErrors(node.watch(...args))),
  };
  return new Proxy(node, { get: (_, key) => Reflect.get(key in checked ? checked : node, key) });
}

function strictWatch(watch: Watch): Watch {
  let lastRevision = 0;
  const next: Watch['next'] = async (...args) => {
    const events = await countErrors(watch.next(...args));
    for (const [i, { revision }] of events.entries()) {
      const isInOrder = i === 0 ? revision > lastRevision : revision >= lastRevision;
      precondition(isInOrder, 'a watch gives whole revisions in order', { lastRevision, events });
      lastRevision = revision;
    }
    return events;
  };
  return { next, close: () => watch.close() };
}

async function countErrors<T>(request: Promise<T>): Promise<T> {
  try {
    const reply = await request;
    errorTimesMs = [];
    return reply;
  } catch (error) {
    errorTimesMs.push(performance.now());
    const isWithinLimit = errorTimesMs.some((startMs) => {
      const others = errorTimesMs.filter(
        (atMs) => atMs < startMs || atMs > startMs + OUTAGE_MAX_MS,
      );
      return others.length <= CONSECUTIVE_ERRORS_MAX;
    });
    precondition(isWithinLimit, 'errors in a row are one outage and six more', errorTimesMs);
    throw error;
  }
}
