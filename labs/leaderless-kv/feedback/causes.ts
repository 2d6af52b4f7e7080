/**
 * Chooses the hint for a failure that no single row change explains, based on what the nodes sent,
 * stored and deleted.
 */
import type { FailedRun, NodeId } from 'faultlab';
import { between, type Exchange, mentions } from '../../kit/exchanges.ts';
import { formatSeconds, formatTimestamp } from '../../kit/format.ts';
import { ANSWER_MS } from '../contract.ts';
import { type RowChange, valueTagOf } from './rows.ts';

interface KeyTrace {
  readonly key: string;
  /** The value of the put that the failure is about, or null for a delete. */
  readonly value: string | null;
  /** The values of this key that the evidence names. */
  readonly citedValues: readonly string[];
  readonly changes: readonly RowChange[];
  readonly exchanges: readonly Exchange[];
}

export function explainFailure(run: FailedRun, keyTrace: KeyTrace): string | undefined {
  switch (run.finding.ruleId) {
    case 'too-few-disks':
      return explainTooFewDisks(run, keyTrace);
    case 'not-handed-off':
      return explainMissingHandoff(run, keyTrace);
    case 'not-converged':
      return explainResurrection(keyTrace) ?? explainDivergence(run, keyTrace);
    case 'came-back':
      return explainResurrection(keyTrace);
    case 'lost':
      return explainDeletedRow(keyTrace);
    default:
      return undefined;
  }
}

const containsValue = (value: string | null) => (change: RowChange) =>
  value !== null && mentions(change.row, value);
const hasArrived = ({ arrivedMs }: Exchange) => arrivedMs !== undefined;

function explainTooFewDisks({ about, trace }: FailedRun, { value, changes, exchanges }: KeyTrace) {
  const put = trace.findLast(
    ({ details }) =>
      details.called?.method === 'put' && valueTagOf(details.called.args[1]) === value,
  );
  // A delete leaves no text by which to find it: `value` is then one that it replaced.
  if (value === null || put === undefined || put.details.callId !== about.operations[0]?.callId)
    return undefined;
  const hasWritten = trace
    .filter(between(put.atMs))
    .some(({ node, details }) => node === put.node && details.request?.kind === 'append');
  if (!hasWritten)
    return `${put.node} has written nothing since the put began: did it count its own copy too early, or take this put for one that it had seen?`;
  const holders = changes.filter(containsValue(value)).map(({ node }) => node);
  const requests = exchanges.filter(({ args }) => mentions(args, value));
  // Rows or messages may be encoded.
  if (holders.length === 0 || requests.length === 0) return undefined;
  const ackedRequests = requests.filter(({ reply, isLost }) => reply && !isLost);
  const ackWithoutWrite = ackedRequests.find(({ to }) => !holders.includes(to));
  if (ackWithoutWrite !== undefined)
    return `${ackWithoutWrite.to} answered without having stored ${value}: did it not wait for its write, or had ${ackWithoutWrite.from} used the name (the dot) of this put before?`;
  const isSynced = ({ to, arrivedMs = 0, reply }: Exchange) =>
    trace
      .filter(between(arrivedMs, reply?.atMs))
      .some(({ node, details }) => node === to && details.request?.kind === 'fsync');
  const unsyncedAck = ackedRequests.find((exchange) => !isSynced(exchange));
  if (unsyncedAck === undefined)
    return `${ackedRequests.length} of the ${requests.length} requests with ${value} had been answered: what does a put count as an answer, and how many does it need?`;
  const deliveries = trace.filter(
    ({ node, kind, details }) =>
      node === unsyncedAck.to &&
      kind === 'deliver' &&
      details.wire?.kind === 'request' &&
      mentions(details.wire.body, value),
  );
  return deliveries.length > 1
    ? `${unsyncedAck.to} got ${value} twice, and replied before its fsync: what does its handler wait for when it has the copy already?`
    : `${unsyncedAck.to} replied to ${unsyncedAck.method} before its fsync: what does that handler wait for?`;
}

/** The owners whose copies the finding shows. */
const ownersIn = ({ finding }: FailedRun) => [
  ...new Set(finding.core?.slice(1).map(({ client }) => client)),
];

