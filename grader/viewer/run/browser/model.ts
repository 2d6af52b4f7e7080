/**
 * Computes what the diagram shows, without touching the DOM: rows, arrows, bands and client
 * operations.
 */

import { isClient } from '../../../sim/names.ts';
import type { PageEvent, RunPageData } from '../data.ts';
import type { RunModel } from './run.ts';

export const FILTER_GROUPS = {
  messages: ['send', 'deliver', 'drop', 'discard', 'timeout'],
  clients: ['call', 'return'],
  faults: ['fault', 'crash', 'restart', 'boot', 'pause', 'resume'],
  states: ['state', 'change'],
  outputs: ['emit', 'log'],
  timers: ['timer'],
  disk: ['disk'],
} as const;
export type FilterGroup = keyof typeof FILTER_GROUPS;

const GROUP_BY_KIND = new Map<string, FilterGroup>(
  (Object.keys(FILTER_GROUPS) as FilterGroup[]).flatMap((group) =>
    FILTER_GROUPS[group].map((kind) => [kind, group]),
  ),
);

export interface RowFilter {
  readonly groups: ReadonlySet<FilterGroup>;
  readonly nodes: ReadonlySet<number>;
  /** The RPC method to show; '' shows all. */
  readonly method: string;
  /** If set, only these events are shown: the matches of a search. */
  readonly allowedEvents?: ReadonlySet<number>;
}

/** The rows of a view: each shows one event. */
export class Rows {
  /** Index of the event, by row. */
  readonly events: readonly number[];
  /** The first row that shows this event or a later one, by event. */
  readonly #rowByEvent: Int32Array;

  constructor(run: RunModel, filter: RowFilter) {
    this.events = run.events.flatMap((event, i) => (isShown(run, filter, event, i) ? [i] : []));
    this.#rowByEvent = new Int32Array(run.events.length + 1);
    let row = 0;
    for (let i = 0; i <= run.events.length; i++) {
      this.#rowByEvent[i] = row;
      if (this.events[row] === i) row++;
    }
  }

  get length(): number {
    return this.events.length;
  }

  /** The row at or after an event. */
  rowOf(event: number): number {
    return this.#rowByEvent[Math.min(event, this.#rowByEvent.length - 1)] as number;
  }

  has(event: number): boolean {
    return this.events[this.rowOf(event)] === event;
  }

  /** The event of the nearest row before or after an event for which `predicate` holds. */
  neighbourOf(
    event: number,
    direction: 1 | -1,
    predicate = (_event: number) => true,
  ): number | undefined {
    const startRow =
      direction === 1 && !this.has(event) ? this.rowOf(event) - 1 : this.rowOf(event);
    for (let row = startRow + direction; ; row += direction) {
      const candidate = this.events[row];
      if (candidate === undefined || predicate(candidate)) return candidate;
    }
  }
}

function isShown(
  run: RunModel,
  filter: RowFilter,
  { kind, lane, messageId }: PageEvent,
  i: number,
): boolean {
  if (kind === 'fail') return true;
  if (filter.allowedEvents !== undefined && !filter.allowedEvents.has(i)) return false;
  const group = GROUP_BY_KIND.get(kind);
  if (group !== undefined && !filter.groups.has(group)) return false;
  if (lane !== undefined && !filter.nodes.has(lane)) return false;
  return (
    filter.method === '' || messageId === undefined || run.headerOf(i)?.method === filter.method
  );
}

export type ArrowKind = 'delivered' | 'late' | 'copy' | 'lost';

/** A message from the row of its send to that of its delivery or loss. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly fromLane: number;
  readonly toLane: number;
  readonly delivery: ArrowKind;
  readonly isReply: boolean;
  /** Indices of the events. */
  readonly send: number;
  readonly end: number;
}

/** A message that takes longer is drawn as late. */
export const LATE_MS = 100;

export function arrowsOf(run: RunModel, rows: Rows): Arrow[] {
  const arrows: Arrow[] = [];
  for (const [i, { messageId, kind, lane, atMs, isCopy }] of run.events.entries()) {
    const send = run.sendOf(i);
    if (messageId === undefined || kind === 'send' || send === undefined) continue;
    const { lane: fromLane, atMs: sentAtMs = 0, header } = run.events[send] ?? {};
    if (!rows.has(send) || !rows.has(i) || fromLane === undefined || lane === undefined) continue;
    const delivery =
      kind !== 'deliver'
        ? 'lost'
        : isCopy
          ? 'copy'
          : atMs - sentAtMs > LATE_MS
            ? 'late'
            : 'delivered';
    const isReply = header?.kind === 'reply';
    const [from, to] = [rows.rowOf(send), rows.rowOf(i)];
    arrows.push({ from, to, fromLane, toLane: lane, delivery, isReply, send, end: i });
  }
  return arrows;
}

