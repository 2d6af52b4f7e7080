/**
 * The events of a run of Raft as actions of `labs/tla-raft/modules/LabWire.tla`. This file only translates: what is
 * allowed is said there. It reads the fields that the contract of the lab `raft` names, so it fits any implementation.
 */
import type { ActionCall, Conformance, ConformanceStep, TraceRecord, WireMessage } from 'faultlab';

/** Pre-votes and RPCs of one's own promise nothing. */
const METHODS = new Set(['requestVote', 'appendEntries', 'installSnapshot']);

export const conformance: Conformance = {
  lab: 'tla-raft',
  module: 'LabWire',
  constants: (nodes) => ({ Node: nodes }),
  stepsOf,
};

/** A field is not what the contract says. */
class Malformed extends Error {}

/** The steps up to the first event that cannot be read. All other events are stuttering steps. */
function stepsOf(trace: readonly TraceRecord[]) {
  const steps: ConformanceStep[] = [];
  const lives = new Map<string, NodeLife>();
  for (const event of trace) {
    const { node } = event;
    if (node === undefined) continue;
    const life = lives.get(node) ?? new NodeLife(node);
    lives.set(node, event.kind === 'crash' ? new NodeLife(node) : life);
    try {
      const step = life.stepOf(event);
      if (step !== undefined) steps.push(step);
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      return { steps, malformed: { event, evidence: error.message } };
    }
  }
  return { steps, malformed: undefined };
}

/** A node from a boot to a crash. */
class NodeLife {
  readonly #node: string;
  /** Requests without a reply, oldest first. An id is used again, so that heartbeats are equal steps. */
  readonly #open: { id: number; key: string; arrival: TraceRecord }[] = [];
  /** Before, it may still be reading its disk, and its log means nothing. */
  #hasPromised = false;
  #lastOfLeader: TraceRecord | undefined;

  constructor(node: string) {
    this.#node = node;
  }

  stepOf(event: TraceRecord): ConformanceStep | undefined {
    const { wire } = event.facts;
    if (wire !== undefined && !METHODS.has(wire.method)) return undefined;
    if (event.kind === 'send' && wire?.kind === 'reply') return this.#reply(event, wire);
    const call = this.#callOf(event);
    return call && { call, event, request: call[0] === 'Cut' ? this.#lastOfLeader : undefined };
  }

  #callOf(event: TraceRecord): ActionCall | undefined {
    const { facts } = event;
    switch (facts.kind) {
      case 'crash':
        return ['Crash', this.#node];
      case 'send':
        return sent(facts.wire);
      case 'deliver':
        return facts.wire.kind === 'reply' ? heard(facts.wire) : this.#request(event, facts.wire);
      case 'emit': {
        const { name, value } = facts.emitted;
        if (name !== 'apply' && name !== 'restore') return undefined;
        return ['Apply', this.#node, entryIn(value, 'index', 'term')];
      }
      case 'change': {
        const isShorter = Number(facts.changes.lastLogIndex) < Number(facts.before.lastLogIndex);
        if (!isShorter || !this.#hasPromised) return undefined;
        return ['Cut', this.#node, numberIn(facts.changes, 'lastLogIndex')];
      }
      default:
        return undefined;
    }
  }

  #request(arrival: TraceRecord, { from, method, body }: WireMessage): ActionCall {
    const request = requestIn(method, body);
    const used = new Set(this.#open.map(({ id }) => id));
    let id = 1;
    while (used.has(id)) id++;
    this.#open.push({ id, key: JSON.stringify([from, method, request]), arrival });
    const { term, last, prev } = request;
    if (method === 'requestVote') return ['HearCandidate', this.#node, { id, from, term, last }];
    this.#lastOfLeader = arrival;
    return ['HearLeader', this.#node, { id, from, term, last, prev }];
  }

  /** Of equal requests, it answers the one that speaks for the node: a yes the oldest, a no in a later term the newest. */
  #reply(event: TraceRecord, wire: WireMessage): ConformanceStep | undefined {
    const asked = requestIn(wire.method, wire.args);
    const key = JSON.stringify([wire.to, wire.method, asked]);
    const term = numberIn(wire.body, 'term');
    const isLater = !isYes(wire) && term > asked.term;
    const open = this.#open.filter((one) => one.key === key).at(isLater ? -1 : 0);
    if (open === undefined) return undefined;
    this.#open.splice(this.#open.indexOf(open), 1);
    const { id, arrival: request } = open;
    if (!isYes(wire)) return { call: ['Refuse', this.#node, id, term], event, request };
    this.#hasPromised = true;
    return {
      call: [wire.method === 'requestVote' ? 'Vote' : 'Confirm', this.#node, id],
      event,
      request,
    };
  }
}

function sent({ from, method, body }: WireMessage): ActionCall {
  const { term, last, entries, commit } = requestIn(method, body);
  return method === 'requestVote'
    ? ['Campaign', from, term, last]
    : ['Lead', from, term, entries, commit];
}

function heard(reply: WireMessage): ActionCall | undefined {
  if (!isYes(reply)) return undefined;
  const { from, to, method, args } = reply;
  const { term, last } = requestIn(method, args);
  return method === 'requestVote'
    ? ['HearVote', to, from, term, last]
    : ['HearConfirmation', from, term, last.index];
}

function isYes({ method, body, args }: WireMessage): boolean {
  if (method === 'installSnapshot') return fieldIn(body, 'term') === fieldIn(args, 'term');
  return Boolean(fieldIn(body, method === 'requestVote' ? 'voteGranted' : 'success'));
}

const EMPTY = { index: 0, term: 0 };

function requestIn(method: string, body: unknown) {
  const term = numberIn(body, 'term');
  if (method === 'requestVote') {
    const last = entryIn(body, 'lastLogIndex', 'lastLogTerm');
    return { term, prev: EMPTY, last, entries: [], commit: 0 };
  }
  if (method === 'installSnapshot') {
    const last = entryIn(body, 'lastIncludedIndex', 'lastIncludedTerm');
    return { term, prev: EMPTY, last, entries: [last], commit: last.index };
  }
  const prev = entryIn(body, 'prevLogIndex', 'prevLogTerm');
  const carried = fieldIn(body, 'entries');
  if (!Array.isArray(carried)) throw new Malformed('entries is no array');
  const all = [
    prev,
    ...Array.from(carried, (entry, i) => ({
      index: prev.index + 1 + i,
      term: numberIn(entry, 'term'),
    })),
  ];
  // The first and the last entry of a term stand for those between.
  const entries = all.filter(
    (one, i) => all[i - 1]?.term !== one.term || all[i + 1]?.term !== one.term,
  );
  return { term, prev, last: all.at(-1) ?? prev, entries, commit: numberIn(body, 'leaderCommit') };
}

/** The place before the log has no term, so any will do. */
function entryIn(value: unknown, indexField: string, termField: string) {
  const index = numberIn(value, indexField);
  return index === 0 ? EMPTY : { index, term: numberIn(value, termField) };
}

const fieldIn = (value: unknown, name: string): unknown => Object(value)[name];

function numberIn(value: unknown, name: string): number {
  const field = fieldIn(value, name);
  if (typeof field === 'number' && Number.isSafeInteger(field) && field >= 0) return field;
  const shown =
    typeof field === 'number' ? field : (JSON.stringify(field)?.slice(0, 40) ?? 'missing');
  throw new Malformed(`${name} is ${shown}, and must be a whole number of at least 0`);
}
