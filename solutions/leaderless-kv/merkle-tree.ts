/**
 * A Merkle tree over the keys that two owners share. Each hash is the XOR of the hashes below it,
 * so an update touches one path.
 */
import { hash } from './contract.ts';

const FAN_OUT = 8;
const DEPTH = 2;

/** A branch is named by the digits that lead to it. */
export const ROOT = '';
export const isLeaf = (branch: string) => branch.length === DEPTH;
export const childrenOf = (branch: string) =>
  Array.from({ length: FAN_OUT }, (_, digit) => `${branch}${digit}`);

export class MerkleTree {
  readonly #hashes = new Map<string, number>();
  /** For each leaf, the hash of each key in it. */
  readonly #leaves = new Map<string, Map<string, number>>();

  hashOf(branch: string): number {
    return this.#hashes.get(branch) ?? 0;
  }

  keysIn(leaf: string): string[] {
    return [...(this.#leaves.get(leaf)?.keys() ?? [])];
  }

  /** Sets the version of a key, or removes the key if `version` is undefined. */
  set(key: string, version: string | undefined): void {
    const leaf = (hash(key) % FAN_OUT ** DEPTH).toString(FAN_OUT).padStart(DEPTH, '0');
    const keys = this.#leaves.get(leaf) ?? new Map<string, number>();
    this.#leaves.set(leaf, keys);
    const before = keys.get(key) ?? 0;
    if (version === undefined) keys.delete(key);
    else keys.set(key, hash(`${key} ${version}`));
    const change = before ^ (keys.get(key) ?? 0);
    for (let depth = 0; depth <= DEPTH; depth++) {
      const branch = leaf.slice(0, depth);
      this.#hashes.set(branch, this.hashOf(branch) ^ change);
    }
  }
}
