/**
 * Chooses the question to ask about a stuck migration or a broken transaction, by finding the step
 * that is missing.
 */

import type { NodeId } from 'faultlab';
import { between, type Exchange, mentions } from '../../kit/exchanges.ts';
import { formatTimestamp } from '../../kit/format.ts';
import { isOk, requestIn } from '../../kit/store-requests.ts';
import {
  type AppliedStep,
  type ClientCall,
  hasEffect,
  type StoreTrace,
} from '../../kit/store-trace.ts';
import { groupOf } from '../checks/observed-state.ts';
import type {
  GroupId,
  MoveArgs,
  Refusal,
  Result,
  Snapshot,
  Step,
  TransactionPart,
} from '../contract.ts';

/** A group that has sent no request for this long counts as having stopped. */
const RECENT_MS = 1000;
/** So many equal refusals in a row are no passing state. */
const REPEATED_REFUSALS = 5;

const resultOf = (exchange: Exchange | undefined) =>
  (exchange?.reply?.body as { result?: Result } | undefined)?.result;

/** The last requests and entries about one shard. */
export interface MigrationTrace {
  readonly requests: readonly Exchange[];
  readonly entries: readonly AppliedStep[];
  readonly nowMs: number;
  /** The number of the last configuration that each group has applied, where that is known. */
  readonly configNums: ReadonlyMap<GroupId, number>;
}

const configNumOf = (move: unknown) => (move as MoveArgs).num;

/** Explains why a shard's new owner does not serve it, if the program fetches shards. */
export function explainMissingShard({
  requests,
  entries,
  nowMs,
  configNums,
}: MigrationTrace): string | undefined {
  const isInstalled = ({ from, args }: Exchange) =>
    entries.some(
      ({ node, command }) =>
        groupOf(node) === groupOf(from) && configNumOf(command) === configNumOf(args),
    );
  const fetches = requests.filter((request) => request.method === 'fetchShard');
  // Later moves wait for the earliest.
  const [oldestFetch] = fetches
    .filter(between(nowMs - RECENT_MS))
    .sort((a, b) => configNumOf(a.args) - configNumOf(b.args));
  if (oldestFetch === undefined) {
    const last = fetches.at(-1);
    if (last === undefined || isInstalled(last)) return undefined;
    return `${groupOf(last.from)} has not asked since ${formatTimestamp(last.atMs)}: what makes its leader ask again, also a new one?`;
  }
  const [owner, oldOwner] = [groupOf(oldestFetch.from), groupOf(oldestFetch.to)];
  const oldOwnerNum = configNums.get(oldOwner) ?? Number.POSITIVE_INFINITY;
  if (oldOwnerNum < configNumOf(oldestFetch.args))
    return `${oldOwner} is asked for the shard of config ${configNumOf(oldestFetch.args)}, and is still at config ${oldOwnerNum}: what does it wait for before it takes the next?`;
  if (fetches.filter(between(nowMs - RECENT_MS)).some(isOk))
    return `${owner} gets the shard, and does not serve it: what becomes of the reply?`;
  const step = entries.findLast((entry) => groupOf(entry.node) === oldOwner && hasEffect(entry));
  const num = step && configNumOf(step.command);
  const isDeleteSent = requests.some(
    ({ method, to, args }) =>
      method === 'deleteShard' && groupOf(to) === oldOwner && configNumOf(args) === num,
  );
  if (num === configNumOf(oldestFetch.args))
    return isDeleteSent
      ? `${owner} sent deleteShard, and asks for the shard again: was it in its log before that?`
      : `${oldOwner} gave the shard up at entry ${step?.index}, without a deleteShard: when may an old owner delete?`;
  return isDeleteSent
    ? `${oldOwner} applied the deleteShard of config ${num} at entry ${step?.index}, and is asked for the shard of config ${configNumOf(oldestFetch.args)}: which move does a delete name?`
    : `${owner} asks again and again: what does the handler of fetchShard demand before it gives a shard?`;
}

