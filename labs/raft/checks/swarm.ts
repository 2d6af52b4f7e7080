/**
 * The lab's swarms. Each part has one, which demands only what that part and those before it ask.
 */

import { type Envelope, type NodeId, type Rng, swarm } from 'faultlab';
import {
  DISK_FAULTS,
  ENVELOPE,
  LONGEST_COMMAND_CHARACTERS,
  NETWORK_FAULTS,
  type RaftInput,
  shortFaultEnvelope,
} from './envelope.ts';
import {
  campaignLiveness,
  checkQuorum,
  commitLiveness,
  compaction,
  durability,
  electionLiveness,
  failStopAfterFsyncError,
  type RaftClause,
  readLiveness,
  snapshotDurability,
  stability,
  steadyState,
  thrift,
} from './progress.ts';
import { issueRead, readOnLeaders } from './reads.ts';
import { stateMachinesOf } from './state-machines.ts';
import type { RaftCluster, RaftContract } from './types.ts';
import { workloadOf } from './workload.ts';

const leadersOf = (cluster: RaftCluster) =>
  cluster.nodes.filter((node) => workloadOf(cluster).state(node)?.role === 'leader');

/** A run gets at most one maximum-length command, which costs as much as the rest of the run. */
function createCommand(cluster: RaftCluster, characters: number): string {
  const run = cluster.state('raft long command', () => ({ hasLongestCommand: false }));
  const isLongest = characters === LONGEST_COMMAND_CHARACTERS;
  if (isLongest && run.hasLongestCommand) return workloadOf(cluster).newCommand();
  run.hasLongestCommand ||= isLongest;
  return characters === 0 ? '' : workloadOf(cluster).newCommand(characters);
}

function operate(cluster: RaftCluster, input: RaftInput, rng: Rng): NodeId | undefined {
  const { what: operation, count, characters } = input;
  const leaders = leadersOf(cluster);
  const randomNode = rng.pick(cluster.nodes);
  switch (operation) {
    case 'idle':
      return undefined;
    case 'propose':
      for (const leader of leaders)
        for (let i = 0; i < count; i++)
          workloadOf(cluster).propose(leader, createCommand(cluster, characters));
      return leaders[0];
    case 'read':
      readOnLeaders(cluster);
      return leaders[0];
    case 'misdirect':
      workloadOf(cluster).propose(randomNode);
      issueRead(cluster, randomNode);
      return randomNode;
    case 'snapshot': {
      const node = rng.pick([randomNode, ...leaders]);
      stateMachinesOf(cluster).takeSnapshot(node, { lag: rng.int(0, count - 1) });
      return node;
    }
    case 'compact':
      stateMachinesOf(cluster).snapshotEvery = count;
      return undefined;
  }
}

function createSwarm(envelope: Envelope<RaftInput>, clauses: readonly RaftClause[]) {
  return swarm<RaftContract, RaftInput>({
    envelope,
    clauses,
    operate,
    targets: leadersOf,
    // Partition a leader together with one follower, so that it still gets some replies.
    groups: (cluster) =>
      leadersOf(cluster).flatMap((leader) =>
        cluster.nodes.filter((node) => node !== leader).map((node) => [leader, node]),
      ),
    scale: { startMs: [100, 600, 600], windowMs: [500, 1500, 2500], operations: [15, 40, 80] },
  });
}

const CRASH_FAULTS = { ...NETWORK_FAULTS, ...DISK_FAULTS };
const ALL_FAULTS = { ...CRASH_FAULTS, failedFsync: ENVELOPE.faults.failedFsync };
const ALL_CLAUSES = [
  failStopAfterFsyncError,
  campaignLiveness,
  checkQuorum,
  electionLiveness,
  commitLiveness,
  readLiveness,
  stability,
  steadyState,
  thrift,
  compaction,
  snapshotDurability,
  durability,
];

const persistenceSwarm = (faults: Envelope['faults'], ...hardening: readonly RaftClause[]) =>
  createSwarm(shortFaultEnvelope(faults, ['propose', 'propose', 'misdirect']), [
    failStopAfterFsyncError,
    campaignLiveness,
    electionLiveness,
    commitLiveness,
    ...hardening,
    durability,
  ]);

const snapshotSwarm = (faults: Envelope['faults']) =>
  createSwarm(
    shortFaultEnvelope(faults, [
      'propose',
      'propose',
      'propose',
      'snapshot',
      'snapshot',
      'compact',
    ]),
    [
      failStopAfterFsyncError,
      campaignLiveness,
      electionLiveness,
      commitLiveness,
      compaction,
      snapshotDurability,
      durability,
    ],
  );

export const SWARMS = {
  elections: createSwarm(shortFaultEnvelope(NETWORK_FAULTS, ['idle']), [
    campaignLiveness,
    electionLiveness,
    steadyState,
  ]),
  replication: createSwarm(
    shortFaultEnvelope(NETWORK_FAULTS, ['propose', 'propose', 'misdirect']),
    [campaignLiveness, electionLiveness, commitLiveness, steadyState],
  ),
  persistence: persistenceSwarm(CRASH_FAULTS),
  persistenceOnFailingDisks: persistenceSwarm(ALL_FAULTS, thrift),
  snapshots: snapshotSwarm(CRASH_FAULTS),
  snapshotsOnFailingDisks: snapshotSwarm(ALL_FAULTS),
  reads: createSwarm(
    shortFaultEnvelope(NETWORK_FAULTS, [
      'propose',
      'propose',
      'read',
      'read',
      'misdirect',
      'snapshot',
    ]),
    [checkQuorum, electionLiveness, commitLiveness, readLiveness, stability],
  ),
  shortFaults: createSwarm(
    { ...shortFaultEnvelope(ALL_FAULTS, ENVELOPE.inputs.what), sizes: ENVELOPE.sizes },
    ALL_CLAUSES,
  ),
  fullEnvelope: createSwarm(ENVELOPE, ALL_CLAUSES),
};
