/** Checks for every lab that builds state machines on Raft. */
import type { Cluster, Invariant, NodeId } from 'faultlab';
import { formatSeconds } from './format.ts';

/** What `inspect()` of a replica returns. */
export interface ReplicaState {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
  readonly lastLogIndex: number;
  /** The last log index that its state machine has applied. */
  readonly applied: number;
}

const RAFT_BUG_HINT =
  'does your Raft pass its own lab? --with-reference raft tests on the reference solution';

/** Fails the run for lack of a leader. `evidence` names the nodes that had time to elect one. */
export const failWithoutLeader = (cluster: Cluster, evidence: string): never =>
  cluster.fail({
    kind: 'liveness',
    ruleId: 'no-leader',
    rule: 'Liveness (Raft §5.2, §5.6): a connected majority elects a leader',
    evidence,
    hint: RAFT_BUG_HINT,
  });

/** Within one incarnation, a replica's applied index never decreases (Raft, Figure 2). */
export function monotonicApply(
  rule = 'A state machine goes forwards: each index is applied once in a life',
): Invariant {
  const lastApplied = new Map<NodeId, number>();
  return {
    name: 'forwards',
    onBoot(node) {
      lastApplied.set(node, 0);
    },
    // Every step of a state machine is an output. `onState` would cost an `inspect()` per event.
    onEmit(node, _name, output, context) {
      const { index: appliedIndex } = output as { readonly index: number };
      const previousIndex = lastApplied.get(node) ?? 0;
      lastApplied.set(node, appliedIndex);
      if (appliedIndex >= previousIndex) return;
      context.fail({
        kind: 'safety',
        ruleId: 'backwards',
        rule,
        evidence: `${node} had applied up to ${previousIndex} and is at ${appliedIndex} at ${formatSeconds(context.nowMs)}`,
        hint: RAFT_BUG_HINT,
      });
    },
  };
}
