/**
 * Finds the first wrong step of a store on Raft that has given a wrong answer. The cause may lie in
 * the client, the handler, `apply` or snapshots; the requests of the operations and their log
 * entries tell these apart.
 */
import type { NodeId } from 'faultlab';
import { between, type Exchange, mentions } from './exchanges.ts';
import { containsRequest, isAccepted, isOk, requestIn } from './store-requests.ts';
import { type AppliedStep, type ClientCall, hasEffect, type StoreTrace } from './store-trace.ts';

/** A step that looks wrong, with the question that it raises. */
interface SuspectStep {
  readonly atMs: number;
  readonly hint: string;
}

type CauseDetector = (store: StoreTrace, call: ClientCall) => SuspectStep | undefined;

const WRITE_KINDS = new Set(['put', 'append', 'cas']);

const seqOf = ({ args }: Exchange) => requestIn(args)?.seq ?? Number.NaN;
const kindOf = (value: unknown) => requestIn(value)?.operation.kind ?? '';
const resultOf = (exchange: Exchange | undefined) =>
  JSON.stringify((exchange?.reply?.body as { result?: unknown } | undefined)?.result);
/** Whether an entry is internal (a configuration, a migration step) and not a client request. */
const isInternalStep = (step: AppliedStep) => Boolean(step.command) && !requestIn(step.command);

const acceptedRequests = (store: StoreTrace, call: ClientCall) =>
  store
    .requestsOf(call)
    .filter((request) => isAccepted(request) && kindOf(request.args) === call.method);

/** Detects a client that resolves without an ok reply, or sends a different kind of operation. */
const detectWrongRequest: CauseDetector = (store, call) => {
  const { client, method, returnAtMs } = call;
  const requests = store.requestsOf(call);
  const usesOwnRpcs = requests.some(({ args }) => requestIn(args) === undefined);
  if (!Number.isFinite(returnAtMs) || usesOwnRpcs) return undefined;
  if (!store.hasReceivedOk(call)) {
    const hint = `no server has said ok to this ${method}: what makes the client resolve it?`;
    return { atMs: returnAtMs, hint };
  }
  const handledRequests = requests.filter(isAccepted);
  const mismatchedRequest = handledRequests.find(({ args }) => kindOf(args) !== method);
  const kinds = [...new Set(handledRequests.map(({ args }) => kindOf(args)))].join(' and ');
  return (
    mismatchedRequest && {
      atMs: mismatchedRequest.atMs,
      hint: `for one ${method} ${client} has sent ${kinds}: what can happen between two requests of the client?`,
    }
  );
};

/** Detects a write whose `seq` changes between attempts, or is not above the client's last. */
const detectWrongSeq: CauseDetector = (store, call) => {
  const [first, ...retries] = acceptedRequests(store, call);
  if (call.method === 'get' || first === undefined) return undefined;
  const seq = seqOf(first);
  const renumberedRetry = retries.find((retry) => seqOf(retry) !== seq);
  if (renumberedRetry !== undefined)
    return {
      atMs: renumberedRetry.atMs,
      hint: `one ${call.method} was sent as #${seq} and as #${seqOf(renumberedRetry)}: when does the client take a new number?`,
    };
  const previous = store.exchanges.findLast(
    ({ from, to, atMs, args }) =>
      from === call.client &&
      to[0] === first.to[0] &&
      atMs < call.atMs &&
      WRITE_KINDS.has(kindOf(args)),
  );
  if (previous === undefined || !(seq <= seqOf(previous))) return undefined;
  return {
    atMs: first.atMs,
    hint: `this ${call.method} is #${seq}, and an earlier operation was #${seqOf(previous)}: where does the client take a new number from?`,
  };
};

