/** Faults by role, and messages by what they are for: shared by the scenarios of all parts. */
import {
  type Actions,
  type Cluster,
  clientsOf,
  type Draw,
  endAfter,
  type NodeId,
  type NodeIds,
  type StepOf,
  type WireMessage,
} from 'faultlab';
import {
  crashAll,
  cutBetween,
  leaderFaults,
  calm as mendAll,
  restartAll,
} from '../../kit/faults.ts';
import type { GroupId, Shard } from '../contract.ts';
import { CONTROLLERS, groupOf, view } from '../view.ts';
import { keyIn, sharded } from '../workload.ts';

export const isClient = (node: NodeId) => groupOf(node) === 'c';

/** Between replicas of two groups: whatever a submission moves shards with. */
export const isMigration = ({ from, to }: WireMessage): boolean =>
  ![from, to].some((node) => isClient(node) || groupOf(node) === CONTROLLERS) &&
  groupOf(from) !== groupOf(to);

/** What controllers tell the groups, asked or not. */
export const isNews = ({ from, to }: WireMessage): boolean =>
  groupOf(from) === CONTROLLERS && groupOf(to) !== CONTROLLERS && !isClient(to);

/** Among the replicas of one group, or among the controllers: a Raft, whatever it calls its messages. */
export const isWithinGroup = ({ from, to }: WireMessage): boolean => groupOf(from) === groupOf(to);

/** A reply that tells a client that something was done. */
export const isDone = (m: WireMessage): boolean =>
  m.kind === 'reply' && isClient(m.to) && (m.body as { ok?: boolean } | null)?.ok === true;

interface OfGroup {
  readonly group: GroupId;
}
interface Ask {
  readonly client: NodeId;
  readonly kind: 'get' | 'append';
  readonly shard: Shard;
}
interface ForSomeTime extends OfGroup {
  readonly forMs: number;
}

/** What plans can do: a fault strikes the leader of that moment. */
export const actions = {
  begin: (cluster) => void sharded(cluster).join('p', 'q'),
  ask(cluster, { client, kind, shard }: Ask) {
    const workload = sharded(cluster);
    // A client has one operation at a time: a step that comes meanwhile is skipped.
    if (workload.isBusy(client)) return;
    const key = keyIn(cluster, shard);
    if (kind === 'get') workload.ask(client, { kind, key });
    else workload.append(client, key);
  },
  /** The group joins if it is out, else leaves: an operator's day, whatever steps were cut away. */
  joinOrLeave(cluster, { client, group }: OfGroup & { readonly client: NodeId }) {
    const workload = sharded(cluster);
    if (workload.isBusy(client)) return;
    const isIn = Object.hasOwn(view(cluster).latest.groups, group);
    if (isIn) workload.ask(client, { kind: 'leave', groups: [group] });
    else workload.ask(client, { kind: 'join', groups: workload.groupsOf(group) });
  },
  move(cluster, { client, shard, group }: Omit<Ask, 'kind'> & OfGroup) {
    const workload = sharded(cluster);
    if (!workload.isBusy(client)) workload.ask(client, { kind: 'move', shard, group });
  },
  ...leaderFaults((cluster, { group }: OfGroup) => view(cluster).leaderOf(group)),
  /** All links between two groups, as when the line between two sites is cut. */
  parts(cluster, { group, other, forMs }: ForSomeTime & { readonly other: GroupId }) {
    cutBetween(cluster, view(cluster).nodesOf(group), view(cluster).nodesOf(other));
    endAfter(cluster, forMs, () => cluster.heal());
  },
  powerCycle(cluster, { group, forMs }: ForSomeTime) {
    const nodes = view(cluster).nodesOf(group);
    crashAll(cluster, nodes);
    endAfter(cluster, forMs, () => restartAll(cluster, nodes));
  },
} satisfies Actions;

