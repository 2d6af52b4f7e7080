/**
 * Translates the events of a Raft run into actions of `labs/tla-raft/modules/LabWire.tla`, which
 * decides what is allowed. It reads only the fields that the lab's contract names, so it fits any
 * implementation.
 */
import type { ActionCall, Conformance, ConformanceStep, TraceRecord, WireMessage } from 'faultlab';

/** The RPCs that the specification covers. Pre-votes and a student's own RPCs are ignored. */
const METHODS = new Set(['requestVote', 'appendEntries', 'installSnapshot']);

export const conformance: Conformance = {
  lab: 'tla-raft',
  module: 'LabWire',
  constants: (nodes) => ({ Node: nodes }),
  stepsOf,
};

/** Thrown for a field that does not have the type that the contract requires. */
class MalformedFieldError extends Error {}

/** The steps up to the first event that cannot be read. All other events are stuttering steps. */
function stepsOf(trace: readonly TraceRecord[]) {
  const steps: ConformanceStep[] = [];
  const incarnations = new Map<string, Incarnation>();
  for (const event of trace) {
    const { node } = event;
    if (node === undefined) continue;
    const incarnation = incarnations.get(node) ?? new Incarnation(node);
    incarnations.set(node, event.kind === 'crash' ? new Incarnation(node) : incarnation);
    try {
      const step = incarnation.stepOf(event);
      if (step !== undefined) steps.push(step);
    } catch (error) {
      if (!(error instanceof MalformedFieldError)) throw error;
      return { steps, malformed: { event, evidence: error.message } };
    }
  }
  return { steps, malformed: undefined };
}

/** Translates the events of one node between a boot and the next crash. */
class Incarnation {
  readonly #node: string;
  /**
   * Unanswered requests, oldest first. Ids are reused, so repeated heartbeats are equal actions.
   */
  readonly #pendingRequests: { id: number; key: string; arrival: TraceRecord }[] = [];
  /** Until its first positive reply, the node may still be reading its log from the disk. */
  #hasAcknowledged = false;
  #lastLeaderRequest: TraceRecord | undefined;

  constructor(node: string) {
    this.#node = node;
  }

  stepOf(event: TraceRecord): ConformanceStep | undefined {
    const { wire } = event.details;
    if (wire !== undefined && !METHODS.has(wire.method)) return undefined;
    if (event.kind === 'send' && wire?.kind === 'reply') return this.#onReply(event, wire);
    const call = this.#callOf(event);
    return (
      call && {
        call,
        event,
        request: call[0] === 'TruncateLog' ? this.#lastLeaderRequest : undefined,
      }
    );
  }

