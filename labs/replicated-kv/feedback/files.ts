/** Shows the disk operations of a node, and asks about those that the trace proves to be wrong. */
import type { Diagnosis, NodeId } from 'faultlab';
import { eventEntry, type Trace } from '../../kit/exchanges.ts';
import { explainUnsafeReplacement } from '../../kit/files.ts';
import { formatTimestamp } from '../../kit/format.ts';

type Event = Trace[number];

const isDiskRequest =
  (...kinds: string[]) =>
  ({ details }: Event) =>
    kinds.includes(details.request?.kind ?? '');
const isCrash = ({ kind }: Event) => kind === 'crash';
const isBitFlip = ({ details }: Event) => details.fault?.do === 'flipBit';

const diskEventsOf = (trace: Trace, node: NodeId | undefined): Trace =>
  trace.filter((event) =>
    isBitFlip(event)
      ? event.details.fault?.node === node
      : event.node === node && ['disk', 'crash', 'restart'].includes(event.kind),
  );

/** For files that a boot cannot read. */
export function diagnoseDamage(trace: Trace, node: NodeId | undefined): Diagnosis | undefined {
  return diagnoseFiles(trace, node, explainDamage);
}

/** For something that a node was given at `sinceMs`, and no longer has. */
export function diagnoseLoss(
  trace: Trace,
  node: NodeId | undefined,
  sinceMs = 0,
): Diagnosis | undefined {
  return diagnoseFiles(trace, node, (events, putReturn) =>
    // Without a crash since then, no file has been read, so no boot is to blame.
    events.some((event) => isCrash(event) && event.atMs >= sinceMs)
      ? (explainDamage(events, putReturn) ?? explainBoot(events))
      : explainDiskError(events, putReturn),
  );
}

/** For a store that refuses puts, although its disk works. */
export function diagnoseRefusal(trace: Trace, store: NodeId): Diagnosis | undefined {
  return diagnoseFiles(trace, store, (events) => {
    const last = events.findLast(({ kind, details }) => kind === 'restart' || details.error);
    return ['EIO', 'ENOSPC'].includes(last?.details.error ?? '')
      ? 'the disk works again: what does the store keep from earlier errors, and what resets that?'
      : undefined;
  });
}

/** For files that are too large. */
export function diagnoseGrowth(trace: Trace, store: NodeId): Diagnosis | undefined {
  return diagnoseFiles(trace, store, (events) => {
    const lastRewrite = events.findLastIndex(isDiskRequest('write', 'rename', 'remove'));
    const bootCount = events.slice(lastRewrite + 1).filter(isCrash).length;
    return bootCount > 1
      ? `${store} has only appended, through ${bootCount} boots: what makes a rewrite due, and does that count what a boot finds?`
      : undefined;
  });
}

/** Shows a node's disk operations around the last error or torn write, rename and crash. */
export function diagnoseFiles(
  trace: Trace,
  node: NodeId | undefined,
  explain?: (nodeEvents: Trace, putReturn: Event | undefined) => string | undefined,
): Diagnosis | undefined {
  const nodeEvents = diskEventsOf(trace, node);
  const eventsAround = (i: number, countBefore: number, countAfter: number) =>
    i < 0 ? [] : nodeEvents.slice(Math.max(0, i - countBefore), i + countAfter + 1);
  const errorIndex = nodeEvents.findLastIndex(({ details }) => details.error);
  const tornWriteIndex = nodeEvents.findLastIndex(({ details }) => details.lostOperations);
  const shownEvents = new Set([
    ...(errorIndex < 0 ? eventsAround(tornWriteIndex, 1, 3) : eventsAround(errorIndex, 2, 3)),
    ...eventsAround(nodeEvents.findLastIndex(isCrash), errorIndex < 0 ? 4 : 1, 4),
    ...eventsAround(nodeEvents.findLastIndex(isDiskRequest('rename')), 2, 1),
  ]);
  if (shownEvents.size === 0) return undefined;
  const errorEvent = nodeEvents[errorIndex];
  const putReturn =
    errorEvent &&
    trace
      .slice(trace.indexOf(errorEvent))
      .find((event) => event.node === node && event.details.answered?.method === 'put');
  return {
    title: `What ${node} did to its files (only around errors, renames and crashes)`,
    moments: trace.filter((event) => shownEvents.has(event) || event === putReturn).map(eventEntry),
    hint: explain?.(nodeEvents, putReturn),
  };
}

const explainDamage = (nodeEvents: Trace, putReturn: Event | undefined) =>
  explainBitRot(nodeEvents) ?? explainDiskError(nodeEvents, putReturn) ?? explainCrash(nodeEvents);

