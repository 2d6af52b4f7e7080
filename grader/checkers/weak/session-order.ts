/**
 * Adds edges from a whole prefix of a session to one transaction. An edge for each pair would be
 * quadratic, so a segment tree of auxiliary nodes covers any range with a few edges.
 */
import { partitionPoint } from '../lists.ts';
import { type Edges, LINK } from '../transactions/graph.ts';

/** Transactions in the order of a session, each only once. */
export class SessionOrder {
  readonly #transactions: number[] = [];
  readonly #positions: number[] = [];
  readonly #indices = new Map<number, number>();
  /** level and index of a block → its auxiliary node */
  readonly #auxiliaryNodes = new Map<string, number>();

  /** Positions must ascend. If a transaction is added again, its first position counts. */
  add(transaction: number, position: number): void {
    if (this.#indices.has(transaction)) return;
    this.#indices.set(transaction, this.#transactions.length);
    this.#transactions.push(transaction);
    this.#positions.push(position);
  }

  /** Counts the transactions before `position`, for `firstExcept` and `addPrefixEdges`. */
  countBelow(position: number): number {
    return partitionPoint(this.#positions, (other) => other < position);
  }

  /** The first of the leading `count` transactions that is not `except`. */
  firstExcept(count: number, except: number): number | undefined {
    const at = this.#transactions[0] === except ? 1 : 0;
    return at < count ? this.#transactions[at] : undefined;
  }

  /**
   * Adds edges of `kind` to `target` from the leading `count` transactions, other than `except`.
   * `onEdge` gets the last node before the target, which may be auxiliary.
   */
  addPrefixEdges(
    edges: Edges,
    {
      count,
      target,
      except,
      kind,
    }: {
      readonly count: number;
      readonly target: number;
      readonly except: readonly number[];
      readonly kind: number;
    },
    onEdge: (from: number) => void,
  ): void {
    const excludedIndices = except
      .map((t) => this.#indices.get(t) ?? count)
      .filter((at) => at < count)
      .sort((a, b) => a - b);
    let start = 0;
    for (const end of [...excludedIndices, count]) {
      while (start < end) {
        let level = 0;
        while (start % (2 << level) === 0 && start + (2 << level) <= end) level++;
        const from = this.#nodeForBlock(edges, { level, index: start >> level, kind });
        edges.add(from, target, level === 0 ? kind : LINK);
        onEdge(from);
        start += 1 << level;
      }
      start = end + 1;
    }
  }

  #nodeForBlock(
    edges: Edges,
    {
      level,
      index,
      kind,
    }: { readonly level: number; readonly index: number; readonly kind: number },
  ): number {
    if (level === 0) return this.#transactions[index]!;
    const name = `${level} ${index}`;
    const existingNode = this.#auxiliaryNodes.get(name);
    if (existingNode !== undefined) return existingNode;
    const auxiliary = edges.addAuxiliaryNode();
    this.#auxiliaryNodes.set(name, auxiliary);
    for (const childIndex of [2 * index, 2 * index + 1]) {
      const from = this.#nodeForBlock(edges, { level: level - 1, index: childIndex, kind });
      edges.add(from, auxiliary, level === 1 ? kind : LINK);
    }
    return auxiliary;
  }
}
