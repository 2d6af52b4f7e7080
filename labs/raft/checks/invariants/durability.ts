/** Invariants about disks: what must be durable before a reply, and what follows a failed fsync. */

import type { Invariant, InvariantContext, NodeId } from 'faultlab';
import { formatSeconds } from '../../../kit/format.ts';
import { clauses } from '../clauses.ts';
import { SILENT_WITHIN_MS } from '../limits.ts';
import { lastPositionOf } from '../messages.ts';
import { receivedStateOf } from '../received-state.ts';
import type { RaftContract } from '../types.ts';

/**
 * Figure 2: persistent state is "updated on stable storage before responding". Whatever its format,
 * a reply that depends on a request needs an fsync that began after the request arrived.
 */
export function durableBeforeReply(): Invariant<RaftContract> {
  const fail = (
    node: NodeId,
    replyText: string,
    context: InvariantContext,
    indices: number[] = [],
  ) => {
    const failedAtMs = receivedStateOf(context).failedFsyncAtMs(node);
    const failureText =
      failedAtMs === undefined ? '' : `; an fsync failed at ${formatSeconds(failedAtMs)}`;
    context.violate(
      clauses.durableBeforeReply,
      `at ${formatSeconds(context.nowMs)} ${node} ${replyText}, and no fsync has succeeded that began after the request arrived${failureText}`,
      { about: { indices } },
    );
  };
  return {
    name: 'durable before reply',
    onSend(m, context) {
      if (m.kind === 'request') return;
      if (m.method === 'requestVote' && m.body.voteGranted) {
        const { term, candidateId } = m.args;
        if (receivedStateOf(context).isVoteUnsynced(m.from, m.args))
          fail(m.from, `grants its vote of term ${term} to ${candidateId}`, context);
      } else if (m.method === 'appendEntries' && m.body.success && m.args.entries.length > 0) {
        const last = lastPositionOf(m.args);
        if (receivedStateOf(context).isUnsynced(m.from, last))
          fail(m.from, `acknowledges index ${last.index} (term ${last.term})`, context, [
            last.index,
          ]);
      }
    },
  };
}

/** A node whose fsync has failed stays silent, whatever it writes and syncs afterwards. */
export function silentAfterFailedFsync(): Invariant<RaftContract> {
  /** `detectedAtMs` stays unset until the node next runs, because it may be paused. */
  const failures = new Map<NodeId, { atMs: number; detectedAtMs?: number }>();
  return {
    name: 'silent after a failed fsync',
    onFsyncFailed(node, context) {
      failures.getOrInsert(node, { atMs: context.nowMs });
    },

    onCrash: (node) => void failures.delete(node),
    onState(node, _state, context) {
      const failure = failures.get(node);
      if (failure !== undefined) failure.detectedAtMs ??= context.nowMs;
    },
    onSend(m, context) {
      const failure = failures.get(m.from);
      if (failure?.detectedAtMs === undefined) return;
      if (context.nowMs <= failure.detectedAtMs + SILENT_WITHIN_MS) return;
      context.violate(
        clauses.notSilent,
        `an fsync of ${m.from} failed at ${formatSeconds(failure.atMs)}; at ${formatSeconds(context.nowMs)} it sends a ${m.kind} of ${m.method}`,
      );
    },
  };
}
