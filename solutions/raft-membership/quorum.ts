/** Membership and quorum calculations, shared by elections and commitment. */
import type { NodeId } from 'faultlab/node';
import type { Configuration, Members } from './contract.ts';

export const isJoint = ({ oldVoters }: Configuration) => oldVoters.length > 0;

export const votersOf = ({ voters, oldVoters }: Configuration) => [
  ...new Set([...voters, ...oldVoters]),
];

export const isVoter = (configuration: Configuration, id: NodeId) =>
  votersOf(configuration).includes(id);

export const membersOf = (configuration: Configuration) => [
  ...new Set([...votersOf(configuration), ...configuration.learners]),
];

/**
 * The greatest value that a quorum has reached. A joint configuration needs both majorities (§4.3).
 */
export function quorumValue(
  { voters, oldVoters }: Configuration,
  progressOf: (id: NodeId) => number,
): number {
  const majorityValue = (ids: readonly NodeId[]) =>
    ids.map(progressOf).sort((a, b) => b - a)[Math.floor(ids.length / 2)] ?? Infinity;
  return Math.min(majorityValue(voters), majorityValue(oldVoters));
}

export const isQuorum = (configuration: Configuration, ids: ReadonlySet<NodeId>) =>
  quorumValue(configuration, (id) => Number(ids.has(id))) === 1;

/**
 * The first step towards `members`. If one voter is added or removed, every old majority overlaps
 * every new one, and a single step is safe (§4.1). Larger changes need joint consensus.
 */
export function nextConfig(current: Configuration, { voters, learners }: Members): Configuration {
  const added = voters.filter((id) => !current.voters.includes(id));
  const removed = current.voters.filter((id) => !voters.includes(id));
  const oldVoters = added.length + removed.length > 1 ? current.voters : [];
  return { voters, oldVoters, learners };
}
