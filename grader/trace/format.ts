/**
 * Formats events as text. The viewer also uses this in the browser, so it must not import from
 * Node.
 */
import type { NodeId } from '../node.ts';
import { plural } from '../results/text.ts';
import type { CrashLosses } from '../sim/disk.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import { sortNodes } from '../sim/names.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Formatter } from './contract.ts';
import type { MessageHeader, TraceEvent } from './event.ts';

/** A lab's formatters for outputs, by name. */
export type OutputFormatters = Readonly<Record<string, (value: unknown) => string>>;

/** A lab's formatters for messages, by method. */
export type MessageFormatters = Readonly<Record<string, Formatter<WireMessage>>>;

/** The lab's words for a message, or undefined if it has none for it. */
export function summarizeMessage(
  wire: WireMessage,
  formatters: MessageFormatters,
): string | undefined {
  try {
    return Object.hasOwn(formatters, wire.method) ? formatters[wire.method]?.(wire) : undefined;
  } catch {
    return undefined; // The body does not match the lab's contract.
  }
}

/** Describes an event, without its node: `crashes`, `put("x", "1")`, `n1 → n2 append {…}`. */
export function formatEvent(
  event: TraceEvent,
  outputFormatters: OutputFormatters = {},
  formatValue: (value: unknown) => string = formatBrief,
): string {
  switch (event.kind) {
    case 'boot':
      return 'boots';
    case 'restart':
      return 'restarts';
    case 'crash':
      return `crashes${formatDiskLosses(event)}`;
    case 'pause':
      return 'is paused';
    case 'resume':
      return `resumes; ${event.waited || 'no'} ${event.waited === 1 ? 'event' : 'events'} waited`;
    case 'fault':
    case 'note':
      return withSortedGroups(event.words);
    case 'calm':
    case 'log':
      return event.words;
    case 'send':
    case 'deliver':
      return formatMessage(event, formatValue(event.wire.body));
    case 'drop': {
      if (event.unserved === undefined) return formatMessage(event, formatValue(event.wire.body));
      const { method, from } = event.unserved;
      return `${method} from ${from}: no handler is registered`;
    }
    case 'discard':
      return `${formatRoute(event.header)} ${formatMethod(event.header)}${formatDeliveryOutcome(event)}`;
    case 'timer':
      return 'a timer fires';
    case 'disk':
      return formatDiskOperation(event.request, event.error);
    case 'work':
      return `has worked for ${event.costMs} ms`;
    case 'emit': {
      const { name, value, inWords } = event.emitted;
      return (
        (inWords ? outputFormatters[name]?.(value) : undefined) ?? `${name} ${formatValue(value)}`
      );
    }
    case 'state': {
      const { role, term, epoch } = event;
      if (term !== undefined) return `is ${role} in term ${term}`;
      return epoch ? `is ${role} in epoch ${epoch}` : `is ${role}`;
    }
    case 'change':
      return Object.entries(event.changes)
        .map(
          ([field, value]) =>
            `${field} ${formatValue(event.before[field])} → ${formatValue(value)}`,
        )
        .join(', ');
    case 'call': {
      const { method, args } = event.called;
      return `${method}(${args.map((value) => JSON.stringify(value)).join(', ')})`;
    }
    case 'return':
      return `${event.answered.method} ${formatCallOutcome(event.answered)}`;
    case 'timeout':
      return `${event.unanswered.method} to ${event.unanswered.to} times out`;
  }
}

/** Sorts each `{n4,n2}`. The stored text is hashed, so it is sorted only for display. */
export const withSortedGroups = (text: string) =>
  text.replace(/(?<=\{)[a-z]+\d+(?:,[a-z]+\d+)+(?=\})/g, (ids) =>
    sortNodes(ids.split(',')).join(','),
  );

/** Describes an event without truncating its message, output or state change. */
export function formatEventInFull({
  details,
  text,
}: {
  details: TraceEvent;
  text: string;
}): string {
  const mayBeTruncated = details.wire || details.changes || details.emitted?.inWords === false;
  return mayBeTruncated ? formatEvent(details, {}, toJson) : text;
}

