/** The invariants: all servers have the same state at each log index, and apply in order. */

import type { Invariant, NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { monotonicApply } from '../../kit/state-machines.ts';
import type { AppliedState } from '../contract.ts';
import { clauses } from './clauses.ts';
import type { KvRaftContract } from './types.ts';

/** A replicated state machine is deterministic (Raft §2): the same log gives the same state. */
function sameStatePerIndex(): Invariant<KvRaftContract> {
  const firstReports = new Map<
    number,
    AppliedState & { readonly node: NodeId; readonly atMs: number }
  >();
  return {
    name: 'one-state',
    onEmit(node, name, report, context) {
      if (name !== 'applied' && name !== 'restored') return;

      const { index, keys, digest } = report;
      const firstReport = firstReports.get(index);
      if (firstReport === undefined) {
        firstReports.set(index, { ...report, node, atMs: context.nowMs });
        return;
      }
      if (firstReport.digest === digest) return;
      const isRestored = name === 'restored';
      const positionText = isRestored
        ? `with the snapshot of index ${index}`
        : `after index ${index}`;
      const actualText = keys === firstReport.keys ? 'other keys or values' : formatKeyCount(keys);
      const expectedText =
        keys === firstReport.keys ? 'did' : `held ${formatKeyCount(firstReport.keys)}`;
      context.violate(
        clauses.oneState,
        `${positionText}, ${node} holds ${actualText} at ${formatSeconds(context.nowMs)}${keys === firstReport.keys ? ' than' : ';'} ${firstReport.node} ${expectedText} at ${formatSeconds(firstReport.atMs)}`,
        {
          hint: isRestored
            ? 'what does the text of the snapshot hold, and what does restore make of it?'
            : 'what does apply use that is not in the log, and what changes the keys before it is called or after it has returned?',
          about: { indices: [index] },
        },
      );
    },
  };
}

const formatKeyCount = (keys: number) => `${keys || 'no'} key${keys === 1 ? '' : 's'}`;

/** Creates the invariants of one run. */
export const invariants = (): Invariant<KvRaftContract>[] => [
  sameStatePerIndex(),
  monotonicApply(),
];
