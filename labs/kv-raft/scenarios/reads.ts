/** Part D: reads that write nothing to the log, and are true all the same (Raft §8; thesis §6.4). */
import { type Cluster, type NodeId, planned, type Scenario } from 'faultlab';
import { calm } from '../../kit/faults.ts';
import { without } from '../../kit/nodes.ts';
import { kv } from '../workload.ts';
import { actions, plan } from './once.ts';

const DIRECTED = { test: 5, grade: 20 };
const RANDOM = { test: 10, grade: 100 };

/**
 * The old leader is cut off with one client, which reads all the time, while another writes through the
 * other servers; then all hear each other again.
 */
function readFromTheDeposed(cluster: Cluster, old: NodeId): void {
  const workload = kv(cluster);
  const { c1, c2 } = cluster.ids;
  const [x] = workload.keys;
  const others = without(cluster.nodes, old);
  cluster.partition([old, c1], [...others, c2]);
  let isOver = false;
  const read = () => {
    if (!isOver) workload.get(c1, x, () => cluster.after(5, read));
  };
  read();
  workload.elect(others);
  for (let i = 0; i < 3; i++) workload.append1(c2, x);
  cluster.run(400);
  workload.expectLinearizable();
  cluster.heal();
  isOver = true;
  workload.settle();
}