/** Describes an event that happened to several nodes at once: `crash`, `are paused`. */
export function formatGroupEvent(event: TraceEvent): string {
  if (event.kind === 'crash') return `crash${formatDiskLosses(event)}`;
  return event.kind === 'pause' ? 'are paused' : event.kind;
}

/** Names each file that a crash has harmed, with the step that would have saved it. */
function formatDiskLosses(losses: CrashLosses): string {
  const { lostOperations, damagedFiles = [], failedFiles = [], unsyncedFiles = [] } = losses;
  const newFiles = unsyncedFiles.filter((name) => !failedFiles.includes(name));
  const revertedNames = losses.undoneNames.filter((name) => !unsyncedFiles.includes(name));
  const writes = plural(lostOperations, 'unsynced write');
  const files = damagedFiles.length > 0 ? ` to ${damagedFiles.join(', ')}` : '';
  const parts = [
    lostOperations > 0 && `${writes}${files} lost or torn`,
    failedFiles.length > 0 && `lost after a failed fsync: writes to ${failedFiles.join(', ')}`,
    newFiles.length > 0 && `new and lost without an fsync: ${newFiles.join(', ')}`,
    revertedNames.length > 0 &&
      `the directory was not synced: ${revertedNames.join(', ')} as before`,
  ];
  return parts.map((part) => (part ? `; ${part}` : '')).join('');
}

/** Formats the sender and the receiver: `n1 → n2`. */
export const formatRoute = ({ from, to }: MessageHeader) => `${from} → ${to}`;

/** Formats the method and the direction: `append`, `append reply`. */
export const formatMethod = ({ method, kind }: MessageHeader) =>
  kind === 'reply' ? `${method} reply` : method;

/** The outcome of a message. */
export interface DeliveryOutcome {
  readonly isCopy?: boolean | undefined;
  /** The reason why it was lost. */
  readonly why?: string | undefined;
}

/** Formats the outcome as a suffix for the message; '' if it simply arrived. */
export function formatDeliveryOutcome({ isCopy, why }: DeliveryOutcome): string {
  if (why !== undefined) return ` is lost (${why})`;
  return isCopy ? ' (second copy)' : '';
}

/**
 * Formats a message: `n1 → n2 append {…} is lost (cut)`. `contents` may be a summary of the body.
 */
export function formatMessage(
  message: DeliveryOutcome & { readonly wire: MessageHeader },
  contents: string,
): string {
  const { wire } = message;
  return `${formatRoute(wire)} ${formatMethod(wire)} ${contents}${formatDeliveryOutcome(message)}`;
}

/** Formats the outcome of a call: `resolves to 7`, `rejects with "timeout"`. */
export function formatCallOutcome({
  ok,
  value,
}: {
  readonly ok: boolean;
  readonly value: unknown;
}) {
  const text = JSON.stringify(value);
  if (!ok) return `rejects with ${text}`;
  return text === undefined ? 'resolves' : `resolves to ${text}`;
}

function formatDiskOperation({ kind, file, data, size }: DiskRequest, error: string): string {
  const detail = kind === 'rename' ? ` to ${data}` : kind === 'truncate' ? ` to ${size} B` : '';
  const bytes = kind === 'write' || kind === 'append' ? ` ${data.length} B` : '';
  return `${kind} ${file}${detail}${bytes}${error === '' ? '' : ` fails: ${error}`}`;
}

const toJson = (value: unknown) => JSON.stringify(value) ?? 'undefined';

/** Formats a value as JSON, truncated to 200 characters. */
export function formatBrief(value: unknown): string {
  const text = toJson(value);
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}

export type NodeGroup = NodeId | readonly NodeId[];

/** Formats a node or a group: `n1`, `{n1,n2}`, `150 nodes (s1 …)`. */
export function describeGroup(group: NodeGroup): string {
  if (typeof group === 'string') return group;
  return group.length > 5 ? `${group.length} nodes (${group[0]} …)` : `{${group.join(',')}}`;
}
