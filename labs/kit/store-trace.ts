/**
 * For close-ups of stores on a Raft: the operations of a trace, their requests, and the entries that were applied.
 * It relies on the messages of the contracts. Commands are the student's, so one without a request is shown as it is.
 */
import type { FailedRun, NodeId, TimelineEntry } from 'faultlab';
import { valueWords } from './calls.ts';
import {
  between,
  type Exchange,
  exchangesOf,
  outcomeWords,
  type Trace,
  toldExchange,
} from './exchanges.ts';

/** A call of the student's client. */
export interface Called {
  readonly client: NodeId;
  readonly method: string;
  readonly args: readonly unknown[];
  readonly atMs: number;
  /** Infinity while it is open. */
  readonly returnAtMs: number;
  readonly value: unknown;
}

export interface Request {
  readonly client: NodeId;
  readonly seq: number;
  readonly operation: { readonly kind: string; readonly [field: string]: unknown };
}

/** One step of one state machine. */
export interface Applied {
  readonly atMs: number;
  readonly node: NodeId;
  readonly index: number;
  /** It took a snapshot, not an entry. */
  readonly isRestored: boolean;
  /** Undefined if no message shows it. */
  readonly command: unknown;
  /** The digest of its keys; for a controller, the number of its configuration. */
  readonly state: number;
  readonly before: number | undefined;
  /** No node of its group has come so far before. */
  readonly isFirst: boolean;
}

const FIELDS_MAX = 5;
const WRITES = new Set(['put', 'append', 'cas', 'decide']);
const RAFT = new Set(['appendEntries', 'requestVote', 'preVote', 'installSnapshot']);

/** The request in a command or a message, at any depth. */
export function requestIn(value: unknown): Request | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if ('seq' in value && (value as Request).operation?.kind) return value as Request;
  return Object.values(value).map(requestIn).find(Boolean);
}

/** Not a mere step in the search for the leader or the owner. */
export const isTaken = ({ arrivedMs, reply, args }: Exchange): boolean =>
  arrivedMs !== undefined &&
  (reply?.body as { error?: string } | undefined)?.error !== 'not-leader' &&
  requestIn(args)?.operation.kind !== 'query';

export const isOk = ({ reply }: Exchange): boolean =>
  (reply?.body as { ok?: boolean } | undefined)?.ok === true;

export const hasEffect = ({ state, before }: Applied): boolean => state !== before;

/** As JSON, if it is any. */
export function parsed(command: string | undefined): unknown {
  try {
    return JSON.parse(command as string);
  } catch {
    return command;
  }
}

function appliedIn(trace: Trace): Applied[] {
  const all: Applied[] = [];
  const last = new Map<NodeId, Applied>();
  /** By group and index, as the latest leader has sent them. */
  const sent = new Map<string, { term: number; command: string }>();
  const reached = new Set<string>();
  for (const { atMs, node = '', kind, facts } of trace) {
    const placeOf = (index: number) => `${node[0]}${index}`;
    if (kind === 'restart') last.delete(node);
    if (kind === 'send' && facts.method === 'appendEntries' && facts.wire.kind === 'request') {
      const { term, prevLogIndex, entries } = facts.wire.body as {
        term: number;
        prevLogIndex: number;
        entries: { command: string }[];
      };
      for (const [i, { command }] of entries.entries()) {
        const place = placeOf(prevLogIndex + 1 + i);
        if (term >= (sent.get(place)?.term ?? 0)) sent.set(place, { term, command });
      }
    }
    if (facts.emitted === undefined) continue;
    const { index, digest, num } = facts.emitted.value as {
      index: number;
      digest?: number;
      num: number;
    };
    const isRestored = index > (last.get(node)?.index ?? 0) + 1;
    const command = isRestored ? undefined : parsed(sent.get(placeOf(index))?.command);
    const isFirst = !reached.has(placeOf(index));
    const states = { state: digest ?? num, before: last.get(node)?.state };
    const applied = { atMs, node, index, isRestored, command, isFirst, ...states };
    reached.add(placeOf(index));
    last.set(node, applied);
    all.push(applied);
  }
  return all;
}

function callsIn(trace: Trace): Called[] {
  const returns = new Map(
    trace
      .filter(({ kind }) => kind === 'return')
      .map((one) => [`${one.node} ${one.facts.call}`, one]),
  );
  return trace.flatMap(({ atMs, node: client, facts: { called, call } }) => {
    if (called === undefined || !client?.startsWith('c')) return [];
    const end = returns.get(`${client} ${call}`);
    const returnAtMs = end?.atMs ?? Number.POSITIVE_INFINITY;
    return { client, ...called, atMs, returnAtMs, value: end?.facts.answered?.value };
  });
}

export function carries(command: unknown, args: unknown): boolean {
  const [logged, asked] = [requestIn(command), requestIn(args)];
  return asked !== undefined && logged?.client === asked.client && logged.seq === asked.seq;
}

/** The texts in JSON that are JSON themselves, and no commands. */
function statesIn(json: string): object[] {
  const texts = json.match(/"\{(?:\\.|[^"\\])*"/g) ?? [];
  return texts
    .map((text) => parsed(parsed(text) as string))
    .filter((one): one is object => typeof one === 'object' && one !== null && !requestIn(one));
}

/** `keys: 4, such as …; sessions: none`: the outline of the last snapshot that a node was sent or wrote, if it is JSON. */
function snapshotWords(trace: Trace, node: NodeId): string {
  const texts = trace.flatMap(({ node: own, kind, facts: { request, wire } }) => {
    if (own !== node) return [];
    if (kind === 'deliver' && wire?.method === 'installSnapshot') return JSON.stringify(wire.body);
    return request?.kind === 'write' ? request.data : [];
  });
  const state = texts.map((text) => statesIn(text)[0]).findLast(Boolean);
  if (state === undefined) return '';
  const fields = Object.entries(state).map(([field, value]) => `${field}: ${partWords(value)}`);
  return `, whose text has ${fields.join('; ')}`;
}

