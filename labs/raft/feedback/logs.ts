/**
 * Reconstructs the logs of all nodes from the messages of a run: a leader holds what it sends, and
 * a follower holds what it confirms.
 */
import type { NodeId, RunEvent, RunRecord } from 'faultlab';
import type { RaftContract } from '../checks/types.ts';
import type { AppendEntriesArgs, LogEntry, LogIndex } from '../contract.ts';

/** The replacement of a follower's entry by another one at the same index. */
export interface Overwrite {
  /** The reply that confirms it. */
  readonly event: RunEvent;
  readonly node: NodeId;
  readonly leader: NodeId;
  readonly index: LogIndex;
  readonly before: LogEntry;
  readonly after: LogEntry;
  /** The nodes that held the old entry until then, this one included. */
  readonly holders: readonly NodeId[];
}

export class Logs {
  readonly #logs = new Map<NodeId, Map<LogIndex, LogEntry>>();
  readonly overwrites: Overwrite[] = [];

  /** Replays the run up to `lastEventNumber`, or all of it. */
  constructor(run: RunRecord<RaftContract>, lastEventNumber = Number.POSITIVE_INFINITY) {
    for (const event of run.all('send')) {
      if (event.number > lastEventNumber) break;
      const { wire } = event.details;
      if (wire?.method !== 'appendEntries') continue;
      const { args } = wire;
      if (wire.kind === 'reply' && wire.body.success !== true) continue;
      args.entries.forEach((entry, i) => {
        this.#put(event, wire.from, args, { index: args.prevLogIndex + 1 + i, entry });
      });
    }
  }

  #put(
    event: RunEvent,
    node: NodeId,
    { leaderId }: AppendEntriesArgs,
    { index, entry }: { index: LogIndex; entry: LogEntry },
  ): void {
    const before = this.entryAt(node, index);
    if (before !== undefined && before.term !== entry.term) {
      const holders = this.holdersOf(index, before);
      const after = entry;
      if (node !== leaderId)
        this.overwrites.push({ event, node, leader: leaderId, index, before, after, holders });
      for (const otherIndex of [...this.#log(node).keys()])
        if (otherIndex > index) this.#log(node).delete(otherIndex);
    }
    this.#log(node).set(index, entry);
  }

  #log(node: NodeId): Map<LogIndex, LogEntry> {
    return this.#logs.getOrInsert(node, new Map<LogIndex, LogEntry>());
  }

  entryAt(node: NodeId, index: LogIndex): LogEntry | undefined {
    return this.#log(node).get(index);
  }

  /** The last entry that the messages show the node to hold; undefined if there is none. */
  lastPosition(node: NodeId): { index: LogIndex; term: number } | undefined {
    const index = Math.max(0, ...this.#log(node).keys());
    const entry = this.entryAt(node, index);
    return entry && { index, term: entry.term };
  }

  holdersOf(index: LogIndex, { term, command }: LogEntry): NodeId[] {
    return [...this.#logs.keys()].sort().filter((node) => {
      const entry = this.entryAt(node, index);
      return entry?.term === term && entry.command === command;
    });
  }
}
