/**
 * Chooses the question to ask when a store on Raft has given a wrong answer. The cause may lie in
 * the client, the handler, `apply` or snapshots; the requests of the operations and their log
 * entries tell these apart.
 */
import { between, type Exchange } from './exchanges.ts';
import {
  type AppliedStep,
  type ClientCall,
  containsRequest,
  hasEffect,
  isAccepted,
  isOk,
  requestIn,
  type StoreTrace,
} from './store-trace.ts';

type Cause = (store: StoreTrace, call: ClientCall) => string | undefined;

const seqOf = ({ args }: Exchange) => requestIn(args)?.seq;
const kindOf = (value: unknown) => requestIn(value)?.operation.kind;
/** Whether an entry is internal (a configuration, a migration step) and not a client request. */
const isInternalStep = (step: AppliedStep) => Boolean(step.command) && !requestIn(step.command);

const acceptedRequests = (store: StoreTrace, call: ClientCall) =>
  store
    .requestsOf(call)
    .filter((request) => isAccepted(request) && kindOf(request.args) === call.method);

/** Detects a client that resolves without an ok, or numbers its requests wrongly. */
const clientBug: Cause = (store, call) => {
  const { client, method } = call;
  if (!Number.isFinite(call.returnAtMs)) return undefined;
  const requests = store.requestsOf(call);
  if (!requests.some((request) => isOk(request) && !request.isLost))
    return `no server has said ok to this ${method}: what makes the client resolve it?`;
  const kinds = [...new Set(requests.filter(isAccepted).map(({ args }) => kindOf(args)))];
  if (kinds.some((kind) => kind !== method))
    return `for one ${method} ${client} has sent ${kinds.join(' and ')}: what can happen between two requests of the client?`;
  const accepted = acceptedRequests(store, call);
  const seqs = [...new Set(accepted.map(seqOf))];
  if (method === 'get') return undefined;
  if (seqs.length > 1)
    return `one ${method} was sent as #${seqs[0]} and as #${seqs[1]}: when does the client take a new number?`;
  const isReused = store.exchanges.some(
    (exchange) =>
      exchange.from === client &&
      exchange.atMs < call.atMs &&
      isAccepted(exchange) &&
      seqOf(exchange) === seqs[0],
  );
  return isReused
    ? `#${seqs[0]} was also the number of an earlier operation: when does the client take a new number?`
    : undefined;
};

/** Detects an acknowledged write whose first log entry is missing or has no effect. */
const lostWrite: Cause = (store, call) => {
  const answered = acceptedRequests(store, call).find(isOk);
  if (call.method === 'get' || answered?.reply === undefined) return undefined;
  const { to, args, atMs, reply } = answered;
  const entry = store.entries.find(({ command }) => containsRequest(command, args));
  if (entry === undefined || entry.atMs > reply.atMs)
    return store.applied.some((step) => step.node === to && step.atMs === reply.atMs)
      ? `${to} said ok when it applied other entries: how does it know that an entry is the one that this client waits for?`
      : `${to} said ok, and no entry of this request had been applied: what lets its handler answer without the log?`;
  if (call.method === 'cas' || hasEffect(entry)) return undefined;
  const step = store.applied.filter(between(atMs, entry.atMs)).findLast(isInternalStep);
  return step?.node[0] === to[0]
    ? `entry ${step?.index} came between this request and its entry ${entry.index}: what does apply check again, and what does it answer then?`
    : `entry ${entry.index} is the first of this request, and changes nothing: why does apply take it for a repetition?`;
};

/** Detects a duplicate request in the log that is executed again or answered differently. */
const duplicatedWrite: Cause = (store, call) => {
  const request = acceptedRequests(store, call)[0]?.args;
  const [first, ...others] = store.entries.filter(({ command }) =>
    containsRequest(command, request),
  );
  if (first === undefined) return undefined;
  const answers = store.exchanges.filter(
    (exchange) => containsRequest(exchange.args, request) && isOk(exchange),
  );
  const resultOf = (request: Exchange | undefined) => JSON.stringify(request?.reply?.body);
  const differing = answers.find((answer) => resultOf(answer) !== resultOf(answers[0]));
  const duplicate =
    others.find(hasEffect) ?? others.find(between(differing?.arrivedMs ?? Infinity));
  if (duplicate === undefined) return undefined;
  const what = `#${requestIn(request)?.seq} is ${hasEffect(duplicate) ? 'executed' : 'answered differently'} at its repetition`;
  return `${what}, ${explainForgottenRequest(store, first, duplicate)}`;
};

/** Suggests what may have made a server forget the first entry of a request. */
function explainForgottenRequest(
  store: StoreTrace,
  first: AppliedStep,
  duplicate: AppliedStep,
): string {
  const appliedBetween = store.applied
    .filter(between(first.atMs, duplicate.atMs))
    .filter(({ node }) => node === duplicate.node);
  if (first.node[0] !== duplicate.node[0])
    return 'in another group: do the answers to clients go along when a shard is split, and when it moves?';
  if (appliedBetween.some(({ isRestored }) => isRestored))
    return 'after a snapshot was restored: are numbers and answers in its text, and does restore take them?';
  if (first.node !== duplicate.node)
    return `under another leader: did ${duplicate.node} remember it when it applied the first entry, and for how long?`;
  const { client, seq = 0 } = requestIn(first.command) ?? {};
  if (!hasEffect(first) && hasEffect(duplicate))
    return 'having changed nothing the first time: what does apply remember of such a request?';
  const isOvertaken = appliedBetween.some(({ command }) => {
    const other = requestIn(command);
    return other !== undefined && other.client === client && other.seq > seq;
  });
  if (isOvertaken)
    return 'after a later one of its client: how does apply compare the numbers, and how long does it keep them?';
  return hasEffect(duplicate)
    ? 'on the same server: how does apply know that it has done a request before?'
    : 'on the same server: where does apply take the answer to a repetition from?';
}

/** Detects a get that is answered from a state that changed while the get was waiting. */
const staleRead: Cause = (store, call) => {
  const answered = acceptedRequests(store, call).findLast(isOk);
  if (call.method !== 'get' || answered?.reply === undefined) return undefined;
  const { to, arrivedMs = 0, reply } = answered;
  const step = store.applied
    .filter(between(arrivedMs, reply.atMs))
    .findLast((step) => step.node === to && isInternalStep(step) && hasEffect(step));
  return (
    step &&
    `${to} applied entry ${step.index} while this get waited: what does the handler check again after its await, and what does it answer then?`
  );
};

/** Ordered so that a cause comes before the symptoms that it would explain. */
const CAUSES = [clientBug, duplicatedWrite, lostWrite, staleRead];
const KEY_OPERATIONS = new Set(['get', 'put', 'append', 'cas']);

/** The question for the first cause that applies to one of these calls, if any. */
export function findCause(store: StoreTrace, calls: readonly ClientCall[]): string | undefined {
  const keyCalls = calls.filter(({ method }) => KEY_OPERATIONS.has(method));
  return CAUSES.flatMap((cause) => keyCalls.map((call) => cause(store, call))).find(Boolean);
}