export const reads: readonly Scenario[] = [
  {
    id: 'D1',
    title: 'gets add nothing to the log, and no leader answers them alone',
    points: 5,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'what has to be known before a read, and how can it be known without an entry?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      const [x] = workload.keys;
      const leader = workload.elect();
      workload.put1(c1, x);
      workload.ask1(c2, { kind: 'get', key: x });
      const length = () => workload.state(leader)?.lastLogIndex ?? 0;
      const before = length();
      for (let i = 0; i < 50; i++) workload.ask1(i % 2 === 0 ? c1 : c2, { kind: 'get', key: x });
      const added = length() - before;
      cluster.expect(added <= 5, {
        kind: 'contract',
        ruleId: 'reads-write',
        rule: 'A get writes nothing to the log (handout, Part D)',
        evidence: `50 gets added ${added} entries to the log of ${leader}`,
      });
      cluster.partition([leader, c1], [...without(cluster.nodes, leader), c2]);
      cluster.run(1000); // longer than any lease could be
      workload.get(c1, x);
      cluster.run(300);
      cluster.expect(workload.isBusy(c1), {
        kind: 'safety',
        ruleId: 'minority-answered',
        rule: 'A read that writes nothing asks a majority whether this server still leads (thesis §6.4)',
        evidence: `${leader} has heard from no other server for a second, and answered the get of ${c1}`,
        lookAt: 'when did this server last learn that it leads, and from whom?',
      });
      cluster.heal();
      // Without it, a new leader of some Rafts cannot know how far the one before has committed.
      workload.put1(c2, x);
      workload.finish();
    },
  },
  {
    id: 'D2',
    title: 'a leader that is cut off answers no read with old data',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'when did this server last learn that it leads, and from whom?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      const old = workload.elect();
      workload.put1(c1, x);
      readFromTheDeposed(cluster, old);
      workload.finish();
    },
  },
  {
    id: 'D3',
    title: 'a leader that has just been elected knows what the one before has committed',
    points: 4,
    nodes: { n: 3, c: 7 },
    seeds: DIRECTED,
    lookAt:
      'how far has a new leader applied, and what must it have committed before it may answer?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      // The first thing a new leader does, its own entry, takes a while.
      for (const node of cluster.nodes) cluster.disk(node, { fsyncMs: 40 });
      for (let i = 0; i < 4; i++) {
        const leader = workload.elect();
        // The others execute what is committed only once one of them leads.
        const others = without(cluster.nodes, leader);
        for (const node of others) cluster.invoke(node, 'stall');
        workload.append1(c1, x);
        cluster.note(`${leader} has answered the append, which the others have not executed yet`);
        cluster.crash(leader);
        // Whenever that is, somebody asks so early that nobody knows yet what was committed last.
        for (const client of without(cluster.clients, c1))
          cluster.after(cluster.draw.int(1, 360), () => workload.get(client, x));
        cluster.run(480);
        for (const node of others) cluster.invoke(node, 'unstall');
        workload.settle();
        cluster.restart(leader);
      }
      workload.finish();
    },
  },
  {
    id: 'D4',
    title: 'a leader with a wrong clock answers no read with old data',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'which part of this answer depends on a clock?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1 } = cluster.ids;
      const [x] = workload.keys;
      const old = workload.elect();
      workload.put1(c1, x);
      workload.ask1(c1, { kind: 'get', key: x });
      cluster.clockRate(old, cluster.draw.pick([0.1, 0.25]));
      cluster.jumpClock(old, -cluster.draw.int(5_000, 60_000));
      readFromTheDeposed(cluster, old);
      cluster.clockRate(old, 1);
      workload.finish();
    },
  },
  {
    id: 'D5',
    title: 'a leader that was paused answers with current data when it continues',
    points: 4,
    nodes: { n: 3, c: 2 },
    seeds: DIRECTED,
    lookAt: 'what may have happened between deciding on a reply and sending it?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2 } = cluster.ids;
      const [x] = workload.keys;
      for (let i = 0; i < 3; i++) {
        const old = workload.elect();
        workload.append1(c1, x);
        cluster.pause(old);
        workload.get(c1, x);
        const others = without(cluster.nodes, old);
        workload.elect(others);
        workload.append1(c2, x);
        cluster.resume(old);
        workload.settle();
      }
      workload.finish();
    },
  },
  {
    id: 'D6',
    title: 'under clock skew, pauses and partitions no read is stale',
    points: 5,
    nodes: { n: 5, c: 4 },
    seeds: RANDOM,
    lookAt: 'which server answered this get, and what made it sure?',
    ...planned(
      actions,
      plan({
        durationMs: 5000,
        faults: ['isolateLeader', 'pauseLeader', 'skewLeader', 'crashLeader', 'isolateLeader'],
        keys: 1,
        reads: 0.7,
      }),
    ),
    run(cluster) {
      calm(cluster);
      for (const node of cluster.nodes) cluster.clockRate(node, 1);
      kv(cluster).finish();
    },
  },
  {
    id: 'D7',
    title: 'a confirmation from before a read arrived does not count for that read',
    points: 1,
    nodes: { n: 3, c: 3 },
    seeds: DIRECTED,
    lookAt: 'was this server sure after the get had come, or before?',
    run(cluster) {
      const workload = kv(cluster);
      const { c1, c2, c3 } = cluster.ids;
      const [x] = workload.keys;
      const old = workload.elect();
      for (const client of cluster.clients) workload.put1(client, x);
      const others = without(cluster.nodes, old);
      const left = [c1, c3];
      for (const [one, other] of [
        [left, others],
        [[old], [c2]],
      ] as const) {
        cluster.cut(one, other);
        cluster.cut(other, one);
      }
      // Slow clocks: the old leader and its clients wait patiently for what comes late.
      for (const node of [old, ...left]) cluster.clockRate(node, 0.05);
      const askedAtMs = cluster.nowMs;
      cluster.filter((m) => {
        if (!others.includes(m.from) || m.to !== old) return undefined;
        return cluster.nowMs < askedAtMs + 20 ? 1500 - (cluster.nowMs - askedAtMs) : 'drop';
      });
      workload.get(c1, x);
      cluster.note(`${old} asks the others for ${c1} whether it still leads; they say yes, slowly`);
      cluster.run(30);
      workload.elect(others);
      workload.append1(c2, x);
      cluster.note(`${c2} has appended through a new leader; now ${c3} asks ${old}`);
      cluster.run(1); // what ends and begins in one instant is concurrent to the checker
      workload.get(c3, x);
      cluster.run(1500);
      workload.expectLinearizable();
      cluster.filter(undefined);
      cluster.heal();
      for (const node of [old, ...left]) cluster.clockRate(node, 1);
      workload.settle(60_000); // waits that began by a slow clock end by it
      workload.finish();
    },
  },
];