export type ShardStep = StepOf<typeof actions>;
export type ShardFault = Exclude<keyof typeof actions, 'begin' | 'ask' | 'joinOrLeave' | 'move'>;

export interface PlanOptions {
  readonly durationMs: number;
  /** Whom faults strike: groups, the controllers (`k`) among them. */
  readonly groups: readonly GroupId[];
  readonly faults: readonly ShardFault[];
  /** Groups that join and leave, and get single shards; without them, nothing moves. */
  readonly movers?: readonly GroupId[];
  /** How many shards the clients use. */
  readonly shards?: number;
  /** The share of gets. */
  readonly reads?: number;
}

/** Operations all the time, loss and delays, moves, and a fault about every second: all explicit. */
export function plan(options: PlanOptions): (draw: Draw, cast: NodeIds) => ShardStep[] {
  const { durationMs, groups, faults, movers = [], shards = 4, reads = 0.3 } = options;
  return (draw, cast) => {
    const profile = {
      dropChance: draw.pick([0, 0.05, 0.15]),
      duplicateChance: draw.pick([0, 0.1]),
      tailChance: draw.pick([0.02, 0.1]),
      tailMs: draw.pick([50, 400, 1200]),
    };
    const steps: ShardStep[] = [
      { atMs: 0, do: 'begin' },
      { atMs: 0, do: 'network', profile },
    ];
    // The first client is the operator, when there is something to operate.
    const [operator = '', ...others] = clientsOf(cast);
    const clients = movers.length > 0 ? others : clientsOf(cast);
    for (let atMs = 300; atMs < durationMs; atMs += draw.int(4, 30)) {
      const kind = draw.chance(reads) ? 'get' : 'append';
      const shard = draw.int(0, shards - 1);
      steps.push({ atMs, do: 'ask', client: draw.pick(clients), kind, shard });
    }
    for (let atMs = 500; movers.length > 0 && atMs < durationMs; atMs += draw.int(150, 800)) {
      const group = draw.pick(movers);
      const what = draw.chance(0.5) ? 'joinOrLeave' : 'move';
      steps.push({ atMs, do: what, client: operator, shard: draw.int(0, shards - 1), group });
    }
    for (let atMs = 800; atMs < durationMs; atMs += draw.int(400, 1400)) {
      const [group, other] = [draw.pick(groups), draw.pick(groups)];
      steps.push({ atMs, do: draw.pick(faults), group, other, forMs: draw.int(100, 900) });
    }
    return steps;
  };
}

/**
 * For clients that go on of their own accord once `use` is done: loss, moves between `p` and `q`, and
 * faults. Where times matter a late message is refused, so none is later than the bound on clocks.
 */
export function disturbed<const Use extends { readonly atMs: number }>(
  [draw, cast]: readonly [Draw, NodeIds],
  durationMs: number,
  use: Use,
): (ShardStep | Use)[] {
  const steps = plan({
    durationMs,
    groups: ['k', 'p', 'q'],
    faults: ['crashLeader', 'isolateLeader', 'parts', 'powerCycle'],
    movers: ['p', 'q'],
  })(draw, cast);
  return steps.flatMap((step): (ShardStep | Use)[] => {
    if (step.do === 'begin') return [step];
    if (step.do === 'network') return [{ ...step, profile: { ...step.profile, tailMs: 50 } }, use];
    return step.do !== 'ask' && step.atMs > use.atMs ? [step] : [];
  });
}

/** All faults are over, and all clocks are as fast as each other. */
export const calm = (cluster: Cluster): void =>
  mendAll(cluster, (node) => cluster.clockRate(node, 1));

/** The next request of this client arrives late: perhaps after it has been sent again, and answered. */
export function delayNext(cluster: Cluster, client: NodeId, lateMs: number): void {
  cluster.note(`the next request of ${client} is ${lateMs} ms late`);
  cluster.filter(({ from }) => {
    if (from !== client) return undefined;
    cluster.filter(undefined);
    return lateMs;
  });
}