/** Detects an acknowledged write whose first log entry is missing or has no effect. */
const detectLostWrite: CauseDetector = (store, call) => {
  const okExchange = acceptedRequests(store, call).find(isOk);
  if (call.method === 'get' || okExchange?.reply === undefined) return undefined;
  const { to, args, atMs, reply } = okExchange;
  if (!store.canReadLogOf(to, call)) return undefined;
  const entry = store.entries.find(({ command }) => containsRequest(command, args));
  if (entry === undefined || entry.atMs > reply.atMs) {
    // An entry that was applied before any message carried it may well be this request.
    const hasUnknownEntry = store.applied
      .filter(between(atMs, reply.atMs))
      .some(({ node, isRestored, command }) => node === to && !isRestored && command === undefined);
    return hasUnknownEntry
      ? undefined
      : { atMs: reply.atMs, hint: explainEarlyOk(store, to, reply.atMs) };
  }
  if (hasEffect(entry) || !mustChangeKey(store, call)) return undefined;
  const step = store.applied.filter(between(atMs, entry.atMs)).findLast(isInternalStep);
  return {
    atMs: entry.atMs,
    hint:
      step?.node[0] === to[0]
        ? `entry ${step?.index} came between this request and its entry ${entry.index}: what does apply check again, and what does it answer then?`
        : `entry ${entry.index} is the first of this request, and changes nothing: does apply take it for a repetition, or skip it for another reason?`,
  };
};

function explainEarlyOk(store: StoreTrace, server: NodeId, atMs: number): string {
  const steps = store.applied.filter((step) => step.node === server && step.atMs === atMs);
  if (steps.length === 0)
    return `${server} said ok, and no entry of this request had been applied: what lets its handler answer without the log?`;
  return steps.some(({ isRestored }) => isRestored)
    ? `${server} said ok when it restored a snapshot: what does that say about the entries that were proposed here?`
    : `${server} said ok when it applied other entries: how does it know that an entry is the one that this client waits for?`;
}

/**
 * Whether the call is sure to change its key. A cas may fail, an append may be empty, and a put may
 * write the value that the key already has.
 */
function mustChangeKey(store: StoreTrace, call: ClientCall): boolean {
  const [key, value] = call.args;
  if (call.method !== 'put') return call.method === 'append' && value !== '';
  const mayHaveWritten = (other: ClientCall) =>
    other !== call && other.args[0] === key && other.args.includes(value);
  return value !== '' && !store.calls.some(mayHaveWritten);
}

/** Detects a duplicate request in the log that is executed again or answered differently. */
const detectDuplicateWrite: CauseDetector = (store, call) => {
  const requests = acceptedRequests(store, call);
  const [request] = requests;
  if (call.method === 'get' || request === undefined || !store.canReadLogOf(request.to, call))
    return undefined;
  const [first, ...laterEntries] = store.entries.filter(({ command }) =>
    containsRequest(command, request.args),
  );
  if (first === undefined) return undefined;
  // Replies sent after the call has returned go unused, so they may hold any result.
  const okExchanges = requests.filter(
    (exchange) => isOk(exchange) && (exchange.reply?.atMs ?? 0) <= call.returnAtMs,
  );
  const conflictingExchange = okExchanges.find(
    (okExchange) => resultOf(okExchange) !== resultOf(okExchanges[0]),
  );
  const duplicate =
    laterEntries.find(hasEffect) ??
    laterEntries.find(between(conflictingExchange?.arrivedMs ?? Infinity));
  if (duplicate === undefined) return undefined;
  const symptom = `#${seqOf(request)} is ${hasEffect(duplicate) ? 'executed' : 'answered differently'} at its repetition`;
  if (hasMovedBetween(store, call, first, duplicate))
    return {
      atMs: duplicate.atMs,
      hint: `${symptom}, after its key has moved: what goes along about the clients when a shard moves or is split, and what does the new owner make of it?`,
    };
  const [circumstance, question] = likelyCauseOf(store, first, duplicate);
  // The likely cause applies only if the store deduplicates at all, so ask that first if in doubt.
  const dedupQuestion = hasDeduplicatedBefore(store, duplicate)
    ? ''
    : 'does apply recognise repetitions at all, and if so, ';
  return {
    atMs: duplicate.atMs,
    hint: `${symptom}, ${circumstance}: ${dedupQuestion}${question}`,
  };
};

/** Whether the key of a call went to another group between two entries, even if it has come back. */
function hasMovedBetween(
  store: StoreTrace,
  { args: [key] }: ClientCall,
  first: AppliedStep,
  second: AppliedStep,
): boolean {
  const installsKey = (step: AppliedStep) =>
    step.node[0] === second.node[0] &&
    isInternalStep(step) &&
    hasEffect(step) &&
    mentions(step.command, String(key));
  return (
    first.node[0] !== second.node[0] ||
    store.entries.filter(between(first.atMs, second.atMs)).some(installsKey)
  );
}

