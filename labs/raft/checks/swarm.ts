/** The lab's swarms. Each part has one, which demands only what that part and those before it ask. */

import { type Draw, type Envelope, type NodeId, swarm } from 'faultlab';
import {
  campaigns,
  checkQuorum,
  commits,
  durability,
  election,
  type RaftClause,
  reads,
  silence,
  snapshotsKept,
  stability,
  steadyState,
} from './clauses.ts';
import {
  DISK_FAULTS,
  ENVELOPE,
  LONGEST_COMMAND_CHARACTERS,
  NETWORK_FAULTS,
  type RaftInput,
  shortFaultEnvelope,
} from './envelope.ts';
import { read, readOnLeaders } from './reads.ts';
import { machinesOf } from './state-machines.ts';
import type { RaftCluster, RaftContract } from './types.ts';
import { raft } from './workload.ts';

const leadersOf = (cluster: RaftCluster) =>
  cluster.nodes.filter((node) => raft(cluster).state(node)?.role === 'leader');

/** A run has at most one of the longest commands, as each costs as much as the rest of the run. */
function drawCommand(cluster: RaftCluster, characters: number): string {
  const run = cluster.state('raft long command', () => ({ hasOne: false }));
  const isLongest = characters === LONGEST_COMMAND_CHARACTERS;
  if (isLongest && run.hasOne) return raft(cluster).newCommand();
  run.hasOne ||= isLongest;
  return characters === 0 ? '' : raft(cluster).newCommand(characters);
}

function operate(cluster: RaftCluster, input: RaftInput, draw: Draw): NodeId | undefined {
  const { what, count, characters } = input;
  const leaders = leadersOf(cluster);
  const anyNode = draw.pick(cluster.nodes);
  switch (what) {
    case 'idle':
      return undefined;
    case 'propose':
      for (const leader of leaders)
        for (let i = 0; i < count; i++)
          raft(cluster).propose(leader, drawCommand(cluster, characters));
      return leaders[0];
    case 'read':
      readOnLeaders(cluster);
      return leaders[0];
    case 'misdirect':
      raft(cluster).propose(anyNode);
      read(cluster, anyNode);
      return anyNode;
    case 'snapshot': {
      const node = draw.pick([anyNode, ...leaders]);
      machinesOf(cluster).takeSnapshot(node, { lag: draw.int(0, count - 1) });
      return node;
    }
    case 'compact':
      machinesOf(cluster).snapshotEvery = count;
      return undefined;
  }
}

function swarmOver(envelope: Envelope<RaftInput>, clauses: readonly RaftClause[]) {
  return swarm<RaftContract, RaftInput>({
    envelope,
    clauses,
    operate,
    targets: leadersOf,
    // With one follower at its side, a leader that is cut off still hears somebody.
    groups: (cluster) =>
      leadersOf(cluster).flatMap((leader) =>
        cluster.nodes.filter((node) => node !== leader).map((node) => [leader, node]),
      ),
    scale: { startMs: [100, 600, 600], busyMs: [500, 1500, 2500], operations: [15, 40, 80] },
  });
}

const ALL_FAULTS = { ...NETWORK_FAULTS, ...DISK_FAULTS };
const ALL_CLAUSES = [
  silence,
  campaigns,
  checkQuorum,
  election,
  commits,
  reads,
  stability,
  steadyState,
  snapshotsKept,
  durability,
];

export const SWARMS = {
  elections: swarmOver(shortFaultEnvelope(NETWORK_FAULTS, ['idle']), [
    campaigns,
    election,
    steadyState,
  ]),
  replication: swarmOver(shortFaultEnvelope(NETWORK_FAULTS, ['propose', 'propose', 'misdirect']), [
    campaigns,
    election,
    commits,
    steadyState,
  ]),
  persistence: swarmOver(shortFaultEnvelope(ALL_FAULTS, ['propose', 'propose', 'misdirect']), [
    silence,
    campaigns,
    election,
    commits,
    durability,
  ]),
  snapshots: swarmOver(
    shortFaultEnvelope(ALL_FAULTS, [
      'propose',
      'propose',
      'propose',
      'snapshot',
      'snapshot',
      'compact',
    ]),
    [silence, campaigns, election, commits, snapshotsKept, durability],
  ),
  reads: swarmOver(
    shortFaultEnvelope(NETWORK_FAULTS, [
      'propose',
      'propose',
      'read',
      'read',
      'misdirect',
      'snapshot',
    ]),
    [checkQuorum, election, commits, reads, stability],
  ),
  shortFaults: swarmOver(shortFaultEnvelope(ALL_FAULTS, ENVELOPE.inputs.what), ALL_CLAUSES),
  wholeEnvelope: swarmOver(ENVELOPE, ALL_CLAUSES),
};
