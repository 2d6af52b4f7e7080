/**
 * For diagnoses of stores on Raft: extracts from a trace the operations, their requests and the
 * applied entries. It relies on the message types of the contracts. Students choose the format of
 * commands, so a command that contains no request is shown verbatim.
 */
import type { FailedRun, NodeId, TimelineEntry } from 'faultlab';
import { formatValue } from './calls.ts';
import {
  between,
  describeOutcome,
  type Exchange,
  exchangeEntry,
  exchangesOf,
  type Trace,
} from './exchanges.ts';

/** A call of the student's client. */
export interface ClientCall {
  readonly client: NodeId;
  readonly method: string;
  readonly args: readonly unknown[];
  readonly atMs: number;
  /** Infinity while the call is pending. */
  readonly returnAtMs: number;
  readonly value: unknown;
}

export interface ClientRequest {
  readonly client: NodeId;
  readonly seq: number;
  readonly operation: { readonly kind: string; readonly [field: string]: unknown };
}

/** One step of one state machine. */
export interface AppliedStep {
  readonly atMs: number;
  readonly node: NodeId;
  readonly index: number;
  /** Whether this step restored a snapshot instead of applying an entry. */
  readonly isRestored: boolean;
  /** Undefined if no message in the trace carries the command. */
  readonly command: unknown;
  /** The digest of the node's keys after this step, or a controller's configuration number. */
  readonly state: number;
  /** The value of `state` before this step. Undefined for the first step after a boot. */
  readonly before: number | undefined;
  /** Whether this node is the first of its group to reach the index. */
  readonly isFirst: boolean;
}

const FIELDS_MAX = 5;
const WRITES = new Set(['put', 'append', 'cas', 'decide']);
const RAFT_METHODS = new Set(['appendEntries', 'requestVote', 'preVote', 'installSnapshot']);

/** The request in a command or a message, at any depth. */
export function requestIn(value: unknown): ClientRequest | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if ('seq' in value && (value as ClientRequest).operation?.kind) return value as ClientRequest;
  return Object.values(value).map(requestIn).find(Boolean);
}

/** Whether a server handled the request. Probes for the leader or the owner do not count. */
export const isAccepted = ({ arrivedMs, reply, args }: Exchange): boolean =>
  arrivedMs !== undefined &&
  (reply?.body as { error?: string } | undefined)?.error !== 'not-leader' &&
  requestIn(args)?.operation.kind !== 'query';

export const isOk = ({ reply }: Exchange): boolean =>
  (reply?.body as { ok?: boolean } | undefined)?.ok === true;

export const hasEffect = ({ state, before }: AppliedStep): boolean => state !== before;

/** Parses a command as JSON, or returns it unchanged if it is not JSON. */
export function tryParseJson(command: string | undefined): unknown {
  try {
    return JSON.parse(command as string);
  } catch {
    return command;
  }
}

function extractAppliedSteps(trace: Trace): AppliedStep[] {
  const steps: AppliedStep[] = [];
  const lastSteps = new Map<NodeId, AppliedStep>();
  /** The entries by group and index, as the latest leader sent them. */
  const sentEntries = new Map<string, { term: number; command: string }>();
  const appliedSlots = new Set<string>();
  for (const { atMs, node = '', kind, facts } of trace) {
    const slotOf = (index: number) => `${node[0]}${index}`;
    if (kind === 'restart') lastSteps.delete(node);
    if (kind === 'send' && facts.method === 'appendEntries' && facts.wire.kind === 'request') {
      const { term, prevLogIndex, entries } = facts.wire.body as {
        term: number;
        prevLogIndex: number;
        entries: { command: string }[];
      };
      for (const [i, { command }] of entries.entries()) {
        const slot = slotOf(prevLogIndex + 1 + i);
        if (term >= (sentEntries.get(slot)?.term ?? 0)) sentEntries.set(slot, { term, command });
      }
    }
    if (facts.emitted === undefined) continue;
    const { index, digest, num } = facts.emitted.value as {
      index: number;
      digest?: number;
      num: number;
    };
    const isRestored = index > (lastSteps.get(node)?.index ?? 0) + 1;
    const command = isRestored ? undefined : tryParseJson(sentEntries.get(slotOf(index))?.command);
    const isFirst = !appliedSlots.has(slotOf(index));
    const states = { state: digest ?? num, before: lastSteps.get(node)?.state };
    const applied = { atMs, node, index, isRestored, command, isFirst, ...states };
    appliedSlots.add(slotOf(index));
    lastSteps.set(node, applied);
    steps.push(applied);
  }
  return steps;
}

