/** Helpers that build operations, and concatenate experiments. */
import type { Action, ClientName, Experiment, NodeName, Operation } from './contract.ts';

/** Longer than both the client timeout and the replication lag. */
const RECOVERY_MS = 700;

export const op = (
  atMs: number,
  client: ClientName,
  node: NodeName,
  ...actions: Action[]
): Operation => ({ atMs, client, node, do: actions });

export const endMsOf = ({ operations, faults = [] }: Experiment) =>
  Math.max(...operations.map(({ atMs }) => atMs), ...faults.map(({ atMs, forMs }) => atMs + forMs));

/** Concatenates the stages, with separate keys and time for the store to recover in between. */
export function concat(...stages: Experiment[]): Experiment {
  let startMs = 0;
  const shifted = stages.map((stage, i) => {
    const shift = <T extends { atMs: number }>(item: T) => ({ ...item, atMs: startMs + item.atMs });
    const rekey = (action: Action) => ({ ...action, key: `${action.key}${i}` });
    const operations = stage.operations.map((item) => shift({ ...item, do: item.do.map(rekey) }));
    const faults = stage.faults?.map(shift) ?? [];
    startMs += endMsOf(stage) + RECOVERY_MS;
    return { operations, faults };
  });
  return {
    operations: shifted.flatMap(({ operations }) => operations),
    faults: shifted.flatMap(({ faults }) => faults),
  };
}

/**
 * Runs a stage for each node that may be the leader. A wrong guess must not depose the real leader.
 */
export const forEachLeader = (
  stage: (leader: NodeName, second: NodeName, third: NodeName) => Experiment,
) => concat(stage('n1', 'n2', 'n3'), stage('n2', 'n3', 'n1'), stage('n3', 'n1', 'n2'));
