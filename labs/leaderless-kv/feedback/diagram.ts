/**
 * One key on the ring, with the siblings that each node stores: the key that a failure is about, or
 * else the one that was used last. The order of the nodes is the submission's own preference list.
 * Students choose the format of rows, so values are found in them by their tags.
 */
import type { GridCell, NodeId, Ring, StateDiagram, Subject, TraceRecord } from 'faultlab';
import { numberedColumns } from '../../kit/columns.ts';
import { parseLogLine } from '../checks/tables.ts';
import { formatText, tagOf, tagsIn } from '../checks/texts.ts';
import type { LeaderlessContract } from '../checks/types.ts';
import { type GetResult, OWNERS } from '../contract.ts';

type EventDetails = Parameters<StateDiagram['update']>[0]['details'];

interface Sibling {
  readonly tag: string;
  isReplaced: boolean;
}

export const stateDiagram = (): StateDiagram<Ring> => new RingDiagram();

class RingDiagram implements StateDiagram<Ring> {
  readonly #preferenceLists = new Map<string, readonly NodeId[]>();
  /** All values that were put, oldest first, by key. */
  readonly #values = new Map<string, Sibling[]>();
  /** The values that each get returned, indexed by key and returned context. */
  readonly #valuesByContext = new Map<string, readonly string[]>();
  readonly #keysOfCalls = new Map<string, string>();
  readonly #tables = new Map<NodeId, Tables>();
  readonly #downNodes = new Set<NodeId>();
  #subjectTags: readonly string[] = [];
  #key: string | undefined;
  #isKeyFixed = false;

  focusOn(_finding: unknown, { keys: [key], values }: Subject): void {
    this.#subjectTags = values.map(tagOf);
    this.#isKeyFixed = key !== undefined;
    this.#key = key && tagOf(key);
  }

