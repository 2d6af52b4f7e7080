/**
 * Tracks the entries, snapshots and vote requests that each node has received, and whether an fsync
 * has begun and ended since. The grader cannot read a submission's files, so these are upper bounds
 * on a node's state and on its durable state.
 */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import type { AppendEntriesArgs, Command, LogIndex, RequestVoteArgs, Term } from '../contract.ts';
import { isCustomRpc, lastPositionOf, type Position } from './messages.ts';
import { Table } from './table.ts';
import type { RaftContract, RaftMessage } from './types.ts';

/** Orders arrivals, fsyncs and crashes, which may share an instant. */
type SequenceNumber = number;

class ReceivedByNode {
  /** When each entry first arrived. */
  readonly entries = new Table<Term, LogIndex, SequenceNumber>();
  readonly voteRequests = new Table<Term, NodeId, SequenceNumber>();
  readonly snapshots: (Position & { readonly arrivalSequence: SequenceNumber })[] = [];
  /** When the fsyncs that are under way began. */
  pendingFsyncs: SequenceNumber[] = [];
  /**
   * Arrivals up to this sequence number may be durable, because an fsync or a crash has followed
   * them.
   */
  syncedUpTo: SequenceNumber = 0;
  failedFsyncAtMs: number | undefined;
}

class ReceivedState {
  readonly #nodes = new Map<NodeId, ReceivedByNode>();
  readonly #proposals = new Map<Command, SequenceNumber>();
  readonly #leaders = new Map<Term, NodeId>();
  #sequence: SequenceNumber = 0;
  /** Custom RPCs may carry entries, so the grader cannot tell which entries a node lacks. */
  hasCustomRpcs = false;

  #stateOf(node: NodeId): ReceivedByNode {
    return this.#nodes.getOrInsertComputed(node, () => new ReceivedByNode());
  }

  /** Call it before a node gets the command. */
  recordProposal(command: Command): void {
    this.#proposals.getOrInsertComputed(command, () => ++this.#sequence);
  }

  recordLeader(node: NodeId, term: Term): void {
    this.#leaders.set(term, node);
  }

  recordArrival(m: RaftMessage): void {
    if (m.kind !== 'request') return;
    const { voteRequests, snapshots } = this.#stateOf(m.to);
    const arrivalSequence = ++this.#sequence;
    if (m.method === 'appendEntries') this.#recordEntries(m.to, m.body, arrivalSequence);
    else if (m.method === 'installSnapshot')
      snapshots.push({ ...lastPositionOf(m.body), arrivalSequence });
    else if (m.method === 'requestVote') {
      const { term, candidateId } = m.body;
      voteRequests.set(term, candidateId, voteRequests.get(term, candidateId) ?? arrivalSequence);
    }
  }

  /** A leader has the entries that it sends, whether or not they have arrived from elsewhere. */
  recordSend(m: RaftMessage): void {
    this.hasCustomRpcs ||= isCustomRpc(m);
    if (m.kind !== 'request' || m.method !== 'appendEntries') return;
    this.recordLeader(m.from, m.body.term);
    this.#recordEntries(m.from, m.body, 0);
  }

  #recordEntries(node: NodeId, args: AppendEntriesArgs, arrivalSequence: SequenceNumber): void {
    const { entries } = this.#stateOf(node);
    let index = args.prevLogIndex;
    for (const { term } of args.entries)
      if (entries.get(term, ++index) === undefined) entries.set(term, index, arrivalSequence);
  }

  recordFsync(node: NodeId, phase: 'begin' | 'done'): void {
    const nodeState = this.#stateOf(node);
    if (phase === 'begin') nodeState.pendingFsyncs.push(++this.#sequence);
    else nodeState.syncedUpTo = nodeState.pendingFsyncs.shift() ?? nodeState.syncedUpTo;
  }

  recordFailedFsync(node: NodeId, atMs: number): void {
    const nodeState = this.#stateOf(node);
    nodeState.failedFsyncAtMs = atMs;
    nodeState.pendingFsyncs.shift();
  }

  recordCrash(node: NodeId): void {
    const nodeState = this.#stateOf(node);
    nodeState.pendingFsyncs = [];
    nodeState.failedFsyncAtMs = undefined;
    nodeState.syncedUpTo = this.#sequence;
  }

  /** When an fsync of the node has failed since its last crash. */
  failedFsyncAtMs(node: NodeId): number | undefined {
    return this.#stateOf(node).failedFsyncAtMs;
  }

  /** Whether the node created this entry, or received either it or a snapshot that may cover it. */
  mayHaveEntry(node: NodeId, { index, term }: Position): boolean {
    if (index === 0 || this.hasCustomRpcs || this.#leaders.get(term) === node) return true;
    const { entries, snapshots } = this.#stateOf(node);
    return (
      entries.get(term, index) !== undefined ||
      snapshots.some(
        (snapshot) =>
          snapshot.index > index || (snapshot.index === index && snapshot.term === term),
      )
    );
  }

  /** Whether the node may have an entry at `index` that is of `minTerm` or a later one. */
  mayHaveEntrySince(node: NodeId, index: LogIndex, minTerm: Term): boolean {
    const terms = [...this.#leaders.keys()].filter((term) => term >= minTerm);
    return terms.some((term) => this.mayHaveEntry(node, { index, term }));
  }

  /** Whether an entry has arrived, but neither it nor a snapshot that includes it is fsynced. */
  isUnsynced(node: NodeId, { index, term }: Position): boolean {
    const { entries, snapshots, syncedUpTo } = this.#stateOf(node);
    if ((entries.get(term, index) ?? 0) <= syncedUpTo) return false;
    return !snapshots.some(
      (snapshot) => snapshot.index >= index && snapshot.arrivalSequence <= syncedUpTo,
    );
  }

  /** Whether the node appended this command as leader, and no fsync has covered it yet. */
  isProposalUnsynced(node: NodeId, term: Term, command: Command | null): boolean {
    if (command === null || this.#leaders.get(term) !== node) return false;
    return (this.#proposals.get(command) ?? 0) > this.#stateOf(node).syncedUpTo;
  }

  isVoteUnsynced(node: NodeId, { term, candidateId }: RequestVoteArgs): boolean {
    const { voteRequests, syncedUpTo } = this.#stateOf(node);
    return (voteRequests.get(term, candidateId) ?? 0) > syncedUpTo;
  }
}

const createReceivedState = () => new ReceivedState();

export const receivedStateOf = (run: Pick<InvariantContext, 'state'>) =>
  run.state('raft received state', createReceivedState);

/** Keeps the received state up to date. It must come before the invariants that use it. */
export const trackReceivedState = (): Invariant<RaftContract> => ({
  name: 'received state',
  onSend: (m, context) => receivedStateOf(context).recordSend(m),
  onDeliver: (m, context) => receivedStateOf(context).recordArrival(m),
  onState(node, state, context) {
    if (state?.role === 'leader') receivedStateOf(context).recordLeader(node, state.term);
  },
  onFsync: (node, phase, context) => receivedStateOf(context).recordFsync(node, phase),
  onFsyncFailed: (node, context) => receivedStateOf(context).recordFailedFsync(node, context.nowMs),
  onCrash: (node, context) => receivedStateOf(context).recordCrash(node),
});
