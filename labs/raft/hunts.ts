/**
 * What `lab hunt raft` runs: plans over all faults that the contract allows, each with a few kinds of them only,
 * as a fault that is everywhere hides what another would show.
 */
import {
  type Cluster,
  type Draw,
  type Hunt,
  type NodeId,
  type NodeIds,
  planned,
  type StepOf,
} from 'faultlab';
import { type Draws, drawStep } from '../kit/plans.ts';
import { expectOthersResigned } from './hunting/extensions.ts';
import { actions } from './hunting/faults.ts';
import { drawFollowerTrouble, expectUndisturbed, followerActions } from './hunting/follower.ts';
import { drawReigns, reignActions, skewClocks } from './hunting/reigns.ts';
import { anyNode, FAULTS as KNOWN } from './plans.ts';
import { expectServed } from './scenarios/extensions.ts';
import { raft } from './workload.ts';

type HuntStep = StepOf<typeof actions>;

const METHODS = ['requestVote', 'appendEntries', 'installSnapshot', 'preVote'];

const FAULTS = {
  ...KNOWN,
  replaceLeader: anyNode,
  bounce: anyNode,
  crashAt: (draw, cast) => ({
    ...anyNode(draw, cast),
    ...draw.pick([
      { boundary: 'send', after: draw.int(1, 2), method: draw.pick(METHODS) },
      { boundary: draw.pick(['write', 'fsync'] as const), after: draw.int(1, 4) },
    ] as const),
  }),
  oneWay(draw, cast) {
    const [from, to] = draw.shuffle(Object.values<NodeId>(cast)) as [NodeId, NodeId];
    return { from, to };
  },
  slowDisk: (draw, cast) => ({ ...anyNode(draw, cast), fsyncMs: draw.pick([1, 30, 200]) }),
} satisfies Draws;

type Fault = keyof typeof FAULTS;

/** In this order, a seed draws the same plan as ever. */
const KINDS: readonly Fault[] = [
  'isolateLeader',
  'leaderWithOne',
  'deafLeader',
  'pauseLeader',
  'crashLeader',
  'crashLeaderAtFsync',
  'replaceLeader',
  'isolate',
  'pause',
  'crash',
  'bounce',
  'powerCycle',
  'crashAt',
  'oneWay',
  'slowDisk',
  'jumpClock',
];

/** When power fails and messages are late. */
const IN_ELECTIONS: readonly Fault[] = [
  'bounce',
  'crashAt',
  'crashLeader',
  'isolateLeader',
  'powerCycle',
];

/** From one fault to the next: shorter than an election, or several. */
const PACES_MS = [60, 200, 600];

/** What can happen to a node that has no peers. */
const ALONE: readonly Fault[] = ['pause', 'bounce', 'crashAt', 'slowDisk', 'jumpClock'];

function drawPlan(draw: Draw, cast: NodeIds, faults = draw.int(2, 12), among = KINDS): HuntStep[] {
  const kinds = draw.shuffle(among).slice(0, draw.int(1, 4));
  const steps: HuntStep[] = [];
  const snapshotEvery = draw.pick([0, 0, 1, 3, 10]);
  if (snapshotEvery > 0) steps.push({ atMs: 0, do: 'snapshots', every: snapshotEvery });
  if (draw.chance(0.6)) steps.push({ atMs: 1, do: 'network', profile: drawNetwork(draw) });
  const paceMs = draw.pick(PACES_MS);
  const commands = draw.pick([1, 3, 8]);
  const repaired = draw.pick([0.3, 0.8, 1]);
  let atMs = draw.int(150, 500);
  for (let i = 0; i < faults; i++) {
    // Commands that are under way when the fault strikes, and others that meet what it has left.
    for (let j = draw.int(0, commands); j > 0; j--)
      steps.push({ atMs: atMs + draw.int(-10, 30), do: 'propose' });
    const kind = draw.pick(kinds);
    steps.push(drawStep(FAULTS, { atMs, do: kind }, [draw, cast]));
    if (kind === 'crashAt') steps.push({ atMs: atMs + draw.int(5, 60), do: 'revive' });
    if (draw.chance(repaired)) steps.push({ atMs: atMs + draw.int(5, 2 * paceMs), do: 'repair' });
    atMs += draw.int(20, 2 * paceMs);
  }
  return steps;
}

function drawNetwork(draw: Draw) {
  return {
    typicalMs: draw.pick([3, 3, 30, 100]),
    dropChance: draw.pick([0, 0, 0.05, 0.2]),
    duplicateChance: draw.pick([0, 0.1]),
    tailChance: draw.pick([0.01, 0.1, 0.3]),
    tailMs: draw.pick([50, 300, 900]),
  };
}

/** Messages take as long as an election: several candidates in most terms, and voters that lose power. */
function drawElections(draw: Draw, cast: NodeIds): HuntStep[] {
  const typicalMs = draw.pick([20, 60, 120, 200]);
  const profile = { typicalMs, tailChance: 0.2, tailMs: 400, duplicateChance: draw.pick([0, 0.2]) };
  const steps: HuntStep[] = [{ atMs: 0, do: 'network', profile }];
  const some = draw.shuffle(IN_ELECTIONS).slice(0, draw.int(1, 3));
  for (let atMs = 150; atMs < 2500; atMs += draw.int(10, 160)) {
    const kind = draw.pick(some);
    steps.push(drawStep(FAULTS, { atMs, do: kind }, [draw, cast]));
    steps.push({ atMs: atMs + draw.int(1, 40), do: draw.chance(0.7) ? 'revive' : 'repair' });
    steps.push({ atMs, do: 'propose' });
  }
  return steps;
}

