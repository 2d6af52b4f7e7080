/**
 * An alternative solution, written from the handout alone to check that the grader follows the
 * contract and not the reference. Requests are retried until answered, and the leader pushes its
 * log. It repeats the accept of its last slot, and falls silent while no majority answers that.
 */
import { type NodeContext, type NodeId, sleep } from 'faultlab/node';
import {
  type AcceptorRpcs,
  acceptorsIn,
  type Ballot,
  type Context,
  isBelow,
  NO_BALLOT,
  type Outputs,
  type Promised,
  type Proposal,
  type ProposerLike,
  type Refusal,
  type ReplicaLike,
  type ReplicaState,
  replicasIn,
  type Slot,
  type StableStorage,
  type Value,
} from '../../contract.ts';

const RPC_OPTIONS = { timeoutMs: 250 };
const HEARTBEAT_MS = 100;
/** A leader sends heartbeats for this long after a majority has last said ok to it. */
const QUORUM_TIMEOUT_MS = 1000;
const ignore = () => undefined;

export class Acceptor {
  constructor(node: Context, storage: StableStorage<{ promised: Ballot; accepted: Proposal[] }>) {
    const state = storage.found ?? { promised: NO_BALLOT, accepted: [] };
    let forgottenBelow = 0;
    node.serve('prepare', async ({ ballot, from }) => {
      if (isBelow(ballot, state.promised)) return { ok: false, promised: state.promised };
      const isNew = isBelow(state.promised, ballot);
      state.promised = ballot;
      const accepted = state.accepted.filter(({ slot }) => slot >= from);
      await (isNew ? storage.save(state) : storage.synced());
      return { ok: true, accepted };
    });
    node.serve('accept', async (proposal) => {
      if (isBelow(proposal.ballot, state.promised)) return { ok: false, promised: state.promised };
      const before = JSON.stringify(state);
      state.promised = proposal.ballot;
      if (proposal.slot >= forgottenBelow)
        state.accepted = [
          ...state.accepted.filter(({ slot }) => slot !== proposal.slot),
          proposal,
        ].sort((a, b) => b.slot - a.slot);
      await (JSON.stringify(state) === before ? storage.synced() : storage.save(state));
      return { ok: true };
    });
    node.serve('forget', ({ below }) => {
      forgottenBelow = Math.max(forgottenBelow, below);
      if (state.accepted.every(({ slot }) => slot >= below)) return null;
      state.accepted = state.accepted.filter(({ slot }) => slot >= below);
      void storage.save(state);
      return null;
    });
  }
}

/** Asks each acceptor again and again, until a majority has said ok or one has refused. */
function collectQuorum<Ok extends { ok: true }>(
  peers: readonly NodeId[],
  request: (acceptor: NodeId) => Promise<Ok | Refusal>,
): Promise<{ ok: true; replies: Ok[] } | Refusal> {
  const acceptors = acceptorsIn(peers);
  const replies: Ok[] = [];
  let isDone = false;
  return new Promise((resolve) => {
    acceptors.forEach(async (acceptor) => {
      let reply: Ok | Refusal | undefined;
      while (!isDone && !reply) reply = await request(acceptor).catch(ignore);
      if (isDone || !reply) return;
      if (reply.ok) replies.push(reply);
      isDone = !reply.ok || replies.length > acceptors.length / 2;
      if (isDone) resolve(reply.ok ? { ok: true, replies } : reply);
    });
  });
}

function highestProposals(promises: readonly Promised[]): Map<Slot, Proposal> {
  const best = new Map<Slot, Proposal>();
  for (const report of promises.flatMap(({ accepted }) => accepted))
    if (isBelow(best.get(report.slot)?.ballot ?? NO_BALLOT, report.ballot))
      best.set(report.slot, report);
  return best;
}

export class Proposer implements ProposerLike {
  readonly #node: Context;
  readonly #storage: StableStorage<number>;

  constructor(node: Context, storage: StableStorage<number>) {
    this.#node = node;
    this.#storage = storage;
  }