/** Of a record its fields and numbers; of a list or a table, its size and an example. */
function partWords(value: unknown): string {
  if (typeof value !== 'object' || value === null) return valueWords(value);
  const members = Object.entries(value);
  if (members.length === 0) return 'none';
  if (!Array.isArray(value) && members.length <= FIELDS_MAX)
    return `{${members.map(([name, one]) => (typeof one === 'number' ? `${name}: ${one}` : name)).join(', ')}}`;
  const examples = members.map(([, one]) => valueWords(one)).filter(({ length }) => length < 50);
  const [example] = examples.sort((a, b) => b.length - a.length);
  return `${members.length}${example ? `, such as ${example}` : ''}`;
}

function effectWords({ state, before, node, command }: Applied): string {
  if (before === undefined) return '';
  if (node.startsWith('k'))
    return state === before ? ' (no new config)' : ` (makes config ${state})`;
  const kind = requestIn(command)?.operation.kind;
  if (state !== before) return kind === undefined ? ' (takes effect)' : ' (changes keys)';
  return WRITES.has(kind ?? '') ? ' (changes no key)' : '';
}

export class StoreTrace {
  readonly calls: readonly Called[];
  /** Without those of Raft. */
  readonly exchanges: readonly Exchange[];
  readonly applied: readonly Applied[];
  /** Each entry where it was applied first. */
  readonly entries: readonly Applied[];
  readonly #trace: Trace;
  readonly #gist: (value: unknown) => unknown;

  /** `gist` keeps of a request, a reply or a command what a reader needs. */
  constructor({ trace }: FailedRun, gist = (value: unknown) => value) {
    this.calls = callsIn(trace);
    this.exchanges = exchangesOf(trace, (method) => !RAFT.has(method));
    this.applied = appliedIn(trace);
    this.entries = this.applied.filter(({ isFirst }) => isFirst);
    this.#trace = trace;
    this.#gist = gist;
  }

  callAt({ client, callAtMs }: { client: NodeId; callAtMs: number }): Called[] {
    return this.calls.filter((one) => one.client === client && one.atMs === callAtMs);
  }

  requestsOf({ client, atMs, returnAtMs }: Called): Exchange[] {
    return this.exchanges.filter(
      (one) => one.from === client && one.atMs >= atMs && one.atMs < returnAtMs,
    );
  }

  /** An entry that one of the requests has waited for stands in its row. */
  told(exchanges: readonly Exchange[], entries: readonly Applied[] = []): TimelineEntry[] {
    const shown = new Set<Applied | undefined>();
    const rows = [...new Set(exchanges)].map((exchange) => {
      const { method, args } = exchange;
      const entry = this.#entryOf(exchange);
      shown.add(entry);
      const asked = requestIn(args) ? this.#words(args) : `${method} ${this.#words(args)}`;
      const logged = entry ? `entry ${entry.index}${effectWords(entry)}, ` : '';
      const outcome = outcomeWords(exchange, (body) => this.#replyWords(body));
      return toldExchange(exchange, asked, logged + outcome);
    });
    const rest = [...new Set(entries)].filter((one) => !shown.has(one));
    return [...rows, ...rest.map((one) => this.#toldApplied(one))];
  }

  /** Whether a node can have made sure in this time that it leads. */
  heardWords(node: NodeId, fromMs: number, untilMs: number): string {
    const replies = exchangesOf(this.#trace, (method) => method === 'appendEntries').filter(
      ({ from, reply, isLost }) => from === node && !isLost && reply && reply.atMs <= untilMs,
    );
    const heard = new Set(replies.filter(between(fromMs)).map(({ to }) => to));
    return `its heartbeats since the get came were answered by ${[...heard].join(', ') || 'nobody'}`;
  }

  #entryOf({ args, to, arrivedMs, reply }: Exchange): Applied | undefined {
    if (arrivedMs === undefined || reply === undefined) return undefined;
    return this.applied
      .filter(between(arrivedMs, reply.atMs))
      .find(({ node, command }) => node === to && carries(command, args));
  }

  #toldApplied(applied: Applied): TimelineEntry {
    const { atMs, node, index, isRestored, command } = applied;
    if (isRestored) {
      const text = snapshotWords(this.#trace.filter(between(0, atMs)), node);
      return { atMs, text: `${node} restores the snapshot of index ${index}${text}` };
    }
    const whose = requestIn(command)?.client ?? '';
    const what =
      command === undefined
        ? ''
        : `: ${whose} ${command === null ? 'no-op' : this.#words(command)}`;
    return { atMs, text: `${node} applies entry ${index}${what}${effectWords(applied)}` };
  }

  /** `#7 append {key: "domi", value: "301."}` */
  #words(value: unknown): string {
    const request = requestIn(value);
    if (request === undefined) return valueWords(this.#gist(value));
    const { client, seq, operation, ...more } = this.#gist(request) as Request;
    const { kind, ...fields } = operation;
    return `#${seq} ${kind} ${valueWords({ ...fields, ...more })}`;
  }

  #replyWords(body: unknown): string {
    const { ok, error, ...rest } = (this.#gist(body) ?? {}) as Record<string, unknown>;
    if (ok !== true) return typeof error === 'string' ? error : valueWords(body);
    return `ok ${valueWords(rest.result ?? rest)}`.replace(/^ok \{\}$/, 'ok');
  }
}