function extractCalls(trace: Trace): ClientCall[] {
  const returns = new Map(
    trace
      .filter(({ kind }) => kind === 'return')
      .map((event) => [`${event.node} ${event.facts.call}`, event]),
  );
  return trace.flatMap(({ atMs, node: client, facts: { called, call } }) => {
    if (called === undefined || !client?.startsWith('c')) return [];
    const end = returns.get(`${client} ${call}`);
    const returnAtMs = end?.atMs ?? Number.POSITIVE_INFINITY;
    return { client, ...called, atMs, returnAtMs, value: end?.facts.answered?.value };
  });
}

/** Whether a command contains the request in `args`: the same client and sequence number. */
export function containsRequest(command: unknown, args: unknown): boolean {
  const [logged, requested] = [requestIn(command), requestIn(args)];
  return (
    requested !== undefined && logged?.client === requested.client && logged.seq === requested.seq
  );
}

/** Parses the JSON objects that are embedded as strings in `json`, except for commands. */
function embeddedStates(json: string): object[] {
  const strings = json.match(/"\{(?:\\.|[^"\\])*"/g) ?? [];
  return strings
    .map((text) => tryParseJson(tryParseJson(text) as string))
    .filter(
      (value): value is object => typeof value === 'object' && value !== null && !requestIn(value),
    );
}

/**
 * Outlines the last snapshot that a node received or wrote, if it is JSON:
 * `keys: 4, such as …; sessions: none`.
 */
function describeSnapshot(trace: Trace, node: NodeId): string {
  const strings = trace.flatMap(({ node: eventNode, kind, facts: { request, wire } }) => {
    if (eventNode !== node) return [];
    if (kind === 'deliver' && wire?.method === 'installSnapshot') return JSON.stringify(wire.body);
    return request?.kind === 'write' ? request.data : [];
  });
  const state = strings.map((text) => embeddedStates(text)[0]).findLast(Boolean);
  if (state === undefined) return '';
  const fields = Object.entries(state).map(([field, value]) => `${field}: ${describeField(value)}`);
  return `, whose text has ${fields.join('; ')}`;
}

/** Outlines a record by its fields and numbers, and a list or map by its size and an example. */
function describeField(value: unknown): string {
  if (typeof value !== 'object' || value === null) return formatValue(value);
  const members = Object.entries(value);
  if (members.length === 0) return 'none';
  if (!Array.isArray(value) && members.length <= FIELDS_MAX)
    return `{${members.map(([name, value]) => (typeof value === 'number' ? `${name}: ${value}` : name)).join(', ')}}`;
  const examples = members
    .map(([, value]) => formatValue(value))
    .filter(({ length }) => length < 50);
  const [example] = examples.sort((a, b) => b.length - a.length);
  return `${members.length}${example ? `, such as ${example}` : ''}`;
}

function describeEffect({ state, before, node, command }: AppliedStep): string {
  if (before === undefined) return '';
  if (node.startsWith('k'))
    return state === before ? ' (no new config)' : ` (makes config ${state})`;
  const kind = requestIn(command)?.operation.kind;
  if (state !== before) return kind === undefined ? ' (takes effect)' : ' (changes keys)';
  return WRITES.has(kind ?? '') ? ' (changes no key)' : '';
}

export class StoreTrace {
  readonly calls: readonly ClientCall[];
  /** All RPCs except Raft's own. */
  readonly exchanges: readonly Exchange[];
  readonly applied: readonly AppliedStep[];
  /** The first application of each log entry. */
  readonly entries: readonly AppliedStep[];
  readonly #trace: Trace;
  readonly #summarize: (value: unknown) => unknown;

