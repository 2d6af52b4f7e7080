/** The earlier path and names of `state-machines.ts`. Labs that import them keep working. */
import type { Invariant } from 'faultlab';
import { monotonicApply, type ReplicaState } from './state-machines.ts';

export {
  /** @deprecated Use `failWithoutLeader` of `state-machines.ts`. */
  failWithoutLeader,
  /** @deprecated Use `ReplicaState` of `state-machines.ts`. */
  type ReplicaState,
} from './state-machines.ts';

/**
 * @deprecated Use `monotonicApply` of `state-machines.ts`, which reads the `index` of each output
 * instead of the `applied` of `inspect()`.
 */
export function forwards(rule?: string): Invariant {
  const { onEmit, ...invariant } = monotonicApply(rule);
  return {
    ...invariant,
    onState(node, state, context) {
      const { applied = 0 } = (state ?? {}) as Partial<ReplicaState>;
      onEmit?.(node, 'applied', { index: applied }, context);
    },
  };
}
