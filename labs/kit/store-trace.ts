/**
 * For diagnoses of stores on Raft: extracts from a trace the operations, their requests and the
 * applied entries. It relies on the message types of the contracts. Students choose the format of
 * commands, so a command that contains no request is shown verbatim.
 */
import type { FailedRun, NodeId, TimelineEntry } from 'faultlab';
import {
  between,
  describeOutcome,
  type Exchange,
  exchangeEntry,
  exchangesOf,
  mentions,
  type Trace,
} from './exchanges.ts';
import { formatValue } from './format.ts';
import {
  type ClientRequest,
  containsRequest,
  isOkBody,
  requestCountIn,
  requestIn,
  tryParseJson,
} from './store-requests.ts';
import { describeSnapshot } from './store-snapshots.ts';

/** A call of the student's client. */
export interface ClientCall {
  readonly client: NodeId;
  readonly callId: number | undefined;
  readonly method: string;
  readonly args: readonly unknown[];
  readonly atMs: number;
  /** Infinity while the call is pending. */
  readonly returnAtMs: number;
  readonly returnEvent: number | undefined;
  readonly value: unknown;
}

/** One step of one state machine. */
export interface AppliedStep {
  readonly atMs: number;
  readonly event: number;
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

const WRITE_KINDS = new Set(['put', 'append', 'cas', 'decide']);
const RAFT_METHODS = new Set(['appendEntries', 'requestVote', 'preVote', 'installSnapshot']);

/** Whether applying an entry changed the state. */
export const hasEffect = ({ state, before }: AppliedStep): boolean => state !== before;

function extractAppliedSteps(
  trace: Trace,
  decode: (text: string, atMs: number) => unknown,
): AppliedStep[] {
  const steps: AppliedStep[] = [];
  const lastSteps = new Map<NodeId, AppliedStep>();
  /** The entries by group and index, as the latest leader sent them. */
  const sentEntries = new Map<string, { term: number; command: unknown }>();
  const appliedSlots = new Set<string>();
  for (const { atMs, index: event, node = '', kind, details } of trace) {
    const slotOf = (index: number) => `${node[0]}${index}`;
    if (kind === 'restart') lastSteps.delete(node);
    if (kind === 'send' && details.method === 'appendEntries' && details.wire.kind === 'request') {
      const { term, prevLogIndex, entries } = details.wire.body as {
        term: number;
        prevLogIndex: number;
        entries: { command: string }[];
      };
      for (const [i, { command }] of entries.entries()) {
        const slot = slotOf(prevLogIndex + 1 + i);
        if (term > (sentEntries.get(slot)?.term ?? 0))
          sentEntries.set(slot, { term, command: decode(command, atMs) });
      }
    }
    if (details.emitted === undefined) continue;
    const { index, digest, num } = details.emitted.value as {
      index: number;
      digest?: number;
      num: number;
    };
    const isRestored = index > (lastSteps.get(node)?.index ?? 0) + 1;
    const command = isRestored ? undefined : sentEntries.get(slotOf(index))?.command;
    const isFirst = !appliedSlots.has(slotOf(index));
    const states = { state: digest ?? num, before: lastSteps.get(node)?.state };
    const applied = { atMs, event, node, index, isRestored, command, isFirst, ...states };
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
      .map((event) => [`${event.node} ${event.details.call}`, event]),
  );
  return trace.flatMap(({ atMs, node: client, details: { called, call, callId } }) => {
    if (called === undefined || !client?.startsWith('c')) return [];
    const returnEvent = returns.get(`${client} ${call}`);
    const returnAtMs = returnEvent?.atMs ?? Number.POSITIVE_INFINITY;
    const value = returnEvent?.details.answered?.value;
    return { client, callId, ...called, atMs, returnAtMs, returnEvent: returnEvent?.index, value };
  });
}

function describeEffect({ state, before, node, command }: AppliedStep): string {
  if (before === undefined) return '';
  if (node.startsWith('k'))
    return state === before ? ' (no new config)' : ` (makes config ${state})`;
  const kind = requestIn(command)?.operation.kind;
  if (state !== before) return kind === undefined ? ' (takes effect)' : ' (changes keys)';
  return WRITE_KINDS.has(kind ?? '') ? ' (changes no key)' : '';
}

/** The options of a {@link StoreTrace}. */
export interface StoreTraceOptions {
  /** Reduces a request, a reply or a command to what the reader needs. */
  readonly summarize?: (value: unknown) => unknown;
  /** Reads a command, given the requests that have arrived by then. @default as JSON */
  readonly decode?: (text: string, deliveredRequests: readonly Exchange[]) => unknown;
}

/** A trace of a store on Raft, read as calls, their requests and their entries. */
export class StoreTrace {
  readonly calls: readonly ClientCall[];
  /** All RPCs except Raft's own. */
  readonly exchanges: readonly Exchange[];
  readonly applied: readonly AppliedStep[];
  /** The first application of each log entry. */
  readonly entries: readonly AppliedStep[];
  readonly #trace: Trace;
  /**
   * All deliveries of ok replies. They are needed because an exchange keeps only its first reply.
   */
  readonly #okReplies: Trace;
  readonly #summarize: (value: unknown) => unknown;

