/** The reference store, wrapped in checks of everything that the contract promises to a store. */
import {
  type GetResult,
  hash,
  type Level,
  OWNERS,
  REPLIES_NEEDED,
  type ReplicaLike,
  type RingLike,
} from '../../contract.ts';
import Replica from '../../replica.ts';

const MAX_SKEW_MS = 1000;

function assertGuarantee(isKept: boolean, description: string): void {
  if (!isKept) throw new Error(`the grader has broken its promise: ${description}`);
}

export default class StrictReplica implements ReplicaLike {
  readonly #id: string;
  readonly #ring: RingLike;
  readonly #replica: Replica;
  readonly #values = new Set<string>();
  #lastCallAtMs = Date.now();

  constructor(...[node, ring, storage]: ConstructorParameters<typeof Replica>) {
    assertGuarantee([3, 5].includes(node.peers.length + 1), 'a cluster has three or five nodes');
    this.#id = node.id;
    this.#ring = ring;
    this.#replica = new Replica(node, ring, storage);
  }

  async get(key: string, level: Level): Promise<GetResult> {
    this.#checkCall(key, level);
    const result = await this.#replica.get(key, level);
    if (!result.ok) return result;
    // Hash the key, because keys can be long and the size of a context is limited.
    return { ...result, context: JSON.stringify([hash(key), Date.now(), result.context]) };
  }

  put(key: string, value: string | null, context: string, level: Level) {
    this.#checkCall(key, level);
    assertGuarantee(value === null || !this.#values.has(value), 'no value is put twice');
    if (value !== null) this.#values.add(value);
    if (context === '') return this.#replica.put(key, value, context, level);
    const [keyHash, readAtMs, inner]: [number, number, string] = JSON.parse(context);
    assertGuarantee(keyHash === hash(key), 'a context is from a get of the same key');
    assertGuarantee(readAtMs <= Date.now() + MAX_SKEW_MS, 'wall clocks are at most 1 s apart');
    return this.#replica.put(key, value, inner, level);
  }

  inspect() {
    return this.#replica.inspect();
  }

  #checkCall(key: string, level: Level): void {
    const isOwner = this.#ring.preferenceList(key).slice(0, OWNERS).includes(this.#id);
    assertGuarantee(Object.hasOwn(REPLIES_NEEDED, level), 'a call has one of the four levels');
    assertGuarantee(isOwner || level === 'sloppy', 'only a sloppy call goes to any node');
    assertGuarantee(Date.now() >= this.#lastCallAtMs, 'wall clocks do not jump');
    this.#lastCallAtMs = Date.now();
  }
}
