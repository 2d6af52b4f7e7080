/** Part B: each operation takes effect exactly once (Raft §8; thesis §6.3). */
import {
  type Actions,
  type Cluster,
  type Draw,
  type NodeIds,
  planned,
  type Scenario,
  type StepOf,
  type WireMessage,
} from 'faultlab';
import { calm, dropFirst, leaderFaults, onLeader, powerFailure } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { type AsksOptions, ask, asks } from '../asks.ts';
import type { Operation, Reply, RequestArgs } from '../contract.ts';
import { kv } from '../workload.ts';

const DIRECTED = { test: 5, grade: 20 };
const RANDOM = { test: 12, grade: 100 };

const isRequest = (m: WireMessage) => m.kind === 'request' && m.method === 'request';
export const isDone = (m: WireMessage) =>
  m.kind === 'reply' && m.method === 'request' && (m.body as Reply)?.ok === true;
const kindOf = (m: WireMessage) => ((m.args ?? m.body) as RequestArgs).operation?.kind;

const dropReplies = (
  cluster: Cluster,
  count: number,
  which: (m: WireMessage) => boolean = isDone,
) =>
  dropFirst(cluster, count, which, (m) =>
    cluster.note(`the reply of ${m.from} to the ${kindOf(m)} of ${m.to} is lost`),
  );

/** The next request of this kind arrives so late that its client has asked again, and gone on. */
function holdFirst(cluster: Cluster, kind: Operation['kind']): void {
  let held = 0;
  cluster.filter((m) => {
    if (!isRequest(m) || kindOf(m) !== kind || held > 0) return undefined;
    held++;
    cluster.note(`the ${kind} of ${m.from} to ${m.to} takes 1.8 s`);
    return 1800;
  });
}

const leader = (cluster: Cluster) => kv(cluster).leader();

/** What plans can do: a fault strikes the leader of that moment. */
export const actions = {
  ask,
  ...leaderFaults(leader),
  skewLeader: onLeader(leader, (cluster, node, forMs) => {
    cluster.jumpClock(node, forMs * -20);
    cluster.clockRate(node, 0.2);
    return () => cluster.clockRate(node, 1);
  }),
  powerCycle: (cluster) => powerFailure(cluster),
} satisfies Actions;

export type KvStep = StepOf<typeof actions>;
export type KvFault = Exclude<keyof typeof actions, 'ask'>;

export interface PlanOptions extends AsksOptions {
  readonly faults: readonly KvFault[];
}

/** Operations all the time, loss and delays, and a fault about every second: all of it explicit. */
export function plan(options: PlanOptions): (draw: Draw, cast: NodeIds) => KvStep[] {
  const { durationMs, faults } = options;
  return (draw, cast) => {
    const profile = {
      dropChance: draw.pick([0, 0.05, 0.2]),
      duplicateChance: draw.pick([0, 0.1]),
      tailChance: draw.pick([0.02, 0.2]),
      tailMs: draw.pick([50, 400, 1200]),
    };
    const steps: KvStep[] = [{ atMs: 0, do: 'network', profile }, ...asks([draw, cast], options)];
    for (let atMs = 800; atMs < durationMs; atMs += draw.int(500, 1400))
      steps.push({ atMs, do: draw.pick(faults), forMs: draw.int(100, 900) });
    return steps;
  };
}