function explainBitRot(nodeEvents: Trace): string | undefined {
  const bitFlip = nodeEvents.find(isBitFlip);
  if (bitFlip === undefined) return undefined;
  const writes = nodeEvents
    .slice(0, nodeEvents.indexOf(bitFlip))
    .filter(isDiskRequest('append', 'write'));
  let offset = Number(bitFlip.details.fault?.atByte);
  const damagedWrite = writes.find(({ details }) => {
    const size = details.request?.data.length ?? 0;
    if (offset < size) return true;
    offset -= size;
    return false;
  });
  if (damagedWrite === undefined || writes.some(isDiskRequest('write'))) return undefined;
  const data = damagedWrite.details.request?.data ?? '';
  const locationText = `what has rotted is byte ${offset} of ${JSON.stringify(`${data.slice(0, 28)}…`)}`;
  const laterEvents = nodeEvents.slice(nodeEvents.indexOf(bitFlip));
  if (laterEvents.some(isDiskRequest('remove', 'rename')))
    return `${locationText}, and a boot has removed or renamed a file since: what does the next boot find?`;
  return laterEvents.some(isDiskRequest('truncate'))
    ? `${locationText}, and the boot cut the file there: does a checksum cover that byte, and how does the reader tell rot from a torn end?`
    : `${locationText}: does the reader compare it with a checksum, and what does the store do when that fails?`;
}

function explainDiskError(nodeEvents: Trace, putReturn: Event | undefined): string | undefined {
  const i = nodeEvents.findLastIndex(({ details }) => details.error);
  const { kind, file } = nodeEvents[i]?.details.request ?? {};
  if (kind === undefined) return undefined;
  const [next] = nodeEvents.slice(i + 1);
  if (
    kind === 'fsync' &&
    next?.details.request?.kind === kind &&
    next.details.request.file === file
  )
    return 'the fsync that failed was repeated: what has become of the data that the first one did not save?';
  const isRewritten = nodeEvents
    .slice(i + 1)
    .some(
      (event) => isDiskRequest('write', 'append')(event) && event.atMs <= (putReturn?.atMs ?? 0),
    );
  if ((putReturn?.details.answered?.value as { ok?: boolean } | undefined)?.ok && !isRewritten)
    return `a put got ok after this ${kind} had failed: where does its error go?`;
  return kind === 'fsync' &&
    next &&
    isDiskRequest('append')(next) &&
    next.details.request?.file === file
    ? `${file} was appended to after its fsync had failed: what lies before these records, and what does a reader make of that?`
    : undefined;
}

function explainCrash(nodeEvents: Trace): string | undefined {
  const crashIndex = nodeEvents.findLastIndex(isCrash);
  const crash = nodeEvents[crashIndex];
  if (crash === undefined || nodeEvents.some(({ details }) => details.error)) return undefined;
  const eventsBeforeCrash = nodeEvents.slice(0, crashIndex);
  const requests = eventsBeforeCrash.flatMap(({ details }) => details.request ?? []);
  const replacementHint = explainUnsafeReplacement(requests, crash.details.undoneNames ?? []);
  if (replacementHint !== undefined) return replacementHint;
  if (!eventsBeforeCrash.some(isDiskRequest('fsync')))
    return 'nothing was ever synced: what must a put wait for?';
  const tornIndex = eventsBeforeCrash.findLastIndex(({ details }) => details.lostOperations);
  const torn = eventsBeforeCrash[tornIndex];
  const next = eventsBeforeCrash
    .slice(tornIndex + 1)
    .find(isDiskRequest('append', 'write', 'truncate'));
  return torn && next && isDiskRequest('append')(next)
    ? `the crash at ${formatTimestamp(torn.atMs)} met unsynced writes, and then ${next.details.request?.file} was appended to without a cut: what was at its end?`
    : undefined;
}

/** Asks about the last boot, if the crash before it has destroyed nothing. */
function explainBoot(nodeEvents: Trace): string | undefined {
  const crashIndex = nodeEvents.findLastIndex(isCrash);
  const crash = nodeEvents[crashIndex];
  if (crash === undefined || nodeEvents.some(({ details }) => details.error)) return undefined;
  const eventsBeforeCrash = nodeEvents.slice(0, crashIndex);
  if (!nodeEvents.slice(crashIndex).some(isDiskRequest('read')))
    return 'this life has answered before it has read a file: what does each handler wait for?';
  const lastReadFile = nodeEvents.slice(crashIndex).findLast(isDiskRequest('read'))?.details
    .request?.file;
  const lastAppendedFile = eventsBeforeCrash.findLast(isDiskRequest('append'))?.details.request
    ?.file;
  if (
    lastReadFile !== undefined &&
    lastAppendedFile !== undefined &&
    lastReadFile !== lastAppendedFile &&
    nodeEvents
      .slice(crashIndex)
      .every(
        (event) => !isDiskRequest('read')(event) || event.details.request?.file === lastReadFile,
      )
  )
    return `the boot read ${lastReadFile}, and the last records went to ${lastAppendedFile}: which file does it believe?`;
  if (crash.details.lostOperations || crash.details.undoneNames?.length) return undefined;
  return eventsBeforeCrash.some(isDiskRequest('rename'))
    ? 'this crash lost nothing, and the log had been rewritten: is all in the new one that was durable, or promised, when it was made?'
    : 'this crash lost nothing: was it written at all, and does the boot read it as it was written?';
}
