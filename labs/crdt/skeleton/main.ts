/**
 * Which program runs on which node, by the first letter of its name. `r…` are replicas of the types
 * of part A, `g…` gossip (part B), `t…` edit a text (part C), `s…` share a set, which newcomers
 * `j…` join (part D), and `l…` are leaders that give out names (part E). Given; the grader uses its
 * own copy. Nothing to do here.
 */
import { type NodeContext, type NodeId, RpcError } from 'faultlab/node';
import type { Reports, TypeName } from './contract.ts';
import Counter from './counter.ts';
import Gossip from './gossip.ts';
import ReplicatedMap from './map.ts';
import Names from './names.ts';
import Register from './register.ts';
import ReplicatedSet from './set.ts';
import SharedSet from './shared.ts';
import Text from './text.ts';

/** The state of a value, and the numbers of the operations that are in it. */
interface Snapshot {
  readonly type: TypeName;
  readonly known: readonly number[];
  readonly state: unknown;
}

interface Edit {
  readonly id: number;
  readonly operation: unknown;
}

interface Rpcs {
  state(snapshot: Snapshot): null;
  edits(args: { readonly edits: readonly Edit[] }): null;
}

type Node = NodeContext<Rpcs, Reports>;

/** Ignores a lost message, which the grader sends again. Any other error is rethrown. */
const unlessLost = (error: unknown) => {
  if (!(error instanceof RpcError)) throw error;
};

// ── Parts A and E: states ────────────────────────────────────────────────────────────────────────

interface Value {
  value(): unknown;
  all?(): unknown;
  state(): unknown;
  merge(state: unknown): void;
}

const shown = (value: Value) =>
  value.all === undefined ? value.value() : { value: value.value(), all: value.all() };

/** Does what the grader says with values of some types, and carries their states to other nodes. */
class StateProgram {
  readonly #node: Node;
  readonly #values: Readonly<Partial<Record<TypeName, Value>>>;
  readonly #known = new Map<TypeName, readonly number[]>();

  constructor(node: Node, values: Readonly<Partial<Record<TypeName, unknown>>>) {
    this.#node = node;
    this.#values = values as Readonly<Partial<Record<TypeName, Value>>>;
    node.serve('state', (snapshot, from) => {
      this.#merge(snapshot, from);
      return null;
    });
  }

  /** Operation number `id`: `do(7, 'set', 'add', 'mori')`. */
  do(id: number, type: TypeName, method: string, ...args: (string | number)[]): void {
    const value = this.#of(type);
    const known = this.#known.get(type) ?? [];
    this.#known.set(type, [...known, id]);
    const operation = (value as unknown as Record<string, (...args: unknown[]) => unknown>)[method];
    const answer = operation?.apply(value, args) ?? null;
    this.#node.emit('did', { id, type, method, args, answer, known, shows: shown(value) });
  }

  send(type: TypeName, to: NodeId): void {
    this.#node.call(to, 'state', this.save(type)).catch(unlessLost);
  }

  /** Returns the snapshot that a real replica would write to its disk. */
  save(type: TypeName): Snapshot {
    return { type, known: this.#known.get(type) ?? [], state: this.#of(type).state() };
  }

  /** Merges a saved snapshot after a restart. */
  load(saved: Snapshot): void {
    this.#merge(saved, this.#node.id);
  }

  #merge({ type, known, state }: Snapshot, from: NodeId): void {
    const value = this.#of(type);
    const all = [...new Set([...(this.#known.get(type) ?? []), ...known])];
    this.#known.set(type, all);
    value.merge(state);
    this.#node.emit('merged', { from, type, known: all, shows: shown(value) });
  }

  #of(type: TypeName): Value {
    return this.#values[type] as Value;
  }
}

class Replica extends StateProgram {
  constructor(node: Node) {
    super(node, {
      counter: new Counter(node.id),
      set: new ReplicatedSet(node.id),
      register: new Register(node.id),
      map: new ReplicatedMap(node.id),
    });
  }
}

class Leader extends StateProgram {
  constructor(node: Node) {
    const lost = (name: string, account: string) => node.emit('lost', { name, account });
    super(node, { names: new Names(node.id, lost) });
  }
}

// ── Part B: gossip ───────────────────────────────────────────────────────────────────────────────

class GossipProgram {
  readonly #gossip: Gossip;

  /** `node as never`: your class defines its own messages, which are no concern of this program. */
  constructor(node: Node) {
    this.#gossip = new Gossip(node as never, (operation) => node.emit('delivers', operation));
  }

  publish(operation: string): void {
    this.#gossip.publish(operation);
  }
}

// ── Part C: a text ───────────────────────────────────────────────────────────────────────────────

/**
 * One editor of a text. It sends all operations that it knows, in the order in which it got them.
 */
class TextProgram {
  readonly #node: Node;
  readonly #text: Text;
  readonly #edits: Edit[] = [];

  constructor(node: Node) {
    this.#node = node;
    this.#text = new Text(node.id);
    node.serve('edits', ({ edits }) => {
      this.load(edits);
      return null;
    });
  }

  insert(id: number, at: number, text: string): void {
    this.#edited({ id, at, text }, this.#text.insert(at, text));
  }

  delete(id: number, at: number, count: number): void {
    this.#edited({ id, at, count }, this.#text.delete(at, count));
  }

  #edited(edit: Omit<Reports['edits'], 'operation' | 'shows'>, operation: unknown): void {
    this.#node.emit('edits', { ...edit, operation, shows: this.#text.value() });
    // Keep a deep copy, so that later changes to the operation object are not sent.
    const copy: unknown = operation === undefined ? null : JSON.parse(JSON.stringify(operation));
    this.#edits.push({ id: edit.id, operation: copy });
  }

  send(to: NodeId): void {
    this.#node.call(to, 'edits', { edits: this.#edits }).catch(unlessLost);
  }

  save(): readonly Edit[] {
    return this.#edits;
  }

  load(edits: readonly Edit[]): void {
    const known = new Set(this.#edits.map(({ id }) => id));
    for (const edit of edits) {
      if (known.has(edit.id)) continue;
      this.#edits.push(edit);
      this.#text.apply(edit.operation as never);
      this.#node.emit('applies', { id: edit.id, shows: this.#text.value() });
    }
  }

  inspect(): { readonly text: string } {
    return { text: this.#text.value() || '(empty)' };
  }
}

export default {
  r: Replica,
  g: GossipProgram,
  t: TextProgram,
  s: SharedSet,
  j: SharedSet,
  l: Leader,
};
