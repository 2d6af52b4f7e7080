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
const ignoreRpcError = (error: unknown) => {
  if (!(error instanceof RpcError)) throw error;
};

/**
 * Copies plain data as `call` does, after passing each part of it through `convert`. Anything that
 * is not plain data stays as it is, so that the grader can name it.
 */
function copyOf(original: unknown, convert = (part: unknown) => part): unknown {
  const data = convert(original);
  if (typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) return data.map((item) => copyOf(item, convert));
  if (data instanceof Uint8Array) return data.slice();
  if ((Object.getPrototypeOf(data) ?? Object.prototype) !== Object.prototype) return data;
  const copy: Record<string, unknown> = {};
  for (const [key, member] of Object.entries(data))
    if (member !== undefined) copy[key] = copyOf(member, convert);
  return copy;
}

/** The grader keeps what is saved as JSON, which has neither bytes nor `Infinity` and `NaN`. */
function encode(part: unknown): unknown {
  if (part instanceof Uint8Array) return { $bytes: [...part] };
  return typeof part === 'number' && !Number.isFinite(part) ? { $number: String(part) } : part;
}

function decode(part: unknown): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if ('$bytes' in part && Array.isArray(part.$bytes)) return Uint8Array.from(part.$bytes);
  return '$number' in part ? Number(part.$number) : part;
}

// ── Parts A and E: states ────────────────────────────────────────────────────────────────────────

interface Value {
  value(): unknown;
  all?(): unknown;
  state(): unknown;
  merge(state: unknown): void;
}

const readValue = (type: TypeName, value: Value) =>
  type === 'register' && value.all ? { value: value.value(), all: value.all() } : value.value();

/** Applies the grader's operations to its CRDTs, and sends their states to other nodes. */
class StateProgram {
  readonly #node: Node;
  readonly #values: Readonly<Partial<Record<TypeName, Value>>>;
  readonly #knownIds = new Map<TypeName, readonly number[]>();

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
    const value = this.#crdtOf(type);
    const known = this.#knownIds.get(type) ?? [];
    this.#knownIds.set(type, [...known, id]);
    const operation = (value as unknown as Record<string, (...args: unknown[]) => unknown>)[method];
    const answer = operation?.apply(value, args) ?? null;
    this.#node.emit('did', {
      id,
      type,
      method,
      args,
      answer,
      known,
      shows: readValue(type, value),
    });
  }

  send(type: TypeName, to: NodeId): void {
    this.#node.call(to, 'state', this.#snapshotOf(type)).catch(ignoreRpcError);
  }

  /** Returns the snapshot that a real replica would write to its disk. */
  save(type: TypeName): Snapshot {
    const snapshot = this.#snapshotOf(type);
    return { ...snapshot, state: copyOf(snapshot.state, encode) };
  }

  /**
   * Merges a snapshot: its own after a restart, or one that the grader has kept of another node.
   */
  load(saved: Snapshot, from = this.#node.id): void {
    this.#merge({ ...saved, state: copyOf(saved.state, decode) }, from);
  }

  /** Lets the grader set the clocks of all replicas to the same time. */
  wallClockMs(): number {
    return Date.now();
  }

  #snapshotOf(type: TypeName): Snapshot {
    return { type, known: this.#knownIds.get(type) ?? [], state: this.#crdtOf(type).state() };
  }

  #merge({ type, known, state }: Snapshot, from: NodeId): void {
    const value = this.#crdtOf(type);
    const mergedIds = [...new Set([...(this.#knownIds.get(type) ?? []), ...known])];
    this.#knownIds.set(type, mergedIds);
    value.merge(state);
    this.#node.emit('merged', { from, type, known: mergedIds, shows: readValue(type, value) });
  }

  #crdtOf(type: TypeName): Value {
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
    const onNameLost = (name: string, account: string) => node.emit('lost', { name, account });
    super(node, { names: new Names(node.id, onNameLost) });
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
      this.#apply(edits);
      return null;
    });
  }

  insert(id: number, at: number, text: string): void {
    this.#recordEdit({ id, at, text }, this.#text.insert(at, text));
  }

  delete(id: number, at: number, count: number): void {
    this.#recordEdit({ id, at, count }, this.#text.delete(at, count));
  }

  #recordEdit(edit: Omit<Reports['edits'], 'operation' | 'shows'>, operation: unknown): void {
    this.#node.emit('edits', { ...edit, operation, shows: this.#text.value() });
    // The class may keep an operation and change it later, so it never shares one with `#edits`.
    this.#edits.push({ id: edit.id, operation: copyOf(operation) ?? null });
  }

  send(to: NodeId): void {
    this.#node.call(to, 'edits', { edits: this.#edits }).catch(ignoreRpcError);
  }

  save(): readonly Edit[] {
    return this.#edits.map(({ id, operation }) => ({ id, operation: copyOf(operation, encode) }));
  }

  load(saved: readonly Edit[]): void {
    this.#apply(saved.map(({ id, operation }) => ({ id, operation: copyOf(operation, decode) })));
  }

  #apply(edits: readonly Edit[]): void {
    const known = new Set(this.#edits.map(({ id }) => id));
    for (const edit of edits) {
      if (known.has(edit.id)) continue;
      this.#edits.push(edit);
      this.#text.apply(copyOf(edit.operation) as never);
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
