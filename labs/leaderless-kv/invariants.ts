/**
 * Who can have taken part in a call, whatever the protocol is. A node that stores a put has synced its disk since
 * the call. A node that answers a get has been heard from since, perhaps by way of others. So an ok that comes too
 * early is found when it is said, and no crash has to follow.
 */
import type { Failure, Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';
import { s } from '../kit/words.ts';
import { NEEDED, OWNERS } from './contract.ts';
import { type Call, callWords } from './history.ts';

type TimesMs = Readonly<Record<NodeId, number>>;

const witnessed = (run: Pick<InvariantContext, 'state'>) =>
  run.state('witnessed', () => ({
    syncedAtMs: {} as Record<NodeId, number>,
    /** By node: the latest moment of each other node that can have influenced it. */
    heard: new Map<NodeId, TimesMs>(),
    carried: new Map<WireMessage, TimesMs>(),
  }));

export const witnesses: Invariant = {
  name: 'enough nodes take part in a call',
  onFsync(node, phase, watch) {
    if (phase === 'done') witnessed(watch).syncedAtMs[node] = watch.nowMs;
  },
  onSend(message, watch) {
    const { heard, carried } = witnessed(watch);
    carried.set(message, { ...heard.get(message.from), [message.from]: watch.nowMs });
  },
  onDeliver(message, watch) {
    const { heard, carried } = witnessed(watch);
    const known = { ...heard.get(message.to) };
    for (const [node, atMs] of Object.entries(carried.get(message) ?? {}))
      known[node] = Math.max(atMs, known[node] ?? 0);
    heard.set(message.to, known);
  },
};

/** For a call that succeeds at this moment. `list` is the preference list of its key. */
export function tooFew(
  run: Pick<InvariantContext, 'state' | 'nowMs'>,
  call: Call,
  list: readonly NodeId[],
): Failure | undefined {
  // What it deletes may be gone already, and then there is nothing to store.
  if (call.kind === 'put' && call.value === null) return undefined;
  const { syncedAtMs, heard } = witnessed(run);
  const timesMs =
    call.kind === 'put' ? syncedAtMs : { ...heard.get(call.node), [call.node]: run.nowMs };
  const eligible = call.heldTo === 'sloppy' ? list : list.slice(0, OWNERS);
  const took = eligible.filter((node) => (timesMs[node] ?? -1) >= call.callAtMs);
  if (took.length >= NEEDED[call.heldTo]) return undefined;
  const who = took.length === 0 ? 'none of them' : `only ${took.join(' and ')}`;
  const what = `${callWords(call)} began at ${s(call.callAtMs)} and got ok at ${s(run.nowMs)}; it needs ${NEEDED[call.heldTo]} of ${eligible.join(', ')}`;
  return call.kind === 'put'
    ? {
        kind: 'safety',
        ruleId: 'too-few-disks',
        rule: 'A put succeeds only when it is on the disks of W nodes of its level (contract, Level)',
        evidence: `${what}, and ${who} finished a write to the disk in that time`,
        lookAt:
          'which answers were counted, and did a node reply before its write, or take the put for one that it had seen?',
      }
    : {
        kind: 'safety',
        ruleId: 'too-few-answers',
        rule: 'A get succeeds only when R nodes of its level have answered (contract, Level)',
        evidence: `${what}, and ${who} can have answered in that time`,
        lookAt: 'what was counted as an answer?',
      };
}
