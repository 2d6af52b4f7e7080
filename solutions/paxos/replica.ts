/**
 * A replica: proposer and learner of a log (§3). Safety rests on the acceptors alone. Replicas send
 * each other only chosen values, which stay valid whoever sends them and however late they arrive.
 */
import type { NodeContext, NodeId } from 'faultlab/node';
import { Attempt, onTimeout, RPC_OPTIONS } from './attempt.ts';
import {
  type AcceptorRpcs,
  acceptorsIn,
  type Ballot,
  isBelow,
  NO_BALLOT,
  type Outputs,
  type ReplicaLike,
  type ReplicaState,
  replicasIn,
  type Slot,
  type StableStorage,
  type Value,
} from './contract.ts';

const HEARTBEAT_MS = 60;
const FORGET_MS = 300;
/** The election timeout is random, between this value and twice this value. */
const ELECTION_MS = 300;
/** The interval and the timeout of the probes with which a leader confirms its ballot. */
const PROBE_MS = 500;
const VALUES_PER_MESSAGE_MAX = 100;

interface Heartbeat {
  readonly ballot: Ballot;
  /** The chosen values from this slot on. */
  readonly from: Slot;
  readonly values: readonly Value[];
}

interface Rpcs extends AcceptorRpcs {
  /** The reply is the number of slots on the disk of the receiver. */
  heartbeat(args: Heartbeat): number;
}

interface DurableState {
  readonly round: number;
  readonly log: readonly Value[];
}

export default class Replica implements ReplicaLike {
  readonly #node: NodeContext<Rpcs, Outputs>;
  readonly #storage: StableStorage<DurableState>;
  /** The highest round that this replica has used or seen. */
  #round: number;
  /** The applied values. The first `#durableLength` slots are on the disk. */
  readonly #log: Value[] = [];
  #durableLength = 0;
  /** Chosen values that cannot be applied yet, because an earlier slot is missing. */
  readonly #outOfOrder = new Map<Slot, Value>();
  /** How many slots each other replica is known to have on its disk. */
  readonly #peerLengths: Map<NodeId, number>;
  #role: ReplicaState['role'] = 'follower';
  #attempt: Attempt | undefined;
  #timers: ReturnType<typeof setTimeout>[] = [];

  // On leaders only.
  #nextSlot: Slot = 0;
  #reads: { readonly slots: number; readonly answer: (slots: number | null) => void }[] = [];

