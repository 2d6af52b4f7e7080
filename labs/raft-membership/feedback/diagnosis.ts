/** Shows where each server stood when a run failed: most causes are a difference between two of them. */
import { type Diagnosis, type FailedRun, type NodeId, sortNodes } from 'faultlab';
import { formatConfiguration } from '../checks/configurations.ts';
import type { RaftState } from '../contract.ts';

interface Standing {
  readonly state: RaftState;
  readonly isDown: boolean;
  /** When its role or its configuration has last changed. */
  readonly sinceMs: number;
}

function describe(node: NodeId, { state, isDown }: Standing): string {
  const { role, term, lastLogIndex, lastLogTerm, commitIndex, configuration } = state;
  const log = `log to ${lastLogIndex}/t${lastLogTerm}, commit ${commitIndex}`;
  return `${node} ${isDown ? 'down' : role}, term ${term}, ${log}, ${formatConfiguration(configuration)}`;
}

export function diagnose({ trace, finding }: FailedRun): Diagnosis | undefined {
  if (finding.ruleId === 'well-formed') return undefined;
  const standings = new Map<NodeId, Standing>();
  for (const { node, kind, atMs, facts } of trace) {
    if (node === undefined) continue;
    const before = standings.get(node);
    if (kind === 'crash' && before) standings.set(node, { ...before, isDown: true, sinceMs: atMs });
    const { changes } = facts;
    if (changes === undefined) continue;
    const isNews = !before || before.isDown || 'role' in changes || 'configuration' in changes;
    const state = { ...before?.state, ...changes } as RaftState;
    standings.set(node, { state, isDown: false, sinceMs: isNews ? atMs : before.sinceMs });
  }
  const moments = sortNodes(standings.keys()).flatMap((node) => {
    const standing = standings.get(node);
    return standing ? { atMs: standing.sinceMs, text: describe(node, standing) } : [];
  });
  return { title: 'Each server at the end, and since when it has its role and members', moments };
}