  update({ node = '', details }: TraceRecord<LeaderlessContract>): boolean {
    const { kind, called, answered, request, fault } = details;
    if (called?.method === 'preferenceLists') return this.#onPreferenceLists(details);
    if (called !== undefined) return this.#onCall(`${node} ${details.call}`, called);
    if (answered?.method === 'get' && answered.ok)
      this.#onGet(`${node} ${details.call}`, answered.value);
    if (request !== undefined && details.error === '') {
      const previousCells = JSON.stringify(this.#cellsOf(node));
      this.#tablesOf(node).update(request);
      return JSON.stringify(this.#cellsOf(node)) !== previousCells;
    }
    if (fault?.do === 'wipe') return this.#tables.delete(String(fault.node));
    if (kind === 'crash') this.#downNodes.add(node);
    return kind === 'crash' || (kind === 'restart' && this.#downNodes.delete(node));
  }

  draw(): Ring {
    const key = this.#key ?? '';
    const rows = (this.#preferenceLists.get(key) ?? []).map((node, i) => {
      const isDown = this.#downNodes.has(node);
      const note = `${i < OWNERS ? 'owner' : 'stand-in'}${isDown ? ', down' : ''}`;
      return { label: node, note, isDown, cells: this.#cellsOf(node) };
    });
    const storedColumns = new Set(
      rows.flatMap(({ cells }) => cells.flatMap((cell, i) => (cell ? i : []))),
    );
    const values = this.#values.get(key) ?? [];
    // A value of the finding has its column, even if no node stores it any longer.
    const isSubject = (i: number) => this.#subjectTags.includes(values[i]?.tag ?? '');
    const siblings = [...values.keys()].filter((i) => storedColumns.has(i) || isSubject(i));
    const subjects = siblings.flatMap((i, position) => (isSubject(i) ? position + 1 : []));
    const { numbers, ...view } = numberedColumns(1, siblings.length, subjects);
    const visibleColumns = numbers.map((number) => siblings[number - 1] as number);
    const gapOf = (i: number): GridCell | null =>
      storedColumns.has(i)
        ? null
        : { text: `no ${formatText(values[i]?.tag ?? '')}`, style: 'outline' };
    return {
      ...view,
      kind: 'ring',
      title: `Siblings of ${formatText(key)} on each disk`,
      caption: 'clockwise: its preference list; filled: fsynced; dashed: a client has replaced it',
      origin: formatText(key),
      ownerCount: OWNERS,
      rows: rows.map((row) => ({
        ...row,
        cells: visibleColumns.map((i) => row.cells[i] ?? gapOf(i)),
      })),
    };
  }

  #onPreferenceLists({ called, returned }: EventDetails): boolean {
    const [keys, otherRing] = called?.args ?? [];
    if (otherRing !== undefined || !Array.isArray(keys) || !Array.isArray(returned)) return false;
    for (const [i, key] of keys.entries())
      if (Array.isArray(returned[i]))
        this.#preferenceLists.set(tagOf(key), Array.from(returned[i], String));
    return keys.some((key) => tagOf(key) === this.#key);
  }

  #onCall(
    call: string,
    { method, args: [text, value, context] }: NonNullable<EventDetails['called']>,
  ): boolean {
    const key = tagOf(String(text));
    this.#keysOfCalls.set(call, key);
    const tag = method === 'put' && typeof value === 'string' ? tagOf(value) : undefined;
    const values = this.#values.getOrInsert(key, []);
    if (tag !== undefined) values.push({ tag, isReplaced: false });
    const replacedTags =
      (method === 'put' && context !== '' && this.#valuesByContext.get(`${key} ${context}`)) || [];
    for (const old of values) old.isReplaced ||= replacedTags.includes(old.tag);
    const previousKey = this.#key;
    if (!this.#isKeyFixed) this.#key = key;
    return key === this.#key && (key !== previousKey || replacedTags.length > 0);
  }

  #onGet(call: string, result: GetResult | undefined): void {
    if (!result?.ok || !Array.isArray(result.values)) return;
    const tags = Array.from(result.values, (value) => tagOf(String(value)));
    this.#valuesByContext.set(`${this.#keysOfCalls.get(call)} ${result.context}`, tags);
  }

  #tablesOf(node: NodeId): Tables {
    return this.#tables.getOrInsertComputed(node, () => new Tables());
  }

  /** One cell for each value of the key, so that equal values share a column. */
  #cellsOf(node: NodeId): (GridCell | null)[] {
    const tables = this.#tablesOf(node);
    return (this.#values.get(this.#key ?? '') ?? []).map(({ tag, isReplaced }, i) => {
      const style = isReplaced ? 'faint' : tables.isDurable(tag) ? 'solid' : 'outline';
      return tables.has(tag) ? { text: formatText(tag), colour: i + 1, style } : null;
    });
  }
}

/** The tags in the rows of one node, from what the given `storage.ts` writes to its disk. */
class Tables {
  readonly #tagsByRow = new Map<string, readonly string[]>();
  readonly #rowCounts = new Map<string, number>();
  readonly #unsyncedTags = new Set<string>();

  has(tag: string): boolean {
    return (this.#rowCounts.get(tag) ?? 0) > 0;
  }

  isDurable(tag: string): boolean {
    return !this.#unsyncedTags.has(tag);
  }

  update({ kind, data }: NonNullable<EventDetails['request']>): void {
    // After a boot, the log is written anew with all that has survived.
    if (kind === 'write') {
      this.#tagsByRow.clear();
      this.#rowCounts.clear();
    }
    if (kind === 'write' || kind === 'append')
      for (const line of data.split('\n').slice(0, -1)) this.#apply(line);
    if (kind === 'write' || kind === 'fsync') this.#unsyncedTags.clear();
  }

  #apply(line: string): void {
    const { id, row } = parseLogLine(line);
    const tags = row === undefined ? [] : tagsIn(line);
    for (const tag of tags) {
      if (!this.has(tag)) this.#unsyncedTags.add(tag);
      this.#adjustRowCount(tag, 1);
    }
    for (const tag of this.#tagsByRow.get(id) ?? []) this.#adjustRowCount(tag, -1);
    this.#tagsByRow.set(id, tags);
  }

  #adjustRowCount(tag: string, delta: number): void {
    this.#rowCounts.set(tag, (this.#rowCounts.get(tag) ?? 0) + delta);
  }
}
