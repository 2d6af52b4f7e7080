/**
 * Which sets of servers owe progress, by the handout's definition. A minimal one needs the vote and the
 * acknowledgement of each of its servers, so no other server can make up for a mistake.
 */
import type { NodeId } from 'faultlab';
import type { RaftState } from '../../contract.ts';
import { isQuorum, isVoter } from '../configurations.ts';
import { observedOf } from '../observed.ts';
import { usesPreVote } from '../steps.ts';
import type { RaftCluster } from '../types.ts';

interface Server extends RaftState {
  readonly id: NodeId;
}

interface Quorum {
  readonly servers: readonly Server[];
  /** Those that have to campaign, and can win with the votes of `servers`. */
  readonly electable: readonly Server[];
}

const idsOf = (servers: readonly Server[]) => servers.map(({ id }) => id);

const isUpToDate = (candidate: Server, voter: Server) =>
  (candidate.lastLogTerm - voter.lastLogTerm || candidate.lastLogIndex - voter.lastLogIndex) >= 0;

const subsetsOf = <T>(items: readonly T[]) =>
  items.reduce<T[][]>((sets, item) => sets.concat(sets.map((set) => [...set, item])), [[]]);

/** All servers must be running, and have read their disks. */
function quorumsOwingProgress(cluster: RaftCluster): Quorum[] {
  const observed = observedOf(cluster);
  const committed = observed.entries.committed.configuration;
  const all = [...observed.states].map(([id, state]) => ({ ...state, id }));
  const ahead = all.filter((server) => observed.hasLaterConfiguration(server));
  // A deposed leader need not resign, and learns of its successor only from a quorum that it knows.
  const binding = all.filter((server) => ahead.includes(server) || server.role === 'leader');
  const mustCampaign = (server: Server) =>
    isVoter(server.configuration, server.id) ||
    (ahead.includes(server) && isVoter(committed, server.id));
  const hasPreVote = usesPreVote(cluster);
  return subsetsOf(all).flatMap((servers) => {
    const ids = idsOf(servers);
    const lacksQuorum = ({ id, configuration }: Server) =>
      ids.includes(id) && !isQuorum(configuration, ids);
    if (!isQuorum(committed, ids) || binding.some(lacksQuorum)) return [];
    const canWin = (candidate: Server) =>
      isQuorum(
        candidate.configuration,
        idsOf(servers.filter((voter) => isUpToDate(candidate, voter))),
      );
    // Without pre-vote, a server that never asks the candidate can stay a term ahead of it for long.
    const keepsUp = ({ id }: Server) =>
      hasPreVote || servers.every((other) => other.id === id || isVoter(other.configuration, id));
    const electable = servers.filter(mustCampaign).filter(canWin).filter(keepsUp);
    return electable.length > 0 ? { servers, electable } : [];
  });
}

/** The ways in which an election can be unlike one in a cluster that never changes or fails. */
const DIFFICULTIES: readonly ((candidate: Server, voter: Server) => boolean)[] = [
  (candidate) => !candidate.configuration.voters.includes(candidate.id),
  (candidate) => candidate.configuration.oldVoters.length > 0,
  (candidate, voter) => !isVoter(voter.configuration, candidate.id),
  (_, voter) => !isVoter(voter.configuration, voter.id),
  (candidate, voter) => voter.term > candidate.term,
  (candidate, voter) => voter.term < candidate.term,
  (candidate, voter) => voter.lastLogIndex > candidate.lastLogIndex,
  (candidate, voter) => !isUpToDate(voter, candidate),
];

/** Draws a minimal quorum among those that `isWanted`. It prefers those with difficult elections. */
export function drawMinimalQuorum(
  cluster: RaftCluster,
  isWanted: (nodes: readonly NodeId[]) => boolean = () => true,
): NodeId[] | undefined {
  const all = quorumsOwingProgress(cluster).filter(({ servers }) => isWanted(idsOf(servers)));
  const contains = (a: Quorum, b: Quorum) =>
    a !== b && b.servers.every((server) => a.servers.includes(server));
  let quorums = all.filter((quorum) => !all.some((other) => contains(quorum, other)));
  for (const isDifficult of cluster.draw.shuffle(DIFFICULTIES).slice(2)) {
    const difficult = quorums.filter(({ servers, electable }) =>
      electable.every((candidate) => servers.some((voter) => isDifficult(candidate, voter))),
    );
    if (difficult.length > 0) quorums = difficult;
  }
  return quorums.length > 0 ? idsOf(cluster.draw.pick(quorums).servers) : undefined;
}
