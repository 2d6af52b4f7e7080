/**
 * Tracks which peers a node has heard from since a given moment. Only messages sent after that
 * moment count, however late earlier ones arrive.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { membersOf } from './members.ts';
import { Table } from './table.ts';
import type { RaftContract, RaftMessage } from './types.ts';

class ContactTracker {
  /** The epoch in which each message was sent. */
  readonly #sendEpochs = new Map<RaftMessage, number>();
  /** By receiver and sender: the highest epoch among the messages that have arrived. */
  readonly #latestReceivedEpochs = new Table<NodeId, NodeId, number>();
  #epoch = 0;

  /** Begins an epoch, and returns a function that lists whom `node` has heard from since. */
  trackSenders(run: Pick<InvariantContext, 'state'>, node: NodeId): () => NodeId[] {
    const epoch = ++this.#epoch;
    return () =>
      membersOf(run).filter((peer) => (this.#latestReceivedEpochs.get(node, peer) ?? 0) >= epoch);
  }

  recordSend(m: RaftMessage): void {
    if (this.#epoch > 0) this.#sendEpochs.set(m, this.#epoch);
  }

  recordArrival(m: RaftMessage): void {
    if (this.#epoch === 0) return;
    const epoch = this.#sendEpochs.get(m) ?? 0;
    this.#sendEpochs.delete(m);
    if (epoch > (this.#latestReceivedEpochs.get(m.to, m.from) ?? 0))
      this.#latestReceivedEpochs.set(m.to, m.from, epoch);
  }
}

const createContacts = () => new ContactTracker();

export const contactsOf = (run: Pick<InvariantContext, 'state'>) =>
  run.state('raft contacts', createContacts);

export const trackContacts = (): Invariant<RaftContract> => ({
  name: 'contacts',
  onSend: (m, context) => contactsOf(context).recordSend(m),
  onDeliver: (m, context) => contactsOf(context).recordArrival(m),
});
