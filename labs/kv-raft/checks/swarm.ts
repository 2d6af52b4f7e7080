/** The lab's swarm, for scenarios and hunts. */
import { type Cluster, type Envelope, swarm } from 'faultlab';
import { clauses } from './clauses.ts';
import { type KvInput, shortFaultEnvelope } from './envelope.ts';
import { beginSeries } from './traffic.ts';
import type { KvRaftContract } from './types.ts';
import { kvWorkload } from './workload.ts';

function leaders(cluster: Cluster<KvRaftContract>) {
  const leader = kvWorkload(cluster).leader();
  return leader === undefined ? [] : [leader];
}

export const createSwarm = (envelope: Envelope<KvInput>) =>
  swarm<KvRaftContract, KvInput>({
    envelope,
    clauses,
    operate: beginSeries,
    targets: leaders,
    // A client that is cut off with the leader sees the leader's replies after it has been deposed.
    groups: (cluster) => cluster.clients.map((client) => [...leaders(cluster), client]),
    scale: { startMs: [400], windowMs: [500, 1500, 2500], operations: [6, 15, 30] },
  });

/** The swarm with short faults, and these inputs in place of the envelope's. */
export const shortFaultSwarm = (inputs: Partial<Envelope<KvInput>['inputs']> = {}) =>
  createSwarm({ ...shortFaultEnvelope, inputs: { ...shortFaultEnvelope.inputs, ...inputs } });
