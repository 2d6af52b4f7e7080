/**
 * A state picture of the last calls as bars in time: what each client was asked, its requests and
 * their outcomes, and on a server each request that it handles, its fsyncs and its crashes. It
 * shows what a timeout hides from a client, and whether a reply left before the fsync had ended.
 */
import type { Bar, Bars, StatePicture } from 'faultlab';
import { formatValue } from './calls.ts';

/** How many of the latest start and end times of bars the picture covers. */
const INSTANTS_MAX = 12;
const COLOURS = { call: 1, request: 0, fsync: 3, fault: 2 };

type TraceRecord = Parameters<StatePicture['update']>[0];
type Wire = NonNullable<TraceRecord['details']['wire']>;
type Call = NonNullable<TraceRecord['details']['called']>;

export interface CallsPictureOptions {
  /** @default `method(arguments)` */
  readonly formatCall?: (call: Call) => string;
  /** Formats what a call resolves to, and the body of a reply. It must accept any value. */
  readonly formatResult?: (value: unknown) => string;
}

type OpenBar = { -readonly [Field in keyof Bar]: Bar[Field] } & { readonly node: string };

/** A request as its sender sees it. */
interface Attempt {
  readonly bar: OpenBar;
  readonly wire: Wire;
  /** Which message the network has lost, if any. */
  lost?: Wire['kind'];
}

export const callsPicture = (options: CallsPictureOptions = {}): StatePicture<Bars> =>
  new CallsPicture(options);

class CallsPicture implements StatePicture<Bars> {
  readonly #formatCall: (call: Call) => string;
  readonly #formatResult: (value: unknown) => string;
  /** The time of each event so far. A disk operation names only the event that caused it. */
  readonly #timesMs: number[] = [];
  readonly #diskIdleMs = new Map<string, number>();
  readonly #calls = new Map<string, OpenBar>();
  readonly #downtimes = new Map<string, OpenBar>();
  readonly #nodes = new Set<string>();
  #bars: OpenBar[] = [];
  #attempts: Attempt[] = [];
  #handlers: Pick<Attempt, 'bar' | 'wire'>[] = [];

  constructor({ formatCall = formatPlainCall, formatResult = formatValue }: CallsPictureOptions) {
    this.#formatCall = formatCall;
    this.#formatResult = formatResult;
  }

