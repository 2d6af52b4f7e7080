/** Helpers that build operations, and concatenate experiments. */
import type { Action, ClientName, Experiment, NodeName, Operation } from './contract.ts';

/** Longer than a client waits, and than a write takes to reach all nodes. */
const RECOVERY_MS = 700;

export const at = (
  atMs: number,
  client: ClientName,
  node: NodeName,
  ...actions: Action[]
): Operation => ({ atMs, client, node, do: actions });

export const endOf = ({ operations, faults = [] }: Experiment) =>
  Math.max(...operations.map(({ atMs }) => atMs), ...faults.map(({ atMs, forMs }) => atMs + forMs));

/** One stage after the other, each with keys of its own and a store that has recovered. */
export function inTurn(...stages: Experiment[]): Experiment {
  let startMs = 0;
  const moved = stages.map((stage, i) => {
    const later = <T extends { atMs: number }>(item: T) => ({ ...item, atMs: startMs + item.atMs });
    const renamed = (action: Action) => ({ ...action, key: `${action.key}${i}` });
    const operations = stage.operations.map((item) => later({ ...item, do: item.do.map(renamed) }));
    const faults = stage.faults?.map(later) ?? [];
    startMs += endOf(stage) + RECOVERY_MS;
    return { operations, faults };
  });
  return {
    operations: moved.flatMap(({ operations }) => operations),
    faults: moved.flatMap(({ faults }) => faults),
  };
}

/**
 * Runs a stage for each node that may be the leader. A wrong guess must not depose the real leader.
 */
export const forEachLeader = (
  stage: (leader: NodeName, second: NodeName, third: NodeName) => Experiment,
) => inTurn(stage('n1', 'n2', 'n3'), stage('n2', 'n3', 'n1'), stage('n3', 'n1', 'n2'));
