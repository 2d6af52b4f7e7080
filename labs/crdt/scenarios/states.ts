/** Part A: counters, sets, registers and maps, whose states arrive late, twice and in any order. */
import { type Draw, type NodeId, planned, randomName, type Scenario, type StepOf } from 'faultlab';
import { actions, states } from '../states.ts';

const DIRECTED = { test: 2, grade: 15 };
const RANDOM = { test: 6, grade: 60 };

export const merging: readonly Scenario[] = [
  {
    id: 'A1',
    title: 'all additions to a counter count once, however often a state arrives',
    points: 3,
    nodes: { r: 3 },
    seeds: DIRECTED,
    lookAt: 'which additions are in both states, and how can a replica tell?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const { draw } = cluster;
      const all = states(cluster);
      all.do(r1, 'counter', 'add', draw.int(2, 9));
      all.tell('counter', r1, r2);
      all.do(r2, 'counter', 'add', draw.int(2, 9));
      all.tell('counter', r2, r1);
      all.tell('counter', r2, r1);
      all.do(r3, 'counter', 'add', draw.int(2, 9));
      all.do(r1, 'counter', 'add', draw.int(2, 9));
      all.meet('counter');
    },
  },
  {
    id: 'A2',
    title: 'a counter also goes down, on every replica',
    points: 2,
    nodes: { r: 3 },
    seeds: DIRECTED,
    lookAt: 'two states differ in a number: which of the two is newer?',
    run(cluster) {
      const { r1, r2 } = cluster.ids;
      const all = states(cluster);
      all.do(r1, 'counter', 'add', 9);
      all.meet('counter');
      all.do(r1, 'counter', 'add', -cluster.draw.int(2, 7));
      all.do(r2, 'counter', 'add', -cluster.draw.int(10, 20));
      all.tell('counter', r1, r2);
      all.meet('counter');
    },
  },
  {
    id: 'A3',
    title: 'a replica that restarts with an old state loses nothing that others know',
    points: 4,
    nodes: { r: 3 },
    seeds: DIRECTED,
    lookAt: 'what do the others know of this replica that it has forgotten itself?',
    run(cluster) {
      const { r1, r2 } = cluster.ids;
      const all = states(cluster);
      all.do(r1, 'counter', 'add', 5);
      all.save('counter', r1);
      all.do(r1, 'counter', 'add', cluster.draw.int(6, 9));
      all.tell('counter', r1, r2);
      cluster.note(`${r1} restarts with what it had saved before the second addition`);
      all.revive(r1);
      all.do(r1, 'counter', 'add', cluster.draw.int(1, 4));
      all.meet('counter');
    },
  },
  {
    id: 'A4',
    title: 'an element that is added again stays, although another replica removes it',
    points: 4,
    nodes: { r: 3 },
    seeds: DIRECTED,
    lookAt: 'which additions did the replica know that removed the element?',
    run(cluster) {
      const { r1, r2 } = cluster.ids;
      const element = randomName(cluster, 'element');
      const all = states(cluster);
      all.do(r1, 'set', 'add', element);
      all.do(r1, 'set', 'add', randomName(cluster, 'other'));
      all.meet('set');
      all.do(r1, 'set', 'remove', element);
      all.do(r2, 'set', 'add', element);
      all.meet('set');
      // Now all know of both, and a removal is one.
      all.do(r2, 'set', 'remove', element);
      all.meet('set');
    },
  },
  {
    id: 'A5',
    title: 'clearing a set removes what was there, and nothing that others add meanwhile',
    points: 3,
    nodes: { r: 3 },
    seeds: DIRECTED,
    lookAt: 'what does "all elements" mean to a replica that does not know all of them?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const all = states(cluster);
      const [first, second, third] = ['a', 'b', 'c'].map((name) => randomName(cluster, name)) as [
        string,
        string,
        string,
      ];
      all.do(r1, 'set', 'add', first);
      all.do(r1, 'set', 'add', second);
      all.meet('set');
      all.do(r1, 'set', 'clear');
      all.do(r2, 'set', 'add', third);
      all.do(r3, 'set', 'add', first);
      all.meet('set');
    },
  },
  {
    id: 'A6',
    title: 'of values that were written at the same time none is lost, and all choose the same',
    points: 3,
    nodes: { r: 3 },
    seeds: { test: 4, grade: 20 },
    lookAt: 'which of the values had the writer seen, and which ones are left?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const all = states(cluster);
      const write = (node: NodeId, name: string) =>
        all.do(node, 'register', 'write', randomName(cluster, name));
      write(r1, 'a');
      all.meet('register');
      write(r1, 'b');
      write(r2, 'c');
      write(r3, 'd');
      // In another order on each replica, and one of them reads it from its disk.
      all.tell('register', r1, r2);
      all.tell('register', r3, r1);
      all.meet('register');
      all.save('register', r3);
      all.revive(r3);
      all.meet('register');
      write(r2, 'e');
      all.meet('register');
    },
  },
  {
    id: 'A7',
    title: 'a key that is set again stays in the map, although another replica deletes it',
    points: 2,
    nodes: { r: 3 },
    seeds: DIRECTED,
    lookAt: 'which values did the replica know that deleted the key?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const all = states(cluster);
      const [key, other] = [randomName(cluster, 'key'), randomName(cluster, 'other')];
      const set = (node: NodeId, of: string, name: string) =>
        all.do(node, 'map', 'set', of, randomName(cluster, name));
      set(r1, key, 'a');
      set(r2, other, 'b');
      all.meet('map');
      all.do(r1, 'map', 'delete', key);
      set(r2, key, 'c');
      set(r3, key, 'd');
      all.do(r3, 'map', 'delete', other);
      all.meet('map');
      all.do(r1, 'map', 'delete', key);
      all.meet('map');
    },
  },
  {
    id: 'A8',
    title: 'through old, late and repeated states and restarts, every replica shows what it knows',
    points: 3,
    nodes: { r: 3 },
    seeds: RANDOM,
    lookAt: 'which states had this replica merged, and in which order?',
    ...planned(actions, (draw, { r1, r2, r3 }) => {
      const nodes = [r1, r2, r3] as const;
      let atMs = 1;
      const steps = Array.from({ length: 90 }, (_, i) => {
        atMs += draw.pick([0, 1, 5, 20]);
        return stepOf(draw, { atMs, value: `value${i}` }, nodes);
      });
      const profile = { duplicateChance: 0.3, tailChance: 0.3, tailMs: 200 };
      return [{ atMs: 0, do: 'network', profile }, ...steps];
    }),
    run(cluster) {
      cluster.run(600); // what is late arrives
      cluster.network({ tailChance: 0 });
      for (const type of TYPES) states(cluster).meet(type);
    },
  },
];

