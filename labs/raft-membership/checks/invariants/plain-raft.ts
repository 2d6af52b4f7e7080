/** The invariants of the Raft lab that count no majority, and so hold whoever the members are. */
import type { Invariant } from 'faultlab';
import { acknowledgedStatePersists } from '../../../raft/checks/invariants/acknowledged-state.ts';
import { durableBeforeReply } from '../../../raft/checks/invariants/durability.ts';
import { oneVotePerTerm, termsAreMonotonic } from '../../../raft/checks/invariants/elections.ts';
import { repliesAreJustified } from '../../../raft/checks/invariants/replies.ts';
import { trackReceivedState } from '../../../raft/checks/received-state.ts';
import type { RaftContract } from '../../../raft/checks/types.ts';

/** In this lab a snapshot may reach the disk after the reply. */
const ignoringSnapshots = (invariant: Invariant<RaftContract>): Invariant<RaftContract> => ({
  ...invariant,
  onSend(m, context) {
    if (m.kind !== 'reply' || m.method !== 'installSnapshot') invariant.onSend?.(m, context);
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
  ignoringSnapshots(acknowledgedStatePersists({ hasDisk: true })),
  repliesAreJustified({ hasLog: true, hasPreVotes: false }),
];
