/**
 * Plans that say who leads next, who hears it, and whom its entries reach. Faults at random times seldom make logs
 * that differ in the ways of Figures 7 and 8; a few short reigns of rivals do.
 */
import type { Actions, Cluster, Draw, NodeId, NodeIds, StepOf } from 'faultlab';
import { restartAll } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { carries } from '../scenarios/steer.ts';
import { audit } from './audit.ts';
import { bounce, actions as known } from './faults.ts';

interface Reign {
  /** The only node whose requests arrive. Whether it is elected is for the others to decide. */
  readonly node: NodeId;
  readonly voters: readonly NodeId[];
  /** The other voters get heartbeats only. */
  readonly reached: readonly NodeId[];
  /** How fast the clocks run of those that are cut off. */
  readonly awayRate: number;
  /** Of every other confirmation of entries; 0 for no delay. */
  readonly lateMs: number;
}

/** `withPreVotes`: these are judged as well. */
export const reignActions = (withPreVotes: boolean) =>
  ({
    ...known,
    reign(cluster, { node, voters, reached, awayRate, lateMs }: Reign) {
      const watching = audit(cluster);
      const together = [node, ...voters];
      restartAll(cluster);
      cluster.partition(together);
      for (const id of cluster.nodes) cluster.clockRate(id, together.includes(id) ? 1 : awayRate);
      let confirmations = 0;
      cluster.filter((m) => {
        watching.see(m);
        if (withPreVotes) watching.seePreVote(m);
        if (m.kind === 'reply') {
          const isConfirmation = carries({ ...m, kind: 'request', body: m.args }) > 0;
          return lateMs > 0 && isConfirmation && confirmations++ % 2 === 0 ? lateMs : undefined;
        }
        const hasEntries = carries(m) > 0 || m.method === 'installSnapshot';
        return m.from !== node || (hasEntries && !reached.includes(m.to)) ? 'drop' : undefined;
      });
    },
    /** The node falls silent, as it must, until it loses power. */
    failingDisk(cluster, { node, forMs }: { node: NodeId; forMs: number }) {
      cluster.failNextFsync(node);
      cluster.after(forMs, () => {
        cluster.disarm(node);
        bounce(cluster, { node });
      });
    },
  }) satisfies Actions;

type ReignStep = StepOf<ReturnType<typeof reignActions>>;

const REIGNS = 8;

export function drawReigns(draw: Draw, cast: NodeIds): ReignStep[] {
  const nodes = Object.values<NodeId>(cast);
  const bare = Math.floor(nodes.length / 2);
  const steps: ReignStep[] = [];
  if (draw.chance(0.4)) steps.push({ atMs: 0, do: 'snapshots', every: draw.pick([1, 3, 10]) });
  const [crashChance, lateChance] = [draw.pick([0, 0, 0.4, 0.8]), draw.pick([0, 0, 0.5])];
  const leaders: NodeId[] = [];
  for (let atMs = 0; leaders.length < REIGNS; ) {
    const [last, rival] = [leaders.at(-1), leaders.at(-2)];
    const node = rival !== undefined && draw.chance(0.6) ? rival : draw.pick(nodes);
    const others = draw.shuffle(without(nodes, node));
    // Mostly a bare majority, which has to do without the last leader.
    const voters = draw.chance(0.75)
      ? others.filter((id) => id !== last).slice(0, bare)
      : others.slice(0, draw.int(bare, others.length));
    const reached = voters.slice(0, draw.pick([0, 1, 1, voters.length]));
    const lateMs = draw.chance(lateChance) ? draw.int(200, 2000) : 0;
    steps.push({ atMs, do: 'reign', node, voters, reached, awayRate: draw.pick([1, 0.2]), lateMs });
    const endMs = atMs + draw.int(450, 800);
    const burstMs = endMs - draw.int(60, 200);
    steps.push({ atMs: burstMs, do: 'burst', commands: draw.pick([1, 1, 4, 12]), characters: 0 });
    if (draw.chance(crashChance)) {
      const victim = draw.pick([node, draw.pick(voters)]);
      steps.push(...drawCrash(draw, victim, atMs, burstMs));
    }
    leaders.push(node);
    atMs = endMs;
  }
  return steps;
}

/** As it takes office, or about when commands come. */
function drawCrash(draw: Draw, node: NodeId, reignMs: number, burstMs: number): ReignStep[] {
  const bounced = (atMs: number) => ({ atMs, do: 'bounce', node }) as const;
  const method = 'appendEntries';
  return [
    { atMs: reignMs, do: 'slowDisk', node, fsyncMs: draw.pick([1, 30, 60]) },
    ...draw.pick<ReignStep[]>([
      [{ atMs: reignMs, do: 'crashAt', node, boundary: 'send', after: draw.int(1, 3), method }],
      [bounced(burstMs + draw.int(5, 50))],
      [bounced(burstMs - draw.int(20, 80)), bounced(burstMs + draw.int(5, 50))],
      [{ atMs: burstMs - 1, do: 'failingDisk', node, forMs: draw.int(20, 60) }],
    ]),
  ];
}

/** Before the cluster has to recover: wall clocks are set, and one node is always the first to time out. */
export function skewClocks(cluster: Cluster): void {
  const hasty = cluster.draw.pick(cluster.nodes);
  for (const node of cluster.nodes) {
    cluster.clockRate(node, node === hasty ? 2 : 1);
    cluster.jumpClock(node, cluster.draw.int(-60_000, 60_000));
  }
}