function explainMissingHandoff(run: FailedRun, { key, value, changes, exchanges }: KeyTrace) {
  const owners = ownersIn(run);
  const lastRestartOrCrashOf = (node: NodeId) =>
    run.trace.findLast((event) => event.node === node && ['crash', 'restart'].includes(event.kind));
  // A stand-in that is gone for good owes nothing.
  const hints = changes.filter(
    ({ node, row }) =>
      !owners.includes(node) && row !== undefined && lastRestartOrCrashOf(node)?.kind !== 'crash',
  );
  const hint = value === null ? hints[0] : hints.find(containsValue(value));
  if (hint === undefined) return undefined;
  const ownerWrite = changes.find(
    (change) => owners.includes(change.node) && containsValue(value)(change),
  );
  if (ownerWrite !== undefined) return explainLostWrite(run, ownerWrite, value);
  const { node, atMs } = hint;
  const requests = exchanges.filter(
    ({ from, to, args }) => from === node && owners.includes(to) && mentions(args, key),
  );
  if (
    value !== null &&
    requests.some((exchange) => hasArrived(exchange) && mentions(exchange.args, value))
  )
    return `the owners were sent ${value}, and none stored it: which name and count did ${node} give it, and what made them take it for old?`;
  const deletion = changes.find(
    (change) => change.node === node && change.row === undefined && change.atMs > atMs,
  );
  const lastRow = changes
    .slice(0, deletion && changes.indexOf(deletion))
    .findLast((change) => change.node === node && change.table === hint.table);
  // A later put may have replaced the value in the hint, and rightly so.
  if (value !== null && !containsValue(value)(lastRow ?? hint)) return undefined;
  if (deletion === undefined) {
    const sinceMs = Math.max(lastRestartOrCrashOf(node)?.atMs ?? 0, atMs + ANSWER_MS);
    return requests.some(between(sinceMs))
      ? undefined
      : `${node} has not deleted ${value === null ? 'its row of the key' : `its row with ${value}`}, and has named ${key} to no owner since ${formatTimestamp(sinceMs)}: which rows does handoff go through, and when?`;
  }
  const deletionText = `${node} deleted its hint at ${formatTimestamp(deletion.atMs)}`;
  if (requests.some(({ reply }) => reply && between(atMs, deletion.atMs)(reply)))
    return value === null
      ? undefined
      : `${deletionText}, when owners had answered only requests without ${value}: is what was sent still what it has?`;
  const confirmation = exchanges.find(
    ({ from, to, args, reply }) =>
      from === node &&
      reply !== undefined &&
      between(atMs + 1000, deletion.atMs)(reply) &&
      mentions(args, value ?? key) &&
      !owners.includes(to),
  );
  if (confirmation !== undefined)
    return `${deletionText}, when ${confirmation.to} had confirmed it, and none of ${owners.join(', ')}: who must have a hint before it goes?`;
  return `${deletionText}, ${formatSeconds(deletion.atMs - atMs)} after it got it, and no owner had answered a request with ${key} in that time: what allows the deletion?`;
}

/** Explains a write that its node had not synced when it crashed. */
function explainLostWrite({ trace }: FailedRun, { node, atMs }: RowChange, value: string | null) {
  const crashOrFsync = trace
    .filter(between(atMs))
    .find(
      ({ kind, details, ...event }) =>
        event.node === node && (kind === 'crash' || details.request?.kind === 'fsync'),
    );
  return crashOrFsync?.kind === 'crash'
    ? `${node} wrote ${value} at ${formatTimestamp(atMs)}, and crashed before its fsync: had it confirmed the hint by then?`
    : undefined;
}

/** Finds the first node that removed a tombstone and then stored the deleted value again. */
function explainResurrection({ changes, citedValues }: KeyTrace): string | undefined {
  for (const [i, change] of changes.entries()) {
    const [tombstone, removal] = changes
      .slice(0, i)
      .filter(({ node, table }) => node === change.node && table === change.table)
      .slice(-2);
    if (tombstone?.row === undefined || removal === undefined || removal.row !== undefined)
      continue;
    const value = citedValues.find(
      (each) =>
        containsValue(each)(change) &&
        !containsValue(each)(tombstone) &&
        changes.some((earlier) => earlier.atMs < tombstone.atMs && containsValue(each)(earlier)),
    );
    if (value !== undefined)
      return `${change.node} removed its row at ${formatTimestamp(removal.atMs)}, ${formatSeconds(removal.atMs - tombstone.atMs)} after it set it, and stored ${value} at ${formatTimestamp(change.atMs)}: where had ${value} waited, and which of the two lived for the wrong time?`;
  }
  return undefined;
}

/** Explains a value that is no longer in any row. */
function explainDeletedRow({ value, changes }: KeyTrace): string | undefined {
  const deletion = changes.at(-1);
  const lastWrite = changes.findLast(
    (change) => change.node === deletion?.node && change.row !== undefined,
  );
  return deletion && deletion.row === undefined && lastWrite && containsValue(value)(lastWrite)
    ? `${deletion.node} deleted a row that had ${value} at ${formatTimestamp(deletion.atMs)}: which rows may a node remove, and did it look at this one again?`
    : undefined;
}

/** Explains why owners differ and anti-entropy does not repair them. */
function explainDivergence(run: FailedRun, { key, value, changes, exchanges }: KeyTrace) {
  if (changes.some(({ row }) => row === undefined)) return undefined;
  const laterExchanges = exchanges
    .filter(between((changes.at(-1)?.atMs ?? 0) + 1000))
    .filter(({ reply }) => reply);
  const owners = ownersIn(run);
  const lastRows = owners.flatMap((owner) => changes.findLast(({ node }) => node === owner) ?? []);
  if (value !== null && !lastRows.some(containsValue(value))) return undefined;
  const ownerExchanges = laterExchanges.filter(
    ({ from, to }) => owners.includes(from) && owners.includes(to),
  );
  if (laterExchanges.length === 0)
    return 'no request has been answered since: what starts a comparison, and with whom?';
  if (ownerExchanges.length === 0)
    return `${owners.join(' and ')} have answered no request of each other since: how does a node choose whom to compare with?`;
  const lastExchange = ownerExchanges.findLast(({ args, reply }) =>
    mentions([args, reply?.body], key),
  );
  if (lastExchange === undefined)
    return `the owners have exchanged ${ownerExchanges.length} requests since, and never named ${key}: do their hashes differ for it, also after a boot, and does a comparison get that far?`;
  if (
    value === null ||
    ownerExchanges.some(({ args, reply }) => mentions([args, reply?.body], value))
  )
    return undefined;
  return `${lastExchange.from} and ${lastExchange.to} have named ${key} to each other, but no owner has sent ${value} since: who sends a copy when two differ, and in which direction?`;
}