/** Whether the store had deduplicated any append before `step`. */
function hasDeduplicatedBefore(store: StoreTrace, step: AppliedStep): boolean {
  const appends = store.entries.filter(
    ({ command, atMs }) => kindOf(command) === 'append' && atMs < step.atMs,
  );
  return appends.some(
    (entry, i) =>
      !hasEffect(entry) &&
      appends.slice(0, i).some(({ command }) => containsRequest(command, entry.command)),
  );
}

/** Why a server may have forgotten a request's first entry, and the question to ask the student. */
function likelyCauseOf(
  store: StoreTrace,
  first: AppliedStep,
  duplicate: AppliedStep,
): readonly [circumstance: string, question: string] {
  const appliedBetween = store.applied
    .filter(between(first.atMs, duplicate.atMs))
    .filter(({ node }) => node === duplicate.node);
  const { client, seq = 0 } = requestIn(first.command) ?? {};
  const hasHigherSeq = appliedBetween.some(({ command }) => {
    const other = requestIn(command);
    return other !== undefined && other.client === client && other.seq > seq;
  });
  if (appliedBetween.some(({ isRestored, index }) => isRestored && index >= first.index))
    return [
      'after a snapshot was restored',
      'are numbers and answers in its text, and does restore take them?',
    ];
  if (hasHigherSeq)
    return [
      'after a later one of its client',
      'how does it compare the numbers, and how long does it keep them?',
    ];
  if (first.node !== duplicate.node)
    return [
      'under another leader',
      `did ${duplicate.node} remember it when it applied the first entry, and for how long?`,
    ];
  if (!hasEffect(duplicate))
    return ['on the same server', 'where does the answer to a repetition come from?'];
  return hasEffect(first)
    ? ['on the same server', 'what does it remember of this client, and for how long?']
    : ['having changed nothing the first time', 'what does it remember of such a request?'];
}

/** Whether a get lacks the last write of its key that had ended before, which nothing can have replaced. */
function missesLastWrite({ calls }: StoreTrace, get: ClientCall): boolean {
  const writes = calls.filter(
    ({ method, args, atMs }) =>
      WRITE_KINDS.has(method) && args[0] === get.args[0] && atMs <= get.returnAtMs,
  );
  const last = writes.findLast(({ returnAtMs, value }) => returnAtMs < get.atMs && value !== false);
  if (last === undefined) return false;
  const mayReplace = (write: ClientCall) =>
    write !== last && write.method !== 'append' && write.returnAtMs >= last.atMs;
  return !writes.some(mayReplace) && !String(get.value).includes(String(last.args.at(-1)));
}

/** Detects a get that is answered wrongly from a state that changed while the get was waiting. */
const detectStaleRead: CauseDetector = (store, call) => {
  const okExchange = acceptedRequests(store, call).findLast(isOk);
  if (call.method !== 'get' || okExchange?.reply === undefined) return undefined;
  if (!missesLastWrite(store, call)) return undefined;
  const { to, arrivedMs = 0, reply } = okExchange;
  const step = store.applied
    .filter(between(arrivedMs, reply.atMs))
    .findLast((step) => step.node === to && isInternalStep(step) && hasEffect(step));
  if (step === undefined || !store.canReadLogOf(to, call)) return undefined;
  return {
    atMs: reply.atMs,
    hint: `${to} applied entry ${step.index} while this get waited: what does the handler check again after its await, and what does it answer then?`,
  };
};

/** Ordered cause before effect: if two wrong steps are simultaneous, the earlier detector wins. */
const DETECTORS = [
  detectWrongRequest,
  detectWrongSeq,
  detectDuplicateWrite,
  detectLostWrite,
  detectStaleRead,
];

/** The earliest wrong step that concerns one of these calls, if any. */
export function firstWrongStep(store: StoreTrace, calls: readonly ClientCall[]) {
  const keyCalls = calls.filter(({ method }) => method === 'get' || WRITE_KINDS.has(method));
  const steps = DETECTORS.flatMap((detect) =>
    keyCalls.flatMap((call) => {
      const suspectStep = detect(store, call);
      return suspectStep === undefined ? [] : [{ ...suspectStep, call }];
    }),
  );
  return steps.sort((a, b) => a.atMs - b.atMs).at(0);
}
