/** The table of interrupted changes: each kind of change, and how far its entry gets. */
import type { NodeId } from 'faultlab';
import { without } from '../../../kit/nodes.ts';
import type { Members } from '../../contract.ts';
import { isSameSet } from '../configurations.ts';
import type { RaftCluster } from '../types.ts';

export const SERVER_COUNT = 6;

/**
 * A change, described by voter counts. If no voter is added or removed, only the learners change.
 */
export interface ChangeKind {
  readonly voters: number;
  readonly incoming: number;
  readonly outgoingFollowers: number;
  readonly isLeaderOutgoing: boolean;
}

/** Who gets the last entries of a leader. */
const RECEIVERS = ['nobody', 'some', 'affected servers', 'unaffected servers', 'all'] as const;
type Receivers = (typeof RECEIVERS)[number];

export interface Interruption {
  /**
   * The first and last entries of a change are the same, unless the change goes through joint
   * consensus.
   */
  readonly entry: 'first' | 'last';
  readonly receivers: Receivers;
}

export const INTERRUPTIONS = (['last', 'first'] as const).flatMap((entry) =>
  RECEIVERS.map((receivers): Interruption => ({ entry, receivers })),
);

const rangeInclusive = (last: number) => Array.from({ length: last + 1 }, (_, i) => i);
const countOutgoing = (kind: ChangeKind) => kind.outgoingFollowers + Number(kind.isLeaderOutgoing);

export const isSingleServerChange = (kind: ChangeKind) => kind.incoming + countOutgoing(kind) <= 1;

/** All changes that are possible with the given numbers of voters and learners. */
export const possibleChangeKinds = (voters: number, learners: number): ChangeKind[] =>
  rangeInclusive(Math.min(learners, 3))
    .flatMap((incoming) =>
      rangeInclusive(voters - 1).map((outgoingFollowers) => ({ incoming, outgoingFollowers })),
    )
    .flatMap((kind) =>
      [true, false].map((isLeaderOutgoing) => ({ ...kind, voters, isLeaderOutgoing })),
    )
    .filter((kind) => voters + kind.incoming > countOutgoing(kind));

const KINDS = [2, 3, 4, 1].flatMap((voters) => possibleChangeKinds(voters, SERVER_COUNT - voters));
export const SINGLE_CHANGE_KINDS = KINDS.filter(isSingleServerChange);
export const JOINT_CHANGE_KINDS = KINDS.filter((kind) => !isSingleServerChange(kind));

/** Pairs each kind with `count` interruptions, chosen in rotation. */
export const interruptionCases = (kinds: readonly ChangeKind[], count: number) =>
  kinds.flatMap((kind, i) =>
    rangeInclusive(count - 1).map((round) => ({
      kind,
      // A stride of 3 visits every interruption, and the offset avoids correlation with the kinds.
      ...(INTERRUPTIONS[
        (3 * round + i + Math.floor(i / INTERRUPTIONS.length)) % INTERRUPTIONS.length
      ] as Interruption),
    })),
  );

const TWO_VOTER_BASE = { voters: 2, incoming: 0, outgoingFollowers: 0, isLeaderOutgoing: false };

/** Cases whose quorum needs a server that some consider a non-voter. Each runs `count` times. */
export const criticalCases = (count: number) =>
  rangeInclusive(count - 1).flatMap(
    () =>
      [
        { kind: { ...TWO_VOTER_BASE, isLeaderOutgoing: true }, entry: 'last', receivers: 'nobody' },
        { kind: { ...TWO_VOTER_BASE, incoming: 1 }, entry: 'last', receivers: 'affected servers' },
        {
          kind: { ...TWO_VOTER_BASE, incoming: 1 },
          entry: 'last',
          receivers: 'unaffected servers',
        },
      ] as const,
  );

/**
 * Draws the incoming and outgoing voters, and which of the other servers are learners afterwards.
 */
export function drawMembers(
  { rng, nodes }: RaftCluster,
  kind: ChangeKind,
  {
    leader,
    currentMembers,
    promotable,
  }: { leader: NodeId; currentMembers: Members; promotable: readonly NodeId[] },
): Members {
  const outgoing = rng
    .shuffle(without(currentMembers.voters, leader))
    .slice(0, kind.outgoingFollowers);
  if (kind.isLeaderOutgoing) outgoing.push(leader);
  const incoming = rng.shuffle(promotable).slice(0, kind.incoming);
  const voters = [...without(currentMembers.voters, ...outgoing), ...incoming];
  const others = without(nodes, ...voters);
  const learners = others.filter(() => rng.chance(0.5));
  const isUnchanged =
    isSameSet(voters, currentMembers.voters) && isSameSet(learners, currentMembers.learners);
  return {
    voters: rng.shuffle(voters),
    learners: isUnchanged ? without(others, ...learners) : learners,
  };
}
