/** Checks for every lab that builds state machines on Raft. */
import type { Cluster, Invariant, NodeId } from 'faultlab';
import { formatSeconds } from './format.ts';
import { storeRules } from './store-rules.ts';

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
  cluster.violate(storeRules.noLeader, evidence, { hint: RAFT_BUG_HINT });

/** Within one incarnation, a replica's applied index never decreases (Raft, Figure 2). */
export function monotonicApply(): Invariant {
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
      const evidence = `${node} had applied up to ${previousIndex} and is at ${appliedIndex} at ${formatSeconds(context.nowMs)}`;
      context.violate(storeRules.backwards, evidence, { hint: RAFT_BUG_HINT });
    },
  };
}
