/**
 * Step-by-step versions of two proofs that the checkers give in one sentence. They only explain a
 * verdict.
 */
import { type CompletedOperation, formatActions, isOk, readsFrom, valuesOf } from './history.ts';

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

/** Finds a read that sees a write, but gets no value for a key whose value the writer had read. */
export function proveMissedDependency(
  operations: readonly CompletedOperation[],
): string[] | undefined {
  for (const { reader, key } of readsOf(operations).filter(({ value }) => value === null))
    for (const effect of operations.filter((operation) => readsFrom(reader, operation)))
      for (const priorRead of operations.filter(
        (operation) => operation.client === effect.client && operation.calledMs < effect.calledMs,
      )) {
        const cause = operations.find(
          (operation) => writesTo(operation, key) && readsFrom(priorRead, operation),
        );
        if (cause === undefined) continue;
        return [
          `${priorRead.client} saw ${describeOperation(cause)} in ${describeOperation(priorRead)}.`,
          `Then ${priorRead.client} ran ${describeOperation(effect)}, so that follows op ${cause.id}.`,
          `But ${describeOperation(reader)} shows op ${effect.id} without op ${cause.id}.`,
        ];
      }
  return undefined;
}

/** A read shows a value that a later write had replaced before the read began. */
export function proveStaleRead(operations: readonly CompletedOperation[]): string[] | undefined {
  const okOperations = operations.filter(isOk);
  for (const { reader, key, value } of readsOf(operations)) {
    const staleWrite = okOperations.find((operation) =>
      operation.do.some(
        (action) => action.kind === 'write' && action.key === key && action.value === value,
      ),
    );
    if (staleWrite === undefined) continue;
    const newerWrite = okOperations.find(
      (operation) =>
        writesTo(operation, key) &&
        staleWrite.endedMs < operation.calledMs &&
        operation.endedMs < reader.calledMs,
    );
    if (newerWrite === undefined) continue;
    return [
      `${describeOperation(staleWrite)} was over before ${describeOperation(newerWrite)} began.`,
      `op ${newerWrite.id} was over before ${describeOperation(reader)} began.`,
      `So op ${reader.id} shows a value that op ${newerWrite.id} had replaced.`,
    ];
  }
  return undefined;
}
