/**
 * An alternative store, for testing the grader. It sends individual puts instead of whole copies.
 * These can arrive with gaps, so replaced puts are tracked as an exact set of ranges. A sloppy call
 * hedges: it asks the other nodes after a delay, without waiting for a timeout. Owners fetch their
 * hints, copies are compared by bisection, and every message is a string that the grader cannot
 * parse.
 */
import type { NodeId } from 'faultlab/node';
import {
  hash,
  type Level,
  OWNERS,
  REPLIES_NEEDED,
  type ReplicaNode,
  type RingLike,
  type Storage,
  type Table,
} from '../../contract.ts';

/** Ranges of put ids. For each key, each incarnation counts up from a random id. */
type Ranges = [first: number, last: number][];
type State = { values: Record<number, string>; replaced: Ranges; atMs: number };
type States = Record<string, State>;
/** The set of keys for which `hash(key) % modulus === remainder`. */
type HashClass = { modulus: number; remainder: number };
type Message =
  | { kind: 'read'; key: string }
  | { kind: 'write' | 'received'; states: States }
  | { kind: 'hints' }
  | { kind: 'compare'; hashClass: HashClass; sum: number };
type Node = ReplicaNode<{ mail(text: string): string }>;

const EMPTY: State = { values: {}, replaced: [], atMs: 0 };
const reverseText = (text: string) => text.split('').reverse().join('');
const encode = (body: unknown) => reverseText(JSON.stringify(body));
const decode = (text: string) => JSON.parse(reverseText(text));
const fingerprintOf = ({ values, replaced }: State) => `${Object.keys(values).sort()};${replaced}`;

function mergeRanges(ranges: Ranges): Ranges {
  const result: Ranges = [];
  for (const [first, last] of ranges.toSorted((a, b) => a[0] - b[0])) {
    const previous = result.at(-1);
    if (previous && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last);
    else result.push([first, last]);
  }
  return result;
}

function mergeStates(a: State, b: State): State {
  const replaced = mergeRanges([...a.replaced, ...b.replaced]);
  const liveValues = Object.entries({ ...a.values, ...b.values }).filter(
    ([id]) => !replaced.some(([first, last]) => first <= +id && +id <= last),
  );
  return { values: Object.fromEntries(liveValues), replaced, atMs: Math.max(a.atMs, b.atMs) };
}

export class Replica {
  readonly #states: Table<State & { digest: number; owners: NodeId[]; receivedBy: NodeId[] }>;
  readonly #lastIds = new Map<string, number>();
  readonly #ring: RingLike;
  readonly #node: Node;

