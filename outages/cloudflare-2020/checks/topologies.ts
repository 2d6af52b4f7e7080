/**
 * The network topologies that a partly failed switch can produce. Members are named by role: 1 is
 * the leader, and each run assigns 2 to 5 to the others.
 */
import type { Rng } from 'faultlab';
import type { Link } from './store.ts';

export type Topology = {
  /** Links that are dead in both directions. */
  readonly dead: readonly Link[];
  /** `[a, b]`: what a sends to b is lost. */
  readonly oneWay?: readonly Link[];
};

export const LEADER = 1;
export const FOLLOWERS = [2, 3, 4, 5];
const ROLES = [LEADER, ...FOLLOWERS];

const ALL_LINKS = ROLES.flatMap((a) => ROLES.filter((b) => a < b).map((b): Link => [a, b]));

/** Whether the leader exchanges messages with two others. */
function leavesLeaderMajority({ dead, oneWay = [] }: Topology): boolean {
  const leaderLinks = [...dead, ...oneWay].filter((link) => link.includes(LEADER));
  return FOLLOWERS.filter((role) => !leaderLinks.some((link) => link.includes(role))).length >= 2;
}

/** Draws a topology that leaves the leader a majority. Each link is intact, dead, or one-way. */
export function drawTopology(rng: Rng): Topology {
  for (;;) {
    const faultProbability = rng.pick([0.3, 0.6]);
    const faultyLinks = ALL_LINKS.filter(() => rng.chance(faultProbability));
    const dead = faultyLinks.filter(() => rng.chance(0.6));
    const oneWay = faultyLinks
      .filter((link) => !dead.includes(link))
      .map(([a, b]): Link => (rng.chance(0.5) ? [a, b] : [b, a]));
    if (leavesLeaderMajority({ dead, oneWay })) return { dead, oneWay };
  }
}

function permutationsOf(roles: readonly number[]): number[][] {
  if (roles.length === 0) return [[]];
  return roles.flatMap((first) =>
    permutationsOf(roles.filter((role) => role !== first)).map((rest) => [first, ...rest]),
  );
}

/** Every non-empty set of dead links, up to symmetry among the followers. */
function distinctTopologies(): Topology[] {
  const permutations = permutationsOf(FOLLOWERS).map((followers) => [LEADER, ...followers]);
  const bitOf = (a = 0, b = 0) =>
    1 << ALL_LINKS.findIndex((link) => link.includes(a) && link.includes(b));
  const seen = new Set<number>();
  const topologies: Topology[] = [];
  for (let bits = 1; bits < 1 << ALL_LINKS.length; bits++) {
    if (seen.has(bits)) continue;
    const dead = ALL_LINKS.filter((_, i) => bits & (1 << i));
    topologies.push({ dead });
    for (const permutation of permutations)
      seen.add(
        dead.reduce((sum, [a, b]) => sum + bitOf(permutation[a - 1], permutation[b - 1]), 0),
      );
  }
  return topologies;
}

/** All topologies without one-way links in which the leader must stay. */
export const TOPOLOGIES_WITH_MAJORITY = distinctTopologies().filter(leavesLeaderMajority);

const linksBetween = (senders: readonly number[], receivers: readonly number[]) =>
  senders.flatMap((a) => receivers.map((b): Link => [a, b]));

/**
 * Topologies in which the leader must be replaced. In each, three members reach each other.
 * Otherwise the logs would decide whether any member can win, and chance would decide how soon.
 */
export const TOPOLOGIES_WITHOUT_MAJORITY = {
  'reaches nobody': { dead: linksBetween([LEADER], FOLLOWERS) },
  'reaches one member': { dead: linksBetween([LEADER], [3, 4, 5]) },
  'is cut off with one': { dead: linksBetween([LEADER, 2], [3, 4, 5]) },
  'hears nobody': { dead: [], oneWay: linksBetween(FOLLOWERS, [LEADER]) },
  'hears one': { dead: [], oneWay: linksBetween([3, 4, 5], [LEADER]) },
  'is heard by nobody': { dead: [], oneWay: linksBetween([LEADER], FOLLOWERS) },
  'is heard by one': { dead: [], oneWay: linksBetween([LEADER], [3, 4, 5]) },
} satisfies Record<string, Topology>;

export type LossOfMajority = keyof typeof TOPOLOGIES_WITHOUT_MAJORITY;

/**
 * Only 3 has a majority, with 2 and 4. But 2 hears the leader, and withholds its vote until the
 * leader steps down.
 */
export const ONE_VOTER_HEARS_LEADER: Topology = {
  dead: [...linksBetween([LEADER], [3, 4, 5]), ...linksBetween([2, 3, 4], [5]), [2, 4]],
  oneWay: [[2, LEADER]],
};

/**
 * Only 3 has a majority. It can win without 2, which still receives entries and so rejects its vote
 * requests.
 */
export const ONE_VOTER_IS_AHEAD: Topology = {
  dead: [...linksBetween([LEADER], [3, 4, 5]), ...linksBetween([2], [4, 5]), [4, 5]],
  oneWay: [[2, LEADER]],
};
