/**
 * An acceptor (Paxos Made Simple §2.2). A handler updates the state and builds its reply before it
 * waits for the disk, so requests take effect in arrival order even if their writes overlap.
 */
import {
  type Ballot,
  type Context,
  isBelow,
  NO_BALLOT,
  type Prepare,
  type Promised,
  type Proposal,
  type Refusal,
  type Slot,
  type StableStorage,
} from './contract.ts';

interface DurableState {
  readonly promised: Ballot;
  readonly accepted: readonly Proposal[];
}

export default class Acceptor {
  readonly #storage: StableStorage<DurableState>;
  /** Never below the ballot of anything in `#accepted`. */
  #promised: Ballot;
  /** At most one for each slot. */
  #accepted: readonly Proposal[];
  /** Slots below this are forgotten. It is not persisted, because leaders repeat `forget`. */
  #forgottenBelow: Slot = 0;

  constructor(node: Context, storage: StableStorage<DurableState>) {
    this.#storage = storage;
    this.#promised = storage.found?.promised ?? NO_BALLOT;
    this.#accepted = storage.found?.accepted ?? [];
    node.serve('prepare', (args) => this.#prepare(args));
    node.serve('accept', (args) => this.#accept(args));
    node.serve('forget', ({ below }) => this.#forget(below));
  }

  async #prepare({ ballot, from }: Prepare): Promise<Promised | Refusal> {
    if (isBelow(ballot, this.#promised)) return this.#refusal();
    const isNew = isBelow(this.#promised, ballot);
    this.#promised = ballot;
    const accepted = this.#accepted.filter(({ slot }) => slot >= from);
    // If this request is a duplicate, the original's write may not be durable yet.
    await (isNew ? this.#save() : this.#storage.synced());
    return { ok: true, accepted };
  }

  async #accept(proposal: Proposal): Promise<{ ok: true } | Refusal> {
    if (isBelow(proposal.ballot, this.#promised)) return this.#refusal();
    const isNew = isBelow(this.#promised, proposal.ballot);
    // An accept is also a promise, because its prepare may have been lost. Otherwise a lower
    // proposal could replace this one.
    this.#promised = proposal.ballot;
    const isStored = this.#store(proposal);
    await (isNew || isStored ? this.#save() : this.#storage.synced());
    return { ok: true };
  }

  /** Returns false if nothing changes, as for the accept that an idle leader keeps repeating. */
  #store(proposal: Proposal): boolean {
    if (proposal.slot < this.#forgottenBelow) return false;
    const old = this.#accepted.find(({ slot }) => slot === proposal.slot);
    if (old && !isBelow(old.ballot, proposal.ballot)) return false;
    this.#accepted = [...this.#accepted.filter((other) => other !== old), proposal];
    return true;
  }

  #forget(below: Slot): null {
    this.#forgottenBelow = Math.max(this.#forgottenBelow, below);
    const kept = this.#accepted.filter(({ slot }) => slot >= below);
    if (kept.length === this.#accepted.length) return null;
    this.#accepted = kept;
    void this.#save();
    return null;
  }

  /** A refusal promises nothing, so it need not wait for the disk. */
  #refusal(): Refusal {
    return { ok: false, promised: this.#promised };
  }

  #save(): Promise<void> {
    return this.#storage.save({ promised: this.#promised, accepted: this.#accepted });
  }
}
