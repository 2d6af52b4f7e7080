/**
 * A state diagram of recent calls as bars on a timeline. A client's row has its operations, its
 * requests and their outcomes. A server's row has the requests that it handles, its fsyncs and its
 * crashes. This shows what a timeout hides from a client, and whether a reply preceded its fsync.
 */
import {
  type Bar,
  type Bars,
  type Finding,
  kindOf,
  type StateDiagram,
  type Subject,
  sortNodes,
} from 'faultlab';
import { formatValue } from './format.ts';

/** The diagram covers this many of the most recent timestamps at which a bar starts or ends. */
const TIMESTAMPS_MAX = 12;
const COLOURS = { call: 1, request: 0, fsync: 3, fault: 2 };

type TraceRecord = Parameters<StateDiagram['update']>[0];
type WireMessage = NonNullable<TraceRecord['details']['wire']>;
type Call = NonNullable<TraceRecord['details']['called']>;

/** The argument of {@link callsDiagram}. */
export interface CallsDiagramOptions {
  /** @default `method(arguments)` */
  readonly formatCall?: (call: Call) => string;
  /** Formats what a call resolves to, and the body of a reply. It must accept any value. */
  readonly formatResult?: (value: unknown) => string;
}

type MutableBar = { -readonly [Field in keyof Bar]: Bar[Field] } & { readonly node: string };

/** A request as its sender sees it. */
interface Attempt {
  readonly bar: MutableBar;
  readonly wire: WireMessage;
  /** Which message the network has lost, if any. */
  lostKind?: WireMessage['kind'];
}

/** A state diagram of the calls, requests and fsyncs of any lab, as bars in time. */
export const callsDiagram = (options: CallsDiagramOptions = {}): StateDiagram<Bars> =>
  new CallsDiagram(options);

class CallsDiagram implements StateDiagram<Bars> {
  readonly #formatCall: (call: Call) => string;
  readonly #formatResult: (value: unknown) => string;
  /** The time of each event so far. A disk operation names only the event that caused it. */
  readonly #timesMs: number[] = [];
  readonly #diskIdleMs = new Map<string, number>();
  readonly #calls = new Map<string, MutableBar>();
  readonly #downtimes = new Map<string, MutableBar>();
  readonly #nodes = new Set<string>();
  #bars: MutableBar[] = [];
  #attempts: Attempt[] = [];
  #handlers: Pick<Attempt, 'bar' | 'wire'>[] = [];
  #subjectCallIds = new Set<number>();
  #hasDroppedBars = false;

  constructor({ formatCall = formatPlainCall, formatResult = formatValue }: CallsDiagramOptions) {
    this.#formatCall = formatCall;
    this.#formatResult = formatResult;
  }

  focusOn({ core = [] }: Finding, { operations }: Subject): void {
    this.#subjectCallIds = new Set([...core, ...operations].flatMap(({ callId }) => callId ?? []));
  }

