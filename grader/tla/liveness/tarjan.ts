/** Tarjan's algorithm for strongly connected components, without recursion. */
import type { Subgraph } from './product.ts';

/** The sentinel discovery index for nodes of finished components. */
const DONE = 0x7fffffff;

/**
 * Yields each component as soon as it is complete. The caller may move its nodes to a new
 * `Subgraph`.
 */
export function* stronglyConnectedComponents(subgraph: Subgraph): Iterable<number[]> {
  const { nodes } = subgraph;
  const { positions } = subgraph.product;
  /** By position in `nodes`: the discovery order from 1, and the low-link. */
  const discoveryIndex = new Int32Array(nodes.length);
  const lowLink = new Int32Array(nodes.length);
  const stack: number[] = [];
  let count = 0;
  const discover = (position: number) => {
    discoveryIndex[position] = ++count;
    lowLink[position] = count;
    stack.push(position);
    const successors: number[] = [];
    subgraph.someStep(nodes[position] as number, (to) => {
      successors.push(positions[to] as number);
      return false;
    });
    return { position, successors };
  };
  const updateLowLink = (position: number, order: number) => {
    if (order < (lowLink[position] as number)) lowLink[position] = order;
  };
  for (let root = 0; root < nodes.length; root++) {
    if (discoveryIndex[root] !== 0) continue;
    const path = [discover(root)];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.successors.pop();
      if (next !== undefined) {
        if (discoveryIndex[next] === 0) path.push(discover(next));
        else updateLowLink(top.position, discoveryIndex[next] as number);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) updateLowLink(parent.position, lowLink[top.position] as number);
      if (lowLink[top.position] !== discoveryIndex[top.position]) continue;
      const component = stack.splice(stack.lastIndexOf(top.position));
      for (const position of component) discoveryIndex[position] = DONE;
      yield component.map((position) => nodes[position] as number);
    }
  }
}
