/**
 * An alternative solution of parts A to C. The counter is a list of additions, the set has tags and
 * tombstones (Shapiro et al. 2011), and values have version vectors, as in Dynamo. Nodes push their
 * logs to peers that have not acknowledged them. The text is computed from its causal tree on every
 * read.
 */
import { type NodeId, sleep } from 'faultlab/node';
import type {
  CounterLike,
  GossipContext,
  GossipLike,
  MapLike,
  RegisterLike,
  SetLike,
  TextLike,
} from '../../contract.ts';

// ── Part A ───────────────────────────────────────────────────────────────────────────────────────

export class ListCounter implements CounterLike<Readonly<Record<string, number>>> {
  #additions: Readonly<Record<string, number>> = {};

  add(amount: number): void {
    this.#additions = { ...this.#additions, [crypto.randomUUID()]: amount };
  }

  value(): number {
    return Object.values(this.#additions).reduce((a, b) => a + b, 0);
  }

  state() {
    return this.#additions;
  }

  merge(additions: Readonly<Record<string, number>>): void {
    this.#additions = { ...this.#additions, ...additions };
  }
}

interface Tags {
  readonly added: readonly (readonly [tag: string, element: string])[];
  readonly removed: readonly string[];
}

export class TombstoneSet implements SetLike<Tags> {
  readonly #added = new Map<string, string>();
  readonly #removed = new Set<string>();

  add(element: string): void {
    this.#added.set(crypto.randomUUID(), element);
  }

