/**
 * Bounds which nodes can have taken part in a call, for any protocol. A node that stored a put has
 * finished an fsync since the call began. A node that answered a get is in the causal past of the
 * result. This catches a premature ok immediately, without needing a crash.
 */
import type { Failure, Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { NEEDED, OWNERS } from '../contract.ts';
import { type Call, describeCall } from './history.ts';

type TimesMs = Readonly<Record<NodeId, number>>;

const participationOf = (run: Pick<InvariantContext, 'state'>) =>
  run.state('witnessed', () => ({
    syncedAtMs: {} as Record<NodeId, number>,
    /** The vector clock of each node: the latest time of each other node in its causal past. */
    clocks: new Map<NodeId, TimesMs>(),
    /** The sender's vector clock at the time when each message was sent. */
    messageClocks: new Map<WireMessage, TimesMs>(),
  }));

export const trackParticipation: Invariant = {
  name: 'enough nodes take part in a call',
  onFsync(node, phase, context) {
    if (phase === 'done') participationOf(context).syncedAtMs[node] = context.nowMs;
  },
  onSend(message, context) {
    const { clocks, messageClocks } = participationOf(context);
    messageClocks.set(message, { ...clocks.get(message.from), [message.from]: context.nowMs });
  },
  onDeliver(message, context) {
    const { clocks, messageClocks } = participationOf(context);
    const clock = { ...clocks.get(message.to) };
    for (const [node, atMs] of Object.entries(messageClocks.get(message) ?? {}))
      clock[node] = Math.max(atMs, clock[node] ?? 0);
    clocks.set(message.to, clock);
  },
};

/**
 * Returns a violation if too few nodes took part in a call that has just succeeded.
 */
export function checkQuorum(
  run: Pick<InvariantContext, 'state' | 'nowMs'>,
  call: Call,
  preferenceList: readonly NodeId[],
): Failure | undefined {
  // A delete may find its values gone already, and then has nothing to store.
  if (call.kind === 'put' && call.value === null) return undefined;
  const { syncedAtMs, clocks } = participationOf(run);
  const timesMs =
    call.kind === 'put' ? syncedAtMs : { ...clocks.get(call.node), [call.node]: run.nowMs };
  const eligible =
    call.effectiveLevel === 'sloppy' ? preferenceList : preferenceList.slice(0, OWNERS);
  const participants = eligible.filter((node) => (timesMs[node] ?? -1) >= call.callAtMs);
  if (participants.length >= NEEDED[call.effectiveLevel]) return undefined;
  const participantsText =
    participants.length === 0 ? 'none of them' : `only ${participants.join(' and ')}`;
  const callText = `${describeCall(call)} began at ${formatSeconds(call.callAtMs)} and got ok at ${formatSeconds(run.nowMs)}; it needs ${NEEDED[call.effectiveLevel]} of ${eligible.join(', ')}`;
  return call.kind === 'put'
    ? {
        kind: 'safety',
        ruleId: 'too-few-disks',
        rule: 'A put succeeds only when it is on the disks of W nodes of its level (contract, Level)',
        evidence: `${callText}, and ${participantsText} finished a write to the disk in that time`,
        lookAt:
          'which answers were counted, and did a node reply before its write, or take the put for one that it had seen?',
      }
    : {
        kind: 'safety',
        ruleId: 'too-few-answers',
        rule: 'A get succeeds only when R nodes of its level have answered (contract, Level)',
        evidence: `${callText}, and ${participantsText} can have answered in that time`,
        lookAt: 'what was counted as an answer?',
      };
}
