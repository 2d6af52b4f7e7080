/**
 * The swarms of parts B, C and D. Each part has one in a core step, and one in its hardening step,
 * where the monitors of the rates watch too.
 */

import {
  type Client,
  driverOf,
  type Hunt,
  type Rng,
  randomName,
  type Scenario,
  type Sequence,
  type SwarmOptions,
  swarm,
} from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import {
  type CallInput,
  callEnvelope,
  type LeaseInput,
  type LockInput,
  leaseEnvelope,
  lockEnvelope,
} from '../checks/envelope.ts';
import { KV_HUNT_ID } from '../checks/invariants.ts';
import { type LeaseWorkload, leaseWorkload } from '../checks/lease-workload.ts';
import { LEASE_MS_MAX, LEASE_MS_MIN } from '../checks/limits.ts';
import { lockWorkload } from '../checks/lock-workload.ts';
import { checkedClauses } from '../checks/monitors.ts';
import type { KvServerCluster, KvServerContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';

type Program = (client: Client<KvServerContract>) => Sequence;

const SCALE = { startMs: [10], windowMs: [300, 1500, 4000], faults: [2, 4, 8] };
/** A run costs a few hundred events, so many are affordable. */
const MANY_SEEDS = { test: 176, grade: 352 };
const SHORT_LEASES_MS = [LEASE_MS_MIN, 800, 2500];

/** A client of a lock makes one call at a time, so a program starts on one that is idle. */
function startOnIdleClient(cluster: KvServerCluster, rng: Rng, program: Program) {
  const idleClients = driverOf(cluster).idleNodes();
  if (idleClients.length === 0) return undefined;
  return driverOf(cluster).start(rng.pick(idleClients), program).node;
}

const calls: SwarmOptions<KvServerContract, CallInput> = {
  envelope: callEnvelope,
  clauses: [checkedClauses.noAnswer, checkedClauses.linearizability],
  scale: { ...SCALE, operations: [5, 15, 40] },
  operate(cluster, { kind, key, versionOffset, hasCommonValue }, rng) {
    const client = rng.pick(cluster.clients);
    const name = randomName(cluster, key === 'any' ? `k${rng.int(1, 24)}` : key);
    kvWorkload(cluster).startOperation(client, kind, name, {
      maxInFlight: 3,
      versionOffset,
      ...(hasCommonValue ? { value: randomName(cluster, 'common') } : {}),
    });
    return client;
  },
};

const lock: SwarmOptions<KvServerContract, LockInput> = {
  envelope: lockEnvelope,
  clauses: [checkedClauses.lockStuck],
  scale: { ...SCALE, operations: [3, 6, 12] },
  operate: (cluster, { turns, holdMs, restMs }, rng) =>
    startOnIdleClient(cluster, rng, function* (client) {
      for (let turn = 0; turn < turns; turn++) {
        yield* lockWorkload(cluster).turn(client, holdMs);
        yield* client.sleep(restMs);
      }
    }),
  targets: (cluster) => [lockWorkload(cluster).holder ?? []].flat(),
};

const holdLease = (
  lease: LeaseWorkload,
  { renewals, pauseInLeases, releases }: LeaseInput,
): Program =>
  function* (client) {
    yield* lease.take(client);
    let isHeld = true;
    for (let i = 0; isHeld && i < renewals; i++) {
      yield* client.sleep(pauseInLeases * lease.leaseMs);
      yield* lease.store(client);
      isHeld = yield* lease.renew(client);
    }
    if (releases === 'always' || (releases === 'ifHeld' && isHeld)) yield* lease.giveBack(client);
    else if (isHeld) yield* client.sleep(lease.leaseMs + 1);
  };

const lease = (lengthsMs: readonly number[]): SwarmOptions<KvServerContract, LeaseInput> => ({
  envelope: leaseEnvelope,
  clauses: [checkedClauses.leaseStuck, checkedClauses.renewed],
  scale: { ...SCALE, operations: [4, 10, 30] },
  prepare: (cluster) => void leaseWorkload(cluster, { leaseMs: pickBySeed(cluster, lengthsMs) }),
  operate: (cluster, input, rng) =>
    startOnIdleClient(cluster, rng, holdLease(leaseWorkload(cluster), input)),
  targets: (cluster) => [leaseWorkload(cluster).holder ?? []].flat(),
});

const anyCalls = {
  title: 'the answers are true under any mix of faults',
  hint: 'which requests did this call send, and what can each of them still do?',
  ...swarm(calls),
};
const anyLocks = {
  title: 'the lock holds under any mix of faults',
  hint: 'what did this client know of the lock, and how old was that knowledge?',
  ...swarm(lock),
};
const anyLeases = (lengthsMs: readonly number[]) => ({
  title: 'the lease and the fence hold under any mix of faults',
  hint: 'who held the lease according to the server, and who believed to hold it?',
  ...swarm(lease(lengthsMs)),
});

export const callSwarms: readonly Scenario<KvServerContract>[] = [
  { id: 'B10', points: 4, seeds: MANY_SEEDS, ...anyCalls },
  {
    id: 'B11',
    title: 'a server that is out of reach for minutes is not flooded, and is found again',
    points: 2,
    hint: 'what does a client do while nobody answers, and what once the server is back?',
    ...swarm({ ...calls, profiles: ['outage', 'outage', 'storm'] }),
  },
];

export const lockSwarms: readonly Scenario<KvServerContract>[] = [
  { id: 'C11', points: 5, seeds: MANY_SEEDS, ...anyLocks },
  {
    id: 'C12',
    title: 'waiting clients ask rarely, and still get a free lock soon',
    points: 3,
    hint: 'how often does a client look while the lock is taken?',
    ...swarm({ ...lock, profiles: ['calm', 'calm', 'outage'] }),
  },
];

export const leaseSwarms: readonly Scenario<KvServerContract>[] = [
  { id: 'D10', points: 4, seeds: MANY_SEEDS, ...anyLeases(SHORT_LEASES_MS) },
  {
    id: 'D12',
    title: 'clients that wait for a lease ask rarely, and still get it in time',
    points: 1,
    seeds: { test: 20, grade: 60 },
    hint: 'how often does a client look while the lease is taken?',
    ...swarm({ ...lease([1490, 800, 6000, LEASE_MS_MIN]), profiles: ['calm', 'calm', 'outage'] }),
  },
];

export const hunts: readonly Hunt<KvServerContract>[] = [
  { id: KV_HUNT_ID, needs: ['B'], ...anyCalls },
  { id: 'H2', needs: ['C'], ...anyLocks },
  { id: 'H3', needs: ['D'], ...anyLeases([...SHORT_LEASES_MS, 1490, 800, 6000, LEASE_MS_MAX]) },
];
