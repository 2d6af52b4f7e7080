/**
 * Finds the write at which a row lost a value that no client had replaced, or kept or regained a
 * replaced one. A get reveals that only much later. Students choose the format of rows, so only the
 * values in them are inspected.
 */
import type { NodeId } from 'faultlab';
import { between, exchangesOf, mentions, type Trace } from '../../kit/exchanges.ts';
import { formatTimestamp } from '../../kit/format.ts';
import { LOG_FILE, parseLogLine } from '../checks/tables.ts';
import { tagOf } from '../checks/texts.ts';
import type { LeaderlessContract } from '../checks/types.ts';

/** A line that the given `storage.ts` has appended to its file. */
export interface RowChange {
  readonly atMs: number;
  readonly event: number;
  readonly node: NodeId;
  readonly table: string;
  readonly name: string;
  /** Undefined if the row was deleted, or holds the key no more. */
  readonly row: unknown;
}

interface Put {
  readonly atMs: number;
  readonly node: NodeId;
  readonly value: string | null;
  /** The values that the client had read for this put, and transitively all that they replaced. */
  readonly replaces: ReadonlySet<string>;
}

export interface WrongRowChange {
  readonly change: RowChange;
  readonly hint: string;
}

/** The tag by which a value is found in rows and messages, or null for a delete. */
export const valueTagOf = (value: unknown) => (typeof value === 'string' ? tagOf(value) : null);

/** A row may be named by a hash, so that the line which removes the key from it does not name the key. */
export function changesOf(trace: Trace, key: string): RowChange[] {
  const rowsWithKey = new Set<string>();
  return trace.flatMap(({ atMs, index: event, node = '', details: { request } }) => {
    if (request?.kind !== 'append' || request.file !== LOG_FILE) return [];
    return request.data
      .split('\n')
      .filter((line) => line !== '')
      .flatMap((line) => {
        const { id, table, name, row } = parseLogLine(line);
        const hadKey = rowsWithKey.delete(node + id);
        if (!mentions(line, tagOf(key)))
          return hadKey ? { atMs, event, node, table, name, row: undefined } : [];
        if (row !== undefined) rowsWithKey.add(node + id);
        return { atMs, event, node, table, name, row };
      });
  });
}

function putsOf(trace: Trace<LeaderlessContract>, key: string): Put[] {
  const puts: Put[] = [];
  const keys = new Map<string, unknown>();
  const valuesByContext = new Map<unknown, readonly string[]>();
  for (const { atMs, node = '', details } of trace) {
    const { called, answered, call } = details;
    if (called) keys.set(`${node} ${call}`, tagOf(String(called.args[0])));
    if (keys.get(`${node} ${call}`) !== tagOf(key)) continue;
    const result = answered?.method === 'get' && answered.ok ? answered.value : undefined;
    if (result?.ok) valuesByContext.set(result.context, result.values.map(tagOf));
    if (called?.method !== 'put') continue;
    const values = (called.args[2] !== '' && valuesByContext.get(called.args[2])) || [];
    const olderValues = puts.flatMap(({ value, replaces }) =>
      value !== null && values.includes(value) ? [...replaces] : [],
    );
    puts.push({
      atMs,
      node,
      value: valueTagOf(called.args[1]),
      replaces: new Set([...values, ...olderValues]),
    });
  }
  return puts;
}

/**
 * The first wrong row change. A row may keep a replaced value, unless it is one of the
 * `citedValues` that a get has returned.
 */
