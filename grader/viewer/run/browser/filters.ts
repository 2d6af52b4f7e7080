/** The filters of a run's view, and the diagram layout that they produce. */
import { kindOf } from '../../../sim/names.ts';
import type { RunPageData } from '../data.ts';
import { indexOfEventNumber } from '../event-numbers.ts';
import {
  type Arrow,
  arrowsOf,
  type Band,
  bandsOf,
  type ClientOperation,
  type FilterGroup,
  operationsOf,
  Rows,
} from './model.ts';
import { rowTextOf } from './row-text.ts';
import type { RunModel } from './run.ts';

/** A larger cluster shows only the nodes that the finding mentions. */
const NODES_MAX = 10;
/** More lanes leave no space for the text of events, so a few of each kind stand for the rest. */
const LANES_MAX = 12;
const SAMPLE_LANES = 7;

export interface Filters {
  readonly groups: Set<FilterGroup>;
  readonly nodes: Set<number>;
  /** The RPC method to show; '' shows all. */
  method: string;
  /** In lower case; '' for no search. */
  query: string;
  showsOnlyMatches: boolean;
  dimsUnrelated: boolean;
}

/** Everything in the diagram that is independent of the selected event. */
export interface RunLayout {
  readonly rows: Rows;
  readonly arrows: readonly Arrow[];
  readonly bands: readonly Band[];
  readonly operations: readonly ClientOperation[];
  /** The indices of the events that match the search. */
  readonly matches: ReadonlySet<number>;
  /** The lanes that are shown.  */
  readonly nodes: ReadonlySet<number>;
}

/**
 * Timers and disk operations are hidden at first, unless one is selected, and a run without
 * messages shows its disk.
 */
export function initialFilters({ data }: RunModel, selected = data.initialEvent): Filters {
  const groups = new Set<FilterGroup>(['messages', 'clients', 'faults', 'states', 'outputs']);
  const { kind, lane } = data.events[selected] ?? {};
  if (kind === 'disk' || kind === 'timer') groups.add(kind === 'disk' ? 'disk' : 'timers');
  if (data.figure?.stops.some(({ event }) => data.events[event]?.kind === 'disk'))
    groups.add('disk');
  if (data.events.every(({ messageId }) => messageId === undefined)) groups.add('disk');
  const nodes = new Set([...initialLanesOf(data), ...(lane === undefined ? [] : [lane])]);
  return { groups, nodes, method: '', query: '', showsOnlyMatches: false, dimsUnrelated: false };
}

function initialLanesOf({ nodes, finding }: RunPageData): readonly number[] {
  const lanes = [...nodes.keys()];
  const mentioned = new Set(finding?.nodes);
  if (lanes.length <= (mentioned.size > 0 ? NODES_MAX : LANES_MAX)) return lanes;
  const byKind = [...Map.groupBy(lanes, (lane) => kindOf(nodes[lane] ?? '')).values()];
  const countEach =
    mentioned.size <= NODES_MAX && mentioned.size > 0
      ? NODES_MAX
      : Math.ceil(SAMPLE_LANES / byKind.length);
  // A node that is the only one of its kind, such as the database of a fleet, is always shown.
  const sample = byKind.flatMap((ofKind) =>
    ofKind
      .filter((lane) => ofKind.length === 1 || mentioned.size === 0 || mentioned.has(lane))
      .slice(0, countEach),
  );
  return [...sample, ...(finding?.evidenceLanes ?? [])];
}

export function layoutOf(run: RunModel, filters: Filters): RunLayout {
  const { groups, nodes, method, query, showsOnlyMatches } = filters;
  const matches = new Set<number>();
  const numberMatch = /^#\d+$/.test(query)
    ? indexOfEventNumber(run.events, Number(query.slice(1)))
    : undefined;
  if (numberMatch !== undefined) matches.add(numberMatch);
  else if (query !== '')
    for (const [i, text] of run.texts.entries()) {
      // A row may say a message in the lab's words, and the panel has it in full.
      const { origin, name, rest } = rowTextOf(run, i);
      if (`${origin}${name}${rest}\n${text}`.toLowerCase().includes(query)) matches.add(i);
    }
  const allowedEvents = showsOnlyMatches && query !== '' ? matches : undefined;
  const rows = new Rows(run, { groups, nodes, method, allowedEvents });
  return {
    rows,
    arrows: arrowsOf(run, rows),
    bands: bandsOf(run, rows),
    operations: operationsOf(run, rows),
    matches,
    nodes,
  };
}
