/**
 * Chooses the hint for a failure that no single row change explains, based on what the nodes sent,
 * stored and deleted.
 */
import type { FailedRun, NodeId } from 'faultlab';
import { formatTimestamp } from '../../kit/calls.ts';
import { between, type Exchange, mentions } from '../../kit/exchanges.ts';
import { formatSeconds } from '../../kit/format.ts';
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

function explainTooFewDisks({ trace }: FailedRun, { value, changes, exchanges }: KeyTrace) {
  const put = trace.findLast(
    ({ details }) =>
      details.called?.method === 'put' && valueTagOf(details.called.args[1]) === value,
  );
  const requests = exchanges.filter(({ args }) => value !== null && mentions(args, value));
  const ackedRequests = requests.filter(({ reply, isLost }) => reply && !isLost);
  const hasStored = (node: NodeId | undefined) =>
    changes.some((change) => change.node === node && containsValue(value)(change));
  if (!hasStored(put?.node))
    return `${put?.node} has not written ${value} itself: when does a node count its own copy?`;
  const ackWithoutWrite = ackedRequests.find(({ to }) => !hasStored(to));
  if (ackWithoutWrite !== undefined)
    return `${ackWithoutWrite.to} answered, and never stored ${value}: has ${ackWithoutWrite.from} given this put a name (a dot) that it had used before, and where does its count come from?`;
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
      mentions(details.wire.body, value as string),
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
  const hints = changes.filter(({ node, row }) => !owners.includes(node) && row !== undefined);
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
    return `the owners were sent ${value}, and did not keep it: which name and count did ${node} give it, and had they seen those?`;
  const deletion = changes.find(
    (change) => change.node === node && change.row === undefined && change.atMs > atMs,
  );
  if (deletion === undefined) {
    const restart = run.trace.findLast((event) => event.node === node && event.kind === 'restart');
    return requests.some(between(Math.max(restart?.atMs ?? 0, atMs + ANSWER_MS)))
      ? undefined
      : `${node} still has ${value ?? 'the tombstone'}, and has not sent it since ${restart ? 'its restart' : 'the put'}: which rows does handoff go through, and when?`;
  }
  const deletionText = `${node} deleted its hint at ${formatTimestamp(deletion.atMs)}`;
  if (requests.some(({ reply }) => reply && between(atMs, deletion.atMs)(reply)))
    return `${deletionText}, when owners had confirmed a copy without ${value}: is what was sent still what it has?`;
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
  const lastMs = requests.findLast((exchange) => exchange.atMs < deletion.atMs - 1)?.atMs ?? atMs;
  return `${deletionText}, ${formatSeconds(deletion.atMs - atMs)} after it got it, and ${formatSeconds(deletion.atMs - lastMs)} after a request that no owner answered: what allows the deletion?`;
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
    ? `${deletion.node} deleted a row that had ${value} at ${formatTimestamp(deletion.atMs)}: which rows may be removed for their age?`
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
    return 'the nodes have not talked since: what starts a comparison?';
  if (ownerExchanges.length === 0)
    return `${owners.join(' and ')} have not talked to each other since: how does a node choose whom to compare with?`;
  const lastRequest = ownerExchanges.findLast(({ args }) => mentions(args, key));
  return lastRequest === undefined
    ? `the owners have compared ${ownerExchanges.length} times, and never named ${key}: does its row go into their hashes, with its version, also after a boot?`
    : `${lastRequest.from} sends its old copy again and again, and never gets the ${value === null ? 'tombstone' : 'newer one'}: why does ${lastRequest.to} not send it?`;
}