/** Explains why a shard's old owner still has its keys, if the program fetches shards. */
export function explainUndeletedShard(
  { requests, entries, nowMs }: MigrationTrace,
  store: StoreTrace,
): string | undefined {
  const deletesOf = ({ args }: Exchange) =>
    requests.filter(
      (other) => other.method === 'deleteShard' && configNumOf(other.args) === configNumOf(args),
    );
  const fetches = requests.filter((request) => request.method === 'fetchShard' && isOk(request));
  const fetch = fetches.find((other) => !deletesOf(other).some(isOk)) ?? fetches.at(-1);
  if (fetch === undefined) return undefined;
  const last = deletesOf(fetch).findLast(isOk) ?? deletesOf(fetch).at(-1);
  if (last === undefined)
    return `nobody has sent deleteShard for config ${configNumOf(fetch.args)}: who is to send it, and when?`;
  if (!isOk(last)) {
    if (last.atMs >= nowMs - RECENT_MS) return undefined;
    const isRestored = store.applied.some(
      (step) => step.isRestored && step.node[0] === last.from[0] && step.atMs >= last.atMs,
    );
    return isRestored
      ? `${groupOf(last.from)} has not asked since it restored a snapshot: is it in there who has yet to delete?`
      : `no deleteShard got ok, and ${groupOf(last.from)} has not asked since ${formatTimestamp(last.atMs)}: what makes its leader ask again, also a new one?`;
  }
  return entries.some((entry) => entry.node[0] === last.to[0] && entry.atMs >= last.atMs)
    ? 'the delete was applied: which shard holds these keys, and should they have left it earlier?'
    : `${last.to} said ok to deleteShard, and its group has applied no entry for it: what does that handler wait for?`;
}

/** The transaction fields of a request or its entry, in the format that the contract proposes. */
function operationIn(value: unknown) {
  const { kind, attempt, part, at } = requestIn(value)?.operation ?? { kind: '' };
  const id = (attempt as { id?: string } | undefined)?.id;
  return { kind, id, part: part as TransactionPart | undefined, at };
}

/** Explains a snapshot that reports one timestamp but read a key at another. */
export function explainTimestampMismatch(
  store: StoreTrace,
  call: ClientCall,
  key: string,
): string | undefined {
  const read = store
    .requestsOf(call)
    .findLast((request) => isOk(request) && mentions(request.args, key));
  const { at } = (call.value ?? {}) as Partial<Snapshot>;
  return call.method === 'snapshot' && read && at !== operationIn(read.args).at
    ? `${call.client} gives another time for its snapshot than it has read ${key} at: which shards does it read again when one is uncertain?`
    : undefined;
}

/**
 * Explains why a call's append to a key was lost. `moves` are the entries that moved or split its
 * shard.
 */
export function explainLostAppend(
  store: StoreTrace,
  { call, key, moves }: { call: ClientCall; key: string; moves: readonly AppliedStep[] },
): string | undefined {
  const steps = (call.method === 'transact' ? call.args[0] : []) as readonly Step[];
  const isWrite = (kind: string, target: unknown) => kind === 'append' && target === key;
  if (!isWrite(call.method, call.args[0]) && !steps.some((step) => isWrite(step.kind, step.key)))
    return undefined;
  const beginRequest = store
    .requestsOf(call)
    .findLast((request) => operationIn(request.args).id && isOk(request));
  const { id } = operationIn(beginRequest?.args);
  const isOperationOnKey = (kind: string, value: unknown) =>
    operationIn(value).kind === kind && mentions(value, key);
  if (id === undefined) {
    const lastLockEntry = store.entries
      .filter(between(0, call.returnAtMs))
      .findLast(
        ({ command }) =>
          isOperationOnKey('prepare', command) || isOperationOnKey('decide', command),
      );
    return isOperationOnKey('prepare', lastLockEntry?.command)
      ? `a prepare of ${key} was in the log, and no decide, when this ${call.method} ended: where does a plain write look at locks?`
      : undefined;
  }
  if (resultOf(beginRequest)?.done === false)
    return `${call.client} was told that attempt ${id} is not done: what does the client make of that answer?`;
  const answers = store.exchanges.filter(
    (exchange) => operationIn(exchange.args).id === id && isOk(exchange),
  );
  if (
    answers.some(
      (answer) => isOperationOnKey('prepare', answer.args) && resultOf(answer)?.done === false,
    )
  )
    return `a part refused to promise for ${id}, and it was committed: which answers does the anchor need for a commit?`;
  const attemptEntries = (kind: string) =>
    store.entries.filter(
      ({ command }) => isOperationOnKey(kind, command) && operationIn(command).id === id,
    );
  const [prepareEntry] = attemptEntries('prepare');
  const [decideEntry] = attemptEntries('decide');
  if (prepareEntry === undefined || decideEntry === undefined) return undefined;
  if (operationIn(decideEntry.command).at === null) {
    const part = groupOf(decideEntry.node);
    const isOwnDecision = groupOf(requestIn(decideEntry.command)?.client ?? '') === part;
    const isAnchor = groupOf(beginRequest?.to ?? '') === part;
    return isOwnDecision && !isAnchor ? explainAbort(store, id, decideEntry) : undefined;
  }
  if (!hasEffect(decideEntry)) {
    const move = moves.find(between(prepareEntry.atMs, decideEntry.atMs));
    return (
      move &&
      `the commit of ${id} changes nothing, after entry ${move.index} of ${groupOf(move.node)}: where does a promise about ${key} go when its shard is split, or moves?`
    );
  }
  const committedIds = new Set(
    store.entries
      .filter((entry) => isOperationOnKey('decide', entry.command) && hasEffect(entry))
      .map(({ command }) => operationIn(command).id),
  );
  const conflictingPrepare = store.entries.find(
    ({ command, atMs }) =>
      isOperationOnKey('prepare', command) &&
      operationIn(command).id !== id &&
      atMs >= prepareEntry.atMs - RECENT_MS &&
      committedIds.has(operationIn(command).id) &&
      operationIn(command).part?.writes.some(([name]) => name === key) &&
      versionRead(command, key) === versionRead(prepareEntry.command, key),
  );
  if (conflictingPrepare === undefined) return undefined;
  return conflictingPrepare.atMs < decideEntry.atMs
    ? `entries ${prepareEntry.index} and ${conflictingPrepare.index} both promise ${key}, with no decision between them: what does prepare lock, and look at?`
    : `entry ${conflictingPrepare.index} promises ${key} though what it had read was overwritten: what does prepare compare with the versions that were read?`;
}

