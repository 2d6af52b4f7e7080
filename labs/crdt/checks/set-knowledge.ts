/**
 * Part D: what each replica of the shared set must show. Its messages are the student's own, so
 * the grader cannot read what a replica knows. It keeps two bounds instead:
 *
 * - A replica *may* know a change if a chain of messages leads from the change to it.
 * - It *does* know a change that it made, that alone explains what it shows, or that another
 *   replica knew when the two were in contact for `SYNC_MS`.
 */
import type { Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';

export interface Change {
  /** Changes are numbered across all replicas. */
  readonly number: number;
  readonly node: NodeId;
  readonly atMs: number;
}

export interface Addition extends Change {
  readonly element: string;
  /** The replicas that know it, in their current incarnations. */
  readonly knownBy: Set<NodeId>;
  /** The replicas that know of its removal. */
  readonly removalKnownBy: Set<NodeId>;
  /** The first removal that may have known of it. */
  removal?: Change;
}

/**
 * An element that is missing despite `addition` (`lost`), or present with no live addition
 * (`back`).
 */
export type Anomaly =
  | { readonly kind: 'lost'; readonly element: string; readonly addition: Addition }
  | { readonly kind: 'back'; readonly element: string; readonly addition: Addition | undefined };

/** For each replica, the number of its last change that may be known: a vector clock. */
type VectorClock = ReadonlyMap<NodeId, number>;
export type VectorClocks = Map<NodeId, VectorClock>;

const EMPTY_CLOCK: VectorClock = new Map();

export const clocksOf = (run: Pick<InvariantContext, 'state'>): VectorClocks =>
  run.state('horizons', () => new Map());

/**
 * Piggybacks the vector clocks on messages. The clocks survive a crash, as a replica may persist
 * its state.
 */
export function trackCausality(): Invariant {
  const clocksAtSend = new WeakMap<WireMessage, VectorClock>();
  return {
    name: 'tracks what replicas may know',
    onSend(message, context) {
      clocksAtSend.set(message, clocksOf(context).get(message.from) ?? EMPTY_CLOCK);
    },
    onDeliver(message, context) {
      const clocks = clocksOf(context);
      for (const [node, number] of clocksAtSend.get(message) ?? EMPTY_CLOCK) {
        const receiverClock = clocks.get(message.to) ?? EMPTY_CLOCK;
        if (number > (receiverClock.get(node) ?? 0))
          clocks.set(message.to, new Map(receiverClock).set(node, number));
      }
    },
  };
}

export class SetKnowledge {
  readonly #clocks: VectorClocks;
  readonly #additions = new Map<string, Addition[]>();
  /** For each replica, the additions that it knows, until it is seen to lack their element. */
  readonly #liveAdditions = new Map<NodeId, Set<Addition>>();
  #changeCount = 0;

  constructor(clocks: VectorClocks) {
    this.#clocks = clocks;
  }

  onAdd(node: NodeId, element: string, atMs: number): void {
    const { number } = this.#newChange(node, atMs);
    const addition: Addition = {
      number,
      node,
      atMs,
      element,
      knownBy: new Set(),
      removalKnownBy: new Set(),
    };
    this.#learn(node, addition);
    this.#additions.set(element, [...(this.#additions.get(element) ?? []), addition]);
  }

  onRemove(node: NodeId, element: string, atMs: number): void {
    const removal = this.#newChange(node, atMs);
    for (const addition of this.#additions.get(element) ?? []) {
      if (this.#mayKnow(node, addition)) addition.removal ??= removal;
      if (addition.knownBy.has(node)) addition.removalKnownBy.add(node);
    }
  }

  onBoot(node: NodeId): void {
    this.#liveAdditions.delete(node);
    for (const { knownBy, removalKnownBy } of this.#allAdditions()) {
      knownBy.delete(node);
      removalKnownBy.delete(node);
    }
  }

  /** Records that each of these replicas knows what any of them knew. */
  onFullSync(group: readonly NodeId[]): void {
    for (const addition of this.#allAdditions()) {
      const { knownBy, removalKnownBy } = addition;
      if (group.some((node) => knownBy.has(node)))
        for (const node of group) this.#learn(node, addition);
      if (group.some((node) => removalKnownBy.has(node)))
        for (const node of group) removalKnownBy.add(node);
    }
  }

  /** Infers what a replica knows from its elements, and returns the first anomaly. */
  observe(node: NodeId, elements: ReadonlySet<string>): Anomaly | undefined {
    for (const element of elements) {
      const additions = this.#additions.get(element) ?? [];
      const candidates = additions.filter((each) => this.#mayKnow(node, each));
      const [cause, otherCause] = candidates.filter(
        ({ removalKnownBy }) => !removalKnownBy.has(node),
      );
      if (cause === undefined) return { kind: 'back', element, addition: candidates.at(-1) };
      if (otherCause === undefined) this.#learn(node, cause);
    }
    const liveAdditions = this.#liveAdditionsOf(node);
    for (const addition of liveAdditions) {
      const { element } = addition;
      if (elements.has(element)) continue;
      if (addition.removal === undefined) return { kind: 'lost', element, addition };
      addition.removalKnownBy.add(node);
      liveAdditions.delete(addition);
    }
    return undefined;
  }

  #learn(node: NodeId, addition: Addition): void {
    if (addition.knownBy.has(node)) return;
    addition.knownBy.add(node);
    this.#liveAdditionsOf(node).add(addition);
  }

  #liveAdditionsOf(node: NodeId): Set<Addition> {
    return this.#liveAdditions.getOrInsert(node, new Set());
  }

  #newChange(node: NodeId, atMs: number): Change {
    const number = ++this.#changeCount;
    this.#clocks.set(node, new Map(this.#clocks.get(node)).set(node, number));
    return { number, node, atMs };
  }

  #mayKnow(node: NodeId, change: Change): boolean {
    return (this.#clocks.get(node)?.get(change.node) ?? 0) >= change.number;
  }

  #allAdditions(): Addition[] {
    return [...this.#additions.values()].flat();
  }
}
