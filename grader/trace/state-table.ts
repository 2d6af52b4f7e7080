/**
 * The picture of a lab that draws none of its own: for each kind of node a table, with a column for
 * each field of `inspect()`. Of nodes that report no state, it shows the latest outputs.
 */
import type { Subject } from '../results/failure.ts';
import { formatBareSeconds, plural } from '../results/text.ts';
import { kindOf, sortNodes } from '../sim/names.ts';
import { differencesOf } from '../text/difference.ts';
import { truncate } from '../text/truncate.ts';
import {
  type Grid,
  type GridCell,
  type GridRow,
  type StateDiagram,
  shapesOf,
} from './state-diagram.ts';
import { formatCompact } from './step-text.ts';

const ROWS_MAX = 10;
const OUTPUT_CHARS_MAX = 56;
const COLUMNS_MAX = 40;
const CELL_CHARS_MAX = 28;
const VALUE_CHARS_MAX = 10_000;

const formatValue = (value: unknown) => formatCompact(value, VALUE_CHARS_MAX);

interface NodeView {
  readonly node: string;
  readonly state: Map<string, string>;
  /** By name, oldest first. */
  readonly outputs: Map<string, GridCell>;
  /** `down` or `paused`; undefined while the node runs. */
  condition?: string | undefined;
}

const CONDITIONS: Readonly<Record<string, string | undefined>> = {
  crash: 'down',
  pause: 'paused',
  boot: undefined,
  restart: undefined,
  resume: undefined,
};

/** The lab's own state diagram. As long as that has drawn nothing, the table stands in. */
export function stateDiagramOf(lab: { readonly stateDiagram?: () => StateDiagram }): StateDiagram {
  const own = lab.stateDiagram?.();
  let table: StateTable | undefined = new StateTable();
  return {
    begin: (nodes) => own?.begin?.(nodes),
    focusOn(finding, about) {
      own?.focusOn?.(finding, about);
      table?.focusOn(finding, about);
    },
    update: (record) => [own?.update(record), table?.update(record)].includes(true),
    onPoll: (...poll) => own?.onPoll?.(...poll) ?? false,
    draw() {
      const shapes = shapesOf(own?.draw());
      if (shapes.length > 0) table = undefined;
      return table?.draw() ?? shapes;
    },
  };
}

class StateTable implements StateDiagram<readonly Grid[]> {
  readonly #views = new Map<string, NodeView>();
  #subjectNodes = new Set<string>();

  focusOn(_finding: unknown, { nodes }: Subject): void {
    this.#subjectNodes = new Set(nodes);
  }

  update(record: Parameters<StateDiagram['update']>[0]): boolean {
    const { atMs, node, details } = record;
    const { kind, changes = {}, emitted } = details;
    if (node === undefined || !(kind in CONDITIONS || kind === 'change' || kind === 'emit'))
      return false;
    const view: NodeView = this.#views.getOrInsertComputed(node, () => ({
      node,
      state: new Map(),
      outputs: new Map(),
    }));
    if (kind in CONDITIONS) view.condition = CONDITIONS[kind];
    if (kind === 'restart') view.state.clear();
    for (const [field, value] of Object.entries(changes)) view.state.set(field, formatValue(value));
    for (const field of details.removed ?? []) view.state.delete(field);
    if (emitted === undefined) return true;
    const detail = `${formatBareSeconds(atMs).trim()} ${record.text}`;
    view.outputs.delete(emitted.name);
    view.outputs.set(emitted.name, {
      text: truncate(detail, OUTPUT_CHARS_MAX),
      detail,
      style: 'outline',
    });
    return view.state.size === 0;
  }

  draw(): Grid[] {
    const views = [...this.#views.values()];
    const stateful = views.filter(({ state }) => state.size > 0);
    const others = views.filter(({ state, outputs }) => state.size === 0 && outputs.size > 0);
    const byKind = Map.groupBy(stateful, ({ node }) => kindOf(node));
    return [
      ...[...byKind.values()].map((ofKind) => this.#drawStates(ofKind)),
      this.#drawOutputs(others),
    ];
  }

  /** Of too many nodes, those of the finding, and then the first of each kind in turn. */
  #choose(views: readonly NodeView[]): { shown: NodeView[]; omissions: string[] } {
    const counts = new Map<string, number>();
    const ranked = views.map(({ node }) => {
      const rank = counts.get(kindOf(node)) ?? 0;
      counts.set(kindOf(node), rank + 1);
      return { node, rank: this.#subjectNodes.has(node) ? rank - views.length : rank };
    });
    const nodes = ranked
      .sort((a, b) => a.rank - b.rank)
      .slice(0, ROWS_MAX)
      .map(({ node }) => node);
    return {
      shown: sortNodes(nodes).flatMap((node) => this.#views.get(node) ?? []),
      omissions: views.length > ROWS_MAX ? [plural(views.length - ROWS_MAX, 'node')] : [],
    };
  }

  #drawStates(views: readonly NodeView[]): Grid {
    const { shown, omissions } = this.#choose(views);
    const names = new Set(shown.flatMap(({ state }) => [...state.keys()]));
    const columns = [...names].slice(0, COLUMNS_MAX);
    if (names.size > COLUMNS_MAX) omissions.push(plural(names.size - COLUMNS_MAX, 'field'));
    const cellsByColumn = columns.map((name) => cellsOf(shown.map(({ state }) => state.get(name))));
    const rows = shown.map(
      ({ node, condition }, i): GridRow => ({
        label: node,
        note: condition,
        cells: cellsByColumn.map(({ [i]: cell }) =>
          cell ? { ...cell, style: condition === 'down' ? 'faint' : 'outline' } : null,
        ),
      }),
    );
    const omitted = omissions.join(' and ') || undefined;
    return { title: 'State', caption: 'what inspect() returns', omitted, columns, rows };
  }

  #drawOutputs(views: readonly NodeView[]): Grid {
    const {
      shown,
      omissions: [omitted],
    } = this.#choose(views);
    const rows = shown.map(({ node, condition, outputs }) => {
      return { label: node, note: condition, cells: [...outputs.values()].reverse() };
    });
    const caption = 'the last of each kind with its time, newest first';
    return { title: 'Latest outputs', caption, omitted, columns: [], rows };
  }
}

/** The values of one column. Long ones show the part in which they differ. */
function cellsOf(values: readonly (string | undefined)[]) {
  const shortTexts = differencesOf(
    values.flatMap((text) => text ?? []),
    CELL_CHARS_MAX,
  );
  return values.map((detail) => detail && { text: shortTexts.shift() ?? '', detail });
}
