/** Part A: the ring as a pure function, on random sets of node names. */

import type { NodeId, Scenario } from 'faultlab';
import { without } from '../../kit/nodes.ts';
import { newKeys, preferenceListsOf } from '../checks/placement.ts';
import { BALANCE, LONG_RUN } from '../checks/seeds.ts';
import { formatText, HASH_BOUNDARY_KEYS, withSpecialChars } from '../checks/texts.ts';
import type { LeaderlessCluster, LeaderlessContract } from '../checks/types.ts';
import { OWNERS } from '../contract.ts';

const KEYS = 1000;
const EDGE_CASE_KEYS = [...HASH_BOUNDARY_KEYS, '', 'constructor', withSpecialChars('cart1')];
const common = { nodes: 3, points: 3, seeds: LONG_RUN };

/** Draws node names of which one is a prefix of the others, like `n1` and `n12`. */
function drawNodes({ draw }: LeaderlessCluster, count: number): NodeId[] {
  const prefix = `n${draw.int(1, 99)}`;
  return draw.shuffle(Array.from({ length: count }, (_, i) => `${prefix}${i || ''}`));
}

/** The node that occurs most often. */
function mostFrequent(nodes: readonly (NodeId | undefined)[]) {
  return [...new Set(nodes)]
    .map((node) => ({ node, count: nodes.filter((other) => other === node).length }))
    .reduce((a, b) => (b.count > a.count ? b : a), { node: undefined, count: 0 });
}

/** Rules out one fixed list for all keys, which would be deterministic and never move a key. */
function expectAllUsed(
  cluster: LeaderlessCluster,
  nodes: readonly NodeId[],
  lists: readonly NodeId[][],
): void {
  const unused = nodes.find((node) => !lists.some(([first]) => first === node));
  cluster.expect(unused === undefined, {
    ruleId: 'unused-node',
    rule: 'Each node comes first for some keys (handout, The contract)',
    evidence: `on a ring of ${nodes.join(', ')}, none of ${lists.length} keys has ${unused} first`,
    lookAt:
      'where on the ring does the list of a key begin, and how much of the ring leads to this node?',
  });
}

const firstDifference = (
  lists: readonly (readonly NodeId[])[],
  otherLists: readonly (readonly NodeId[])[],
) => lists.findIndex((list, i) => String(list) !== String(otherLists[i]));

/** Checks that two computations of the lists of these keys agree. Each says how it was made. */
function expectSameLists(
  cluster: LeaderlessCluster,
  keys: readonly string[],
  [how, lists]: readonly [string, readonly (readonly NodeId[])[]],
  [otherHow, otherLists]: readonly [string, readonly (readonly NodeId[])[]],
): void {
  const i = firstDifference(lists, otherLists);
  cluster.expect(i < 0, {
    ruleId: 'rings-differ',
    rule: 'A list depends only on the key and the set of nodes (handout, The contract)',
    evidence: `${formatText(keys[i] ?? '')} has the list ${lists[i]} ${how}, and ${otherLists[i]} ${otherHow}`,
  });
}

export const ring: readonly Scenario<LeaderlessContract>[] = [
  {
    ...common,
    id: 'A1',
    title: 'the list of a key has every node once, and is the same for all who compute it',
    lookAt: 'what does a place on the ring depend on, and can two nodes get the same one?',
    run(cluster) {
      const keys = [...newKeys(cluster, KEYS), ...EDGE_CASE_KEYS];
      for (const size of [1, 4, 2, 12]) {
        const nodes = drawNodes(cluster, size);
        const lists = preferenceListsOf(cluster, keys, nodes);
        expectAllUsed(cluster, nodes, lists);
        const reversed = nodes.toReversed();
        expectSameLists(
          cluster,
          keys,
          [`on a ring of ${nodes}`, lists],
          [`on a ring of ${reversed}`, preferenceListsOf(cluster, keys, reversed)],
        );
      }
      // Each node asks its own ring, at another time and in another order.
      const { n1, n2 } = cluster.ids;
      const lists = preferenceListsOf(cluster, keys);
      cluster.run(1000);
      for (const node of [n1, n2]) {
        const later = cluster.invoke(node, 'preferenceLists', keys.toReversed()) ?? [];
        expectSameLists(
          cluster,
          keys,
          [`on ${n1}`, lists],
          [`a second later on ${node}`, later.toReversed()],
        );
      }
    },
  },
  {
    ...common,
    id: 'A2',
    title: 'a new node takes some keys, and no key moves between the old nodes',
    lookAt: 'what in the calculation changes with the number of nodes?',
    run(cluster) {
      const keys = newKeys(cluster, KEYS);
      for (const size of [
        cluster.draw.int(4, 6),
        cluster.draw.int(2, 3),
        cluster.draw.int(9, 11),
      ]) {
        const nodes = drawNodes(cluster, size);
        const added = cluster.draw.pick(nodes);
        const before = preferenceListsOf(cluster, keys, without(nodes, added));
        const after = preferenceListsOf(cluster, keys, nodes);
        const i = firstDifference(
          before,
          after.map((list) => without(list, added)),
        );
        cluster.expect(i < 0, {
          ruleId: 'keys-moved',
          rule: 'A new node only inserts itself into each list (Dynamo §4.2)',
          evidence: `${keys[i]} had the list ${before[i]}; with ${added} it has ${after[i]}`,
        });
        expectAllUsed(cluster, nodes, after);
      }
    },
  },
  {
    ...common,
    id: 'A3',
    seeds: BALANCE,
    title: 'no node owns much more than its share of the keys',
    lookAt: 'how even are the gaps between ten random points, and between a thousand?',
    run(cluster) {
      const nodes = drawNodes(cluster, 10);
      const lists = preferenceListsOf(cluster, newKeys(cluster, KEYS), nodes);
      const { node, count } = mostFrequent(lists.flatMap((list) => list.slice(0, OWNERS)));
      const mean = (KEYS * OWNERS) / nodes.length;
      cluster.expect(count <= 1.5 * mean, {
        ruleId: 'uneven',
        rule: 'Of ten nodes, none owns more than 1.5 times the mean (handout, The contract)',
        evidence: `${node} is an owner of ${count} of ${KEYS} keys; the mean is ${mean}`,
      });
      cluster.reportMetric(`the fullest node owns ${(count / mean).toFixed(2)} times the mean`);
    },
  },
  {
    ...common,
    id: 'A4',
    title: 'the work of a node that fails is shared by many others',
    lookAt: 'does a node have the same neighbours at each of its places?',
    run(cluster) {
      const nodes = drawNodes(cluster, 10);
      const lists = preferenceListsOf(cluster, newKeys(cluster, KEYS), nodes);
      expectAllUsed(cluster, nodes, lists);
      for (const failed of nodes) {
        const successors = lists.filter(([first]) => first === failed).map(([, second]) => second);
        const { node, count } = mostFrequent(successors);
        cluster.expect(count <= (2 / 3) * successors.length, {
          ruleId: 'one-heir',
          rule: 'Of the lists that begin with one node, at most two thirds have the same second (handout, The contract)',
          evidence: `${successors.length} lists begin with ${failed}, and ${count} of them go on with ${node}`,
        });
      }
    },
  },
];
