/**
 * The last calls of a run with their replies, as the picture of a finding. A story tells what was done to the nodes.
 * This tells what their code did, which sets apart the causes of one symptom. It only watches, and changes no run.
 */
import type { Invariant, InvariantContext, NodeId, WireMessage } from 'faultlab';

/** When either is passed, the older half is forgotten. */
const MESSAGES_MAX = 20_000;
const BYTES_MAX = 4_000_000;
const WIDTH = 76;
const VALUE_CHARS_MAX = 130;
/** Of receivers, replies and repetitions in one row. */
const LISTED_MAX = 3;
/** A reply that takes so long may have come after its timeout. */
const SLOW_MS = 300;

interface Call {
  readonly atMs: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly method: string;
  readonly args: unknown;
  /** Absent as long as none has arrived. */
  reply?: { readonly body: unknown; readonly afterMs: number };
}

type Run = Pick<InvariantContext, 'state'>;
interface Log {
  readonly messages: { readonly atMs: number; readonly wire: WireMessage }[];
  /** Up to here, messages are forgotten. */
  forgottenMs?: number;
  /** Only in a run with a trace. */
  isKept?: boolean;
}
const logOf = (run: Run) => run.state<Log>('calls', () => ({ messages: [] }));

/** Among the invariants of a scenario, it keeps the calls of these methods; of all, if none is named. */
export function keepCalls(...methods: readonly string[]): Invariant {
  let log: Log | undefined;
  let sizeBytes = 0;
  const keep = (kind: WireMessage['kind']) => (wire: WireMessage, watch: InvariantContext) => {
    if (wire.kind !== kind || (methods.length > 0 && !methods.includes(wire.method))) return;
    log ??= logOf(watch);
    const { messages } = log;
    messages.push({ atMs: watch.nowMs, wire });
    sizeBytes += wire.sizeBytes;
    if (messages.length <= MESSAGES_MAX && sizeBytes <= BYTES_MAX) return;
    for (const old of messages.splice(0, messages.length >> 1)) {
      sizeBytes -= old.wire.sizeBytes;
      log.forgottenMs = old.atMs;
    }
  };
  const onBoot = (_: NodeId, watch: InvariantContext) => {
    logOf(watch).isKept = true;
  };
  return {
    name: 'keeps calls',
    isDiagnostic: true,
    onBoot,
    onSend: keep('request'),
    onDeliver: keep('reply'),
  };
}

/** Those that are kept, oldest first. It reads the whole log: ask when a rule is broken, not before. */
export function callsOf(run: Run): readonly Call[] {
  const calls: Call[] = [];
  const byWay = new Map<string, Call[]>();
  for (const { atMs, wire } of logOf(run).messages) {
    const { kind, from, to, method, args, body } = wire;
    const way = kind === 'request' ? `${from} ${to} ${method}` : `${to} ${from} ${method}`;
    const earlier = byWay.get(way) ?? [];
    byWay.set(way, earlier);
    if (kind === 'request') {
      const call = { atMs, from, to, method, args };
      earlier.push(call);
      calls.push(call);
    } else {
      // A reply carries the very object that it answers.
      const call = earlier.findLast((one) => one.args === args && one.reply === undefined);
      if (call !== undefined) call.reply = { body, afterMs: atMs - call.atMs };
    }
  }
  return calls;
}

interface Choice {
  /** Ends the heading "Last calls …": `of c1`. */
  readonly title: string;
  readonly pick: (call: Call) => boolean;
  /** @default 6 */
  readonly rowsMax?: number;
  /** Leaves out the replies, where they say nothing. */
  readonly isOneWay?: boolean;
  /** The part of arguments and replies that matters. @default all */
  readonly gist?: (value: unknown, call: Call) => unknown;
}

