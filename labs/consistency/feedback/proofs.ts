/**
 * Step-by-step versions of two proofs that the checkers give in one sentence. They only explain a
 * verdict.
 */
import {
  type CompletedOperation,
  formatActions,
  isOk,
  readsFrom,
  valuesOf,
} from '../checks/history.ts';

const describeOperation = ({ id, do: actions, answer }: CompletedOperation) =>
  `op ${id} (${formatActions(actions, answer)})`;

const writesTo = (writer: CompletedOperation, key: string) =>
  writer.do.some((action) => action.kind === 'write' && action.key === key);

const readsOf = (operations: readonly CompletedOperation[]) =>
  operations
    .filter(isOk)
    .flatMap((reader) =>
      reader.do.flatMap(({ kind, key }, i) =>
        kind === 'read' ? { reader, key, value: valuesOf(reader)[i] ?? null } : [],
      ),
    );

/** A read shows a write, and nothing of what its writer had read before. */
export function proveMissedCause(operations: readonly CompletedOperation[]): string[] | undefined {
  for (const { reader, key } of readsOf(operations).filter(({ value }) => value === null))
    for (const effect of operations.filter((operation) => readsFrom(reader, operation)))
      for (const link of operations.filter(
        (operation) => operation.client === effect.client && operation.calledMs < effect.calledMs,
      )) {
        const cause = operations.find(
          (operation) => writesTo(operation, key) && readsFrom(link, operation),
        );
        if (cause === undefined) continue;
        return [
          `${link.client} saw ${describeOperation(cause)} in ${describeOperation(link)}.`,
          `Then ${link.client} ran ${describeOperation(effect)}, so that follows op ${cause.id}.`,
          `But ${describeOperation(reader)} shows op ${effect.id} without op ${cause.id}.`,
        ];
      }
  return undefined;
}

/** A read shows a value that a later write had replaced before the read began. */
export function proveStaleRead(operations: readonly CompletedOperation[]): string[] | undefined {
  const done = operations.filter(isOk);
  for (const { reader, key, value } of readsOf(operations)) {
    const old = done.find((operation) =>
      operation.do.some(
        (action) => action.kind === 'write' && action.key === key && action.value === value,
      ),
    );
    if (old === undefined) continue;
    const later = done.find(
      (operation) =>
        writesTo(operation, key) &&
        old.endedMs < operation.calledMs &&
        operation.endedMs < reader.calledMs,
    );
    if (later === undefined) continue;
    return [
      `${describeOperation(old)} was over before ${describeOperation(later)} began.`,
      `op ${later.id} was over before ${describeOperation(reader)} began.`,
      `So op ${reader.id} shows a value that op ${later.id} had replaced.`,
    ];
  }
  return undefined;
}
