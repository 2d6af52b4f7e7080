/**
 * An alternative solution, as unlike the others as the contract allows. The acceptor takes one
 * request at a time. No request is repeated: a timeout costs the ballot. Replicas pull from each
 * other, apply only what is on their disk, and all send `forget`. A new leader adds a no-op, which
 * it repeats at each timeout, and reads share their round of messages.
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

const RPC_OPTIONS = { timeoutMs: 400 };
const PULL_MS = 200;
const backOffMs = (failures: number) => Math.random() * Math.min(1000, 100 * 2 ** failures);

interface AcceptorState {
  promised: Ballot;
  forgottenBelow: Slot;
  slots: Record<Slot, Proposal>;
}

export class Acceptor {
  constructor(node: Context, storage: StableStorage<AcceptorState>) {
    const state = storage.found ?? { promised: NO_BALLOT, forgottenBelow: 0, slots: {} };
    let queue: Promise<unknown> = Promise.resolve();
    function runSerially<Reply>(step: () => Reply): Promise<Reply> {
      const result = queue.then(async () => {
        const before = JSON.stringify(state);
        const reply = step();
        if (JSON.stringify(state) !== before) await storage.save(state);
        return reply;
      });
      queue = result;
      return result;
    }
    const vote = <Ok>(ballot: Ballot, step: () => Ok) =>
      runSerially((): Ok | Refusal => {
        if (isBelow(ballot, state.promised)) return { ok: false, promised: state.promised };
        state.promised = ballot;
        return step();
      });
    node.serve('prepare', ({ ballot, from }) =>
      vote(ballot, () => ({
        ok: true as const,
        accepted: Object.values(state.slots)
          .filter(({ slot }) => slot >= from)
          .reverse(),
      })),
    );
    node.serve('accept', (proposal) =>
      vote(proposal.ballot, () => {
        if (proposal.slot >= state.forgottenBelow) state.slots[proposal.slot] = proposal;
        return { ok: true as const };
      }),
    );
    node.serve('forget', ({ below }) =>
      runSerially(() => {
        while (state.forgottenBelow < below) delete state.slots[state.forgottenBelow++];
        return null;
      }),
    );
  }
}

/**
 * The two phases. Each asks once, and goes on after a refusal for as long as a majority is
 * possible.
 */
class QuorumClient {
  /** The highest round that this node has used or seen. */
  round: number;
  readonly #node: Pick<Context, 'id' | 'peers' | 'call'>;

  constructor(node: Pick<Context, 'id' | 'peers' | 'call'>, round: number) {
    this.#node = node;
    this.round = round;
  }

  newBallot(): Ballot {
    this.round += 1 + Math.floor(10 * Math.random());
    return { round: this.round, node: this.#node.id };
  }

  /** The reports, highest first; undefined without a majority. */
  async prepare(ballot: Ballot, from: Slot): Promise<Proposal[] | undefined> {
    const promises = await this.#collectQuorum<Promised>((to) =>
      this.#node.call(to, 'prepare', { ballot, from }, RPC_OPTIONS),
    );
    return promises
      ?.flatMap(({ accepted }) => accepted)
      .sort((a, b) => (isBelow(a.ballot, b.ballot) ? 1 : -1));
  }

  async accept(proposal: Proposal): Promise<boolean> {
    return (
      (await this.#collectQuorum((to) => this.#node.call(to, 'accept', proposal, RPC_OPTIONS))) !==
      undefined
    );
  }

  #collectQuorum<Ok extends { ok: true }>(
    request: (to: NodeId) => Promise<Ok | Refusal>,
  ): Promise<Ok[] | undefined> {
    const acceptors = acceptorsIn(this.#node.peers);
    const oks: Ok[] = [];
    let failures = 0;
    return new Promise((resolve) => {
      acceptors.forEach(async (to) => {
        const reply = await request(to).catch(() => undefined);
        if (reply?.ok) oks.push(reply);
        else {
          failures++;
          this.round = Math.max(this.round, reply?.promised.round ?? 0);
        }
        if (2 * oks.length > acceptors.length) resolve(oks);
        if (2 * failures >= acceptors.length) resolve(undefined);
      });
    });
  }
}

export class Proposer implements ProposerLike {
  readonly decide: ProposerLike['decide'];

  constructor(node: Context, storage: StableStorage<number>) {
    const phases = new QuorumClient(node, storage.found ?? 0);
    this.decide = async (ownValue) => {
      for (let failures = 0; ; failures++) {
        await sleep(backOffMs(failures));
        const ballot = phases.newBallot();
        const reports = await phases.prepare(ballot, 0);
        if (!reports) continue;
        const highest = reports[0] ?? { ballot, value: ownValue };
        // A value that a majority accepted in the same ballot is chosen, and needs no phase 2.
        const votes = reports.filter((report) => !isBelow(report.ballot, highest.ballot)).length;
        if (2 * votes > acceptorsIn(node.peers).length) return highest.value;
        // The round must be durable only before a value is proposed in it.
        await storage.save(ballot.round);
        if (await phases.accept({ ballot, slot: 0, value: highest.value })) return highest.value;
      }
    };
  }
}

interface Rpcs extends AcceptorRpcs {
  pull(args: { from: Slot }): ReplicaState & { applied: number; values: Value[] };
}

interface DurableState {
  round: number;
  chosen: Record<Slot, Value>;
}

export class Replica implements ReplicaLike {
  readonly #node: NodeContext<Rpcs, Outputs>;
  readonly #storage: StableStorage<DurableState>;
  readonly #phases: QuorumClient;
  readonly #chosen: DurableState['chosen'];
  readonly #applied: Value[] = [];
  readonly #appliedBy = new Map<NodeId, number>();
  readonly #readers: ((slots: number | null) => void)[] = [];
  /**
   * Replaced at each change, so that comparing identities shows whether a leadership has lasted.
   */
  #state: ReplicaState = { role: 'follower', ballot: NO_BALLOT };
  #heardLeader = false;
  #noOpSlot = 0;
  #nextSlot = 0;

