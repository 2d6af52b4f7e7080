/**
 * Finds the write at which a row lost a value that no client had replaced, or kept or regained a
 * replaced one. A get reveals that only much later. Students choose the format of rows, so only the
 * values in them are inspected.
 */
import type { NodeId } from 'faultlab';
import { formatTimestamp } from '../../kit/calls.ts';
import { between, exchangesOf, mentions, type Trace } from '../../kit/exchanges.ts';
import { tagOf } from '../checks/texts.ts';
import type { GetResult } from '../contract.ts';

/** A line that the given `storage.ts` has appended to its file. */
export interface RowChange {
  readonly atMs: number;
  readonly node: NodeId;
  readonly table: string;
  readonly name: string;
  /** Undefined if the row was deleted. */
  readonly row: unknown;
}

interface Put {
  readonly atMs: number;
  readonly node: NodeId;
  readonly value: string | null;
  /** The values that the get of its context returned, and transitively all that they replaced. */
  readonly replaces: ReadonlySet<string>;
}

export interface WrongRow {
  readonly change: RowChange;
  readonly lookAt: string;
}

/** The tag by which a value is found in rows and messages, or null for a delete. */
export const valueTagOf = (value: unknown) => (typeof value === 'string' ? tagOf(value) : null);

export function changesOf(trace: Trace, key: string): RowChange[] {
  return trace.flatMap(({ atMs, node = '', details: { request } }) => {
    if (request?.kind !== 'append') return [];
    return request.data
      .split('\n')
      .filter((line) => mentions(line, tagOf(key)))
      .map((line) => {
        const [table, name, row] = JSON.parse(line) as [string, string, unknown];
        return { atMs, node, table, name, row };
      });
  });
}

function putsOf(trace: Trace, key: string): Put[] {
  const puts: Put[] = [];
  const keys = new Map<string, unknown>();
  const valuesByContext = new Map<unknown, readonly string[]>();
  for (const { atMs, node = '', details } of trace) {
    const { called, answered, call } = details;
    if (called) keys.set(`${node} ${call}`, tagOf(String(called.args[0])));
    if (keys.get(`${node} ${call}`) !== tagOf(key)) continue;
    const result = answered?.method === 'get' ? (answered.value as GetResult) : undefined;
    if (result?.ok) valuesByContext.set(result.context, result.values.map(tagOf));
    if (called?.method !== 'put') continue;
    const values = (called.args[2] !== '' && valuesByContext.get(called.args[2])) || [];
    const older = puts.flatMap(({ value, replaces }) =>
      value !== null && values.includes(value) ? [...replaces] : [],
    );
    puts.push({
      atMs,
      node,
      value: valueTagOf(called.args[1]),
      replaces: new Set([...values, ...older]),
    });
  }
  return puts;
}

/**
 * The first wrong row change. A row may keep a replaced value, unless it is one of the `named`
 * values that a get has returned.
 */
export function firstWrongRow(
  trace: Trace,
  { key, changes, named }: { key: string; changes: readonly RowChange[]; named: readonly string[] },
): WrongRow | undefined {
  const puts = putsOf(trace, key);
  const values = puts.flatMap(({ value }) => value || []);
  const rowVersions = new Map<string, { atMs: number; values: readonly string[] }>();
  const crashes = trace.filter(({ kind }) => kind === 'crash');
  const wipedMs = trace.find(({ details }) => details.fault?.do === 'wipe')?.atMs ?? Infinity;
  const stored = new Set<Put>();
  for (const change of changes) {
    const { atMs, node, table, name, row } = change;
    const last = rowVersions.get(`${node} ${table} ${name}`);
    // A crash may have undone the last change.
    const isLastChangeIntact =
      last && !crashes.some((crash) => crash.node === node && between(last.atMs, atMs)(crash));
    const before = isLastChangeIntact ? last.values : [];
    const after = values.filter((value) => mentions(row, value));
    rowVersions.set(`${node} ${table} ${name}`, { atMs, values: after });
    // After a deletion or a wipe, a reused dot is a likelier cause than a wrong merge.
    if (row === undefined || atMs >= wipedMs) break;
    const begun = puts.filter((put) => put.atMs <= atMs);
    const ownPut = begun.find(
      (put) =>
        put.node === node && !stored.has(put) && (put.value === null || after.includes(put.value)),
    );
    if (ownPut !== undefined) stored.add(ownPut);
    const step = ownPut
      ? `its own ${ownPut.value === null ? 'delete' : `put of ${ownPut.value}`}`
      : 'a copy that it got';
    const when = `${node} stored ${step} at ${formatTimestamp(atMs)}`;
    const lost = values.find(
      (value) =>
        before.includes(value) &&
        !after.includes(value) &&
        begun.every(({ replaces }) => !replaces.has(value)),
    );
    if (lost !== undefined)
      return {
        change,
        lookAt: `${when}, and dropped ${lost}, which no client had replaced: ${ownPut ? 'which siblings may a put remove?' : explainDroppedValue(trace, changes, change, lost)}`,
      };
    const replacingPutOf = (value: string) =>
      begun.find(
        (put) => put.value !== null && after.includes(put.value) && put.replaces.has(value),
      );
    const kept = named.find((value) => after.includes(value) && replacingPutOf(value));
    if (kept !== undefined)
      return {
        change,
        lookAt: `${when}, and has ${kept} beside ${replacingPutOf(kept)?.value}, which replaced it: ${explainKeptValue(ownPut, kept, before)}`,
      };
  }
  return undefined;
}

/** Either the received copy's clock covered a value that the copy lacked, or the merge is wrong. */
function explainDroppedValue(
  trace: Trace,
  changes: readonly RowChange[],
  { node, atMs, name }: RowChange,
  lost: string,
): string {
  const copy = exchangesOf(trace, () => true).findLast(
    ({ to, arrivedMs = Infinity, args }) =>
      to === node && arrivedMs <= atMs && mentions(args, tagOf(name)),
  );
  const senderChange = changes.findLast(
    (change) => change.node === copy?.from && change.atMs < copy.atMs,
  );
  return mentions(senderChange?.row, lost) && !mentions(copy?.args, lost)
    ? `${copy?.from} had it, and left it out: what must a copy hold of all that its clock covers?`
    : 'is a copy merged with the row as it is when it is stored, and which siblings does the merge keep?';
}

function explainKeptValue(
  ownPut: Put | undefined,
  kept: string,
  before: readonly string[],
): string {
  if (ownPut?.replaces.has(kept))
    return `does the context cover ${kept}, as the get made it, and what does put remove by it?`;
  return before.includes(kept)
    ? 'how does the merge tell that a sibling of its own is replaced?'
    : 'has it come under the same name as before, and how does the merge tell that it is old?';
}