  update({ atMs, node, details }: TraceRecord): boolean {
    this.#timesMs.push(atMs);
    if (node === undefined) return false;
    this.#nodes.add(node);
    const openBar = (text: string, colour: number, fromMs = atMs) => {
      const bar: MutableBar = { node, text, colour, fromMs, style: 'outline' };
      this.#bars.push(bar);
      return bar;
    };
    switch (details.kind) {
      case 'call': {
        if (details.call === undefined) return false;
        const bar = openBar(this.#formatCall(details.called), COLOURS.call);
        if (this.#subjectCallIds.has(details.callId ?? -1)) bar.isSubject = true;
        this.#calls.set(`${node} ${details.call}`, bar);
        return true;
      }
      case 'return': {
        const { ok, value } = details.answered;
        const outcome = ok ? this.#formatResult(value) : 'rejects';
        closeBar(this.#calls.get(`${node} ${details.call}`), { atMs, outcome, style: 'solid' });
        return this.#calls.delete(`${node} ${details.call}`);
      }
      case 'send':
      case 'deliver': {
        const { wire } = details;
        if (wire.kind === 'reply') return this.#onReply(details.kind, wire, atMs);
        if (details.kind === 'send')
          this.#attempts.push({ wire, bar: openBar(wire.method, COLOURS.request) });
        else
          this.#handlers.push({
            wire,
            bar: openBar(`${wire.method} from ${wire.from}`, COLOURS.request),
          });
        return true;
      }
      case 'drop':
        if (details.wire !== undefined) this.#onLoss(details.wire);
        return false;
      case 'timeout':
        return this.#onTimeout(node, details.unanswered, atMs);
      case 'disk': {
        // A disk does one thing at a time.
        const requestedAtMs = this.#timesMs[details.cause ?? -1] ?? atMs;
        const fromMs = Math.max(requestedAtMs, this.#diskIdleMs.get(node) ?? 0);
        this.#diskIdleMs.set(node, atMs);
        if (details.request.kind !== 'fsync') return false;
        const outcome = details.error === '' ? undefined : 'fails';
        closeBar(openBar('fsync', COLOURS.fsync, fromMs), {
          atMs,
          outcome,
          style: outcome ? 'faint' : 'solid',
        });
        return true;
      }
      case 'crash':
        this.#onCrash(node, atMs);
        this.#downtimes.set(node, openBar('down', COLOURS.fault));
        return true;
      case 'pause':
        this.#downtimes.set(node, openBar('paused', COLOURS.fault));
        return true;
      case 'restart':
      case 'resume':
        closeBar(this.#downtimes.get(node), { atMs, style: 'outline' });
        return true;
      default:
        return false;
    }
  }

  draw(): Bars {
    const times = this.#bars.flatMap(({ fromMs, toMs }) => [fromMs, toMs ?? fromMs]);
    const timestampsMs = [...new Set(times)].sort((a, b) => a - b);
    const windowStartMs = timestampsMs.slice(-TIMESTAMPS_MAX)[0] ?? 0;
    const keptBars = this.#bars.filter(
      ({ fromMs, toMs = Infinity, isSubject }) =>
        isSubject || fromMs >= windowStartMs || toMs > windowStartMs,
    );
    this.#hasDroppedBars ||= keptBars.length < this.#bars.length;
    this.#bars = keptBars;
    const subjectTimesMs = keptBars.flatMap(({ fromMs, isSubject }) => (isSubject ? fromMs : []));
    // Sort node kinds by boot order, and nodes of one kind by id, as ids may be random.
    const kinds = [...this.#nodes].map(kindOf);
    const rankOf = (id: string) => kinds.indexOf(kindOf(id));
    const nodes = sortNodes(this.#nodes).sort((a, b) => rankOf(a) - rankOf(b));
    const rows = nodes.map((label) => ({
      label,
      bars: this.#bars.flatMap(({ node, ...bar }) => (node === label ? bar : [])),
    }));
    return {
      kind: 'bars',
      title: 'Calls',
      caption: 'in order, not to scale; filled: completed; dashed: no answer',
      omitted: this.#hasDroppedBars ? 'earlier bars, which an earlier event shows' : undefined,
      fromMs: Math.min(windowStartMs, ...subjectTimesMs),
      rows: rows.filter(({ bars }) => bars.length > 0),
    };
  }

  /** Closes the server's bar when a reply is sent, and the client's bar when it is delivered. */
  #onReply(kind: 'send' | 'deliver', reply: WireMessage, atMs: number): boolean {
    const pendingRpcs = kind === 'send' ? this.#handlers : this.#attempts;
    const bar = removeFirst(pendingRpcs, ({ wire }) => wire.rpc === reply.rpc)?.bar;
    const outcome = kind === 'send' ? this.#formatResult(reply.body) : undefined;
    closeBar(bar, { atMs, outcome, style: 'solid' });
    return bar !== undefined;
  }

  #onLoss(message: WireMessage): void {
    const attempt = this.#attempts.find(({ wire }) => wire.rpc === message.rpc);
    if (attempt !== undefined) attempt.lostKind = message.kind;
  }

  /** A timeout event does not identify its request, so this picks the oldest one that matches. */
  #onTimeout(node: string, { method, to }: { method: string; to: string }, atMs: number): boolean {
    const attempt = removeFirst(
      this.#attempts,
      ({ wire }) => wire.from === node && wire.to === to && wire.method === method,
    );
    const outcome = attempt?.lostKind ? `timeout (${attempt.lostKind} lost)` : 'timeout';
    closeBar(attempt?.bar, { atMs, outcome, style: 'faint' });
    return attempt !== undefined;
  }

  #onCrash(node: string, atMs: number): void {
    for (const bar of this.#bars) if (bar.node === node) closeBar(bar, { atMs, style: 'faint' });
    this.#attempts = this.#attempts.filter(({ bar }) => bar.node !== node);
    this.#handlers = this.#handlers.filter(({ bar }) => bar.node !== node);
  }
}

const formatPlainCall = ({ method, args }: Call) =>
  `${method}(${args.map(formatValue).join(', ')})`;

function closeBar(
  bar: MutableBar | undefined,
  { atMs, outcome, style }: { atMs: number; outcome?: string | undefined; style: Bar['style'] },
): void {
  if (bar === undefined || bar.toMs !== undefined) return;
  Object.assign(bar, { toMs: atMs, style, text: outcome ? `${bar.text} → ${outcome}` : bar.text });
}

/** Removes the first item that matches, and returns it. */
function removeFirst<Item>(items: Item[], matches: (item: Item) => boolean): Item | undefined {
  const index = items.findIndex(matches);
  return index < 0 ? undefined : items.splice(index, 1)[0];
}
