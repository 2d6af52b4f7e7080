/** The limit on the size of a context. */
import { CONTEXT_MAX } from '../contract.ts';
import type { Get } from './history.ts';
import type { LeaderlessCluster } from './types.ts';
import { workloadOf } from './workload.ts';

export function expectShortContext(cluster: LeaderlessCluster, { key, context }: Get): void {
  const { puts } = workloadOf(cluster).historyOf(key);
  const deleteCount = puts.filter(({ value }) => value === null).length;
  const deletes = deleteCount > 0 ? `, ${deleteCount} of them deletes,` : '';
  cluster.expect(context.length <= CONTEXT_MAX, {
    kind: 'contract',
    ruleId: 'long-context',
    rule: 'Without faults, a context has at most 400 characters (contract, CONTEXT_MAX)',
    evidence: `after ${puts.length} puts${deletes} it has ${context.length}: ${context.slice(0, 50)}…`,
    hint:
      deleteCount > 0
        ? 'what does a context gain with each delete: an entry of its own, or a gap between two ranges?'
        : 'what does a context gain with each put, and could one number stand for many puts?',
  });
}
