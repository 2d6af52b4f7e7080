/** Consistent hashing with virtual nodes (Dynamo §4.2). */
import type { NodeId } from 'faultlab/node';
import { hash, type RingLike } from './contract.ts';

const TOKENS_PER_NODE = 64;

interface Token {
  readonly position: number;
  readonly node: NodeId;
}

export default class Ring implements RingLike {
  readonly #size: number;
  readonly #tokens: Token[] = [];

  constructor(nodes: readonly NodeId[]) {
    this.#size = nodes.length;
    for (const node of nodes)
      for (let i = 0; i < TOKENS_PER_NODE; i++)
        this.#tokens.push({ position: hash(`${node}#${i}`), node });
    this.#tokens.sort((a, b) => a.position - b.position || (a.node < b.node ? -1 : 1));
  }

  preferenceList(key: string): readonly NodeId[] {
    const tokens = this.#tokens;
    const list: NodeId[] = [];
    for (let i = this.#successorIndex(hash(key)); list.length < this.#size; i++) {
      const { node } = tokens[i % tokens.length] as Token;
      if (!list.includes(node)) list.push(node);
    }
    return list;
  }

  #successorIndex(position: number): number {
    let [low, high] = [0, this.#tokens.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#tokens[middle] as Token).position < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
