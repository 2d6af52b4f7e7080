/**
 * The happened-before relation of a run, kept with the grader's own vector clocks. They are derived
 * from the messages and the order of events on each node, never from a submission's stamps.
 */
import type { NodeId, WireMessage } from 'faultlab';

/** An event with its vector clock: how many events of each node precede it, itself included. */
export interface CausalEvent {
  readonly node: NodeId;
  readonly atMs: number;
  readonly vectorClock: ReadonlyMap<NodeId, number>;
}

type VectorClock = ReadonlyMap<NodeId, number>;
const EMPTY_CLOCK: VectorClock = new Map();

/** The given programs send stamped messages, and envelopes of a link (skeleton/link.ts). */
const isStamped = (message: WireMessage) =>
  message.kind === 'request' && message.method === 'message';
const isEnvelope = (message: WireMessage) =>
  message.kind === 'request' && message.method === 'link';

export class Causality {
  readonly #clocks = new Map<NodeId, VectorClock>();
  readonly #clocksAtSend = new WeakMap<WireMessage, VectorClock>();
  /** The sender's vector clock when each envelope was first sent. */
  readonly #envelopeClocks = new Map<string, VectorClock>();
  readonly #arrivedEnvelopes = new Set<string>();
  readonly #lastDeliveredSeq = new Map<string, number>();
  /** For each node, the vector clock of the stamped message that is being delivered to it. */
  readonly #incomingClocks = new Map<NodeId, VectorClock>();

  /** Whether `a` happened before `b` (Lamport 1978). No event happened before itself. */
  happenedBefore(a: CausalEvent, b: CausalEvent): boolean {
    return a !== b && countOf(a.vectorClock, a.node) <= countOf(b.vectorClock, a.node);
  }

  /** Records an event. With `receives`, the event is the receipt of the current message. */
  record(node: NodeId, atMs: number, { receives = false, count = 1 } = {}): CausalEvent {
    if (receives) this.#merge(node, this.#incomingClocks.get(node) ?? EMPTY_CLOCK);
    const vectorClock = new Map(this.#clocks.get(node) ?? EMPTY_CLOCK);
    vectorClock.set(node, countOf(vectorClock, node) + count);
    this.#clocks.set(node, vectorClock);
    return { node, atMs, vectorClock };
  }

  onSend(message: WireMessage): void {
    const clock = this.#clocks.get(message.from) ?? EMPTY_CLOCK;
    if (isStamped(message)) this.#clocksAtSend.set(message, clock);
    if (!isEnvelope(message)) return;
    const key = envelopeKey(message);
    this.#envelopeClocks.getOrInsert(key, clock);
  }

  onDeliver(message: WireMessage): void {
    if (isStamped(message))
      this.#incomingClocks.set(message.to, this.#clocksAtSend.get(message) ?? EMPTY_CLOCK);
    if (isEnvelope(message)) this.#deliverInOrder(message);
  }

  /** Mirrors `ReliableLink`, which delivers each message once, in the order of sending. */
  #deliverInOrder(message: WireMessage): void {
    const link = `${message.from} ${message.to}`;
    this.#arrivedEnvelopes.add(envelopeKey(message));
    let next = (this.#lastDeliveredSeq.get(link) ?? 0) + 1;
    for (; this.#arrivedEnvelopes.has(`${link} ${next}`); next++) {
      this.#merge(message.to, this.#envelopeClocks.get(`${link} ${next}`) ?? EMPTY_CLOCK);
      this.#lastDeliveredSeq.set(link, next);
    }
  }

  #merge(node: NodeId, clock: VectorClock): void {
    const merged = new Map(this.#clocks.get(node) ?? EMPTY_CLOCK);
    for (const [other, count] of clock) merged.set(other, Math.max(countOf(merged, other), count));
    this.#clocks.set(node, merged);
  }
}

const countOf = (vector: VectorClock, node: NodeId) => vector.get(node) ?? 0;

const envelopeKey = ({ from, to, body }: WireMessage) =>
  `${from} ${to} ${(body as { number: number }).number}`;