export function firstWrongRow(
  trace: Trace,
  {
    key,
    changes,
    citedValues,
  }: { key: string; changes: readonly RowChange[]; citedValues: readonly string[] },
): WrongRowChange | undefined {
  const puts = putsOf(trace, key);
  const values = puts.flatMap(({ value }) => value || []);
  const rowVersions = new Map<string, { atMs: number; values: readonly string[] }>();
  const crashes = trace.filter(({ kind }) => kind === 'crash');
  const wipedMs = trace.find(({ details }) => details.fault?.do === 'wipe')?.atMs ?? Infinity;
  const storedPuts = new Set<Put>();
  for (const change of changes) {
    const { atMs, node, table, name, row } = change;
    const lastVersion = rowVersions.get(`${node} ${table} ${name}`);
    // A crash may have undone the last change.
    const isLastChangeIntact =
      lastVersion &&
      !crashes.some((crash) => crash.node === node && between(lastVersion.atMs, atMs)(crash));
    const valuesBefore = isLastChangeIntact ? lastVersion.values : [];
    const valuesAfter = values.filter((value) => mentions(row, value));
    rowVersions.set(`${node} ${table} ${name}`, { atMs, values: valuesAfter });
    // After a deletion or a wipe, a reused dot is a likelier cause than a wrong merge.
    if (row === undefined || atMs >= wipedMs) break;
    const invokedPuts = puts.filter((put) => put.atMs <= atMs);
    const ownPut = invokedPuts.find(
      (put) =>
        put.node === node &&
        !storedPuts.has(put) &&
        (put.value === null || valuesAfter.includes(put.value)),
    );
    if (ownPut !== undefined) storedPuts.add(ownPut);
    const writeText = ownPut
      ? `its own ${ownPut.value === null ? 'delete' : `put of ${ownPut.value}`}`
      : 'a copy that it got';
    const eventText = `${node} stored ${writeText} at ${formatTimestamp(atMs)}`;
    const lostValue = values.find(
      (value) =>
        valuesBefore.includes(value) &&
        !valuesAfter.includes(value) &&
        invokedPuts.every(({ replaces }) => !replaces.has(value)),
    );
    if (lostValue !== undefined)
      return {
        change,
        hint: `${eventText}, and dropped ${lostValue}, which no client had replaced: ${ownPut ? 'which siblings may a put remove?' : explainDroppedValue(trace, changes, change, lostValue)}`,
      };
    const replacingPutOf = (value: string) =>
      invokedPuts.find(
        (put) => put.value !== null && valuesAfter.includes(put.value) && put.replaces.has(value),
      );
    const staleValue = citedValues.find(
      (value) => valuesAfter.includes(value) && replacingPutOf(value),
    );
    if (staleValue !== undefined)
      return {
        change,
        hint: `${eventText}, and has ${staleValue} beside ${replacingPutOf(staleValue)?.value}, which replaced it: ${explainKeptValue(ownPut, staleValue, valuesBefore)}`,
      };
  }
  return undefined;
}

/** Either the received copy's clock covered a value that the copy lacked, or the merge is wrong. */
function explainDroppedValue(
  trace: Trace,
  changes: readonly RowChange[],
  { node, atMs, name }: RowChange,
  lostValue: string,
): string {
  const incomingRequest = exchangesOf(trace).findLast(
    ({ to, arrivedMs = Infinity, args }) =>
      to === node && arrivedMs <= atMs && mentions(args, tagOf(name)),
  );
  const senderChange = changes.findLast(
    (change) => change.node === incomingRequest?.from && change.atMs < incomingRequest.atMs,
  );
  return mentions(senderChange?.row, lostValue) && !mentions(incomingRequest?.args, lostValue)
    ? `${incomingRequest?.from} had it, and left it out: what must a copy hold of all that its clock covers?`
    : 'is a copy merged with the row as it is when it is stored, and which siblings does the merge keep?';
}

function explainKeptValue(
  ownPut: Put | undefined,
  staleValue: string,
  valuesBefore: readonly string[],
): string {
  if (ownPut?.replaces.has(staleValue))
    return `does the context cover ${staleValue}, as the get made it, and what does put remove by it?`;
  return valuesBefore.includes(staleValue)
    ? 'how does the merge tell that a sibling of its own is replaced?'
    : 'has it come under the same name as before, and how does the merge tell that it is old?';
}
