/** What the invariants have seen of a run. Scenarios read it too. */
import type { InvariantContext, NodeId } from 'faultlab';
import { initialConfiguration, type LogIndex, type RaftState, type Term } from '../contract.ts';
import { KnownEntries } from './known-entries.ts';

class Observed {
  readonly entries: KnownEntries;
  /** The last state of each server, which a crash does not remove. */
  readonly states = new Map<NodeId, RaftState>();
  /** How far the state machine of each running server has got. */
  readonly appliedIndex = new Map<NodeId, LogIndex>();
  /** The snapshot that each server last restored in its current incarnation. */
  readonly restoredIndex = new Map<NodeId, LogIndex>();
  readonly leaders = new Map<Term, NodeId>();
  /** When a leader has last sent entries, a heartbeat or a snapshot to each server. */
  readonly lastSentToMs = new Map<NodeId, number>();
  /** The highest index that the replies of a quorum prove to be committed. */
  provenCommitIndex: LogIndex = 0;

  readonly nodes: readonly NodeId[];

  constructor(nodes: readonly NodeId[]) {
    const [id = '', ...peers] = nodes;
    this.nodes = nodes;
    this.entries = new KnownEntries(initialConfiguration({ id, peers }));
  }
}

/** The lab's `prepare` calls this first, with the nodes. */
export const observedOf = (run: Pick<InvariantContext, 'state'>, nodes: readonly NodeId[] = []) =>
  run.state('observed', () => new Observed(nodes));

/** What the state machine puts into a snapshot. */
export const snapshotDataAt = (index: LogIndex) => `state at ${index}`;