  constructor(node: NodeContext<Rpcs, Outputs>, storage: StableStorage<DurableState>) {
    this.#node = node;
    this.#storage = storage;
    this.#round = storage.found?.round ?? 0;
    this.#peerLengths = new Map(replicasIn(node.peers).map((other) => [other, 0]));
    this.#learn(0, storage.found?.log ?? []);
    node.serve('heartbeat', (args) => this.#onHeartbeat(args));
    this.#becomeFollower(NO_BALLOT);
  }

  inspect() {
    return {
      role: this.#role,
      ballot: this.#attempt?.ballot ?? NO_BALLOT,
      applied: this.#log.length,
    };
  }

  propose(command: string): boolean {
    if (this.#role !== 'leader') return false;
    void this.#choose(this.#nextSlot++, command);
    return true;
  }

  /**
   * If a majority still accepts this ballot, no higher ballot had chosen anything when `read` was
   * called. Everything that this or a lower ballot has chosen lies below the next free slot.
   */
  async read(): Promise<number | null> {
    if (this.#role !== 'leader') return null;
    const slots = this.#nextSlot;
    if (!(await this.#attempt?.prepare(slots))) return null;
    if (slots <= this.#log.length) return slots;
    return new Promise((answer) => this.#reads.push({ slots, answer }));
  }

  #becomeFollower({ round }: Ballot): void {
    this.#round = Math.max(this.#round, round);
    this.#role = 'follower';
    if (this.#attempt) this.#attempt.isOver = true;
    for (const { answer } of this.#reads.splice(0)) answer(null);
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers = [setTimeout(() => this.#campaign(), ELECTION_MS * (1 + Math.random()))];
  }

  async #campaign(): Promise<void> {
    const attempt = new Attempt(this.#node, ++this.#round, (promised) =>
      this.#becomeFollower(promised),
    );
    this.#attempt = attempt;
    this.#role = 'candidate';
    await this.#save();
    const reported = await attempt.prepare(this.#log.length);
    if (reported === undefined) return;
    this.#role = 'leader';
    this.#nextSlot = Math.max(this.#log.length - 1, ...reported.keys()) + 1;
    for (let slot = this.#log.length; slot < this.#nextSlot; slot++)
      void this.#choose(slot, reported.get(slot)?.value ?? null);
    const sendHeartbeats = () => this.#heartbeat(attempt.ballot);
    this.#timers = [
      setInterval(sendHeartbeats, HEARTBEAT_MS),
      setInterval(() => this.#sendForget(), FORGET_MS),
      this.#keepProbing(this.#nextSlot++),
    ];
    sendHeartbeats();
  }

  /**
   * Proposes a no-op for one slot repeatedly. Otherwise an idle leader would not notice a higher
   * ballot, and a leader cut off from the acceptors would keep the others from campaigning.
   */
  #keepProbing(slot: Slot): ReturnType<typeof setInterval> {
    let isConfirmed = false;
    const probe = async () => {
      isConfirmed = false;
      isConfirmed = await this.#choose(slot, null);
    };
    void probe();
    return setInterval(() => (isConfirmed ? probe() : this.#becomeFollower(NO_BALLOT)), PROBE_MS);
  }

  async #choose(slot: Slot, value: Value): Promise<boolean> {
    if (!(await this.#attempt?.accept(slot, value))) return false;
    this.#learn(slot, [value]);
    return true;
  }

  #heartbeat(ballot: Ballot): void {
    for (const [other, from] of this.#peerLengths) {
      const values = this.#log.slice(from, from + VALUES_PER_MESSAGE_MAX);
      const call = this.#node.call(other, 'heartbeat', { ballot, from, values }, RPC_OPTIONS);
      call.then((slots) => this.#peerLengths.set(other, slots), onTimeout);
    }
  }

  #onHeartbeat({ ballot, from, values }: Heartbeat): number {
    const ownBallot = this.#role === 'follower' ? undefined : this.#attempt?.ballot;
    if (ownBallot === undefined || isBelow(ownBallot, ballot)) this.#becomeFollower(ballot);
    this.#learn(from, values);
    return this.#durableLength;
  }

  /** Runs periodically on a leader, as a `forget` can be lost or be undone by a late accept. */
  #sendForget(): void {
    const below = Math.min(this.#durableLength, ...this.#peerLengths.values());
    for (const acceptor of acceptorsIn(this.#node.peers))
      this.#node.call(acceptor, 'forget', { below }, RPC_OPTIONS).catch(onTimeout);
  }

  #learn(from: Slot, values: readonly Value[]): void {
    const before = this.#log.length;
    for (const [i, value] of values.entries())
      if (from + i >= before) this.#outOfOrder.set(from + i, value);
    for (let slot = before; this.#outOfOrder.has(slot); slot++) {
      const value = this.#outOfOrder.get(slot) as Value;
      this.#outOfOrder.delete(slot);
      this.#log.push(value);
      this.#node.emit('apply', { slot, value });
    }
    if (this.#log.length === before) return;
    void this.#save();
    for (const { slots, answer } of this.#reads) if (slots <= this.#log.length) answer(slots);
    this.#reads = this.#reads.filter(({ slots }) => slots > this.#log.length);
  }

  async #save(): Promise<void> {
    const { length } = this.#log;
    await this.#storage.save({ round: this.#round, log: this.#log });
    this.#durableLength = length;
  }
}