  update({ atMs, node, details }: TraceRecord): boolean {
    this.#timesMs.push(atMs);
    if (node === undefined) return false;
    this.#nodes.add(node);
    const begin = (text: string, colour: number, fromMs = atMs) => {
      const bar: OpenBar = { node, text, colour, fromMs, style: 'outline' };
      this.#bars.push(bar);
      return bar;
    };
    switch (details.kind) {
      case 'call':
        if (details.call === undefined) return false;
        this.#calls.set(
          `${node} ${details.call}`,
          begin(this.#formatCall(details.called), COLOURS.call),
        );
        return true;
      case 'return': {
        const { ok, value } = details.answered;
        const outcome = ok ? this.#formatResult(value) : 'rejects';
        end(this.#calls.get(`${node} ${details.call}`), { atMs, outcome, style: 'solid' });
        return this.#calls.delete(`${node} ${details.call}`);
      }
      case 'send':
      case 'deliver': {
        const { wire } = details;
        if (wire.kind === 'reply') return this.#onReply(details.kind, wire, atMs);
        if (details.kind === 'send')
          this.#attempts.push({ wire, bar: begin(wire.method, COLOURS.request) });
        else
          this.#handlers.push({
            wire,
            bar: begin(`${wire.method} from ${wire.from}`, COLOURS.request),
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
        const askedMs = this.#timesMs[details.cause ?? -1] ?? atMs;
        const fromMs = Math.max(askedMs, this.#diskIdleMs.get(node) ?? 0);
        this.#diskIdleMs.set(node, atMs);
        if (details.request.kind !== 'fsync') return false;
        const outcome = details.error === '' ? undefined : 'fails';
        end(begin('fsync', COLOURS.fsync, fromMs), {
          atMs,
          outcome,
          style: outcome ? 'faint' : 'solid',
        });
        return true;
      }
      case 'crash':
        this.#onCrash(node, atMs);
        this.#downtimes.set(node, begin('down', COLOURS.fault));
        return true;
      case 'pause':
        this.#downtimes.set(node, begin('paused', COLOURS.fault));
        return true;
      case 'restart':
      case 'resume':
        end(this.#downtimes.get(node), { atMs, style: 'outline' });
        return true;
      default:
        return false;
    }
  }

  draw(): Bars {
    const times = this.#bars.flatMap(({ fromMs, toMs }) => [fromMs, toMs ?? fromMs]);
    const instants = [...new Set(times)].sort((a, b) => a - b);
    const leftMs = instants.slice(-INSTANTS_MAX)[0] ?? 0;
    this.#bars = this.#bars.filter(
      ({ fromMs, toMs }) => fromMs >= leftMs || (toMs ?? Infinity) > leftMs,
    );
    // Kinds of nodes stay in the order in which they boot, and their ids may be random.
    const kinds = [...this.#nodes].map((id) => id.charAt(0));
    const rankOf = (id: string) => kinds.indexOf(id.charAt(0));
    const nodes = [...this.#nodes].sort(
      (a, b) => rankOf(a) - rankOf(b) || Number(a.slice(1)) - Number(b.slice(1)),
    );
    const rows = nodes.map((label) => ({
      label,
      bars: this.#bars.flatMap(({ node, ...bar }) => (node === label ? bar : [])),
    }));
    return {
      kind: 'bars',
      title: 'Calls',
      caption: 'in order, not to scale; filled: completed; dashed: no answer',
      fromMs: leftMs,
      rows: rows.filter(({ bars }) => bars.length > 0),
    };
  }

  /** The server has sent a reply, or it has reached the client. */
  #onReply(kind: 'send' | 'deliver', reply: Wire, atMs: number): boolean {
    const waiting = kind === 'send' ? this.#handlers : this.#attempts;
    const bar = take(waiting, ({ wire }) => isAbout(reply, wire))?.bar;
    const outcome = kind === 'send' ? this.#formatResult(reply.body) : undefined;
    end(bar, { atMs, outcome, style: 'solid' });
    return bar !== undefined;
  }

  #onLoss(message: Wire): void {
    const attempt = this.#attempts.find(({ wire }) => isAbout(message, wire));
    if (attempt !== undefined) attempt.lost = message.kind;
  }

  /** The event does not say which request has timed out, so the oldest one is taken. */
  #onTimeout(node: string, { method, to }: { method: string; to: string }, atMs: number): boolean {
    const attempt = take(
      this.#attempts,
      ({ wire }) => wire.from === node && wire.to === to && wire.method === method,
    );
    const outcome = attempt?.lost ? `timeout (${attempt.lost} lost)` : 'timeout';
    end(attempt?.bar, { atMs, outcome, style: 'faint' });
    return attempt !== undefined;
  }

  #onCrash(node: string, atMs: number): void {
    for (const bar of this.#bars) if (bar.node === node) end(bar, { atMs, style: 'faint' });
    this.#attempts = this.#attempts.filter(({ bar }) => bar.node !== node);
    this.#handlers = this.#handlers.filter(({ bar }) => bar.node !== node);
  }
}

const formatPlainCall = ({ method, args }: Call) =>
  `${method}(${args.map(formatValue).join(', ')})`;

/** Whether a message is this request or its reply. Both have the same object as their `args`. */
function isAbout({ kind, from, to, method, args }: Wire, request: Wire): boolean {
  const [client, server] = kind === 'request' ? [from, to] : [to, from];
  return (
    args === request.args &&
    method === request.method &&
    client === request.from &&
    server === request.to
  );
}

function end(
  bar: OpenBar | undefined,
  { atMs, outcome, style }: { atMs: number; outcome?: string | undefined; style: Bar['style'] },
): void {
  if (bar === undefined || bar.toMs !== undefined) return;
  Object.assign(bar, { toMs: atMs, style, text: outcome ? `${bar.text} → ${outcome}` : bar.text });
}

/** Removes the first item that matches, and returns it. */
function take<Item>(items: Item[], matches: (item: Item) => boolean): Item | undefined {
  const index = items.findIndex(matches);
  return index < 0 ? undefined : items.splice(index, 1)[0];
}
