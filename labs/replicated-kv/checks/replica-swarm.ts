/** The swarms of parts B to D, for scenarios and hunts. */
import {
  type Cluster,
  driverOf,
  type Envelope,
  type NodeId,
  type Rng,
  type SimulatedClause,
  type SwarmStep,
  swarm,
} from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { type Mode, VIEW_SERVICE } from '../contract.ts';
import { clauses } from './clauses.ts';
import { type ReplicaOperationKind, type SeriesInput, shortFaultEnvelope } from './envelope.ts';
import { EDGE_CASE_PAIRS } from './keys.ts';
import { expectDurableOnAllReplicas, expectProgress, expectRecovered } from './recovery.ts';
import { replicaWorkload } from './replica-workload.ts';
import { sessionWorkload } from './session-workload.ts';
import { putUntilCompacted, slowDownBoot } from './steps.ts';
import { trafficOf } from './traffic.ts';
import type { ReplicatedKvContract } from './types.ts';

type Input = SeriesInput<ReplicaOperationKind>;

/** The length is coprime with the number of sizes, so that every mode runs with every size. */
const MODES: readonly Mode[] = ['quorum', 'quorum', 'async', 'quorum', 'sync'];
const START_MS = 200;
/** It costs as much as a whole run. The number is coprime with those of modes, sizes and profiles. */
const COMPACTION_EVERY_SEEDS = 13;

function beginSeries(cluster: Cluster<ReplicatedKvContract>, input: Input, rng: Rng): NodeId {
  const workload = replicaWorkload(cluster);
  const sessions = sessionWorkload(cluster);
  const traffic = trafficOf(cluster);
  const node = rng.pick(cluster.clients);
  const drawKey = () => `k${rng.int(1, 2)}`;
  const series = traffic.series(input, rng, {
    put: (client) => sessions.performPut(client, drawKey(), workload.newValue(input.valueBytes)),
    insert: (client) => sessions.performPut(client, traffic.newKey()),
    get: (client) => sessions.performGet(client, drawKey()),
    read(client) {
      const key = rng.chance(0.9) ? drawKey() : rng.pick(EDGE_CASE_PAIRS)[0];
      return sessions.performRead(client, key, rng.pick(workload.replicas));
    },
    'failing disk'(): undefined {
      const replica = rng.chance(0.5) ? workload.primary : rng.pick(workload.replicas);
      cluster.failFsyncs(replica, rng.pick([5, 40, 300]));
    },
  });
  driverOf(cluster).start(node, series);
  return workload.primary;
}

function prepare(cluster: Cluster<ReplicatedKvContract>, modes = MODES): void {
  const workload = replicaWorkload(cluster);
  sessionWorkload(cluster);
  cluster.after(0, () => {
    const mode = pickBySeed(cluster, modes);
    cluster.note(`the mode is ${mode}`);
    cluster.invoke(VIEW_SERVICE, 'configure', mode);
  });
  cluster.onBoot((node) => {
    if (cluster.nowMs > 0 && cluster.seed % 3 === 0) cluster.after(0, slowDownBoot(cluster, node));
  });
  cluster.after(START_MS / 2, () => {
    for (const [key, value] of EDGE_CASE_PAIRS) workload.put(cluster.ids.c1, key, value);
  });
}

/**
 * The node groups that faults target: the primary with clients or a follower that still treat it as
 * primary, and all followers together.
 */
function faultGroupsOf(cluster: Cluster<ReplicatedKvContract>): NodeId[][] {
  const workload = replicaWorkload(cluster);
  const { primary } = workload;
  const followers = workload.replicasExcept(primary);
  const { c1, c2 } = cluster.ids;
  return [[primary, c1], [primary, c1, c2], [primary, ...followers.slice(-1), c1], followers];
}

const CHECKED_CLAUSES: readonly SimulatedClause<ReplicatedKvContract>[] = [
  {
    ...clauses.progress,
    whileFaulty(cluster, connectivity) {
      trafficOf(cluster).stop();
      expectProgress(cluster, connectivity);
    },
  },
  {
    ...clauses.notCaughtUp,
    afterRecovery(cluster) {
      trafficOf(cluster).stop();
      let lastPut = expectRecovered(cluster);
      // A failover must not have ended compaction, which the next boot might bring back.
      const { view, replicas } = replicaWorkload(cluster);
      if (cluster.seed % COMPACTION_EVERY_SEEDS === 0 && view?.epoch !== 1) {
        putUntilCompacted(cluster, cluster.ids.c1, cluster.rng.pick(replicas));
        lastPut = expectRecovered(cluster);
      }
      if (!replicaWorkload(cluster).mayHaveLostPuts)
        sessionWorkload(cluster).expectFinalReads(lastPut);
      expectDurableOnAllReplicas(cluster, lastPut);
    },
  },
];

const OPTIONS = {
  clauses: CHECKED_CLAUSES,
  operate: beginSeries,
  prepare,
  scale: { startMs: [START_MS], windowMs: [400, 1200, 2000], operations: [6, 15, 30] },
};

/** A swarm whose faults prefer the primary. */
export const replicaSwarm = (envelope: Envelope<Input>, modes = MODES) =>
  swarm<ReplicatedKvContract, Input>({
    ...OPTIONS,
    prepare: (cluster) => prepare(cluster, modes),
    envelope,
    targets: (cluster) => [replicaWorkload(cluster).primary],
    groups: faultGroupsOf,
  });

/** Until part D a client cannot read from a replica. */
export const withoutReads = (envelope: Envelope<Input>): Envelope<Input> => ({
  ...envelope,
  inputs: {
    ...envelope.inputs,
    kinds: envelope.inputs.kinds.filter((kinds) => !kinds.includes('read')),
  },
});

const REPLICATION_MESSAGES = {
  text: 'appends, installs and their replies',
  matches: ({ method }: { method: string }) => method === 'append' || method === 'install',
};

/** The swarm of part B, which has no failover: the primary stays up, and in touch with `v1`. */
export function followerSwarm() {
  const { faults } = shortFaultEnvelope;
  const scenario = swarm<ReplicatedKvContract, Input>({
    ...OPTIONS,
    envelope: withoutReads({
      ...shortFaultEnvelope,
      faults: {
        ...faults,
        partition: { nodeKinds: ['n'] },
        oneWayCut: { nodeKinds: ['n'] },
        loss: { only: REPLICATION_MESSAGES },
        delay: { ...faults.delay, only: REPLICATION_MESSAGES },
      },
    }),
  });
  const plan: typeof scenario.plan = (rng, ids, seed) =>
    (scenario.plan(rng, ids, seed) as SwarmStep[])
      .filter((step) => step.do !== 'comeback')
      .map((step) => redirectToFollower(step, ids.n1, ids.n2));
  return { ...scenario, plan };
}

const VIEW_CHANGING_FAULTS = ['crash', 'powerFailure', 'pause', 'partition', 'oneWayCut'];

/** Lets a fault that could end the primary's view hit a follower instead. */
function redirectToFollower(step: SwarmStep, primary: NodeId, follower: NodeId) {
  if (step.do !== 'inject' || !VIEW_CHANGING_FAULTS.includes(step.fault)) return { ...step };
  const { target: _target, nodes, ...rest } = step;
  return {
    ...rest,
    nodes: [...new Set(nodes.map((node) => (node === primary ? follower : node)))],
  };
}
