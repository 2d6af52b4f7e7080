/**
 * A failover controller for one machine of three: it gives the server its role in each term.
 *
 * Safety needs no clock. A server is fenced before it votes, so after two votes no earlier primary
 * finds a standby, and the better voter has every acknowledged commit. The winner acknowledges
 * nothing until its term is in a standby's log too. Without the store, the primary holds its
 * commits and the standbys detach, because the controller of either may be paused.
 */
import { type PgMachine, sleep } from 'faultlab/postgres';
import { installBaseBackup, rebuildFromBaseBackup } from './base-backup.ts';
import { Election, isAhead, type State } from './election.ts';
import {
  allowCommits,
  fence,
  hasWalGap,
  isPrimary,
  isReplicated,
  type LogEnd,
  promote,
} from './server.ts';

const TICKS_PER_LEASE = 12;

/** Looks after the server of this machine until the machine is switched off. */
export function control(machine: PgMachine): Promise<never> {
  const election = new Election(machine);
  return Promise.race([election.run(), new Controller(machine, election).run()]);
}

class Controller {
  readonly #machine: PgMachine;
  readonly #election: Election;

  constructor(machine: PgMachine, election: Election) {
    this.#machine = machine;
    this.#election = election;
  }

  async run(): Promise<never> {
    for (;;) {
      await this.#step().catch((error) => this.#machine.log(error));
      await this.#sleepOneTick();
    }
  }

  async #step(): Promise<void> {
    const { state, vote } = this.#election;
    if (!state) {
      await this.#awaitStore();
    } else if (state.node === this.#machine.node.name && state.phase !== 'voting') {
      await this.#lead(state);
    } else if (state.node && state.phase === 'leading') {
      await this.#follow(state, state.node);
    } else if (vote?.term !== state.term) {
      this.#election.vote = { term: state.term, logEnd: await this.#fence() };
    }
  }

  /** Before the first answer of the store: starts a server that is down, or holds its commits. */
  async #awaitStore(): Promise<void> {
    if (!(await this.#machine.node.isRunning())) await this.#fence();
    else if (!this.#election.hasStoreContact) await allowCommits(this.#machine, false);
  }

  /** Leads until the term ends. A server is promoted at most once in a term. */
  async #lead({ term }: State): Promise<void> {
    const { node } = this.#machine;
    if (this.#election.resignedTerm === term) {
      await this.#fence();
      return;
    }
    try {
      if (this.#election.vote?.term === term) {
        const lsn = await promote(node, term);
        this.#election.promotedTerm = term;
        while (this.#isCurrent(term) && !(await isReplicated(node, lsn)))
          await this.#sleepOneTick();
      } else if (term > 0 || !(await isPrimary(node))) {
        return;
      }
      await this.#watchStoreContact(term, (hasContact) => allowCommits(this.#machine, hasContact));
    } finally {
      this.#election.resignedTerm = term;
    }
  }

  async #follow(state: State, leader: string): Promise<void> {
    const { node } = this.#machine;
    if (!(await this.#canStream(state))) {
      await rebuildFromBaseBackup(node, leader, () => this.#isCurrent(state.term));
      await fence(node);
    }
    await this.#watchStoreContact(state.term, (hasContact) =>
      node.configure({ primary_conninfo: hasContact ? node.conninfo(leader) : '' }),
    );
  }

  /** Whether the server's log is a prefix of the leader's, and the missing WAL is available. */
  async #canStream({ term, logEnd: base }: State): Promise<boolean> {
    const { node } = this.#machine;
    const isRunning = await node.isRunning();
    const hasGap = isRunning && (await hasWalGap(node));
    if (term === 0 && isRunning && !hasGap) return true;
    const own = await this.#fence().catch((error) => this.#machine.log(error));
    if (!own || own.isForked || hasGap) return false;
    if (own.term === term) return true;
    return own.term === base?.term && !base.isForked && !isAhead(own, base);
  }

  /** While the term lasts and the server works, reports each change of contact with the store. */
  async #watchStoreContact(
    term: number,
    onContact: (hasContact: boolean) => Promise<void>,
  ): Promise<void> {
    const { node } = this.#machine;
    const isLeader = this.#election.state?.node === node.name;
    let hasContact: boolean | undefined;
    while (this.#isCurrent(term) && (await node.isRunning())) {
      if (hasContact !== this.#election.hasStoreContact) {
        hasContact = this.#election.hasStoreContact;
        await onContact(hasContact);
      }
      if (!isLeader && (await hasWalGap(node))) return;
      await this.#sleepOneTick();
    }
  }

  async #fence(): Promise<LogEnd> {
    const { node } = this.#machine;
    if (!(await node.isRunning())) await installBaseBackup(node);
    return fence(node);
  }

  #isCurrent(term: number): boolean {
    return this.#election.state?.term === term;
  }

  #sleepOneTick(): Promise<void> {
    return sleep(this.#machine.leaseMs / TICKS_PER_LEASE);
  }
}