  async decide(ownValue: string): Promise<Value> {
    const node = this.#node;
    for (let round = (this.#storage.found ?? 0) + 1; ; round++) {
      await this.#storage.save(round);
      const ballot = { round, node: node.id };
      const phase1 = await collectQuorum<Promised>(node.peers, (to) =>
        node.call(to, 'prepare', { ballot, from: 0 }, RPC_OPTIONS),
      );
      if (phase1.ok) {
        const { value } = highestProposals(phase1.replies).get(0) ?? { value: ownValue };
        const phase2 = await collectQuorum(node.peers, (to) =>
          node.call(to, 'accept', { ballot, slot: 0, value }, RPC_OPTIONS),
        );
        if (phase2.ok) return value;
        round = phase2.promised.round;
      } else round = phase1.promised.round;
      await sleep(500 * Math.random());
    }
  }
}

interface Rpcs extends AcceptorRpcs {
  beat(args: { ballot: Ballot; from: Slot; values: Value[] }): { durable: number };
}

interface DurableState {
  round: number;
  log: Value[];
}

export class Replica implements ReplicaLike {
  readonly #node: NodeContext<Rpcs, Outputs>;
  readonly #storage: StableStorage<DurableState>;
  readonly #log: Value[] = [];
  readonly #chosen = new Map<Slot, Value>();
  /** How many slots each replica has on its disk, this one included. */
  readonly #durableLengths = new Map<NodeId, number>();
  #role: ReplicaState['role'] = 'follower';
  #ballot = NO_BALLOT;
  #highestBallot: Ballot;
  #nextSlot = 0;
  #confirmedMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(node: NodeContext<Rpcs, Outputs>, storage: StableStorage<DurableState>) {
    this.#node = node;
    this.#storage = storage;
    this.#highestBallot = { round: storage.found?.round ?? 0, node: '' };
    this.#learn(0, storage.found?.log ?? []);
    node.serve('beat', ({ ballot, from, values }) => {
      this.#becomeFollower(ballot);
      this.#learn(from, values);
      return { durable: this.#durableAt(node.id) };
    });
    this.#becomeFollower(this.#highestBallot);
    setInterval(() => this.#sendHeartbeats(), HEARTBEAT_MS);
  }

  propose(command: string): boolean {
    if (this.#role !== 'leader') return false;
    void this.#choose(this.#nextSlot++, command);
    return true;
  }

  async read(): Promise<number | null> {
    if (this.#role !== 'leader') return null;
    const ballot = this.#ballot;
    const slots = this.#nextSlot;
    const result = await this.#prepare(ballot, slots);
    if (!result.ok) this.#becomeFollower(result.promised);
    while (this.#hasRole('leader', ballot) && this.#log.length < slots) await sleep(20);
    return this.#hasRole('leader', ballot) ? slots : null;
  }

  inspect(): ReplicaState {
    return { role: this.#role, ballot: this.#ballot };
  }

  #hasRole = (role: ReplicaState['role'], ballot: Ballot) =>
    this.#role === role && this.#ballot === ballot;
  #durableAt = (replica: NodeId) => this.#durableLengths.get(replica) ?? 0;

  #prepare(ballot: Ballot, from: Slot) {
    return collectQuorum<Promised>(this.#node.peers, (to) =>
      this.#node.call(to, 'prepare', { ballot, from }, RPC_OPTIONS),
    );
  }

  #becomeFollower(ballot: Ballot): void {
    if (isBelow(ballot, this.#highestBallot) || ballot.node === this.#node.id) return;
    this.#highestBallot = ballot;
    this.#role = 'follower';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#campaign(), 400 + 400 * Math.random());
  }

  async #campaign(): Promise<void> {
    const ballot = { round: this.#highestBallot.round + 1, node: this.#node.id };
    this.#highestBallot = ballot;
    this.#ballot = ballot;
    this.#role = 'candidate';
    await this.#save();
    const from = this.#log.length;
    const result = await this.#prepare(ballot, from);
    if (!result.ok) return this.#becomeFollower(result.promised);
    if (!this.#hasRole('candidate', ballot)) return;
    this.#role = 'leader';
    const reports = highestProposals(result.replies);
    const last = Math.max(-1, ...reports.keys());
    // Start after the log, not at `from`: acceptors may have forgotten slots learnt since then.
    for (this.#nextSlot = this.#log.length; this.#nextSlot <= last; this.#nextSlot++)
      void this.#choose(this.#nextSlot, reports.get(this.#nextSlot)?.value ?? null);
    if (this.#nextSlot === 0) void this.#choose(this.#nextSlot++, null);
    this.#confirmedMs = performance.now();
    this.#sendHeartbeats();
    while (this.#hasRole('leader', ballot)) {
      const value = this.#log.at(-1);
      if (value !== undefined) await this.#choose(this.#log.length - 1, value);
      await sleep(3 * HEARTBEAT_MS);
    }
  }

  async #choose(slot: Slot, value: Value): Promise<void> {
    const proposal = { ballot: this.#ballot, slot, value };
    const result = await collectQuorum(this.#node.peers, (to) =>
      this.#node.call(to, 'accept', proposal, RPC_OPTIONS),
    );
    if (!result.ok) return this.#becomeFollower(result.promised);
    this.#confirmedMs = performance.now();
    this.#learn(slot, [value]);
  }

  #learn(from: Slot, values: readonly Value[]): void {
    for (const [index, value] of values.entries()) this.#chosen.set(from + index, value);
    const before = this.#log.length;
    for (let slot = before; this.#chosen.has(slot); slot++) {
      const value = this.#chosen.get(slot) as Value;
      this.#log.push(value);
      this.#node.emit('apply', { slot, value });
    }
    if (this.#log.length > before) void this.#save();
  }

  async #save(): Promise<void> {
    const slots = this.#log.length;
    await this.#storage.save({ round: this.#highestBallot.round, log: this.#log });
    this.#durableLengths.set(this.#node.id, slots);
  }

  #sendHeartbeats(): void {
    if (this.#role !== 'leader' || performance.now() > this.#confirmedMs + QUORUM_TIMEOUT_MS)
      return;
    const node = this.#node;
    const others = replicasIn(node.peers);
    for (const other of others) {
      const from = this.#durableAt(other);
      node
        .call(other, 'beat', { ballot: this.#ballot, from, values: this.#log.slice(from) })
        .then(({ durable }) => this.#durableLengths.set(other, durable), ignore);
    }
    const below = Math.min(...[node.id, ...others].map(this.#durableAt));
    for (const to of acceptorsIn(node.peers)) node.call(to, 'forget', { below }).catch(ignore);
  }
}