/** Each node loses power just after it has promised something, and is back while others still ask. */
function drawPromises(draw: Draw, cast: NodeIds): HuntStep[] {
  const profile = { typicalMs: draw.pick([3, 40, 120]), tailChance: 0.2, tailMs: 300 };
  const method = `${draw.pick(['requestVote', 'requestVote', 'appendEntries', 'installSnapshot'])}.reply`;
  const steps: HuntStep[] = [
    { atMs: 0, do: 'network', profile },
    { atMs: 0, do: 'snapshots', every: draw.pick([1, 3, 100]) },
  ];
  for (let atMs = 100; atMs < 3000; atMs += draw.int(10, 60)) {
    steps.push({ atMs, do: draw.chance(0.1) ? 'repair' : 'revive' });
    steps.push({ atMs, do: 'crashAt', ...anyNode(draw, cast), boundary: 'send', after: 1, method });
    steps.push({ atMs, do: draw.chance(0.2) ? 'isolateLeader' : 'propose' });
  }
  return steps;
}

/** With reads and further commands at random times. */
function withReads(draw: Draw, plan: HuntStep[]): HuntStep[] {
  const endMs = Math.max(...plan.map(({ atMs }) => atMs)) + 500;
  return [
    ...plan.map(
      (step): HuntStep => (step.do === 'repair' ? { ...step, do: 'repairAndRead' } : step),
    ),
    ...Array.from({ length: 90 }, (_, i) => ({
      atMs: draw.int(300, endMs),
      do: i % 3 === 0 ? ('propose' as const) : ('read' as const),
    })),
  ];
}

function recover(cluster: Cluster): readonly NodeId[] {
  // Where an fsync takes as long as an election, nobody need win one.
  for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: 1 });
  return raft(cluster).recover();
}

const ofAll = {
  needs: ['A', 'B', 'C', 'D'],
  lookAt: 'which rule of Figure 2 would have prevented this?',
  run: (cluster) => void recover(cluster),
} satisfies Partial<Hunt>;

const withPartE = {
  ...ofAll,
  needs: [...ofAll.needs, 'E'],
  run(cluster) {
    const majority = recover(cluster);
    expectServed(cluster, majority);
    expectOthersResigned(cluster, majority);
  },
} satisfies Partial<Hunt>;

function recoverSkewed(cluster: Cluster): void {
  skewClocks(cluster);
  recover(cluster);
}

export const hunts: readonly Hunt[] = [
  {
    ...ofAll,
    id: 'H1',
    title: 'three nodes through a few kinds of faults',
    nodes: 3,
    ...planned(actions, (draw, cast) => drawPlan(draw, cast)),
  },
  {
    ...ofAll,
    id: 'H2',
    title: 'five nodes through a few kinds of faults',
    nodes: 5,
    ...planned(actions, (draw, cast) => drawPlan(draw, cast)),
  },
  {
    ...ofAll,
    id: 'H3',
    title: 'elections of four nodes whose messages take as long as an election',
    nodes: 4,
    ...planned(actions, drawElections),
  },
  {
    ...ofAll,
    id: 'H4',
    title: 'elections of five nodes whose messages take as long as an election',
    nodes: 5,
    ...planned(actions, drawElections),
  },
  {
    ...ofAll,
    id: 'H5',
    title: 'messages in any order, just after a fault',
    nodes: 3,
    orders: 60,
    ...planned(actions, (draw, cast) => [
      ...drawPlan(draw, cast, draw.int(1, 3)),
      { atMs: draw.int(300, 1000), do: 'reorder', messages: 12 },
    ]),
  },
  {
    ...ofAll,
    id: 'H6',
    title: 'power fails at each write, fsync and message of a short run',
    nodes: 3,
    sweep: ['write', 'fsync', 'send'],
    ...planned(actions, (draw, cast) => [
      ...drawPlan(draw, cast, 2),
      ...Array.from({ length: 20 }, (_, i) => ({ atMs: 250 + 25 * i, do: 'revive' as const })),
    ]),
  },
  {
    ...ofAll,
    id: 'H7',
    title: 'power fails just after a reply, and is back at once',
    nodes: 3,
    ...planned(actions, drawPromises),
  },
  {
    ...withPartE,
    id: 'H8',
    title: 'reads through a few kinds of faults',
    nodes: 3,
    ...planned(actions, (draw, cast) => withReads(draw, drawPlan(draw, cast))),
  },
  {
    ...ofAll,
    id: 'H9',
    title: 'short reigns among three nodes, whose entries reach few',
    nodes: 3,
    ...planned(reignActions(false), drawReigns),
    run: recoverSkewed,
  },
  {
    ...ofAll,
    id: 'H10',
    title: 'short reigns among five nodes, whose entries reach few',
    nodes: 5,
    ...planned(reignActions(false), drawReigns),
    run: recoverSkewed,
  },
  {
    ...withPartE,
    id: 'H11',
    title: 'pre-votes between short reigns',
    nodes: 3,
    ...planned(reignActions(true), drawReigns),
    run: recoverSkewed,
  },
  {
    ...withPartE,
    id: 'H12',
    title: 'one follower is in trouble, and the leader stays',
    nodes: 3,
    ...planned(followerActions, drawFollowerTrouble),
    run: expectUndisturbed,
  },
  {
    ...withPartE,
    id: 'H13',
    title: 'a node that is alone in its cluster',
    nodes: 1,
    ...planned(actions, (draw, cast) => withReads(draw, drawPlan(draw, cast, 6, ALONE))),
  },
];