  constructor(node: Node, ring: RingLike, storage: Storage) {
    this.#node = node;
    this.#states = storage.table('states');
    this.#ring = ring;
    node.serve('mail', async (text, from) => encode(await this.#handleMessage(decode(text), from)));
    setInterval(() => {
      this.#sweep();
      for (const peer of node.peers)
        void Promise.allSettled([
          this.#fetchHints(peer),
          this.#compare(peer, { modulus: 1, remainder: 0 }),
        ]);
    }, 3000);
  }

  inspect = () => ({ keys: this.#states.entries().length });

  async put(key: string, value: string | null, context: string, level: Level) {
    const id = (this.#lastIds.get(key) ?? Math.floor(Math.random() * 2 ** 46)) + 1;
    // A delete uses up no id: no get would return it, so it would leave a gap in the ranges.
    if (value !== null) this.#lastIds.set(key, id);
    const state = {
      values: value === null ? {} : { [id]: value },
      replaced: JSON.parse(context || '[]'),
      atMs: Date.now(),
    };
    const replies = await this.#gather(key, level, { kind: 'write', states: { [key]: state } });
    return replies === undefined ? { ok: false, error: 'maybe' } : { ok: true };
  }

  async get(key: string, level: Level) {
    const replies = await this.#gather(key, level, { kind: 'read', key });
    if (replies === undefined) return { ok: false, error: 'unavailable' };
    const states = replies.map((reply) => reply?.[key] ?? EMPTY);
    const state = states.reduce(mergeStates);
    if (new Set(states.map(fingerprintOf)).size > 1)
      void this.#gather(key, 'all', { kind: 'write', states: { [key]: state } });
    const returnedIds: Ranges = Object.keys(state.values).map((id) => [+id, +id]);
    return {
      ok: true,
      values: Object.values(state.values),
      context: JSON.stringify(mergeRanges([...state.replaced, ...returnedIds])),
    };
  }

  #gather(key: string, level: Level, message: Message): Promise<(States | null)[] | undefined> {
    const nodes = this.#ring.preferenceList(key);
    const replies: (States | null)[] = [];
    return new Promise((resolve) => {
      const timers = [setTimeout(() => resolve(undefined), 1900)];
      const requestFrom = async (to: NodeId) => {
        const reply = await this.#send(to, message).catch(() => undefined);
        if (reply === undefined || (level === 'one' && to !== this.#node.id)) return;
        if (replies.push(reply) < REPLIES_NEEDED[level]) return;
        for (const timer of timers) clearTimeout(timer);
        resolve([...replies]);
      };
      nodes.slice(0, OWNERS).forEach(requestFrom);
      if (level === 'sloppy')
        timers.push(setTimeout(() => nodes.slice(OWNERS).forEach(requestFrom), 200));
    });
  }

  async #send(to: NodeId, message: Message): Promise<States | null> {
    if (to === this.#node.id) return this.#handleMessage(message, to);
    return decode(await this.#node.call(to, 'mail', encode(message)));
  }

  async #handleMessage(message: Message, from: NodeId): Promise<States | null> {
    // Expire first, or a node could fetch a row that it has already removed.
    if (message.kind === 'compare' || message.kind === 'hints') this.#sweep();
    switch (message.kind) {
      case 'read':
        return { [message.key]: this.#states.get(message.key) ?? EMPTY };
      case 'write':
        await this.#mergeAndStore(message.states);
        return null;
      case 'hints':
        return Object.fromEntries(
          this.#ownedBy(from).filter(([, { owners }]) => !owners.includes(this.#node.id)),
        );
      case 'received':
        for (const [key, state] of Object.entries(message.states)) {
          const hint = this.#states.get(key);
          if (hint === undefined || fingerprintOf(hint) !== fingerprintOf(state)) continue;
          hint.receivedBy.push(from);
          if (new Set(hint.receivedBy).size === OWNERS) void this.#states.delete(key);
        }
        return null;
      case 'compare': {
        const { rows, total } = this.#rowsInClass(from, message.hashClass);
        if (total === message.sum) return {};
        return rows.length > 20 ? null : Object.fromEntries(rows);
      }
    }
  }

  #mergeAndStore(states: States) {
    const writes = Object.entries(states).map(([key, incoming]) => {
      const state = mergeStates(this.#states.get(key) ?? EMPTY, incoming);
      const owners = this.#ring.preferenceList(key).slice(0, OWNERS);
      return this.#states.set(key, {
        ...state,
        owners,
        digest: hash(key + fingerprintOf(state)),
        receivedBy: [],
      });
    });
    return Promise.all(writes);
  }

  #ownedBy = (node: NodeId) =>
    this.#states.entries().filter(([, row]) => row.owners.includes(node));

  #rowsInClass(peer: NodeId, { modulus, remainder }: HashClass) {
    const rows = this.#ownedBy(peer).filter(
      ([key, { owners }]) => owners.includes(this.#node.id) && hash(key) % modulus === remainder,
    );
    return { rows, total: rows.reduce((total, [, { digest }]) => total + digest, 0) };
  }

  async #compare(peer: NodeId, hashClass: HashClass): Promise<void> {
    const states = await this.#send(peer, {
      kind: 'compare',
      hashClass,
      sum: this.#rowsInClass(peer, hashClass).total,
    });
    if (states !== null) return void this.#mergeAndStore(states);
    for (const remainder of [hashClass.remainder, hashClass.remainder + hashClass.modulus])
      await this.#compare(peer, { modulus: 2 * hashClass.modulus, remainder });
  }

  async #fetchHints(peer: NodeId): Promise<void> {
    const states = (await this.#send(peer, { kind: 'hints' })) ?? {};
    if ((await this.#mergeAndStore(states)).length > 0)
      await this.#send(peer, { kind: 'received', states });
  }

  #sweep(): void {
    for (const [key, { owners, values, atMs }] of this.#states.entries()) {
      const isOwner = owners.includes(this.#node.id);
      if (isOwner && Object.keys(values).length > 0) continue;
      if (Date.now() - atMs > (isOwner ? 48_000 : 22_000)) void this.#states.delete(key);
    }
  }
}
