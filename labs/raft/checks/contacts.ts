/**
 * Tracks which peers a node has heard from since a given moment. Only messages sent after that
 * moment count, however late earlier ones arrive.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { membersOf } from './members.ts';
import { Table } from './table.ts';
import type { RaftContract, RaftMessage } from './types.ts';

class ContactTracker {
  /** The number of the last mark before each message was sent. */
  readonly #sentAfter = new Map<RaftMessage, number>();
  /** By receiver and sender: the highest such number among the messages that have arrived. */
  readonly #heardAfter = new Table<NodeId, NodeId, number>();
  #marks = 0;

  /** Marks this moment, and returns a function that lists whom `node` has heard from since. */
  watch(run: Pick<InvariantContext, 'state'>, node: NodeId): () => NodeId[] {
    const mark = ++this.#marks;
    return () => membersOf(run).filter((peer) => (this.#heardAfter.get(node, peer) ?? 0) >= mark);
  }

  recordSend(m: RaftMessage): void {
    if (this.#marks > 0) this.#sentAfter.set(m, this.#marks);
  }

  recordArrival(m: RaftMessage): void {
    if (this.#marks === 0) return;
    const mark = this.#sentAfter.get(m) ?? 0;
    this.#sentAfter.delete(m);
    if (mark > (this.#heardAfter.get(m.to, m.from) ?? 0)) this.#heardAfter.set(m.to, m.from, mark);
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
