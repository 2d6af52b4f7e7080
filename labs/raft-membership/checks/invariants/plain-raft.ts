/** The invariants of the Raft lab that count no majority, and so hold whoever the members are. */
import type { Invariant } from 'faultlab';
import { acknowledgedStatePersists } from '../../../raft/checks/invariants/acknowledged-state.ts';
import { durableBeforeReply } from '../../../raft/checks/invariants/durability.ts';
import { oneVotePerTerm, termsAreMonotonic } from '../../../raft/checks/invariants/elections.ts';
import { repliesAreJustified } from '../../../raft/checks/invariants/replies.ts';
import { isCustomRpc } from '../../../raft/checks/messages.ts';
import { trackReceivedState } from '../../../raft/checks/received-state.ts';
import type { RaftContract, RaftMessage } from '../../../raft/checks/types.ts';

const isRefusal = (m: RaftMessage) =>
  m.kind === 'reply' &&
  !isCustomRpc(m) &&
  (m.body.term > m.args.term || (m.method === 'requestVote' && !m.body.voteGranted));

/** In this lab the term of a refusal, and a snapshot, may reach the disk after the reply. */
const ignoringRefusalsAndSnapshots = (
  invariant: Invariant<RaftContract>,
): Invariant<RaftContract> => ({
  ...invariant,
  onSend(m, context) {
    const isSnapshotReply = m.kind === 'reply' && m.method === 'installSnapshot';
    if (!isRefusal(m) && !isSnapshotReply) invariant.onSend?.(m, context);
  },
});

/**
 * The Raft lab stops judging logs at an RPC that it does not know. `timeoutNow` carries no entries,
 * so it is safe to hide.
 */
const withoutTimeoutNow = (invariant: Invariant): Invariant => ({
  ...invariant,
  onSend(m, context) {
    if (m.method !== 'timeoutNow') invariant.onSend?.(m, context);
  },
});

export const baseRaftInvariants = (): Invariant[] => [
  withoutTimeoutNow(trackReceivedState()),
  termsAreMonotonic(),
  oneVotePerTerm(),
  durableBeforeReply(),
  ignoringRefusalsAndSnapshots(acknowledgedStatePersists({ hasDisk: true })),
  repliesAreJustified({ hasLog: true, hasPreVotes: false }),
];
