/** Tarjan's algorithm for strongly connected components, without recursion. */
import type { ProductGraph } from './product.ts';

/** Yields the components of the subgraph of the nodes whose `region` is `id`. */
export function* stronglyConnectedComponents(
  product: ProductGraph,
  nodes: readonly number[],
  region: Int32Array,
  id: number,
): Iterable<number[]> {
  // The arrays below are indexed by a node's position in `nodes`, counted from 1.
  const positions = new Int32Array(product.size);
  nodes.forEach((node, i) => {
    positions[node] = i + 1;
  });
  /** The discovery order, from 1. Nodes of finished components get `DONE`. */
  const found = new Int32Array(nodes.length + 1);
  const low = new Int32Array(nodes.length + 1);
  const DONE = 0x7fffffff;
  const stack: number[] = [];
  let count = 0;
  const open = (node: number) => {
    const position = positions[node] as number;
    found[position] = ++count;
    low[position] = count;
    stack.push(node);
    const rest: number[] = [];
    product.successors(node, (to) => {
      if (region[to] === id && to !== node && product.isSameComponent(node, to)) rest.push(to);
      return undefined;
    });
    return { position, rest };
  };
  for (const root of nodes) {
    if (found[positions[root] as number] !== 0) continue;
    const path = [open(root)];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.rest.pop();
      if (next !== undefined) {
        const position = positions[next] as number;
        if (found[position] === 0) path.push(open(next));
        else if ((found[position] as number) < (low[top.position] as number))
          low[top.position] = found[position] as number;
        continue;
      }
      path.pop();
      const above = path.at(-1);
      if (above !== undefined && (low[top.position] as number) < (low[above.position] as number))
        low[above.position] = low[top.position] as number;
      if (low[top.position] !== found[top.position]) continue;
      const component: number[] = [];
      for (let position = 0; position !== top.position; ) {
        const node = stack.pop() as number;
        position = positions[node] as number;
        component.push(node);
        found[position] = DONE;
      }
      yield component;
    }
  }
}
