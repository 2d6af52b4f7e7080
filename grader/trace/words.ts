/** The one place that words events. The page of a run uses it in the browser, too: nothing of Node here. */
import type { NodeId } from '../node.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { TraceEvent } from './event.ts';

/** How a lab words what its nodes emit, by name. */
export type OutputFormatters = Readonly<Record<string, (value: unknown) => string>>;

/** Without the name of the node that it befell: `crashes`, `put("x", "1")`, `n1 → n2 append {…}`. */
export function textOf(
  event: TraceEvent,
  outputFormatters: OutputFormatters = {},
  show = brief,
): string {
  switch (event.kind) {
    case 'boot':
      return 'boots';
    case 'restart':
      return 'restarts';
    case 'crash':
      return `crashes${lossWords(event)}`;
    case 'pause':
      return 'is paused';
    case 'resume':
      return `resumes; ${event.waited || 'no'} ${event.waited === 1 ? 'event' : 'events'} waited`;
    case 'fault':
    case 'calm':
    case 'note':
    case 'log':
      return event.words;
    case 'send':
    case 'deliver':
      return messageText(event, show(event.wire.body));
    case 'drop': {
      if (event.unserved === undefined) return messageText(event, show(event.wire.body));
      const { method, from } = event.unserved;
      return `${method} from ${from}: no handler is registered`;
    }
    case 'timer':
      return 'a timer fires';
    case 'disk':
      return diskWords(event.request, event.error);
    case 'work':
      return `has worked for ${event.costMs} ms`;
    case 'emit': {
      const { name, value, inWords } = event.emitted;
      return (inWords ? outputFormatters[name]?.(value) : undefined) ?? `${name} ${show(value)}`;
    }
    case 'state': {
      const { role, term, epoch } = event;
      if (term !== undefined) return `is ${role} in term ${term}`;
      return epoch ? `is ${role} in epoch ${epoch}` : `is ${role}`;
    }
    case 'change':
      return Object.entries(event.changes)
        .map(([field, value]) => `${field} ${show(event.before[field])} → ${show(value)}`)
        .join(', ');
    case 'call': {
      const { method, args } = event.called;
      return `${method}(${args.map((value) => JSON.stringify(value)).join(', ')})`;
    }
    case 'return':
      return `${event.answered.method} ${answerWords(event.answered)}`;
    case 'timeout':
      return `${event.unanswered.method} to ${event.unanswered.to} times out`;
  }
}

/** The text of an event with all of its message, output or change, which `textOf` cuts. */
export function wholeText({ facts, text }: { facts: TraceEvent; text: string }): string {
  const isCut = facts.wire || facts.changes || facts.emitted?.inWords === false;
  return isCut ? textOf(facts, {}, json) : text;
}

/** What befell several nodes in the same way and in one instant: `crash`, `are paused`. */
export function textOfMany(event: TraceEvent): string {
  if (event.kind === 'crash') return `crash${lossWords(event)}`;
  return event.kind === 'pause' ? 'are paused' : event.kind;
}

function lossWords({ lostOperations: lost, undoneNames }: TraceEvent & { kind: 'crash' }): string {
  const operations = `; ${lost} unsynced disk operation${lost === 1 ? '' : 's'} lost or torn`;
  const names = `; the directory was not synced: ${undoneNames.join(', ')} as before`;
  return `${lost > 0 ? operations : ''}${undoneNames.length > 0 ? names : ''}`;
}

/** What a reader has to know of a message to recognize it. */
export type Envelope = Pick<WireMessage, 'from' | 'to' | 'method' | 'kind'>;

/** `n1 → n2` */
export const wayOf = ({ from, to }: Envelope) => `${from} → ${to}`;

/** `append`, `append reply` */
export const nameOf = ({ method, kind }: Envelope) =>
  kind === 'reply' ? `${method} reply` : method;

/** What became of a message. */
export interface Arrival {
  readonly isCopy?: boolean | undefined;
  /** Why it is lost. */
  readonly why?: string | undefined;
}

/** To stand behind a message; '' when it has simply arrived. */
export function fateWords({ isCopy, why }: Arrival): string {
  if (why !== undefined) return ` is lost (${why})`;
  return isCopy ? ' (second copy)' : '';
}

/** `n1 → n2 append {…} is lost (cut)`; `contents` may be shorter than the whole body. */
export function messageText(
  message: Arrival & { readonly wire: Envelope },
  contents: string,
): string {
  const { wire } = message;
  return `${wayOf(wire)} ${nameOf(wire)} ${contents}${fateWords(message)}`;
}

/** What a call came to: `resolves to 7`, `rejects with "timeout"`. */
export function answerWords({ ok, value }: { readonly ok: boolean; readonly value: unknown }) {
  const text = JSON.stringify(value);
  if (!ok) return `rejects with ${text}`;
  return text === undefined ? 'resolves' : `resolves to ${text}`;
}

function diskWords({ kind, file, data, size }: DiskRequest, error: string): string {
  const detail = kind === 'rename' ? ` to ${data}` : kind === 'truncate' ? ` to ${size} B` : '';
  const bytes = kind === 'write' || kind === 'append' ? ` ${data.length} B` : '';
  return `${kind} ${file}${detail}${bytes}${error === '' ? '' : ` fails: ${error}`}`;
}

const json = (value: unknown) => JSON.stringify(value) ?? 'undefined';

/** At most 200 characters of a value as JSON. */
export function brief(value: unknown): string {
  const text = json(value);
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}

export type Some = NodeId | readonly NodeId[];

/** `n1`, `{n1,n2}`, `150 nodes (s1 …)`. */
export function describeGroup(some: Some): string {
  if (typeof some === 'string') return some;
  return some.length > 5 ? `${some.length} nodes (${some[0]} …)` : `{${some.join(',')}}`;
}
