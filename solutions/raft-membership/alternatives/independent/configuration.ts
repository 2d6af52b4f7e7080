/** Who the members of a configuration are, and what a quorum of them is. */
import type { NodeId } from 'faultlab/node';
import type { Configuration, Members } from '../../contract.ts';

export function isJoint({ oldVoters }: Configuration): boolean {
  return oldVoters.length > 0;
}

export function votersOf({ voters, oldVoters }: Configuration): Set<NodeId> {
  return new Set([...voters, ...oldVoters]);
}

export function membersOf(configuration: Configuration): Set<NodeId> {
  return new Set([...votersOf(configuration), ...configuration.learners]);
}

/** The highest value that a quorum has reached. */
export function quorumValue(
  configuration: Configuration,
  getValue: (id: NodeId) => number,
): number {
  const majorityValue = (ids: readonly NodeId[]) =>
    ids.map(getValue).sort((a, b) => b - a)[Math.floor(ids.length / 2)] ?? 0;
  const value = majorityValue(configuration.voters);
  return isJoint(configuration) ? Math.min(value, majorityValue(configuration.oldVoters)) : value;
}

export function isQuorum(configuration: Configuration, agrees: (id: NodeId) => boolean): boolean {
  return quorumValue(configuration, (id) => Number(agrees(id))) === 1;
}

/** Whether there is a voter, and all members exist and are named once. */
export function isValid({ voters, learners }: Members, servers: readonly NodeId[]): boolean {
  const ids = [...voters, ...learners];
  const areDistinct = new Set(ids).size === ids.length;
  return voters.length > 0 && areDistinct && ids.every((id) => servers.includes(id));
}

/**
 * The first step to `wanted`. Majorities overlap by themselves only if one voter differs (§4.1).
 */
export function transition(current: Members, wanted: Members): Configuration {
  const added = wanted.voters.filter((id) => !current.voters.includes(id));
  const removed = current.voters.filter((id) => !wanted.voters.includes(id));
  const oldVoters = added.length + removed.length > 1 ? current.voters : [];
  return { voters: [...wanted.voters], oldVoters, learners: [...wanted.learners] };
}
