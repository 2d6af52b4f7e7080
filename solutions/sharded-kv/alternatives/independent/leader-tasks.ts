/**
 * What the leader of a group does on its own: it follows the configurations, hands shards over, and
 * coordinates transactions. Each task is derived from the replicated state and takes one step, so a
 * new leader needs to know nothing of the old one.
 */
import { sleep } from 'faultlab/node';
import type { Shard, Timestamp } from '../../contract.ts';
import type { GroupState, LeaderCommand, OutgoingShard } from './group.ts';
import type { PeerMessage, Send } from './protocol.ts';
import type { Router } from './router.ts';
import type { Transaction } from './shard.ts';

/** The pause after the controllers had nothing new, or another group could not take a shard. */
const POLL_MS = 80;
/** A participant that is silent for this long causes an abort, which unlocks the others. */
const PREPARE_TIMEOUT_MS = 1500;

/** What tasks need of their replica. */
interface Leader {
  isLeader(): boolean;
  sender(message: PeerMessage): Send;
  propose(command: LeaderCommand): Promise<unknown>;
}

export class LeaderTasks {
  readonly #state: GroupState;
  readonly #router: Router;
  readonly #leader: Leader;
  readonly #running = new Set<string>();

  constructor(state: GroupState, router: Router, leader: Leader) {
    this.#state = state;
    this.#router = router;
    this.#leader = leader;
  }

  /** Begins every task that is due and not running. */
  startDue(): void {
    if (!this.#leader.isLeader()) return;
    this.#router.updateConfig(this.#state.config);
    if (this.#state.hasAllShards) this.#run('configure', () => this.#configure());
    for (const outgoing of this.#state.outbox) {
      this.#run(`move ${outgoing.num}/${outgoing.shard}`, () => this.#handOver(outgoing));
    }
    for (const [anchor, { transactions }] of this.#state.served) {
      for (const transaction of transactions) {
        const { client, seq } = transaction.attempt;
        this.#run(`transaction ${client}/${seq}`, () => this.#coordinate(anchor, transaction));
      }
    }
  }

  #run(name: string, step: () => Promise<void>): void {
    if (this.#running.has(name)) return;
    this.#running.add(name);
    void step().then(() => {
      this.#running.delete(name);
      this.startDue();
    });
  }

  async #configure(): Promise<void> {
    const num = this.#state.config.num + 1;
    const config = await this.#router.control({ kind: 'query', num });
    if (config.num === num) await this.#leader.propose({ kind: 'configure', config });
    else await sleep(POLL_MS);
  }

  async #handOver({ num, shard, to, replicas, state }: OutgoingShard): Promise<void> {
    const reply = await this.#router.tryGroup(to, replicas, async (replica) => {
      const offerReply = await this.#leader.sender({ kind: 'offer', num, shard })(replica);
      if (!offerReply.ok || offerReply.result.done) return offerReply;
      return this.#leader.sender({ kind: 'install', num, shard, state })(replica);
    });
    if (reply.ok) await this.#leader.propose({ kind: 'drop', num, shard });
    else await sleep(POLL_MS);
  }

  /** Participants are told the outcome only once it is in the log. */
  async #coordinate(anchor: Shard, transaction: Transaction): Promise<void> {
    const { attempt, accesses, outcome: at } = transaction;
    if (at === undefined) {
      const outcome = await this.#collectVotes(transaction);
      await this.#leader.propose({ kind: 'resolve', anchor, attempt, outcome });
      return;
    }
    const acks = await this.#router.scatter(
      accesses,
      (part) =>
        this.#leader.sender({ kind: 'decide', attempt, keys: part.map(({ key }) => key), at }),
      () => !this.#leader.isLeader(),
    );
    if (!acks.every(({ reply }) => reply.ok)) return;
    await this.#leader.propose({ kind: 'end', anchor, attempt });
  }

  /** The time of the commit, or null unless every participant has voted yes. */
  async #collectVotes({ attempt, accesses, notBefore }: Transaction): Promise<Timestamp | null> {
    const deadlineMs = performance.now() + PREPARE_TIMEOUT_MS;
    const votes = await this.#router.scatter(
      accesses,
      (part) => this.#leader.sender({ kind: 'prepare', attempt, accesses: part }),
      () => performance.now() > deadlineMs,
    );
    const voteTimes = votes.map(({ reply }) => (reply.ok ? reply.result.at : undefined));
    return voteTimes.every((at) => at !== undefined) ? Math.max(notBefore, ...voteTimes) : null;
  }
}
