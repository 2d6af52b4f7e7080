/** Part A: counters, sets, registers and maps, whose states arrive late, twice and in any order. */

import {
  definePlan,
  type NodeId,
  type Rng,
  randomName,
  type Scenario,
  type StepOf,
} from 'faultlab';
import { allValueHistories } from '../checks/histories.ts';
import { randomValueRuns, VALUE_TYPES } from '../checks/random-runs.ts';
import { RANDOM_SEEDS, SCRIPTED_SEEDS } from '../checks/seeds.ts';
import { drawRemovals } from '../checks/shapes.ts';
import { type Argument, actions, stateChecker } from '../checks/states.ts';
import { drainDelayedMessages } from '../checks/steps.ts';
import type { CrdtCluster, CrdtContract } from '../checks/types.ts';

export const stateMerging: readonly Scenario<CrdtContract>[] = [
  {
    id: 'A1',
    title: 'all additions to a counter count once, however often a state arrives',
    points: 2,
    nodes: { r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which additions are in both states, and how can a replica tell?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const { rng } = cluster;
      const checker = stateChecker(cluster);
      checker.operateAndWait(r1, 'counter', 'add', rng.int(2, 9));
      checker.sync('counter', r1, r2);
      checker.operateAndWait(r2, 'counter', 'add', rng.int(2, 9));
      checker.sync('counter', r2, r1);
      checker.sync('counter', r2, r1);
      checker.operateAndWait(r3, 'counter', 'add', rng.int(2, 9));
      checker.operateAndWait(r1, 'counter', 'add', rng.int(2, 9));
      checker.syncAll('counter');
    },
  },
  {
    id: 'A2',
    title: 'a counter also goes down, on every replica',
    points: 2,
    nodes: { r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'two states differ in a number: which of the two is newer?',
    run(cluster) {
      const { r1, r2 } = cluster.ids;
      const checker = stateChecker(cluster);
      checker.operateAndWait(r1, 'counter', 'add', 9);
      checker.syncAll('counter');
      checker.operateAndWait(r1, 'counter', 'add', -cluster.rng.int(2, 7));
      checker.operateAndWait(r2, 'counter', 'add', -cluster.rng.int(10, 20));
      checker.sync('counter', r1, r2);
      checker.syncAll('counter');
    },
  },
  {
    id: 'A3',
    title: 'a replica that restarts with an old state loses nothing that others know',
    points: 3,
    nodes: { r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what do the others know of this replica that it has forgotten itself?',
    run(cluster) {
      const { r1, r2 } = cluster.ids;
      const checker = stateChecker(cluster);
      checker.operateAndWait(r1, 'counter', 'add', 5);
      checker.save('counter', r1);
      checker.operateAndWait(r1, 'counter', 'add', cluster.rng.int(6, 9));
      checker.sync('counter', r1, r2);
      cluster.note(`${r1} restarts with what it had saved before the second addition`);
      checker.restartFromSnapshot(r1);
      checker.operateAndWait(r1, 'counter', 'add', cluster.rng.int(1, 4));
      checker.syncAll('counter');
    },
  },
  {
    id: 'A4',
    title: 'an element that is added again stays, although another replica removes it',
    points: 3,
    nodes: { r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which additions did the replica know that removed the element?',
    run(cluster) {
      const { r1, r2 } = cluster.ids;
      const element = randomName(cluster, 'element');
      const checker = stateChecker(cluster);
      checker.operateAndWait(r1, 'set', 'add', element);
      checker.operateAndWait(r1, 'set', 'add', randomName(cluster, 'other'));
      checker.syncAll('set');
      checker.operateAndWait(r1, 'set', 'remove', element);
      checker.operateAndWait(r2, 'set', 'add', element);
      checker.syncAll('set');
      // All replicas now know both additions, so this removal wins.
      checker.operateAndWait(r2, 'set', 'remove', element);
      checker.syncAll('set');
    },
  },
  {
    id: 'A5',
    title: 'clearing a set removes what was there, and nothing that others add meanwhile',
    points: 3,
    nodes: { r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'what does "all elements" mean to a replica that does not know all of them?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const checker = stateChecker(cluster);
      const [first = '', second = '', third = ''] = ['a', 'b', 'c'].map((name) =>
        randomName(cluster, name),
      );
      checker.operateAndWait(r1, 'set', 'add', first);
      checker.operateAndWait(r1, 'set', 'add', second);
      checker.syncAll('set');
      checker.operateAndWait(r1, 'set', 'clear');
      checker.operateAndWait(r2, 'set', 'add', third);
      checker.operateAndWait(r3, 'set', 'add', first);
      checker.syncAll('set');
    },
  },
  {
    id: 'A6',
    title: 'of values that were written at the same time none is lost, and all choose the same',
    points: 3,
    nodes: { r: 3 },
    seeds: { test: 4, grade: 20 },
    hint: 'which of the values had the writer seen, and which ones are left?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const checker = stateChecker(cluster);
      const write = (node: NodeId, name: string) =>
        checker.operateAndWait(node, 'register', 'write', randomName(cluster, name));
      write(r1, 'a');
      checker.syncAll('register');
      write(r1, 'b');
      write(r2, 'c');
      write(r3, 'd');
      // Each replica merges the writes in a different order, and r3 also reloads a saved state.
      checker.sync('register', r1, r2);
      checker.sync('register', r3, r1);
      checker.syncAll('register');
      checker.save('register', r3);
      checker.restartFromSnapshot(r3);
      checker.syncAll('register');
      write(r2, 'e');
      checker.syncAll('register');
      checker.alignClocks();
      for (const node of cluster.nodes)
        checker.operate(node, 'register', 'write', randomName(cluster, `${node}x`));
      checker.syncAll('register');
    },
  },
  {
    id: 'A7',
    title: 'a key that is set again stays in the map, although another replica deletes it',
    points: 2,
    nodes: { r: 3 },
    seeds: SCRIPTED_SEEDS,
    hint: 'which values did the replica know that deleted the key?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const checker = stateChecker(cluster);
      const [key, other] = [randomName(cluster, 'key'), randomName(cluster, 'other')];
      const set = (node: NodeId, mapKey: string, name: string) =>
        checker.operateAndWait(node, 'map', 'set', mapKey, randomName(cluster, name));
      set(r1, key, 'a');
      set(r2, other, 'b');
      checker.syncAll('map');
      checker.operateAndWait(r1, 'map', 'delete', key);
      set(r2, key, 'c');
      set(r3, key, 'd');
      checker.operateAndWait(r3, 'map', 'delete', other);
      checker.syncAll('map');
      checker.operateAndWait(r1, 'map', 'delete', key);
      checker.syncAll('map');
      checker.alignClocks();
      for (const node of cluster.nodes)
        checker.operate(node, 'map', 'set', key, randomName(cluster, `${node}x`));
      checker.syncAll('map');
    },
  },
  {
    id: 'A8',
    title: 'through old, late and repeated states and restarts, every replica shows what it knows',
    points: 2,
    nodes: { r: 3 },
    seeds: RANDOM_SEEDS,
    hint: 'which states had this replica merged, and in which order?',
    ...definePlan(actions, (rng, { r1, r2, r3 }) => {
      const nodes = [r1, r2, r3] as const;
      let atMs = 1;
      const steps = Array.from({ length: 90 }, (_, i) => {
        atMs += rng.pick([0, 1, 5, 20]);
        return drawStep(rng, { atMs, value: `value${i}` }, nodes);
      });
      const profile = { duplicateChance: 0.3, tailChance: 0.3, tailMs: 200 };
      return [{ atMs: 0, do: 'network', profile }, ...steps];
    }),
    run(cluster) {
      drainDelayedMessages(cluster);
      for (const type of VALUE_TYPES) stateChecker(cluster).syncAll(type);
    },
  },
  {
    id: 'A9',
    title: 'every short history of one element, key or counter ends as it must',
    points: 2,
    nodes: { r: 3 },
    hint: 'at which of these few steps does your state first differ from the one on your paper?',
    ...allValueHistories,
  },
  {
    id: 'A10',
    title: 'any string is an element, a key or a value, and any whole number an amount',
    points: 1,
    seeds: { test: 150, grade: 200 },
    hint: 'what does your code take for granted about its arguments, or about the clocks?',
    ...randomValueRuns,
    run(cluster) {
      randomValueRuns.run(cluster);
      writeEquivalentStrings(cluster);
    },
  },
  {
    id: 'A11',
    title: 'a state that is a day and hundreds of operations old brings nothing back',
    points: 1,
    nodes: { r: 3 },
    seeds: { test: 1, grade: 3 },
    hint: 'what does a replica forget in time, and who could still need it?',
    run(cluster) {
      const { r1, r2, r3 } = cluster.ids;
      const checker = stateChecker(cluster);
      for (const type of VALUE_TYPES) {
        const writeAndUndoCalls = (i: number) =>
          WRITE_AND_UNDO[type](randomName(cluster, `word${i}`));
        const [write, undo] = writeAndUndoCalls(0);
        checker.reset();
        checker.operateAndWait(r1, type, ...write);
        checker.syncAll(type);
        checker.operateAndWait(r1, type, ...undo);
        checker.operateAndWait(r3, type, ...writeAndUndoCalls(1)[0]);
        cluster.note(`${r3} is away for a day, and ${r2} restarts twelve times`);
        for (let i = 2; i < 134; i++) {
          for (const call of writeAndUndoCalls(i)) checker.operate(r1, type, ...call);
          if (i % 11 !== 0) continue;
          checker.restartFromSnapshot(r2);
          checker.sync(type, r1, r2);
          checker.operateAndWait(r2, type, ...writeAndUndoCalls(1000 + i)[0]);
          checker.sync(type, r2, r1);
          cluster.run(DAY_MS / 12);
        }
        checker.sync(type, r3, r1);
        checker.sync(type, r2, r3);
        checker.syncAll(type);
      }
      for (const type of ['set', 'map'] as const)
        cluster.runCase('many additions are thinned out', () => removeInShapes(cluster, type));
    },
  },
];

/** One replica thins out what another has written, and a third has the state from before. */
function removeInShapes(cluster: CrdtCluster, type: 'set' | 'map'): void {
  const { r1, r2, r3 } = cluster.ids;
  const checker = stateChecker(cluster);
  const words = Array.from({ length: 80 }, (_, i) => randomName(cluster, `word${i}`));
  checker.reset();
  for (const word of words) checker.operate(r1, type, ...WRITE_AND_UNDO[type](word)[0]);
  checker.syncAll(type);
  for (const removals of drawRemovals(cluster, words)) {
    for (const word of removals) checker.operate(r2, type, ...WRITE_AND_UNDO[type](word)[1]);
    checker.sync(type, r2, r1);
    checker.sync(type, r3, r1);
  }
  checker.syncAll(type);
}

/** Two replicas concurrently write strings that differ, but that `localeCompare` calls equal. */
function writeEquivalentStrings(cluster: CrdtCluster): void {
  const { r1, r2 } = cluster.ids;
  const checker = stateChecker(cluster);
  for (const [node, value] of [
    [r1, 'caf\u00e9'],
    [r2, 'cafe\u0301'],
  ] as const) {
    checker.operate(node, 'register', 'write', value);
    checker.operate(node, 'map', 'set', 'place', value);
  }
  checker.syncAll('register');
  checker.syncAll('map');
}

type ValueType = (typeof VALUE_TYPES)[number];

const DAY_MS = 24 * 3600 * 1000;

/** For each type, a call that writes, and one that removes, overwrites or offsets that write. */
const WRITE_AND_UNDO: Record<ValueType, (word: string) => [Call, Call]> = {
  counter: () => [
    ['add', 5],
    ['add', -4],
  ],
  set: (word) => [
    ['add', word],
    ['remove', word],
  ],
  register: (word) => [
    ['write', word],
    ['write', `${word}x`],
  ],
  map: (word) => [
    ['set', word, word],
    ['delete', word],
  ],
};

type Call = [method: string, ...args: Argument[]];

function drawStep(
  rng: Rng,
  { atMs, value }: { readonly atMs: number; readonly value: string },
  nodes: readonly NodeId[],
): StepOf<typeof actions> {
  const type = rng.pick(VALUE_TYPES);
  const [node = '', to = ''] = rng.shuffle(nodes);
  const roll = rng.int(1, 100);
  if (roll <= 3) return { atMs, do: 'restartFromSnapshot', node };
  if (roll <= 8) return { atMs, do: 'save', node, type };
  if (roll <= 50) return { atMs, do: 'send', type, from: node, to };
  return { atMs, do: 'operate', node, type, ...drawOperation(rng, type, value) };
}

/** Uses few keys, so that operations conflict, and fresh values, so that each can be identified. */
function drawOperation(rng: Rng, type: ValueType, value: string) {
  const key = `key${rng.int(1, 3)}`;
  const isRemoval = rng.chance(0.35);
  if (type === 'counter')
    return { method: 'add', args: [rng.pick([-1, 1]) * rng.int(1, 9)] } as const;
  if (type === 'register') return { method: 'write', args: [value] } as const;
  if (type === 'map')
    return isRemoval
      ? ({ method: 'delete', args: [key] } as const)
      : ({ method: 'set', args: [key, value] } as const);
  if (isRemoval && rng.chance(0.2)) return { method: 'clear', args: [] } as const;
  return { method: isRemoval ? 'remove' : 'add', args: [key] } as const;
}
