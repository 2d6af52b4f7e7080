/**
 * The faults in a story. After shrinking, each fault that is left is needed for the failure, so a
 * story must not leave one out, however harmless its kind usually is.
 */
import type { StoryEvent } from '../results/report.ts';
import { plural } from '../results/text.ts';
import { sortNodes } from '../sim/names.ts';
import type { EventKind } from './event.ts';
import type { TraceRecord } from './trace.ts';

const FAULT_KINDS = new Set<EventKind>(['fault', 'crash', 'restart', 'pause', 'resume']);
/** If no more messages than this are lost by chance after shrinking, each counts as a fault. */
const CHANCE_LOSSES_MAX = 3;
const NODES_MAX = 3;
const FAST_LATENCY_MS = 10;

/** The events that begin or end a fault. Those that change nothing are left out. */
export function faultsIn(records: readonly TraceRecord[], endMs: number): Set<TraceRecord> {
  const losses = records.filter(({ details }) => details.why === 'dropped');
  const isShrunk = records.some(({ kind }) => kind === 'calm');
  const faults = new Set(isShrunk && losses.length <= CHANCE_LOSSES_MAX ? losses : []);
  let cuts = '';
  for (const record of records) {
    const { kind, details } = record;
    if (!FAULT_KINDS.has(kind) || details.clock?.rate === 1) continue;
    if (record.atMs === 0 && isSetup(record, records, endMs)) continue;
    if (details.cuts?.join() !== cuts) faults.add(record);
    cuts = details.cuts?.join() ?? cuts;
  }
  return faults;
}

/** Whether a fault only sets the stage: a fast and reliable network, or a node that starts later. */
function isSetup(
  { details: { fault } }: TraceRecord,
  records: readonly TraceRecord[],
  endMs: number,
): boolean {
  if (fault?.do === 'absent')
    return records.some(({ node, atMs }) => node === fault.node && atMs <= endMs);
  if (fault?.do !== 'network' || fault.link !== undefined) return false;
  return Object.entries(fault.profile as object).every(([name, value]) =>
    name.endsWith('Ms') ? value <= FAST_LATENCY_MS : value === 0,
  );
}

const ENDINGS = new Set(['restart', 'resume', 'heal', 'mend', 'endMessageFault']);

/** Names the faults that have no room: `and from here 9 more faults: crash n1,n3; disk n4`. */
export function summarizeFaults(faults: readonly TraceRecord[]): StoryEvent[] {
  const nameOf = ({ kind, details }: TraceRecord) => details.fault?.do ?? kind;
  const beginnings = faults.filter((fault) => !ENDINGS.has(nameOf(fault)));
  const [first] = beginnings;
  if (first === undefined) return [];
  const groups = [...new Set(beginnings.map(nameOf))].map((name) => {
    const nodes = new Set(
      beginnings
        .filter((fault) => nameOf(fault) === name)
        .flatMap(({ node, details }) => node ?? (details.fault?.node as string | undefined) ?? []),
    );
    return nodes.size > NODES_MAX ? name : `${name} ${sortNodes(nodes)}`.trimEnd();
  });
  const count = plural(beginnings.length, 'more fault');
  return [{ atMs: first.atMs, text: `and from here ${count}: ${groups.join('; ')}` }];
}
