/** Diagnoses a node whose files lack data: shows its disk operations and asks about them. */
import type { Diagnosis, NodeId } from 'faultlab';
import { formatTimestamp } from '../../kit/calls.ts';
import { eventEntry, type Trace } from '../../kit/exchanges.ts';
import { unsafeReplacement } from '../../kit/files.ts';

type Event = Trace[number];

const isDiskRequest =
  (...kinds: string[]) =>
  ({ details }: Event) =>
    kinds.includes(details.request?.kind ?? '');
const isCrash = ({ kind }: Event) => kind === 'crash';
const isBitFlip = ({ details }: Event) => details.fault?.do === 'flipBit';

/** Shows a node's disk operations around the last error or torn write, rename and crash. */
export function diagnoseFiles(trace: Trace, node: NodeId | undefined): Diagnosis | undefined {
  const nodeEvents = trace.filter((event) =>
    isBitFlip(event)
      ? event.details.fault?.node === node
      : event.node === node && ['disk', 'crash', 'restart'].includes(event.kind),
  );
  const around = (i: number, before: number, after: number) =>
    i < 0 ? [] : nodeEvents.slice(Math.max(0, i - before), i + after + 1);
  const error = nodeEvents.findLastIndex(({ details }) => details.error);
  const torn = nodeEvents.findLastIndex(({ details }) => details.lostOperations);
  const included = new Set([
    ...(error < 0 ? around(torn, 1, 3) : around(error, 2, 3)),
    ...around(nodeEvents.findLastIndex(isCrash), error < 0 ? 4 : 1, 4),
    ...around(nodeEvents.findLastIndex(isDiskRequest('rename')), 2, 1),
  ]);
  if (included.size === 0) return undefined;
  const failed = nodeEvents[error];
  const answer =
    failed &&
    trace
      .slice(trace.indexOf(failed))
      .find((event) => event.node === node && event.details.answered?.method === 'put');
  return {
    title: `What ${node} did to its files (only around errors, renames and crashes)`,
    moments: trace.filter((event) => included.has(event) || event === answer).map(eventEntry),
    lookAt:
      explainBitRot(nodeEvents) ?? explainDiskError(nodeEvents, answer) ?? explainCrash(nodeEvents),
  };
}

function explainBitRot(nodeEvents: Trace): string | undefined {
  const bitFlip = nodeEvents.find(isBitFlip);
  if (bitFlip === undefined) return undefined;
  const written = nodeEvents
    .slice(0, nodeEvents.indexOf(bitFlip))
    .filter(isDiskRequest('append', 'write'));
  let offset = Number(bitFlip.details.fault?.atByte);
  const damagedWrite = written.find(({ details }) => {
    const size = details.request?.data.length ?? 0;
    if (offset < size) return true;
    offset -= size;
    return false;
  });
  if (damagedWrite === undefined || written.some(isDiskRequest('write'))) return undefined;
  const data = damagedWrite.details.request?.data ?? '';
  const where = `what has rotted is byte ${offset} of ${JSON.stringify(`${data.slice(0, 28)}…`)}`;
  const afterwards = nodeEvents.slice(nodeEvents.indexOf(bitFlip));
  if (afterwards.some(isDiskRequest('remove', 'rename')))
    return `${where}, and a boot has removed or renamed a file since: what does the next boot find?`;
  return afterwards.some(isDiskRequest('truncate'))
    ? `${where}, and the boot cut the file there: does a checksum cover that byte, and how does the reader tell rot from a torn end?`
    : `${where}: does the reader compare it with a checksum, and what does the store do when that fails?`;
}

function explainDiskError(nodeEvents: Trace, answer: Event | undefined): string | undefined {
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
  if ((answer?.details.answered?.value as { ok?: boolean } | undefined)?.ok)
    return `a put got ok after this ${kind} had failed: where does its error go?`;
  return kind === 'fsync' &&
    next &&
    isDiskRequest('append')(next) &&
    next.details.request?.file === file
    ? `${file} was appended to after its fsync had failed: what lies before these records, and what does a reader make of that?`
    : undefined;
}

function explainCrash(nodeEvents: Trace): string | undefined {
  const last = nodeEvents.findLastIndex(isCrash);
  const crash = nodeEvents[last];
  if (crash === undefined || nodeEvents.some(({ details }) => details.error)) return undefined;
  const before = nodeEvents.slice(0, last);
  const requests = before.flatMap(({ details }) => details.request ?? []);
  const unsafe = unsafeReplacement(requests, crash.details.undoneNames ?? []);
  if (unsafe !== undefined) return unsafe;
  if (!before.some(isDiskRequest('fsync')))
    return 'nothing was ever synced: what must a put wait for?';
  const torn = before.findLastIndex(({ details }) => details.lostOperations);
  const next = before.slice(torn + 1).find(isDiskRequest('append', 'write', 'truncate'));
  if (torn >= 0 && next && isDiskRequest('append')(next))
    return `the next life appended after the crash at ${formatTimestamp(before[torn]?.atMs ?? 0)}: what did its boot do with a torn end?`;
  const read = nodeEvents.slice(last).findLast(isDiskRequest('read'))?.details.request?.file;
  const appended = before.findLast(isDiskRequest('append'))?.details.request?.file;
  if (
    read !== undefined &&
    appended !== undefined &&
    read !== appended &&
    nodeEvents
      .slice(last)
      .every((event) => !isDiskRequest('read')(event) || event.details.request?.file === read)
  )
    return `the boot read ${read}, and the last records went to ${appended}: which file does it believe?`;
  if (crash.details.lostOperations || crash.details.undoneNames?.length) return undefined;
  return before.some(isDiskRequest('rename'))
    ? 'this crash lost nothing, and the log had been rewritten: is all in the new one that was durable, or promised, when it was made?'
    : 'this crash lost nothing: was it written at all, and does the boot read it as it was written?';
}
