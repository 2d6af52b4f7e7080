/**
 * Puts a step into words, with the lab's formatters and the lines of the program:
 * `n3 gets append (t2 +1) from n4: lastIndex 7 → 8; replies ok to n4 (raft.ts:41)`.
 */
import { collapseRepeats } from '../results/sanitize.ts';
import { formatBareSeconds } from '../results/text.ts';
import { sortNodes } from '../sim/names.ts';
import type { WireMessage } from '../sim/network.ts';
import { truncate } from '../text/truncate.ts';
import { describeGroup, formatEvent, type MessageFormatters, summarizeMessage } from './format.ts';
import { formatSite, placeOf } from './path.ts';
import type { NodeStep } from './steps.ts';
import type { TraceRecord } from './trace.ts';

/** A message that takes longer than this is shown with the time at which it was sent. */
const LATE_MS = 150;
const VALUE_CHARS_MAX = 60;
const FIELD_CHARS_MAX = 24;
const CHANGES_MAX = 4;
/** The most outputs, writes or messages that a step lists, of each. */
const ACTIONS_MAX = 2;

/** Some words about a step, and the event whose line of the program they name. */
interface Phrase {
  readonly text: string;
  readonly record?: TraceRecord | undefined;
}

export function describeStep(step: NodeStep, formatters: MessageFormatters = {}): string {
  const { node, cause, effects } = step;
  const recordsOf = (...kinds: string[]) => effects.filter(({ kind }) => kinds.includes(kind));
  const outputs = recordsOf('emit', 'return').map((record) => ({
    text: describeOutput(record),
    record,
  }));
  const phrases = [
    ...withoutMiddle(changesOf(step), CHANGES_MAX),
    ...[outputs, diskWritesOf(step), sendsOf(step, formatters)].flatMap((actions) =>
      withoutMiddle(actions, ACTIONS_MAX),
    ),
  ];
  const causeText = describeCause(step, formatters);
  const place = cause.path && placeOf(cause.path, { isAfterDisk: cause.kind === 'disk' });
  if (place !== undefined) {
    const effectsText = phrases.map(({ text }) => text).join('; ');
    const text = [causeText, effectsText].filter(Boolean).join(': ');
    return `${node} ${text} (${place.functionName}, ${formatSite(place)})`;
  }
  // Without a path, a step that has done nothing with a line of its own names the code that got the event.
  const hasLine = phrases.some(({ record }) => record?.location !== undefined);
  const head = `${node}${causeText && ` ${causeText}`}${hasLine ? '' : lineSuffixOf(cause)}`;
  if (phrases.length === 0) return head;
  // Consecutive phrases of one line name it once.
  const texts = phrases.map(({ text, record }, i) =>
    record?.location === phrases[i + 1]?.record?.location ? text : `${text}${lineSuffixOf(record)}`,
  );
  return `${head}${causeText && ':'} ${texts.join('; ')}`;
}

/** ` (raft.ts:41)`, or '' if the line of an event is unknown. */
export const lineSuffixOf = (record: Pick<TraceRecord, 'location'> | undefined): string =>
  record?.location === undefined ? '' : ` (${record.location})`;

function withoutMiddle(phrases: readonly Phrase[], countMax: number): readonly Phrase[] {
  if (phrases.length <= countMax) return phrases;
  const { record } = phrases[countMax - 1] as Phrase;
  const omission = { text: `${phrases.length - countMax} more`, record };
  return [...phrases.slice(0, countMax - 1), omission, ...phrases.slice(-1)];
}

function describeCause(step: NodeStep, formatters: MessageFormatters): string {
  const { atMs, cause, origin, effects } = step;
  const { details } = cause;
  if (effects[0] === cause) return '';
  if (details.kind === 'timer') return 'on a timer';
  if (details.kind === 'disk')
    return `${describeDiskOperation(cause)} ${details.error ? `fails with ${details.error}` : 'is done'}`;
  if (details.kind === 'call') {
    const args = details.called.args.map((value) => formatCompact(value)).join(', ');
    return `begins ${details.called.method}(${args})`;
  }
  if (details.kind !== 'deliver') return cause.text;
  const { wire, isCopy } = details;
  const request = `${wire.method} ${formatBody({ ...wire, kind: 'request', body: wire.args }, formatters)}`;
  const reply = wire.kind === 'reply' ? ` ⇒ ${formatBody(wire, formatters)}` : '';
  const isLate = origin !== undefined && atMs - origin.atMs > LATE_MS;
  const delay = isLate ? `, sent at ${formatBareSeconds(origin.atMs)}` : '';
  const verb = wire.kind === 'reply' ? 'hears' : 'gets';
  return `${verb} ${request}${reply} from ${wire.from}${isCopy ? ' again' : ''}${delay}`;
}