const versionRead = (command: unknown, key: string) =>
  operationIn(command).part?.reads.find(([name]) => name === key)?.[1];

/** Explains why a participant aborted on its own a transaction that its client saw committed. */
function explainAbort(store: StoreTrace, id: string, abort: AppliedStep): string | undefined {
  const isInquiry = (value: unknown) =>
    operationIn(value).kind === 'inquire' && operationIn(value).id === id;
  const abortText = `${groupOf(abort.node)} aborted ${id} at entry ${abort.index}`;
  const inquiries = store.exchanges
    .filter(between(0, abort.atMs))
    .filter(({ args }) => isInquiry(args));
  if (inquiries.length === 0)
    return `${abortText}, without an inquire to its anchor: who may decide a transaction?`;
  const answer = inquiries.findLast(isOk);
  if (answer === undefined || resultOf(answer)?.done === undefined)
    return `${abortText}, and no inquire had told it an outcome: what does a part do until one does?`;
  if (resultOf(answer)?.done) return undefined;
  const inquiry = store.entries
    .filter(between(0, abort.atMs))
    .findLast((entry) => isInquiry(entry.command));
  if (inquiry === undefined || inquiry.atMs < answer.atMs)
    return `${abortText}, as ${answer.to} told it so without an entry: what had ${answer.to} applied by then?`;
  const endEntry = store.entries
    .filter(between(0, inquiry.atMs))
    .filter(({ command }) => !requestIn(command) && mentions(command, id))
    .slice(1)
    .at(0);
  return endEntry
    ? `${abortText}, as the anchor said "not done" after entry ${endEntry.index}: what has that entry made of the record?`
    : `${abortText}, as ${groupOf(inquiry.node)} said "not done": where was its record then?`;
}

/** Explains an operation that waits because the same node keeps giving it the same refusal. */
export function explainRepeatedRefusal(
  store: StoreTrace,
  client: NodeId | undefined,
): string | undefined {
  const errorOf = ({ reply }: Exchange) => (reply?.body as Partial<Refusal> | undefined)?.error;
  const [last, ...earlier] = store.exchanges
    .filter((exchange) => exchange.from === client && exchange.method === 'request')
    .filter((exchange) => exchange.reply !== undefined && errorOf(exchange) !== 'not-leader')
    .slice(-REPEATED_REFUSALS)
    .reverse();
  const error = last && errorOf(last);
  const isRepeated = earlier.every((other) => other.to === last?.to && errorOf(other) === error);
  if (error === undefined || earlier.length + 1 < REPEATED_REFUSALS || !isRepeated)
    return undefined;
  return error === 'wrong-group'
    ? `${last?.to} answers "${error}" again and again: by which configurations do it and ${client} go?`
    : `${last?.to} answers "${error}" again and again: what makes it say so, and what would end that?`;
}
