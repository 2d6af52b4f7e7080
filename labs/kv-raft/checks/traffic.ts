/** The workload of the swarm: series of client operations, and state machines that fall behind. */
import { type Cluster, driverOf, type NodeId, type Rng, randomName } from 'faultlab';
import type { Operation } from '../contract.ts';
import type { KvInput, OperationKind } from './envelope.ts';
import { stallsOf } from './stalls.ts';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

const STALL_DURATIONS_MS = [50, 400, 1000];

const trafficOf = (cluster: Cluster<KvRaftContract>) =>
  cluster.state('traffic', () => ({ isStopped: false }));

/** An operation with a new value. A `cas` expects what the key holds on the leader now. */
export function operationOf(
  cluster: Cluster<KvRaftContract>,
  kind: Exclude<OperationKind, 'stall'>,
  key: string,
): Operation {
  const workload = kvWorkload(cluster);
  switch (kind) {
    case 'get':
      return { kind, key };
    case 'clear':
      return { kind: 'put', key, value: '' };
    case 'failing cas':
      return { kind: 'cas', key, from: workload.newValue(), to: workload.newValue() };
    case 'cas': {
      const leader = workload.leader();
      const current = leader && cluster.invoke(leader, 'dump')?.[key];
      return {
        kind,
        key,
        from: typeof current === 'string' ? current : '',
        to: workload.newValue(),
      };
    }
    default:
      return { kind, key, value: workload.newValue() };
  }
}

/** Begins a series of operations, unless the chosen client is down or already running one. */
export function beginSeries(
  cluster: Cluster<KvRaftContract>,
  { kinds, count, keyCount }: KvInput,
  rng: Rng,
): NodeId | undefined {
  const clientKinds = kinds.filter((kind) => kind !== 'stall');
  if (clientKinds.length === 0) return stallBriefly(cluster, rng);
  const workload = kvWorkload(cluster);
  const traffic = trafficOf(cluster);
  const client = rng.pick(cluster.clients);
  if (driverOf(cluster).idleNodes([client]).length === 0) return undefined;
  const keys = Array.from(
    { length: keyCount },
    (_, i) => workload.keys[i] ?? randomName(cluster, `key${i}`),
  );
  driverOf(cluster).start(client, function* (caller) {
    for (let i = 0; i < count && !traffic.isStopped; i++) {
      const key = rng.pick(keys);
      yield* workload.perform(caller, operationOf(cluster, rng.pick(clientKinds), key));
      yield* caller.sleep(1);
    }
  });
  return client;
}

function stallBriefly(cluster: Cluster<KvRaftContract>, rng: Rng): NodeId {
  const server = rng.pick(cluster.nodes);
  stallsOf(cluster).stall(server);
  cluster.after(rng.pick(STALL_DURATIONS_MS), () => stallsOf(cluster).unstall(server));
  return server;
}

/** Ends all series after their current operation, and all stalls of running servers. */
export function stopTraffic(cluster: Cluster<KvRaftContract>): void {
  trafficOf(cluster).isStopped = true;
  for (const server of cluster.nodes) stallsOf(cluster).unstall(server);
}
