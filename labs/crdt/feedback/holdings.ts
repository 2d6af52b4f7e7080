/** Which replica has which element or operation. It draws only those on which replicas differ. */
import { type Grid, type GridCell, sortNodes } from 'faultlab';
import { quoteIfNeeded } from '../checks/format.ts';

const COLUMNS_MAX = 60;
const NAME_CHARS_MAX = 14;
const HAS: GridCell = { text: '✓', colour: 1, style: 'solid' };
const LACKS: GridCell = { text: '–', style: 'faint' };

export class Holdings {
  /** The items that the finding is about. They are drawn from the moment that a replica has one. */
  subjects: readonly string[] = [];
  readonly #words: { readonly title: string; readonly caption: string; readonly items: string };
  /** The items of each replica, or why they are unknown. */
  readonly #items = new Map<string, Set<string> | 'down' | 'restarted'>();
  /** How many replicas have each item that any has ever had, oldest first. */
  readonly #counts = new Map<string, number>();

  constructor(words: { title: string; caption: string; items: string }) {
    this.#words = words;
  }

  add(node: string, item: string): void {
    const items = this.#items.get(node);
    if (!(items instanceof Set) || items.has(item)) return;
    items.add(item);
    this.#count([item], 1);
  }

  /** Returns whether that is a change. */
  set(node: string, items: Set<string> | 'down' | 'restarted'): boolean {
    const previous = this.#items.get(node);
    if (previous instanceof Set && items instanceof Set)
      if (previous.symmetricDifference(items).size === 0) return false;
    if (previous instanceof Set) this.#count(previous, -1);
    if (items instanceof Set) this.#count(items, 1);
    this.#items.set(node, items);
    return true;
  }

  has(node: string): boolean {
    return this.#items.has(node);
  }

  draw(): Grid {
    const { title, caption, items: noun } = this.#words;
    const knownCount = [...this.#items.values()].filter((items) => items instanceof Set).length;
    const subjects = this.subjects.filter((item) => this.#counts.has(item));
    const others = [...this.#counts].filter(
      ([item, count]) => count > 0 && !subjects.includes(item),
    );
    const disputed = others.flatMap(([item, count]) => (count < knownCount ? item : []));
    const columns = [...subjects, ...disputed.slice(-COLUMNS_MAX)];
    const omissions = [
      ...(others.length > disputed.length
        ? [`${noun} that all have (${others.length - disputed.length})`]
        : []),
      ...(disputed.length > COLUMNS_MAX
        ? [`older ones that some lack (${disputed.length - COLUMNS_MAX})`]
        : []),
    ];
    return {
      title,
      caption,
      omitted: omissions.join(' and ') || undefined,
      columns: columns.map(nameOf),
      subjectColumns: [...subjects.keys()],
      rows: sortNodes(this.#items.keys()).map((label) => {
        const items = this.#items.get(label);
        if (!(items instanceof Set)) return { label, note: items, cells: [] };
        const cells = columns.map((item) => (items.has(item) ? HAS : LACKS));
        return { label, note: `has ${items.size}`, cells };
      }),
    };
  }

  #count(items: Iterable<string>, delta: number): void {
    for (const item of items) this.#counts.set(item, (this.#counts.get(item) ?? 0) + delta);
  }
}

const nameOf = (item: string) =>
  item.length > NAME_CHARS_MAX
    ? `${quoteIfNeeded(item.slice(0, NAME_CHARS_MAX))}…`
    : quoteIfNeeded(item);
