/** The sending side of replication: keeps one follower up to date for the length of one epoch. */
import type { NodeId } from 'faultlab/node';
import type { AppendReply, Epoch, LogIndex, LogPosition, ReplicaContext } from '../../contract.ts';
import type { Condition } from './condition.ts';
import type { ReplicaLog } from './log.ts';
import { type AppendRequest, type InstallRequest, splitBySize } from './messages.ts';
import { ignoreTimeout } from './rpc.ts';

const HEARTBEAT_INTERVAL_MS = 50;
const RESEND_AFTER_MS = 100;
/** Far longer than the resend interval, so that replies over a slow link or disk still count. */
const REPLY_TIMEOUT_MS = 4000;
/** After this many requests without any reply, a follower gets only heartbeats until it answers. */
const MAX_UNANSWERED_REQUESTS = 3;
const MAX_BATCH_ENTRIES = 64;

/** What a replicator needs of its primary. */
export interface ReplicationSource {
  readonly epoch: Epoch;
  readonly isActive: boolean;
  /** The end of the log on the primary's own disk. Nothing beyond it is sent. */
  readonly durableIndex: LogIndex;
  /** Grows with each get. A request confirms only the gets that came before it was sent. */
  readonly readRound: number;
  /** Notified when any of the above changes, and by `onProgress`. */
  readonly changed: Condition;
  onProgress(): void;
  stepDown(): void;
}

interface InFlight {
  /** The index up to which the request reaches. */
  readonly endIndex: LogIndex;
  readonly reply: Promise<AppendReply | undefined>;
}

export class Replicator {
  readonly #node: ReplicaContext;
  readonly #log: ReplicaLog;
  readonly #primary: ReplicationSource;
  readonly #follower: NodeId;
  /** The index after which the next append continues. */
  #prevIndex: LogIndex;
  #matchIndex: LogIndex = 0;
  #confirmedRound = 0;
  /** @see InstallRequest.divergedCommit */
  #divergedCommit: LogPosition | null = null;
  #sentSequence = 0;
  #answeredSequence = 0;
  #unansweredCount = 0;

  constructor(node: ReplicaContext, log: ReplicaLog, primary: ReplicationSource, follower: NodeId) {
    this.#node = node;
    this.#log = log;
    this.#primary = primary;
    this.#follower = follower;
    this.#prevIndex = log.last.index;
  }

  /** The highest index that the follower has confirmed as durable in this epoch. */
  get matchIndex(): LogIndex {
    return this.#matchIndex;
  }

  /** The latest read round in which the follower still accepted this primary. */
  get confirmedRound(): number {
    return this.#confirmedRound;
  }

  /** Sends requests until the primary steps down. */
  async run(): Promise<void> {
    const { changed } = this.#primary;
    while (this.#primary.isActive) {
      const sequence = ++this.#sentSequence;
      const sentCommit = this.#log.commit.index;
      void this.#exchange(sequence);
      if (await changed.until(() => this.#answeredSequence >= sequence, RESEND_AFTER_MS)) {
        await changed.until(() => this.#hasWork(sentCommit), HEARTBEAT_INTERVAL_MS);
      }
    }
  }

  #hasWork(sentCommit: LogIndex): boolean {
    return (
      this.#matchIndex < this.#primary.durableIndex ||
      this.#confirmedRound < this.#primary.readRound ||
      sentCommit < this.#log.commit.index
    );
  }

  async #exchange(sequence: number): Promise<void> {
    const round = this.#primary.readRound;
    const request = this.#send();
    this.#unansweredCount++;
    const reply = await request.reply;
    if (!reply || !this.#primary.isActive) return;
    if (reply.epoch > this.#primary.epoch) {
      this.#primary.stepDown();
      return;
    }

    if (reply.ok) {
      this.#matchIndex = Math.max(this.#matchIndex, request.endIndex);
      this.#prevIndex = Math.max(this.#prevIndex, request.endIndex);
      this.#confirmedRound = Math.max(this.#confirmedRound, round);
      this.#divergedCommit = null;
    } else if (sequence > this.#answeredSequence) {
      this.#continueFrom(reply.agreed);
    }
    this.#unansweredCount = 0;
    this.#answeredSequence = Math.max(this.#answeredSequence, sequence);
    this.#primary.onProgress();
  }

  #continueFrom(agreed: LogPosition): void {
    const hasDiverged = agreed.index >= this.#log.base.index && !this.#log.has(agreed);
    this.#divergedCommit = hasDiverged ? agreed : null;
    this.#prevIndex = hasDiverged ? this.#log.commit.index : agreed.index;
  }

  #send(): InFlight {
    if (this.#unansweredCount >= MAX_UNANSWERED_REQUESTS) return this.#sendEntries(0);
    if (this.#divergedCommit || this.#prevIndex < this.#log.base.index) return this.#sendSnapshot();
    return this.#sendEntries(MAX_BATCH_ENTRIES);
  }

  #sendEntries(maxCount: number): InFlight {
    const { epoch, durableIndex } = this.#primary;
    const prev = this.#log.positionAt(Math.max(this.#prevIndex, this.#log.base.index));
    const upTo = Math.min(durableIndex, prev.index + maxCount);
    const [entries = []] = splitBySize(this.#log.slice(prev.index, upTo));
    const reply = this.#callAppend({ epoch, prev, entries, commit: this.#log.commit.index });
    return { endIndex: prev.index + entries.length, reply };
  }

  #sendSnapshot(): InFlight {
    const { epoch } = this.#primary;
    const divergedCommit = this.#divergedCommit;
    const snapshot = this.#log.snapshot();
    const groups = splitBySize(Object.entries(snapshot.values));
    if (groups.length <= 1) {
      return {
        endIndex: snapshot.index,
        reply: this.#callInstall({ epoch, snapshot, divergedCommit }),
      };
    }
    const heartbeat = { epoch, prev: this.#log.commit, entries: [], commit: snapshot.index };
    const calls = groups.map((pairs, number) =>
      this.#callAppend({
        ...heartbeat,
        chunk: { number, count: groups.length, pairs, divergedCommit },
      }),
    );
    const reply = Promise.all(calls).then((all) => all.find((each) => each?.ok) ?? all[0]);
    return { endIndex: snapshot.index, reply };
  }

  #callAppend(request: AppendRequest): Promise<AppendReply | undefined> {
    const timeoutMs = REPLY_TIMEOUT_MS;
    return ignoreTimeout(this.#node.call(this.#follower, 'append', request, { timeoutMs }));
  }

  #callInstall(request: InstallRequest): Promise<AppendReply | undefined> {
    const timeoutMs = REPLY_TIMEOUT_MS;
    return ignoreTimeout(this.#node.call(this.#follower, 'install', request, { timeoutMs }));
  }
}
