/**
 * Shows each server's state when a wait has run out. Most causes appear as a difference between
 * two servers. For other failures, the generic diagnosis shows the steps.
 */
import { type Diagnosis, type FailedRun, type NodeId, sortNodes } from 'faultlab';
import { formatConfiguration } from '../checks/configurations.ts';
import type { RaftState } from '../contract.ts';

interface ServerStatus {
  readonly state: RaftState;
  readonly isDown: boolean;
  /** When its role or its configuration has last changed. */
  readonly since: { readonly atMs: number; readonly event: number };
}

function describeServer(node: NodeId, { state, isDown }: ServerStatus): string {
  const { role, term, lastLogIndex, lastLogTerm, commitIndex, configuration } = state;
  const log = `log to ${lastLogIndex}/t${lastLogTerm}, commit ${commitIndex}`;
  return `${node} ${isDown ? 'down' : role}, term ${term}, ${log}, ${formatConfiguration(configuration)}`;
}

export function diagnose({ trace, finding }: FailedRun): Diagnosis | undefined {
  if (finding.kind !== 'liveness' || finding.ruleId === 'disturbed') return undefined;
  const statuses = new Map<NodeId, ServerStatus>();
  for (const { node, kind, atMs, index, details } of trace) {
    if (node === undefined) continue;
    const since = { atMs, event: index };
    const before = statuses.get(node);
    if (kind === 'crash' && before) statuses.set(node, { ...before, isDown: true, since });
    const { changes } = details;
    if (changes === undefined) continue;
    const hasChanged = !before || before.isDown || 'role' in changes || 'configuration' in changes;
    const state = { ...before?.state, ...changes } as RaftState;
    statuses.set(node, { state, isDown: false, since: hasChanged ? since : before.since });
  }
  const timeline = sortNodes(statuses.keys()).flatMap((node) => {
    const status = statuses.get(node);
    return status ? { ...status.since, text: describeServer(node, status) } : [];
  });
  return {
    title: 'Each server at the end, and since when it has its role and members',
    moments: timeline,
  };
}