/** A role or fault of a node that lasts from one row to another. */
export interface Band {
  readonly lane: number;
  readonly from: number;
  readonly to: number;
  /** The index of the event that begins it, and of the one that ends it. */
  readonly events: readonly [first: number, end: number];
  readonly kind:
    | 'leader'
    | 'candidate'
    | 'down'
    | 'paused'
    | 'cut'
    | 'side'
    | 'clock'
    | 'term'
    | 'stand-in';
  readonly label: string;
  /** Shorter and shorter forms, for a narrow lane. */
  readonly shortLabels?: readonly string[];
  /** Set for the bands of a role, and for `term` bands. */
  readonly term?: number;
}

const DOWN_BAND = { kind: 'down', label: 'down' } as const;
const LEADER_ROLES = new Set(['leader', 'primary', 'master', 'coordinator']);

export function bandsOf({ events, data: { nodes, shadow } }: RunModel, rows: Rows): Band[] {
  const bands: Band[] = [];
  const openBands = new Map<string, Omit<Band, 'to' | 'events'> & { readonly first: number }>();
  let [row, event] = [0, 0];
  const closeBand = (slot: string) => {
    const band = openBands.get(slot);
    if (band !== undefined && (row > band.from || row === rows.length))
      bands.push({ ...band, to: row, events: [band.first, event] });
    openBands.delete(slot);
  };
  /** A lane has at most one open band per slot. Setting an identical band continues it. */
  const setBand = (
    slot: string,
    lane: number,
    band?: Omit<Band, 'lane' | 'from' | 'to' | 'events'>,
  ) => {
    const key = `${lane} ${slot}`;
    const current = openBands.get(key);
    const isSame =
      current?.kind === band?.kind &&
      current?.label === band?.label &&
      `${current?.shortLabels}` === `${band?.shortLabels}`;
    if (isSame && current?.term === band?.term) return;
    closeBand(key);
    if (band !== undefined) openBands.set(key, { lane, from: row, first: event, ...band });
  };
  const states: Record<string, unknown>[] = nodes.map(() => ({}));
  const clocks = nodes.map(() => ({ rate: 1, jumpMs: 0 }));
  // A node that does not boot with the others is down until it does. A sketch has no boots.
  const firstBoots = events.filter(({ kind, atMs }) => kind === 'boot' && atMs === 0);
  for (const lane of firstBoots.length > 0 ? nodes.keys() : [])
    if (!firstBoots.some((boot) => boot.lane === lane)) setBand('down', lane, DOWN_BAND);
  for (const [i, { kind, lane, changes, cuts, clock }] of events.entries()) {
    [row, event] = [rows.rowOf(i), i];
    if (i === shadow?.event)
      for (const other of nodes.keys()) {
        setBand('clock', other);
        if (other === shadow.lane) continue;
        for (const slot of ['pause', 'term', 'role']) setBand(slot, other);
        setBand('down', other, { kind: 'stand-in', label: 'grader', shortLabels: ['gr.'] });
      }
    if (cuts !== undefined)
      for (const [cutLane, band] of partitionBands(nodes, new Set(cuts)).entries())
        setBand('cut', cutLane, band);
    if (clock !== undefined) {
      const clockLane = nodes.indexOf(clock.node);
      const current = clocks[clockLane];
      if (current === undefined) continue;
      current.rate = clock.rate ?? current.rate;
      current.jumpMs += clock.jumpMs ?? 0;
      setBand('clock', clockLane, clockBand(current));
    }
    if (lane === undefined) continue;
    if (kind === 'crash') {
      setBand('down', lane, DOWN_BAND);
      setBand('pause', lane);
      states[lane] = {};
    } else if (kind === 'boot' || kind === 'restart') setBand('down', lane);
    else if (kind === 'pause')
      setBand('pause', lane, { kind: 'paused', label: 'paused', shortLabels: ['pause'] });
    else if (kind === 'resume') setBand('pause', lane);
    if (changes !== undefined) Object.assign(states[lane] as object, changes);
    if (changes === undefined && kind !== 'crash') continue;
    const { role, term, epoch } = states[lane] as { role?: unknown; term?: number; epoch?: number };
    const termOrEpoch = term ?? epoch;
    const termField = termOrEpoch === undefined ? {} : { term: termOrEpoch };
    setBand(
      'term',
      lane,
      termOrEpoch === undefined ? undefined : { kind: 'term', label: '', ...termField },
    );
    const name = `${role}${termOrEpoch === undefined ? '' : ` ${term === undefined ? 'e' : 't'}${termOrEpoch}`}`;
    const isLeader = typeof role === 'string' && LEADER_ROLES.has(role);
    const roleKind = isLeader ? 'leader' : role === 'candidate' ? 'candidate' : undefined;
    setBand(
      'role',
      lane,
      roleKind && {
        kind: roleKind,
        label: name,
        shortLabels: name.split(' ').slice(1),
        ...termField,
      },
    );
  }
  [row, event] = [rows.length, events.length];
  for (const key of [...openBands.keys()]) closeBand(key);
  return bands.sort((a, b) => a.from - b.from);
}

