/**
 * Which question leads on when a store on a Raft has given a wrong answer. One symptom has causes in the client, in the
 * handler, in apply and in snapshots. The requests of the operations, and their entries, tell these apart.
 */
import { between, type Exchange } from './exchanges.ts';
import {
  type Applied,
  type Called,
  carries,
  hasEffect,
  isOk,
  isTaken,
  requestIn,
  type StoreTrace,
} from './store-trace.ts';

type Cause = (store: StoreTrace, call: Called) => string | undefined;

const seqOf = ({ args }: Exchange) => requestIn(args)?.seq;
const kindOf = (value: unknown) => requestIn(value)?.operation.kind;
/** Not a request: a configuration, or a step of a move. */
const isOwnStep = (one: Applied) => Boolean(one.command) && !requestIn(one.command);

const ownRequests = (store: StoreTrace, call: Called) =>
  store.requestsOf(call).filter((one) => isTaken(one) && kindOf(one.args) === call.method);

const inClient: Cause = (store, call) => {
  const { client, method } = call;
  if (!Number.isFinite(call.returnAtMs)) return undefined;
  const all = store.requestsOf(call);
  if (!all.some((one) => isOk(one) && !one.isLost))
    return `no server has said ok to this ${method}: what makes the client resolve it?`;
  const kinds = [...new Set(all.filter(isTaken).map(({ args }) => kindOf(args)))];
  if (kinds.some((kind) => kind !== method))
    return `for one ${method} ${client} has sent ${kinds.join(' and ')}: what can happen between two requests of the client?`;
  const own = ownRequests(store, call);
  const numbers = [...new Set(own.map(seqOf))];
  if (method === 'get') return undefined;
  if (numbers.length > 1)
    return `one ${method} was sent as #${numbers[0]} and as #${numbers[1]}: when does the client take a new number?`;
  const isReused = store.exchanges.some(
    (one) =>
      one.from === client && one.atMs < call.atMs && isTaken(one) && seqOf(one) === numbers[0],
  );
  return isReused
    ? `#${numbers[0]} was also the number of an earlier operation: when does the client take a new number?`
    : undefined;
};

/** A write that was told ok, and whose first entry is missing or does nothing. */
const notDone: Cause = (store, call) => {
  const answered = ownRequests(store, call).find(isOk);
  if (call.method === 'get' || answered?.reply === undefined) return undefined;
  const { to, args, atMs, reply } = answered;
  const entry = store.entries.find(({ command }) => carries(command, args));
  if (entry === undefined || entry.atMs > reply.atMs)
    return store.applied.some((one) => one.node === to && one.atMs === reply.atMs)
      ? `${to} said ok when it applied other entries: how does it know that an entry is the one that this client waits for?`
      : `${to} said ok, and no entry of this request had been applied: what lets its handler answer without the log?`;
  if (call.method === 'cas' || hasEffect(entry)) return undefined;
  const step = store.applied.filter(between(atMs, entry.atMs)).findLast(isOwnStep);
  return step?.node[0] === to[0]
    ? `entry ${step?.index} came between this request and its entry ${entry.index}: what does apply check again, and what does it answer then?`
    : `entry ${entry.index} is the first of this request, and changes nothing: why does apply take it for a repetition?`;
};

/** A request that is in the log again, and has another effect or answer than a repetition may have. */
const doneAgain: Cause = (store, call) => {
  const request = ownRequests(store, call)[0]?.args;
  const [first, ...others] = store.entries.filter(({ command }) => carries(command, request));
  if (first === undefined) return undefined;
  const answers = store.exchanges.filter((one) => carries(one.args, request) && isOk(one));
  const resultOf = (one: Exchange | undefined) => JSON.stringify(one?.reply?.body);
  const odd = answers.find((one) => resultOf(one) !== resultOf(answers[0]));
  const again = others.find(hasEffect) ?? others.find(between(odd?.arrivedMs ?? Infinity));
  if (again === undefined) return undefined;
  const what = `#${requestIn(request)?.seq} is ${hasEffect(again) ? 'executed' : 'answered differently'} at its repetition`;
  return `${what}, ${sinceFirst(store, first, again)}`;
};

/** What may have made a server forget the first entry of a request. */
function sinceFirst(store: StoreTrace, first: Applied, again: Applied): string {
  const meanwhile = store.applied
    .filter(between(first.atMs, again.atMs))
    .filter(({ node }) => node === again.node);
  if (first.node[0] !== again.node[0])
    return 'in another group: do the answers to clients go along when a shard is split, and when it moves?';
  if (meanwhile.some(({ isRestored }) => isRestored))
    return 'after a snapshot was restored: are numbers and answers in its text, and does restore take them?';
  if (first.node !== again.node)
    return `under another leader: did ${again.node} remember it when it applied the first entry, and for how long?`;
  const { client, seq = 0 } = requestIn(first.command) ?? {};
  if (!hasEffect(first) && hasEffect(again))
    return 'having changed nothing the first time: what does apply remember of such a request?';
  const isOvertaken = meanwhile.some(({ command }) => {
    const other = requestIn(command);
    return other !== undefined && other.client === client && other.seq > seq;
  });
  if (isOvertaken)
    return 'after a later one of its client: how does apply compare the numbers, and how long does it keep them?';
  return hasEffect(again)
    ? 'on the same server: how does apply know that it has done a request before?'
    : 'on the same server: where does apply take the answer to a repetition from?';
}

/** A get that is answered from a state which is not the one to answer from. */
const wrongState: Cause = (store, call) => {
  const answered = ownRequests(store, call).findLast(isOk);
  if (call.method !== 'get' || answered?.reply === undefined) return undefined;
  const { to, arrivedMs = 0, reply } = answered;
  const step = store.applied
    .filter(between(arrivedMs, reply.atMs))
    .findLast((one) => one.node === to && isOwnStep(one) && hasEffect(one));
  return (
    step &&
    `${to} applied entry ${step.index} while this get waited: what does the handler check again after its await, and what does it answer then?`
  );
};

/** In the order in which they would explain each other. */
const CAUSES = [inClient, doneAgain, notDone, wrongState];
const PLAIN = new Set(['get', 'put', 'append', 'cas']);

export function causeIn(store: StoreTrace, calls: readonly Called[]): string | undefined {
  const plain = calls.filter(({ method }) => PLAIN.has(method));
  return CAUSES.flatMap((cause) => plain.map((call) => cause(store, call))).find(Boolean);
}
