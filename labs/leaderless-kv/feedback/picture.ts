/**
 * One key on the ring, with the siblings that each node stores: the key that a failure is about, or
 * else the one that was used last. The order of the nodes is the submission's own preference list.
 * Students choose the format of rows, so values are found in them by their tags.
 */
import type { Finding, GridCell, NodeId, Ring, StatePicture } from 'faultlab';
import { formatText, occursIn, tagOf, tagsIn } from '../checks/texts.ts';
import { type GetResult, OWNERS } from '../contract.ts';

const SIBLINGS_MAX = 8;

type Facts = Parameters<StatePicture['update']>[0]['details'];

interface Value {
  readonly tag: string;
  isReplaced: boolean;
}

export const statePicture = (): StatePicture<Ring> => new RingPicture();

class RingPicture implements StatePicture<Ring> {
  readonly #preferenceLists = new Map<string, readonly NodeId[]>();
  /** All values that were put, oldest first, by key. */
  readonly #values = new Map<string, Value[]>();
  /** What the get that returned a context has seen, by key and context. */
  readonly #seen = new Map<string, readonly string[]>();
  readonly #keysOfCalls = new Map<string, string>();
  readonly #tables = new Map<NodeId, Tables>();
  readonly #down = new Set<NodeId>();
  #evidence = '';
  #key: string | undefined;
  #isKeyFixed = false;

  focusOn({ evidence }: Finding): void {
    this.#evidence = evidence;
  }

  update({ node = '', details }: Parameters<StatePicture['update']>[0]): boolean {
    const { kind, called, answered, request, fault } = details;
    if (called?.method === 'preferenceLists') return this.#onLists(details);
    if (called !== undefined) return this.#onCall(`${node} ${details.call}`, called);
    if (answered?.method === 'get') this.#onGet(`${node} ${details.call}`, answered.value);
    if (request !== undefined && details.error === '') {
      const before = JSON.stringify(this.#cellsOf(node));
      this.#tablesOf(node).update(request);
      return JSON.stringify(this.#cellsOf(node)) !== before;
    }
    if (fault?.do === 'wipe') return this.#tables.delete(String(fault.node));
    if (kind === 'crash') this.#down.add(node);
    return kind === 'crash' || (kind === 'restart' && this.#down.delete(node));
  }

  draw(): Ring {
    const key = this.#key ?? '';
    const rows = (this.#preferenceLists.get(key) ?? []).map((node, i) => {
      const isDown = this.#down.has(node);
      const note = `${i < OWNERS ? 'owner' : 'stand-in'}${isDown ? ', down' : ''}`;
      return { label: node, note, isDown, cells: this.#cellsOf(node) };
    });
    const stored = [...(rows[0]?.cells.keys() ?? [])].filter((i) =>
      rows.some(({ cells }) => cells[i]),
    );
    const shown = stored.slice(-SIBLINGS_MAX);
    const extent =
      shown.length < stored.length ? ` (the last ${shown.length} of ${stored.length})` : '';
    return {
      kind: 'ring',
      title: `Siblings of ${formatText(key)} on each disk${extent}`,
      caption: 'clockwise: its preference list; filled: fsynced; dashed: a client has replaced it',
      origin: formatText(key),
      ownerCount: OWNERS,
      rows: rows.map((row) => ({ ...row, cells: shown.map((i) => row.cells[i] ?? null) })),
    };
  }

  #onLists({ called, returned }: Facts): boolean {
    const [keys, otherRing] = called?.args ?? [];
    if (otherRing !== undefined || !Array.isArray(keys) || !Array.isArray(returned)) return false;
    for (const [i, key] of keys.entries())
      if (Array.isArray(returned[i]))
        this.#preferenceLists.set(tagOf(key), Array.from(returned[i], String));
    return keys.some((key) => tagOf(key) === this.#key);
  }

  #onCall(
    call: string,
    { method, args: [text, value, context] }: NonNullable<Facts['called']>,
  ): boolean {
    const key = tagOf(String(text));
    this.#keysOfCalls.set(call, key);
    const tag = method === 'put' && typeof value === 'string' ? tagOf(value) : undefined;
    const values = this.#values.get(key) ?? [];
    this.#values.set(key, values);
    if (tag !== undefined) values.push({ tag, isReplaced: false });
    const replaced =
      (method === 'put' && context !== '' && this.#seen.get(`${key} ${context}`)) || [];
    for (const old of values) old.isReplaced ||= replaced.includes(old.tag);
    const before = this.#key;
    if (!this.#isKeyFixed) {
      this.#key = key;
      this.#isKeyFixed = [key, tag ?? ''].some((each) => occursIn(this.#evidence, each));
    }
    return key === this.#key && (key !== before || replaced.length > 0);
  }

  #onGet(call: string, answer: unknown): void {
    const result = answer as GetResult | undefined;
    if (!result?.ok || !Array.isArray(result.values)) return;
    const tags = Array.from(result.values, (value) => tagOf(String(value)));
    this.#seen.set(`${this.#keysOfCalls.get(call)} ${result.context}`, tags);
  }

  #tablesOf(node: NodeId): Tables {
    const tables = this.#tables.get(node) ?? new Tables();
    this.#tables.set(node, tables);
    return tables;
  }

  /** One cell for each value of the key, so that equal values stand below each other. */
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
  readonly #unsynced = new Set<string>();

  has(tag: string): boolean {
    return (this.#rowCounts.get(tag) ?? 0) > 0;
  }

  isDurable(tag: string): boolean {
    return !this.#unsynced.has(tag);
  }

  update({ kind, data }: NonNullable<Facts['request']>): void {
    // After a boot, the log is written anew with all that has survived.
    if (kind === 'write') {
      this.#tagsByRow.clear();
      this.#rowCounts.clear();
    }
    if (kind === 'write' || kind === 'append')
      for (const line of data.split('\n').slice(0, -1)) this.#apply(line);
    if (kind === 'write' || kind === 'fsync') this.#unsynced.clear();
  }

  #apply(line: string): void {
    const [table, name, ...content]: unknown[] = JSON.parse(line);
    const row = JSON.stringify([table, name]);
    const tags = content.length === 0 ? [] : tagsIn(line);
    for (const tag of tags) {
      if (!this.has(tag)) this.#unsynced.add(tag);
      this.#count(tag, 1);
    }
    for (const tag of this.#tagsByRow.get(row) ?? []) this.#count(tag, -1);
    this.#tagsByRow.set(row, tags);
  }

  #count(tag: string, change: number): void {
    this.#rowCounts.set(tag, (this.#rowCounts.get(tag) ?? 0) + change);
  }
}