/** For each lane, the band that shows its partition; undefined if it is connected to all others. */
function partitionBands(
  nodes: readonly string[],
  cuts: ReadonlySet<string>,
): (Pick<Band, 'kind' | 'label' | 'shortLabels'> | undefined)[] {
  const isCut = (from: string, to: string) => cuts.has(`${from}>${to}`);
  const isServer = (node: string) => !isClient(node);
  const groups = nodes.map((self) =>
    nodes.filter((node) => !isCut(self, node) && !isCut(node, self)),
  );
  const sides = [...new Set(groups.map((group) => group.filter(isServer).join(' ')))].filter(
    Boolean,
  );
  // Otherwise some servers reach both ends of a cut link.
  const hasSides = sides.join(' ').split(' ').length === nodes.filter(isServer).length;
  return nodes.map((self, lane) => {
    const group = groups[lane] ?? [];
    if (group.length === nodes.length) return undefined;
    const oneWayPeers = nodes.filter((node) => isCut(self, node) !== isCut(node, self));
    if (oneWayPeers.length > 0) {
      const labels = oneWayPeers.map((node) => (isCut(self, node) ? `↛${node}` : `↚${node}`));
      return { kind: 'cut', label: labels.join(' '), shortLabels: ['one-way', 'cut'] };
    }
    const peers = group.filter((node) => node !== self);
    if (peers.length === 0) return { kind: 'cut', label: 'cut off', shortLabels: ['cut'] };
    const servers = peers.filter(isServer);
    // Only the minority is drawn as cut off.
    const isMajority = 2 * (servers.length + 1) > nodes.filter(isServer).length;
    const label = `with ${(servers.length > 0 ? servers : peers).join(' ')}`;
    const side = sides.indexOf(group.filter(isServer).join(' ')) + 1;
    const unreachable = nodes.filter((node) => !group.includes(node));
    const shortLabels =
      hasSides && side > 0
        ? [`side ${side}`, `#${side}`]
        : [`cut: ${unreachable.join(' ')}`, 'cut'];
    return { kind: isMajority ? 'side' : 'cut', label, shortLabels };
  });
}

function clockBand({ rate, jumpMs }: { rate: number; jumpMs: number }) {
  if (rate === 1 && jumpMs === 0) return undefined;
  const parts = [rate === 1 ? '' : `×${rate}`, jumpMs === 0 ? '' : formatOffset(jumpMs)];
  return { kind: 'clock', label: parts.filter(Boolean).join(' '), shortLabels: ['clock'] } as const;
}

const formatOffset = (ms: number) => `${ms > 0 ? '+' : '−'}${Math.abs(ms)} ms`;

/**
 * A client operation from invocation to completion. An indeterminate one extends to the last row.
 */
export interface ClientOperation {
  readonly lane: number;
  readonly from: number;
  readonly to: number;
  readonly isIndeterminate: boolean;
  /** The column within the lane, which keeps concurrent operations from overlapping. */
  readonly slot: number;
  readonly highlight: 'core' | 'culprit' | 'none';
  readonly call: number;
}

export function operationsOf(run: RunModel, rows: Rows): ClientOperation[] {
  const operations: ClientOperation[] = [];
  const pendingCalls = new Map<number, number>();
  const slots = new Map<number, number>();
  const addOperation = (call: number, end: number | undefined) => {
    const slot = slots.get(call) ?? 0;
    const lane = run.events[call]?.lane as number;
    const isCulprit = run.isCulpritByEvent.get(call);
    const highlight = isCulprit === undefined ? 'none' : isCulprit ? 'culprit' : 'core';
    const from = rows.rowOf(call);
    const to = end === undefined ? rows.length - 1 : rows.rowOf(end);
    if (rows.has(call))
      operations.push({
        lane,
        from,
        to,
        isIndeterminate: end === undefined,
        slot,
        highlight,
        call,
      });
  };
  for (const [i, { kind, lane, operation }] of run.events.entries()) {
    if (lane === undefined) continue;
    if (kind === 'call' && operation !== undefined) {
      const concurrentCalls = [...pendingCalls.values()].filter(
        (call) => run.events[call]?.lane === lane,
      );
      const usedSlots = new Set(concurrentCalls.map((call) => slots.get(call)));
      const freeSlot = [0, 1, 2, 3].find((slot) => !usedSlots.has(slot)) ?? 3;
      slots.set(i, freeSlot);
      pendingCalls.set(operation, i);
    }
    if (kind !== 'return' || operation === undefined) continue;
    const call = pendingCalls.get(operation);
    pendingCalls.delete(operation);
    if (call !== undefined) addOperation(call, i);
  }
  for (const call of pendingCalls.values()) addOperation(call, undefined);
  return operations.sort((a, b) => a.from - b.from);
}

/** The RPC methods of a run, most frequent first. */
export function methodsOf({ events }: RunPageData): string[] {
  const counts = new Map<string, number>();
  for (const { header } of events)
    if (header) counts.set(header.method, (counts.get(header.method) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]).map(([method]) => method);
}