/** One call to many nodes is one row, and so is a call that is repeated with the same outcome. */
export function lastCalls(run: Run, choice: Choice): string[] {
  if (!logOf(run).isKept) return [];
  const { title, pick, rowsMax = 6, isOneWay = false, gist = (value) => value } = choice;
  const asked = (call: Call) => `${call.method} ${valueWords(gist(call.args, call))}`;
  const answered = (call: Call) => {
    if (call.reply === undefined) return 'no reply so far';
    const { body, afterMs } = call.reply;
    return `${valueWords(gist(body, call))}${afterMs < SLOW_MS ? '' : ` after ${(afterMs / 1000).toFixed(1)} s`}`;
  };
  const picked = callsOf(run).filter(pick);
  const sendings = streaks(picked, (call) => `${call.atMs} ${call.from} ${asked(call)}`).map(
    (calls) => {
      const [first] = calls;
      const receivers = [...new Set(calls.map(({ to }) => to))];
      const to = receivers.length > LISTED_MAX ? `${receivers.length} nodes` : receivers.join(',');
      const replies = isOneWay ? '' : ` ⇒ ${tally(calls.map(answered))}`;
      return {
        time: timeOf(first.atMs),
        text: `${first.from} → ${to} ${asked(first)}${replies}`,
      };
    },
  );
  const rows = streaks(sendings, ({ text }) => text).slice(-rowsMax);
  const lines = rows.flatMap(([{ time, text }, ...again]) => {
    const times = again
      .slice(-LISTED_MAX)
      .map((one) => one.time)
      .join(', ');
    const how = again.length > LISTED_MAX ? `${again.length} × more, last` : 'again';
    return wrapped(`  ${time} ${text}${again.length === 0 ? '' : `; ${how} at ${times}`}`);
  });
  const { forgottenMs } = logOf(run);
  const none = forgottenMs === undefined ? ' none' : ` none since ${timeOf(forgottenMs)}`;
  return [...wrapped(`Last calls ${title}:${lines.length === 0 ? none : ''}`), ...lines];
}

/** The last calls that these nodes have made. */
export const lastCallsOf = (run: Run, ...nodes: readonly (NodeId | undefined)[]): string[] =>
  lastCalls(run, {
    title: `of ${[...new Set(nodes.flatMap((node) => node ?? []))].join(', ') || 'those who wait'}`,
    pick: ({ from }) => nodes.includes(from),
  });

/** As in a story. */
export const timeOf = (ms: number) => (ms / 1000).toFixed(3);

/** Neighbours with the same key, together. */
function streaks<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const found: [T, ...T[]][] = [];
  let last: string | undefined;
  for (const item of items) {
    const key = keyOf(item);
    if (key === last) found.at(-1)?.push(item);
    else found.push([item]);
    last = key;
  }
  return found;
}

/** `17 × true, 2 × false`: the most frequent first. */
function tally(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  const all = [...counts]
    .sort((a, b) => b[1] - a[1])
    .map(([text, count]) => (count > 1 ? `${count} × ${text}` : text));
  return [...all.slice(0, LISTED_MAX), ...(all.length > LISTED_MAX ? ['…'] : [])].join(', ');
}

/** As it would be written in a program, with places to break the line. */
export function valueWords(value: unknown): string {
  const json = JSON.stringify(value) ?? 'undefined';
  const text = json
    .slice(0, 2 * VALUE_CHARS_MAX)
    .replace(/"(\w+)":|"(?:\\.|[^"\\])*"|,/g, (token, field) => {
      if (field !== undefined) return `${field}: `;
      return token === ',' ? ', ' : token.replaceAll('\\"', "'");
    });
  return text.length > VALUE_CHARS_MAX
    ? `${text.slice(0, VALUE_CHARS_MAX)}… (${json.length} characters)`
    : text;
}

function wrapped(line: string): string[] {
  if (line.length <= WIDTH) return [line];
  const space = line.lastIndexOf(' ', WIDTH);
  const end = space > WIDTH / 4 ? space : WIDTH;
  return [line.slice(0, end), ...wrapped(`      ${line.slice(end).trimStart()}`)];
}