function describeOutput({ details, text }: TraceRecord): string {
  if (details.kind === 'return') return truncate(text, 2 * VALUE_CHARS_MAX);
  return details.emitted?.inWords ? text : `emits ${formatEvent(details, {}, formatCompact)}`;
}

function changesOf({ cause, effects }: NodeStep): Phrase[] {
  if (cause.kind === 'boot' || cause.kind === 'restart') return [];
  return effects.flatMap(({ details: { changes = {}, before = {} } }) =>
    Object.entries(changes).flatMap(([field, value]) =>
      differencesOf(field, before[field], value).map((text) => ({ text })),
    ),
  );
}

/** Descends into objects and lists, so that a change of one member is not lost among the others. */
function differencesOf(path: string, before: unknown, after: unknown): string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const isShort = (value: unknown) => formatCompact(value).length <= FIELD_CHARS_MAX;
  if (isObject(before) && isObject(after) && !(isShort(before) && isShort(after))) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return keys.flatMap((key) => differencesOf(`${path}.${key}`, before[key], after[key]));
  }
  const [from, to] = [before, after].map((value) =>
    formatCompact(value, FIELD_CHARS_MAX).replace(/^"([a-z][\w-]*)"$/, '$1'),
  );
  return [before === undefined ? `${path} = ${to}` : `${path} ${from} → ${to}`];
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;

function diskWritesOf({ effects }: NodeStep): Phrase[] {
  return effects
    .filter(({ details: { request } }) => request && !['read', 'list'].includes(request.kind))
    .map((record) => ({ text: `begins ${describeDiskOperation(record)}`, record }));
}

function describeDiskOperation({ details: { request } }: TraceRecord): string {
  const { kind, file, data } = request ?? {};
  if (kind === 'rename') return `rename of ${file} to ${data}`;
  return file === '.' ? `${kind}` : `${kind} ${kind === 'append' ? 'to' : 'of'} ${file}`;
}

/** Messages that differ only in their receiver are one phrase. */
function sendsOf({ effects, lostMessages }: NodeStep, formatters: MessageFormatters): Phrase[] {
  const groups = new Map<string, { record: TraceRecord; to: string[]; lost: string[] }>();
  for (const record of effects) {
    if (record.details.kind !== 'send') continue;
    const { wire, message } = record.details;
    const text = `${wire.kind === 'reply' ? 'replies' : `sends ${wire.method}`} ${formatBody(wire, formatters)}`;
    const group = groups.getOrInsert(text, { record, to: [], lost: [] });
    group.to.push(wire.to);
    if (lostMessages.includes(message)) group.lost.push(wire.to);
  }
  return [...groups].map(([text, { record, to, lost }]) => {
    const repeats = new Set(to).size < to.length ? `, ${to.length} in all` : '';
    const losses = lost.length === to.length ? ', lost' : `, lost to ${formatNodes(lost)}`;
    return {
      text: `${text} to ${formatNodes(to)}${repeats}${lost.length > 0 ? losses : ''}`,
      record,
    };
  });
}

const formatNodes = (nodes: readonly string[]) =>
  describeGroup(sortNodes(new Set(nodes))).replace(/^\{(.*)\}$/, '$1');

function formatBody(wire: WireMessage, formatters: MessageFormatters): string {
  const summary = summarizeMessage(wire, formatters);
  return summary === undefined ? formatCompact(wire.body) : `(${summary})`;
}

/** Formats a value as it would be written in a program, and cuts it short: `{key: "x", n: 1}`. */
export function formatCompact(value: unknown, charsMax = VALUE_CHARS_MAX): string {
  const json = collapseRepeats((JSON.stringify(value) ?? 'nothing').slice(0, 10_000));
  // Strings are matched as a whole, so that nothing inside them changes.
  const text = json.replace(/"(\w+)":|"(?:[^"\\]|\\.)*"|,/g, (token, key) =>
    key === undefined ? token.replace(/^,$/, ', ') : `${key}: `,
  );
  return truncate(text, charsMax);
}
