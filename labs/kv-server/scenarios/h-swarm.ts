/** The swarms of parts B, C and D, for `lab test` and for `lab hunt`. */

import { type Hunt, randomName, swarm } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { callClauses, leaseClauses, lockClauses } from '../checks/clauses.ts';
import { clientLoopsOf } from '../checks/client-loops.ts';
import {
  type CallInput,
  callEnvelope,
  type LeaseInput,
  type LockInput,
  leaseEnvelope,
  lockEnvelope,
} from '../checks/envelope.ts';
import { KV_HUNT_ID } from '../checks/invariants.ts';
import { leaseWorkload } from '../checks/lease-workload.ts';
import { LEASE_MS_MIN } from '../checks/limits.ts';
import { lockWorkload } from '../checks/lock-workload.ts';
import type { KvServerContract } from '../checks/types.ts';
import { kvWorkload } from '../checks/workload.ts';

const LEASE_DURATIONS_MS = [LEASE_MS_MIN, 800, 2500];
const SCALE = { startMs: [10], windowMs: [300, 1500, 4000], faults: [2, 4, 8] };

export const callSwarm = {
  hint: 'which requests did this call send, and what can each of them still do?',
  ...swarm<KvServerContract, CallInput>({
    envelope: callEnvelope,
    clauses: callClauses,
    scale: { ...SCALE, operations: [5, 15, 40] },
    operate(cluster, { kind, key, versionOffset, hasCommonValue }, rng) {
      const client = rng.pick(cluster.clients);
      kvWorkload(cluster).startOperation(client, kind, randomName(cluster, key), {
        maxInFlight: 3,
        versionOffset,
        ...(hasCommonValue ? { value: randomName(cluster, 'common') } : {}),
      });
      return client;
    },
  }),
};

export const lockSwarm = {
  hint: 'what did this client know of the lock, and how old was that knowledge?',
  ...swarm<KvServerContract, LockInput>({
    envelope: lockEnvelope,
    clauses: lockClauses,
    scale: { ...SCALE, operations: [3, 6, 12] },
    operate(cluster, input, rng) {
      const client = clientLoopsOf(cluster).pickIdle(rng);
      if (client !== undefined) clientLoopsOf(cluster).runLockCycles(client, input);
      return client;
    },
    targets: (cluster) => [lockWorkload(cluster).holder ?? []].flat(),
  }),
};

export const leaseSwarm = {
  hint: 'who held the lease according to the server, and who believed to hold it?',
  ...swarm<KvServerContract, LeaseInput>({
    envelope: leaseEnvelope,
    clauses: leaseClauses,
    scale: { ...SCALE, operations: [4, 10, 30] },
    prepare: (cluster) =>
      void leaseWorkload(cluster, { leaseMs: pickBySeed(cluster, LEASE_DURATIONS_MS) }),
    operate(cluster, input, rng) {
      const client = clientLoopsOf(cluster).pickIdle(rng);
      if (client !== undefined) clientLoopsOf(cluster).runLeaseCycle(client, input);
      return client;
    },
    targets: (cluster) => [leaseWorkload(cluster).holder ?? []].flat(),
  }),
};

export const hunts: readonly Hunt<KvServerContract>[] = [
  {
    id: KV_HUNT_ID,
    title: 'the answers are true under any mix of faults',
    needs: ['B'],
    ...callSwarm,
  },
  { id: 'H2', title: 'the lock holds under any mix of faults', needs: ['C'], ...lockSwarm },
  {
    id: 'H3',
    title: 'the lease and the fence hold under any mix of faults',
    needs: ['D'],
    ...leaseSwarm,
  },
];