  #callOf(event: TraceRecord): ActionCall | undefined {
    const { details } = event;
    switch (details.kind) {
      case 'crash':
        return ['Crash', this.#node];
      case 'send':
        return actionOfSend(details.wire);
      case 'deliver':
        return details.wire.kind === 'reply'
          ? actionOfReply(details.wire)
          : this.#onRequest(event, details.wire);
      case 'emit': {
        const { name, value } = details.emitted;
        if (name !== 'apply' && name !== 'restore') return undefined;
        return ['Apply', this.#node, parsePosition(value, 'index', 'term')];
      }
      case 'change': {
        const isShorter =
          Number(details.changes.lastLogIndex) < Number(details.before.lastLogIndex);
        if (!isShorter || !this.#hasAcknowledged) return undefined;
        return ['TruncateLog', this.#node, parseNumber(details.changes, 'lastLogIndex')];
      }
      default:
        return undefined;
    }
  }

  #onRequest(arrival: TraceRecord, { from, method, body }: WireMessage): ActionCall {
    const request = parseRequest(method, body);
    const usedIds = new Set(this.#pendingRequests.map(({ id }) => id));
    let id = 1;
    while (usedIds.has(id)) id++;
    this.#pendingRequests.push({ id, key: JSON.stringify([from, method, request]), arrival });
    const { term, last, prev } = request;
    if (method === 'requestVote')
      return ['ReceiveRequestVote', this.#node, { id, from, term, last }];
    this.#lastLeaderRequest = arrival;
    return ['ReceiveAppendEntries', this.#node, { id, from, term, last, prev }];
  }

  /**
   * Matches a reply to its request. Among equal requests it picks the one that is most favourable
   * to the node: the oldest for an acceptance, the newest for a refusal in a later term.
   */
  #onReply(event: TraceRecord, wire: WireMessage): ConformanceStep | undefined {
    const requestFields = parseRequest(wire.method, wire.args);
    const key = JSON.stringify([wire.to, wire.method, requestFields]);
    const term = parseNumber(wire.body, 'term');
    const isLaterTermRefusal = !isAccepted(wire) && term > requestFields.term;
    const pending = this.#pendingRequests
      .filter((other) => other.key === key)
      .at(isLaterTermRefusal ? -1 : 0);
    if (pending === undefined) return undefined;
    this.#pendingRequests.splice(this.#pendingRequests.indexOf(pending), 1);
    const { id, arrival: request } = pending;
    if (!isAccepted(wire)) return { call: ['RejectRequest', this.#node, id, term], event, request };
    this.#hasAcknowledged = true;
    return {
      call: [wire.method === 'requestVote' ? 'Vote' : 'SendAck', this.#node, id],
      event,
      request,
    };
  }
}

function actionOfSend({ from, method, body }: WireMessage): ActionCall {
  const { term, last, entries, commit } = parseRequest(method, body);
  return method === 'requestVote'
    ? ['Campaign', from, term, last]
    : ['SendAppendEntries', from, term, entries, commit];
}

function actionOfReply(reply: WireMessage): ActionCall | undefined {
  if (!isAccepted(reply)) return undefined;
  const { from, to, method, args } = reply;
  const { term, last } = parseRequest(method, args);
  return method === 'requestVote'
    ? ['ReceiveVote', to, from, term, last]
    : ['ReceiveAck', from, term, last.index];
}

function isAccepted({ method, body, args }: WireMessage): boolean {
  if (method === 'installSnapshot') return readField(body, 'term') === readField(args, 'term');
  return Boolean(readField(body, method === 'requestVote' ? 'voteGranted' : 'success'));
}

const ZERO_POSITION = { index: 0, term: 0 };

function parseRequest(method: string, body: unknown) {
  const term = parseNumber(body, 'term');
  if (method === 'requestVote') {
    const last = parsePosition(body, 'lastLogIndex', 'lastLogTerm');
    return { term, prev: ZERO_POSITION, last, entries: [], commit: 0 };
  }
  if (method === 'installSnapshot') {
    const last = parsePosition(body, 'lastIncludedIndex', 'lastIncludedTerm');
    return { term, prev: ZERO_POSITION, last, entries: [last], commit: last.index };
  }
  const prev = parsePosition(body, 'prevLogIndex', 'prevLogTerm');
  const rawEntries = readField(body, 'entries');
  if (!Array.isArray(rawEntries)) throw new MalformedFieldError('entries is no array');
  const positions = [
    prev,
    ...Array.from(rawEntries, (entry, i) => ({
      index: prev.index + 1 + i,
      term: parseNumber(entry, 'term'),
    })),
  ];
  // Only the first and the last entry of each term are kept; they imply those in between.
  const entries = positions.filter(
    (other, i) => positions[i - 1]?.term !== other.term || positions[i + 1]?.term !== other.term,
  );
  return {
    term,
    prev,
    last: positions.at(-1) ?? prev,
    entries,
    commit: parseNumber(body, 'leaderCommit'),
  };
}

/** Index 0 has no term, so any term is accepted for it. */
function parsePosition(value: unknown, indexField: string, termField: string) {
  const index = parseNumber(value, indexField);
  return index === 0 ? ZERO_POSITION : { index, term: parseNumber(value, termField) };
}

const readField = (value: unknown, name: string): unknown => Object(value)[name];

function parseNumber(value: unknown, name: string): number {
  const field = readField(value, name);
  if (typeof field === 'number' && Number.isSafeInteger(field) && field >= 0) return field;
  const actual =
    typeof field === 'number' ? field : (JSON.stringify(field)?.slice(0, 40) ?? 'missing');
  throw new MalformedFieldError(`${name} is ${actual}, and must be a whole number of at least 0`);
}
