/** Configurations as the grader compares and prints them. */
import { type NodeId, sortNodes } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import type { Configuration, Members } from '../contract.ts';

export const isJoint = ({ oldVoters }: Configuration) => oldVoters.length > 0;

export const isVoter = ({ voters, oldVoters }: Configuration, node: NodeId) =>
  voters.includes(node) || oldVoters.includes(node);

export const membersOf = ({ voters, oldVoters, learners }: Configuration) => [
  ...new Set([...voters, ...oldVoters, ...learners]),
];

/** A quorum needs a majority in each of these sets. */
const votingSetsOf = ({ voters, oldVoters }: Configuration) =>
  oldVoters.length > 0 ? [oldVoters, voters] : [voters];

export const isQuorum = (configuration: Configuration, nodes: readonly NodeId[]) =>
  votingSetsOf(configuration).every(
    (voters) => 2 * voters.filter((voter) => nodes.includes(voter)).length > voters.length,
  );

/** The nodes that are in exactly one of two lists. */
export const symmetricDifference = (a: readonly NodeId[], b: readonly NodeId[]) => [
  ...without(a, ...b),
  ...without(b, ...a),
];

export const isSameSet = (a: readonly NodeId[], b: readonly NodeId[]) =>
  a.length === b.length && a.every((node) => b.includes(node));

export const hasMembers = (configuration: Configuration, { voters, learners }: Members) =>
  isSameSet(configuration.voters, voters) && isSameSet(configuration.learners, learners);

export const isSameConfiguration = (a: Configuration, b: Configuration) =>
  hasMembers(a, b) && isSameSet(a.oldVoters, b.oldVoters);

/** `{n1,n2,n3}`, joint `{n1,n2,n3}&{n1,n4,n5}`, and with learners `{n1,n2,n3}+n4`. */
export function formatConfiguration(members: Members & Partial<Configuration>): string {
  const sets = votingSetsOf({ oldVoters: [], ...members }).map((set) => `{${sortNodes(set)}}`);
  return [sets.join('&'), ...sortNodes(members.learners)].join('+');
}