  /** `summarize` reduces a request, a reply or a command to what the reader needs. */
  constructor({ trace }: FailedRun, summarize = (value: unknown) => value) {
    this.calls = extractCalls(trace);
    this.exchanges = exchangesOf(trace, (method) => !RAFT_METHODS.has(method));
    this.applied = extractAppliedSteps(trace);
    this.entries = this.applied.filter(({ isFirst }) => isFirst);
    this.#trace = trace;
    this.#summarize = summarize;
  }

  callAt({ client, callAtMs }: { client: NodeId; callAtMs: number }): ClientCall[] {
    return this.calls.filter((call) => call.client === client && call.atMs === callAtMs);
  }

  requestsOf({ client, atMs, returnAtMs }: ClientCall): Exchange[] {
    return this.exchanges.filter(
      (exchange) => exchange.from === client && exchange.atMs >= atMs && exchange.atMs < returnAtMs,
    );
  }

  /** A timeline of exchanges and entries. An entry that a request waited for shares its row. */
  timeline(exchanges: readonly Exchange[], entries: readonly AppliedStep[] = []): TimelineEntry[] {
    const included = new Set<AppliedStep | undefined>();
    const rows = [...new Set(exchanges)].map((exchange) => {
      const { method, args } = exchange;
      const entry = this.#entryOf(exchange);
      included.add(entry);
      const requested = requestIn(args)
        ? this.#formatRequest(args)
        : `${method} ${this.#formatRequest(args)}`;
      const logged = entry ? `entry ${entry.index}${describeEffect(entry)}, ` : '';
      const outcome = describeOutcome(exchange, (body) => this.#formatReply(body));
      return exchangeEntry(exchange, requested, logged + outcome);
    });
    const rest = [...new Set(entries)].filter((step) => !included.has(step));
    return [...rows, ...rest.map((step) => this.#appliedEntry(step))];
  }

  /** Says who answered a node's heartbeats in this interval, and so confirmed its leadership. */
  describeHeartbeats(node: NodeId, fromMs: number, untilMs: number): string {
    const replies = exchangesOf(this.#trace, (method) => method === 'appendEntries').filter(
      ({ from, reply, isLost }) => from === node && !isLost && reply && reply.atMs <= untilMs,
    );
    const responders = new Set(replies.filter(between(fromMs)).map(({ to }) => to));
    return `its heartbeats since the get came were answered by ${[...responders].join(', ') || 'nobody'}`;
  }

  #entryOf({ args, to, arrivedMs, reply }: Exchange): AppliedStep | undefined {
    if (arrivedMs === undefined || reply === undefined) return undefined;
    return this.applied
      .filter(between(arrivedMs, reply.atMs))
      .find(({ node, command }) => node === to && containsRequest(command, args));
  }

  #appliedEntry(applied: AppliedStep): TimelineEntry {
    const { atMs, node, index, isRestored, command } = applied;
    if (isRestored) {
      const text = describeSnapshot(this.#trace.filter(between(0, atMs)), node);
      return { atMs, text: `${node} restores the snapshot of index ${index}${text}` };
    }
    const client = requestIn(command)?.client ?? '';
    const what =
      command === undefined
        ? ''
        : `: ${client} ${command === null ? 'no-op' : this.#formatRequest(command)}`;
    return { atMs, text: `${node} applies entry ${index}${what}${describeEffect(applied)}` };
  }

  /** `#7 append {key: "domi", value: "301."}` */
  #formatRequest(value: unknown): string {
    const request = requestIn(value);
    if (request === undefined) return formatValue(this.#summarize(value));
    const { client, seq, operation, ...more } = this.#summarize(request) as ClientRequest;
    const { kind, ...fields } = operation;
    return `#${seq} ${kind} ${formatValue({ ...fields, ...more })}`;
  }

  #formatReply(body: unknown): string {
    const { ok, error, ...rest } = (this.#summarize(body) ?? {}) as Record<string, unknown>;
    if (ok !== true) return typeof error === 'string' ? error : formatValue(body);
    return `ok ${formatValue(rest.result ?? rest)}`.replace(/^ok \{\}$/, 'ok');
  }
}
