/** Tarjan's algorithm for strongly connected components, without recursion. */
import type { Subgraph } from './product.ts';

/** The discovery order that the nodes of finished components get. */
const DONE = 0x7fffffff;

/** Yields each component as soon as it is complete. The caller may take its nodes away. */
export function* stronglyConnectedComponents(subgraph: Subgraph): Iterable<number[]> {
  const { nodes } = subgraph;
  const { positions } = subgraph.product;
  /** By position in `nodes`: the discovery order from 1, and the least one that is reached. */
  const found = new Int32Array(nodes.length);
  const low = new Int32Array(nodes.length);
  const stack: number[] = [];
  let count = 0;
  const open = (position: number) => {
    found[position] = ++count;
    low[position] = count;
    stack.push(position);
    const rest: number[] = [];
    subgraph.someStep(nodes[position] as number, (to) => {
      rest.push(positions[to] as number);
      return false;
    });
    return { position, rest };
  };
  const lower = (position: number, order: number) => {
    if (order < (low[position] as number)) low[position] = order;
  };
  for (let root = 0; root < nodes.length; root++) {
    if (found[root] !== 0) continue;
    const path = [open(root)];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.rest.pop();
      if (next !== undefined) {
        if (found[next] === 0) path.push(open(next));
        else lower(top.position, found[next] as number);
        continue;
      }
      path.pop();
      const above = path.at(-1);
      if (above !== undefined) lower(above.position, low[top.position] as number);
      if (low[top.position] !== found[top.position]) continue;
      const component = stack.splice(stack.lastIndexOf(top.position));
      for (const position of component) found[position] = DONE;
      yield component.map((position) => nodes[position] as number);
    }
  }
}