  constructor(
    { trace }: Pick<FailedRun, 'trace'>,
    { summarize = (value) => value, decode = tryParseJson }: StoreTraceOptions = {},
  ) {
    this.calls = extractCalls(trace);
    this.exchanges = exchangesOf(trace, (method) => !RAFT_METHODS.has(method));
    const requestsDeliveredBy = (atMs: number) =>
      this.exchanges.filter(({ arrivedMs = Number.POSITIVE_INFINITY }) => arrivedMs <= atMs);
    this.applied = extractAppliedSteps(trace, (text, atMs) =>
      decode(text, requestsDeliveredBy(atMs)),
    );
    this.#okReplies = trace.filter(
      ({ kind, details: { wire } }) =>
        kind === 'deliver' && wire?.kind === 'reply' && isOkBody(wire.body),
    );
    this.entries = this.applied.filter(({ isFirst }) => isFirst);
    this.#trace = trace;
    this.#summarize = summarize;
  }

  /** The call that an operation of a finding points to, if it has begun. */
  callOf({ callId }: { readonly callId?: number | undefined }): ClientCall[] {
    return this.calls.filter((call) => callId !== undefined && call.callId === callId);
  }

  requestsOf({ client, atMs, returnAtMs }: ClientCall): Exchange[] {
    return this.exchanges.filter(
      (exchange) => exchange.from === client && exchange.atMs >= atMs && exchange.atMs < returnAtMs,
    );
  }

  hasReceivedOk({ client, atMs, returnAtMs }: ClientCall): boolean {
    return this.#okReplies.filter(between(atMs, returnAtMs)).some(({ node }) => node === client);
  }

  /**
   * Whether each entry in the log of this node's group can be matched to a single request. If not,
   * failing to find this call's entry does not prove that it is missing.
   */
  canReadLogOf(node: NodeId, { args: [key] }: ClientCall): boolean {
    const commands = this.entries.flatMap((entry) =>
      entry.node[0] === node[0] ? [entry.command] : [],
    );
    const maxRequestsPerEntry = Math.max(0, ...commands.map(requestCountIn));
    return maxRequestsPerEntry === 0 ? !mentions(commands, String(key)) : maxRequestsPerEntry === 1;
  }

  appliedIndexAt(node: NodeId, atMs: number): number {
    return this.applied.findLast((step) => step.node === node && step.atMs <= atMs)?.index ?? 0;
  }

  /** A timeline of exchanges and entries. An entry that a request waited for shares its row. */
  timeline(exchanges: readonly Exchange[], entries: readonly AppliedStep[] = []): TimelineEntry[] {
    const shownSteps = new Set<AppliedStep | undefined>();
    const rows = [...new Set(exchanges)].map((exchange) => {
      const { method, args } = exchange;
      const entry = this.#entryOf(exchange);
      shownSteps.add(entry);
      const requestText = requestIn(args)
        ? this.#formatRequest(args)
        : `${method} ${this.#formatRequest(args)}`;
      const entryText = entry ? `entry ${entry.index}${describeEffect(entry)}, ` : '';
      const outcome = describeOutcome(exchange, (body) => this.#formatReply(body));
      return exchangeEntry(exchange, requestText, entryText + outcome);
    });
    const remainingSteps = [...new Set(entries)].filter((step) => !shownSteps.has(step));
    return [...rows, ...remainingSteps.map((step) => this.#appliedEntry(step))];
  }

  /** The nodes that answered a node's heartbeats in this interval, confirming its leadership. */
  heartbeatResponders(node: NodeId, fromMs: number, untilMs: number): NodeId[] {
    const replies = exchangesOf(this.#trace, (method) => method === 'appendEntries').filter(
      ({ from, reply, isLost }) => from === node && !isLost && reply && reply.atMs <= untilMs,
    );
    return [...new Set(replies.filter(between(fromMs)).map(({ to }) => to))];
  }

  #entryOf({ args, to, arrivedMs, reply }: Exchange): AppliedStep | undefined {
    if (arrivedMs === undefined || reply === undefined) return undefined;
    return this.applied
      .filter(between(arrivedMs, reply.atMs))
      .find(({ node, command }) => node === to && containsRequest(command, args));
  }

  #appliedEntry(applied: AppliedStep): TimelineEntry {
    const { atMs, event, node, index, isRestored, command } = applied;
    if (isRestored) {
      const text = describeSnapshot(this.#trace.filter(between(0, atMs)), node);
      return { atMs, event, text: `${node} restores the snapshot of index ${index}${text}` };
    }
    const client = requestIn(command)?.client ?? '';
    const commandText =
      command === undefined
        ? ''
        : `: ${client} ${command === null ? 'no-op' : this.#formatRequest(command)}`;
    const text = `${node} applies entry ${index}${commandText}${describeEffect(applied)}`;
    return { atMs, event, text };
  }

  /** `#7 append {key: "domi", value: "301."}` */
  #formatRequest(value: unknown): string {
    const request = requestIn(value);
    if (request === undefined) return formatValue(this.#summarize(value));
    const { client, seq, operation, ...extraFields } = this.#summarize(request) as ClientRequest;
    const { kind, ...fields } = operation;
    return `#${seq} ${kind} ${formatValue({ ...fields, ...extraFields })}`;
  }

  #formatReply(body: unknown): string {
    const { ok, error, ...rest } = (this.#summarize(body) ?? {}) as Record<string, unknown>;
    if (ok !== true) return typeof error === 'string' ? error : formatValue(body);
    return `ok ${formatValue(rest.result ?? rest)}`.replace(/^ok \{\}$/, 'ok');
  }
}
