/** Finds a node by name. Both the grader and the submission's process use this. */
import { ServerError } from '../../common.ts';

/** @throws {ServerError} when there is no node of this name */
export function findNode<N extends { readonly name: string }>(
  nodes: readonly N[],
  name: string,
): N {
  const node = nodes.find((n) => n.name === name);
  if (node) return node;
  const names = nodes.map((n) => n.name).join(', ');
  throw new ServerError(`there is no node ${JSON.stringify(name)}: there are ${names}`);
}