  remove(element: string): void {
    for (const [tag, other] of this.#added) if (other === element) this.#removed.add(tag);
  }

  clear(): void {
    for (const tag of this.#added.keys()) this.#removed.add(tag);
  }

  value(): readonly string[] {
    const present = [...this.#added].filter(([tag]) => !this.#removed.has(tag));
    return [...new Set(present.map(([, element]) => element))];
  }

  state(): Tags {
    return { added: [...this.#added], removed: [...this.#removed] };
  }

  merge({ added, removed }: Tags): void {
    for (const [tag, element] of added) this.#added.set(tag, element);
    for (const tag of removed) this.#removed.add(tag);
  }
}

type Version = Readonly<Record<string, number>>;

/** Null is a tombstone: it merges like any other value, but is not shown. */
interface Sibling {
  readonly version: Version;
  readonly value: string | null;
}

const covers = (a: Version, b: Version) =>
  Object.entries(b).every(([site, number]) => (a[site] ?? 0) >= number);

/** The distinct versions that no other version covers. */
function siblingsAmong(all: readonly Sibling[]): readonly Sibling[] {
  const isSame = (a: Sibling, b: Sibling) =>
    covers(a.version, b.version) && covers(b.version, a.version);
  const unique = all.filter((item, i) => all.findIndex((other) => isSame(item, other)) === i);
  return unique.filter((a) => !unique.some((b) => b !== a && covers(b.version, a.version)));
}

class Siblings {
  readonly #incarnation = crypto.randomUUID();
  all: readonly Sibling[] = [];
  #sequence = 0;

  write(value: string | null): void {
    const version: Record<string, number> = {};
    for (const sibling of this.all)
      for (const [site, number] of Object.entries(sibling.version))
        version[site] = Math.max(number, version[site] ?? 0);
    version[this.#incarnation] = ++this.#sequence;
    this.all = [{ version, value }];
  }

  get values(): readonly string[] {
    return this.all.flatMap(({ value }) => value ?? []).sort();
  }

  merge(all: readonly Sibling[]): void {
    this.all = siblingsAmong([...this.all, ...all]);
  }
}

export class SiblingRegister implements RegisterLike<readonly Sibling[]> {
  readonly #siblings = new Siblings();

  write(value: string): void {
    this.#siblings.write(value);
  }

  all(): readonly string[] {
    return this.#siblings.values;
  }

  value(): string | null {
    return this.all()[0] ?? null;
  }

  state(): readonly Sibling[] {
    return this.#siblings.all;
  }

  merge(state: readonly Sibling[]): void {
    this.#siblings.merge(state);
  }
}

type MapState = Readonly<Record<string, readonly Sibling[]>>;

export class SiblingMap implements MapLike<MapState> {
  readonly #keys = new Map<string, Siblings>();

  set(key: string, value: string): void {
    this.#siblingsOf(key).write(value);
  }

  delete(key: string): void {
    this.#siblingsOf(key).write(null);
  }

  value(): Readonly<Record<string, string>> {
    const entries = [...this.#keys].flatMap(([key, { values }]) =>
      values[0] === undefined ? [] : [[key, values[0]] as const],
    );
    return Object.fromEntries(entries);
  }

  state(): MapState {
    return Object.fromEntries([...this.#keys].map(([key, { all }]) => [key, all]));
  }

  merge(state: MapState): void {
    for (const [key, all] of Object.entries(state)) this.#siblingsOf(key).merge(all);
  }

  #siblingsOf(key: string): Siblings {
    const siblings = this.#keys.get(key) ?? new Siblings();
    this.#keys.set(key, siblings);
    return siblings;
  }
}

// ── Part B ───────────────────────────────────────────────────────────────────────────────────────

interface LogEntry {
  readonly id: string;
  readonly text: string;
}

interface Rpcs {
  /**
   * A slice of the caller's log. Returns the callee's incarnation, and how much of that log it has.
   */
  log(args: {
    readonly site: string;
    readonly from: number;
    readonly entries: readonly LogEntry[];
  }): {
    readonly site: string;
    readonly ackedLength: number;
  };
}

const PERIOD_MS = 120;

export class LogPushGossip implements GossipLike {
  readonly #node: GossipContext<Rpcs>;
  readonly #deliver: (operation: string) => void;
  readonly #incarnation = crypto.randomUUID();
  readonly #log: LogEntry[] = [];
  readonly #ids = new Set<string>();
  /** How much of our log others have, and how much of theirs we have. */
  readonly #peerAcks = new Map<NodeId, { readonly site: string; readonly ackedLength: number }>();
  readonly #received = new Map<string, number>();
  /** All incarnations that have sent anything. */
  readonly #incarnations = new Set<string>();

  constructor(node: GossipContext<Rpcs>, deliver: (operation: string) => void) {
    this.#node = node;
    this.#deliver = deliver;
    node.serve('log', ({ site, from, entries }, sender) => {
      const ackedLength = this.#received.get(site) ?? 0;
      // Ignore a slice that would leave a gap in the sender's log.
      if (from <= ackedLength) {
        for (const item of entries) this.#receive(item);
        this.#received.set(site, Math.max(ackedLength, from + entries.length));
      }
      // A new incarnation has lost all that its predecessor had.
      if (!this.#incarnations.has(site)) this.#peerAcks.delete(sender);
      this.#incarnations.add(site);
      return { site: this.#incarnation, ackedLength: this.#received.get(site) ?? 0 };
    });
    for (const peer of node.peers) void this.#push(peer);
    void this.#runGossip();
  }

  publish(text: string): void {
    this.#receive({ id: crypto.randomUUID(), text });
  }

  #receive(item: LogEntry): void {
    if (this.#ids.has(item.id)) return;
    this.#ids.add(item.id);
    this.#log.push(item);
    this.#deliver(item.text);
  }

  async #runGossip(): Promise<void> {
    for (;;) {
      await sleep(PERIOD_MS * (0.5 + Math.random()));
      const laggingPeers = this.#node.peers.filter(
        (peer) => (this.#peerAcks.get(peer)?.ackedLength ?? -1) < this.#log.length,
      );
      const peer = laggingPeers[Math.floor(Math.random() * laggingPeers.length)];
      if (peer !== undefined) void this.#push(peer);
    }
  }

  async #push(peer: NodeId): Promise<void> {
    const from = this.#peerAcks.get(peer)?.ackedLength ?? 0;
    const args = { site: this.#incarnation, from, entries: this.#log.slice(from) };
    const incarnationCount = this.#incarnations.size;
    const reply = await this.#node.call(peer, 'log', args, { timeoutMs: 600 }).catch(() => null);
    const known = this.#peerAcks.get(peer);
    // The reply may come from an incarnation that has since crashed.
    if (this.#incarnations.size > incarnationCount) return;
    if (reply === null || (known?.site === reply.site && known.ackedLength > reply.ackedLength))
      return;
    this.#peerAcks.set(peer, reply);
  }
}

// ── Part C ───────────────────────────────────────────────────────────────────────────────────────

interface TreeNode {
  readonly id: string;
  /** Greater than that of all characters that its replica had seen. */
  readonly time: number;
  readonly parent: string | null;
  readonly text: string;
}

interface Edit {
  readonly typed: readonly TreeNode[];
  readonly deleted: readonly string[];
}

export class CausalTreeText implements TextLike<Edit> {
  readonly #nodes = new Map<string, TreeNode>();
  readonly #deleted = new Set<string>();

  value(): string {
    return this.#visible()
      .map(({ text }) => text)
      .join('');
  }

  insert(at: number, text: string): Edit {
    let parent = this.#visible()[at - 1]?.id ?? null;
    const typed = text.split('').map((letter) => {
      const time = 1 + Math.max(0, ...[...this.#nodes.values()].map((node) => node.time));
      const node = { id: crypto.randomUUID(), time, parent, text: letter };
      this.#nodes.set(node.id, node);
      parent = node.id;
      return node;
    });
    return { typed, deleted: [] };
  }

  delete(at: number, count: number): Edit {
    const gone = this.#visible().slice(at, at + count);
    const edit = { typed: [], deleted: gone.map(({ id }) => id) };
    this.apply(edit);
    return edit;
  }

  apply({ typed, deleted }: Edit): void {
    for (const node of typed) this.#nodes.set(node.id, node);
    for (const id of deleted) this.#deleted.add(id);
  }

  #visible(): readonly TreeNode[] {
    const childrenByParent = new Map<string | null, TreeNode[]>();
    for (const node of this.#nodes.values())
      childrenByParent.set(node.parent, [...(childrenByParent.get(node.parent) ?? []), node]);
    const preorder = (id: string | null): TreeNode[] => {
      const next = childrenByParent.get(id) ?? [];
      next.sort((a, b) => b.time - a.time || (a.id < b.id ? -1 : 1));
      return next.flatMap((node) => [node, ...preorder(node.id)]);
    };
    return preorder(null).filter(({ id }) => !this.#deleted.has(id));
  }
}