  constructor(node: NodeContext<Rpcs, Outputs>, storage: StableStorage<DurableState>) {
    this.#node = node;
    this.#storage = storage;
    this.#phases = new QuorumClient(node, storage.found?.round ?? 0);
    this.#chosen = storage.found?.chosen ?? {};
    void this.#saveAndApply();
    node.serve('pull', ({ from }) => ({
      ...this.#state,
      applied: this.#applied.length,
      values: this.#applied.slice(from),
    }));
    const others = replicasIn(node.peers);
    setInterval(() => {
      for (const other of others) void this.#pull(other);
    }, PULL_MS);
    setInterval(() => {
      const below = Math.min(
        this.#applied.length,
        ...others.map((id) => this.#appliedBy.get(id) ?? 0),
      );
      for (const to of acceptorsIn(node.peers)) node.call(to, 'forget', { below }).catch(() => {});
    }, 1500);
    void this.#runElectionTimer();
  }

  propose(value: Value): boolean {
    const leadership = this.#state;
    if (leadership.role !== 'leader') return false;
    void this.#choose(leadership, this.#nextSlot++, value);
    return true;
  }

  async #choose(leadership: ReplicaState, slot: Slot, value: Value): Promise<void> {
    if (await this.#phases.accept({ ballot: leadership.ballot, slot, value }))
      this.#learn(slot, value);
    else this.#stepDown(leadership);
  }

  read(): Promise<number | null> {
    return new Promise((resolve) => {
      if (this.#readers.push(resolve) === 1) void this.#answerReaders();
    });
  }

  inspect = () => this.#state;

  async #answerReaders(): Promise<void> {
    while (this.#readers.length > 0) {
      const count = this.#readers.length;
      const slots = await this.#confirmLeadership(this.#state);
      for (const answer of this.#readers.splice(0, count)) answer(slots);
    }
  }

  async #confirmLeadership(leadership: ReplicaState): Promise<number | null> {
    if (leadership.role !== 'leader') return null;
    while (leadership === this.#state && this.#applied.length < this.#noOpSlot) await sleep(50);
    if (await this.#phases.prepare(leadership.ballot, Number.MAX_SAFE_INTEGER))
      return leadership === this.#state ? this.#applied.length : null;
    this.#stepDown(leadership);
    return null;
  }

  #stepDown(leadership: ReplicaState): void {
    if (leadership === this.#state) this.#state = { role: 'follower', ballot: leadership.ballot };
  }

  async #runElectionTimer(): Promise<void> {
    for (let failures = 0; ; failures++) {
      this.#heardLeader = false;
      await sleep(3 * PULL_MS + backOffMs(failures));
      if (this.#state.role === 'leader') void this.#choose(this.#state, this.#noOpSlot, null);
      if (this.#heardLeader || this.#state.role === 'leader') failures = 0;
      else await this.#campaign();
    }
  }

  async #campaign(): Promise<void> {
    const ballot = this.#phases.newBallot();
    const campaign = { role: 'candidate', ballot } as const;
    this.#state = campaign;
    const [reports] = await Promise.all([this.#phases.prepare(ballot, 0), this.#saveAndApply()]);
    if (!reports || campaign !== this.#state) return this.#stepDown(campaign);
    this.#state = { role: 'leader', ballot };
    this.#nextSlot = this.#applied.length;
    this.#noOpSlot = Math.max(this.#nextSlot, ...reports.map(({ slot }) => slot + 1));
    while (this.#nextSlot <= this.#noOpSlot)
      this.propose(reports.find(({ slot }) => slot === this.#nextSlot)?.value ?? null);
  }

  async #pull(other: NodeId): Promise<void> {
    const from = this.#applied.length;
    const reply = await this.#node
      .call(other, 'pull', { from }, RPC_OPTIONS)
      .catch(() => undefined);
    if (!reply) return;
    this.#appliedBy.set(other, reply.applied);
    this.#phases.round = Math.max(this.#phases.round, reply.ballot.round);
    if (reply.role === 'leader' && isBelow(this.#state.ballot, reply.ballot)) {
      this.#heardLeader = true;
      this.#stepDown(this.#state);
    }
    for (const [index, value] of reply.values.entries()) this.#learn(from + index, value);
  }

  #learn(slot: Slot, value: Value): void {
    if (slot in this.#chosen) return;
    this.#chosen[slot] = value;
    void this.#saveAndApply();
  }

  async #saveAndApply(): Promise<void> {
    const chosen = { ...this.#chosen };
    await this.#storage.save({ round: this.#phases.round, chosen });
    for (let slot = this.#applied.length; slot in chosen; slot++) {
      const value = chosen[slot] as Value;
      this.#applied.push(value);
      this.#node.emit('apply', { slot, value });
    }
  }
}