const TYPES = ['counter', 'set', 'register', 'map'] as const;
type Type = (typeof TYPES)[number];

function stepOf(
  draw: Draw,
  { atMs, value }: { readonly atMs: number; readonly value: string },
  nodes: readonly NodeId[],
): StepOf<typeof actions> {
  const type = draw.pick(TYPES);
  const [node, to] = draw.shuffle(nodes) as [NodeId, NodeId];
  const kind = draw.int(1, 100);
  if (kind <= 3) return { atMs, do: 'revive', node };
  if (kind <= 8) return { atMs, do: 'save', node, type };
  if (kind <= 50) return { atMs, do: 'tell', type, from: node, to };
  return { atMs, do: 'operate', node, type, ...operationOf(draw, type, value) };
}

/** Few keys, so that operations meet; and new values, so that each can be told from the others. */
function operationOf(draw: Draw, type: Type, value: string) {
  const key = `key${draw.int(1, 3)}`;
  const removes = draw.chance(0.35);
  if (type === 'counter')
    return { method: 'add', args: [draw.pick([-1, 1]) * draw.int(1, 9)] } as const;
  if (type === 'register') return { method: 'write', args: [value] } as const;
  if (type === 'map')
    return removes
      ? ({ method: 'delete', args: [key] } as const)
      : ({ method: 'set', args: [key, value] } as const);
  if (removes && draw.chance(0.2)) return { method: 'clear', args: [] } as const;
  return { method: removes ? 'remove' : 'add', args: [key] } as const;
}