export const once: readonly Scenario[] = [
  {
    id: 'B1',
    title: 'an append whose reply was lost happens once',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'how does a server know that it has done this request before?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      dropReplies(cluster, 3);
      workload.append1(c1, x);
      workload.append1(c1, x);
      workload.get(c1, x);
      cluster.sometimes('a reply was lost', cluster.faultCount('filtered') > 0);
      workload.finish();
    },
  },
  {
    id: 'B2',
    title: 'a cas whose reply was lost gives its first answer again',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'is it enough to remember that a request was done?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      const from = workload.put1(c1, x);
      for (let i = 0; i < 2; i++) {
        dropReplies(cluster, 1);
        workload.ask1(c1, { kind: 'cas', key: x, from, to: workload.newValue() });
      }
      workload.get(c1, x);
      workload.finish();
    },
  },
  {
    id: 'B3',
    title: 'an operation that a leader committed but could not answer happens once',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'who else must know what a client was answered, besides the leader of that moment?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      const leader = workload.elect();
      workload.put1(c1, x);
      cluster.filter((m) => (m.from === leader && isDone(m) ? 'drop' : undefined));
      const applied = workload.state(leader)?.applied ?? 0;
      workload.append(c1, x);
      cluster.runUntil(
        () => cluster.nodes.every((n) => (workload.state(n)?.applied ?? 0) > applied),
        2000,
      );
      cluster.crash(leader);
      cluster.note(`${leader} has committed the append, and crashes before anybody hears of it`);
      workload.settle();
      cluster.filter(undefined);
      workload.get(c1, x);
      workload.settle();
      cluster.restart(leader);
      workload.finish();
    },
  },
  {
    id: 'B4',
    title: 'a deposed leader does not answer a client because of the entry of another',
    points: 4,
    nodes: { n: 3, c: 3 },
    seeds: DIRECTED,
    lookAt: 'is the entry that was applied at this index the one that this client waits for?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2, c3 } = cluster.ids;
      const [x, y, z] = workload.keys;
      const old = workload.elect();
      workload.put1(c1, x);
      workload.put1(c2, y);
      workload.put1(c3, z);
      const others = without(cluster.nodes, old);
      const left = [c1, c3];
      cluster.partition([old, ...left], [...others, c2]);
      // Their clocks are slow, so that they have great patience with the one server that they reach.
      for (const client of left) cluster.clockRate(client, 0.05);
      // Two entries: at the first index a Raft may put an entry of its own, at the second it does not.
      workload.append(c1, x);
      cluster.run(30);
      workload.append(c3, z);
      cluster.run(30);
      cluster.note(
        `${old} has proposed the appends of ${c1} and ${c3}, which no other server gets`,
      );
      workload.elect(others);
      for (let i = 0; i < 3; i++) workload.append1(c2, y);
      cluster.heal();
      for (const node of others)
        for (const client of left) {
          cluster.cut(node, client);
          cluster.cut(client, node);
        }
      cluster.note(`${old} hears of what the others have put in its place`);
      cluster.run(800);
      cluster.heal();
      for (const client of left) cluster.clockRate(client, 1);
      workload.settle(60_000); // waits that began by the slow clock end by it
      workload.get(c2, x);
      workload.finish();
    },
  },
  {
    id: 'B5',
    title: 'an old request that arrives late changes nothing',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'what happens to a request older than the last one that was done?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      workload.put1(c1, x);
      holdFirst(cluster, 'put');
      workload.put1(c1, x);
      workload.append1(c1, x);
      cluster.run(2200);
      workload.get(c1, x);
      workload.finish();
    },
  },
  {
    id: 'B6',
    title: 'a power failure of all servers loses nothing and repeats nothing',
    points: 3,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'how does a server that has just booted learn what clients were answered?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      workload.mingle(800, { keys: 1 });
      workload.settle();
      cluster.filter((m) => (isDone(m) ? 'drop' : undefined));
      workload.append(c1, x);
      cluster.run(200);
      powerFailure(cluster);
      cluster.filter(undefined);
      workload.settle();
      workload.get(c2, x);
      workload.finish();
    },
  },
  {
    id: 'B7',
    title: 'with a fifth of all messages lost there is one history',
    points: 3,
    nodes: { n: 3, c: 4 },
    seeds: RANDOM,
    lookAt: 'which attempts belong together, and which of their answers counts?',
    ...planned(actions, (draw, cast) => [
      { atMs: 0, do: 'network', profile: { dropChance: 0.2, duplicateChance: 0.1 } },
      ...asks([draw, cast], { durationMs: 4000 }),
    ]),
    run(cluster) {
      calm(cluster);
      kv(cluster).finish();
    },
  },
  {
    id: 'B8',
    title: 'through crashes, partitions, pauses and loss there is one history',
    points: 4,
    nodes: { n: 5, c: 4 },
    seeds: RANDOM,
    lookAt:
      'did a write take effect again, or was it lost, or did a server answer that no longer led?',
    ...planned(
      actions,
      plan({
        durationMs: 5000,
        faults: ['crashLeader', 'isolateLeader', 'pauseLeader', 'powerCycle'],
      }),
    ),
    run(cluster) {
      calm(cluster);
      kv(cluster).finish();
    },
  },
  {
    id: 'B9',
    title: 'a repeated cas gives its first answer, whatever others have written since',
    points: 2,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt:
      'does the answer to a repetition come from the first answer, or from the keys as they are now?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      const from = workload.put1(c1, x);
      // c1 hears nothing of its cas, and nobody hears c1, until c2 has read and overwritten the value.
      let isDoneOnce = false;
      cluster.filter((m) => {
        isDoneOnce ||= isDone(m) && m.to === c1;
        return isDoneOnce && (m.to === c1 || m.from === c1) ? 'drop' : undefined;
      });
      workload.ask(c1, { kind: 'cas', key: x, from, to: workload.newValue() });
      cluster.runUntil(() => isDoneOnce, 3000);
      workload.ask1(c2, { kind: 'get', key: x });
      workload.put1(c2, x);
      cluster.filter(undefined);
      cluster.note(`${c2} has overwritten what the cas of ${c1} wrote; ${c1} asks again`);
      workload.settle();
      cluster.sometimes('the reply to a cas was lost', isDoneOnce);
      workload.finish();
    },
  },
  {
    id: 'B10',
    title: 'a cas that has failed does not succeed later, when a copy of it arrives late',
    points: 1,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'what does a server remember of an operation that changed nothing?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      for (const client of [c2, c1]) workload.put1(client, x);
      const [from, to] = [workload.newValue(), workload.newValue()];
      holdFirst(cluster, 'cas');
      workload.ask1(c1, { kind: 'cas', key: x, from, to });
      workload.ask1(c2, { kind: 'put', key: x, value: from });
      cluster.note(`${x} holds now what the cas of ${c1} had looked for in vain`);
      cluster.run(2200);
      workload.get(c2, x);
      workload.finish();
    },
  },
  {
    id: 'B11',
    title: 'two equal operations are both done, and one number that is sent twice is done once',
    points: 1,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'how does a server tell a repetition from a new operation that is equal to the last?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      workload.elect();
      workload.put1(c1, x);
      const value = workload.newValue();
      for (let i = 0; i < 3; i++) {
        dropReplies(cluster, i % 2);
        workload.ask1(c1, { kind: 'append', key: x, value });
      }
      workload.get(c1, x);
      workload.finish();
    },
  },
];
