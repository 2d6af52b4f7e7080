/** The viewer's model of a run: its events, with indexes and states derived from them. */
import { differencesOf } from '../../../text/difference.ts';
import type { MessageHeader } from '../../../trace/event.ts';
import { formatMessage } from '../../../trace/format.ts';
import type { PageEvent, RunPageData } from '../data.ts';

/** What a node's `inspect` returned: field → value. */
export type NodeState = Readonly<Record<string, unknown>>;

/**
 * One field of `inspect` at some event; `previous` is its old value, when that event changed it.
 */
export interface StateField {
  readonly name: string;
  readonly value: unknown;
  readonly previous?: unknown;
  readonly isChanged: boolean;
}

export class RunModel {
  readonly data: RunPageData;
  readonly events: readonly PageEvent[];
  /** The full text of each event. */
  readonly texts: readonly string[];
  /** Indices of the events that carry the same message or the same operation. */
  readonly #messages = new Map<number, number[]>();
  readonly #operations = new Map<number, number[]>();
  /** Maps each event that the finding marks to whether it has broken the rule. */
  readonly isCulpritByEvent = new Map<number, boolean>();

  constructor(data: RunPageData) {
    this.data = data;
    this.events = data.events;
    const states: NodeState[] = data.nodes.map(() => ({}));
    this.texts = data.events.map((event, i) => {
      const { messageId, operation, lane, kind, changes, removed } = event;
      if (messageId !== undefined) addToIndex(this.#messages, messageId, i);
      if (operation !== undefined) addToIndex(this.#operations, operation, i);
      if (lane !== undefined && RESET_KINDS.has(kind)) states[lane] = {};
      if (kind !== 'change' || lane === undefined || changes === undefined)
        return this.#describe(event);
      const previousState = states[lane] as NodeState;
      states[lane] = stateAfter(previousState, event);
      return Object.entries(changes)
        .map(([name, value]) =>
          removed?.includes(name)
            ? `no more ${name}`
            : formatChange(name, previousState[name], value),
        )
        .join(', ');
    });
    for (const { call, isCulprit } of data.finding?.markedCalls ?? [])
      for (const i of [call, ...this.relatedEvents(call)]) this.isCulpritByEvent.set(i, isCulprit);
    const judgedEvent = data.finding?.judgedEvent;
    if (judgedEvent !== undefined) this.isCulpritByEvent.set(judgedEvent, true);
  }

  /** Whether the grader plays this node at this event, as it does around a shadow. */
  isStandIn(lane: number, i: number): boolean {
    const { shadow } = this.data;
    return shadow !== undefined && i > shadow.event && lane !== shadow.lane;
  }

  #describe(event: PageEvent): string {
    const send = this.events[this.#messages.get(event.messageId ?? -1)?.[0] ?? -1];
    const { header, text } = send ?? event;
    return prettifyJson(
      header === undefined ? text : formatMessage({ ...event, wire: header }, text),
    );
  }

  /** Returns the other events of the same message or client operation. */
  relatedEvents(i: number): readonly number[] {
    const { messageId, operation } = this.events[i] ?? {};
    const indices =
      messageId === undefined
        ? this.#operations.get(operation ?? -1)
        : this.#messages.get(messageId);
    return (indices ?? []).filter((other) => other !== i);
  }

  sendOf(i: number): number | undefined {
    const messageId = this.events[i]?.messageId;
    return messageId === undefined ? undefined : this.#messages.get(messageId)?.[0];
  }

  /** The header of an event's message. */
  headerOf(i: number): MessageHeader | undefined {
    return this.events[this.sendOf(i) ?? -1]?.header;
  }

  callOf(i: number): number | undefined {
    const operation = this.events[i]?.operation;
    return operation === undefined ? undefined : this.#operations.get(operation)?.[0];
  }

  /**
   * Marks the events that happened before event `i` (Lamport): earlier events of the same node, the
   * past of each message that it received, and so on. A cluster-wide event counts for every node,
   * and has the past of the last node event before it.
   */
  causalPastOf(i: number): Uint8Array {
    const isPast = new Uint8Array(this.events.length);
    const reachedLanes = new Set<number>();
    const sends = new Set<number>();
    let first = i;
    while (first > 0 && this.events[first]?.lane === undefined) isPast[first--] = 1;
    sends.add(first);
    for (let index = first; index >= 0; index--) {
      const { lane, kind } = this.events[index] as PageEvent;
      const isInPast = lane === undefined || reachedLanes.has(lane) || sends.has(index);
      if (!isInPast) continue;
      isPast[index] = 1;
      if (lane === undefined) continue;
      reachedLanes.add(lane);
      const send = kind === 'deliver' ? this.sendOf(index) : undefined;
      if (send !== undefined) sends.add(send);
    }
    return isPast;
  }

  /** The node's state after event `i`. Fields that this event changed are marked. */
  stateAt(node: number, i: number): readonly StateField[] {
    if (this.isStandIn(node, i)) return [];
    let previousState: NodeState = {};
    let state: NodeState = {};
    // An event's changes follow its other effects, before the next event that this node handles.
    let last = -1;
    for (let index = 0; index < this.events.length; index++) {
      const event = this.events[index] as PageEvent;
      const { lane, kind, changes, atMs } = event;
      if (lane !== node) continue;
      if (index > i && (!EFFECT_KINDS.has(kind) || atMs !== this.events[i]?.atMs)) break;
      if (index > i && kind !== 'change') continue;
      if (kind !== 'change') {
        last = index;
        previousState = state;
        if (RESET_KINDS.has(kind)) state = {};
      }
      if (changes !== undefined) state = stateAfter(state, event);
      if (index > i) break;
    }
    return Object.entries(state).map(([name, value]) => {
      const previous = previousState[name];
      const isChanged =
        last >= 0 && previous !== value && JSON.stringify(previous) !== JSON.stringify(value);
      return {
        name,
        value,
        isChanged,
        ...(isChanged && name in previousState ? { previous } : {}),
      };
    });
  }
}

/** These events reset a node's volatile state. */
const EFFECT_KINDS = new Set(['send', 'emit', 'return', 'log', 'state', 'change']);
const RESET_KINDS = new Set(['crash', 'boot', 'restart']);

function stateAfter(state: NodeState, { changes, removed = [] }: PageEvent): NodeState {
  const newState = { ...state, ...changes };
  for (const name of removed) delete newState[name];
  return newState;
}

function addToIndex(map: Map<number, number[]>, key: number, i: number): void {
  map.getOrInsert(key, []).push(i);
}

/** The limit for a value in the row of a change. The table of the node's state has more. */
const VALUE_CHARS_MAX = 48;

function formatChange(name: string, previous: unknown, value: unknown): string {
  const texts = (previous === undefined ? [value] : [previous, value]).map(formatValue);
  return `${name} ${differencesOf(texts, VALUE_CHARS_MAX).join(' → ')}`;
}

/**
 * Makes JSON easier to read: unquotes keys, and adds spaces after commas. Strings stay as they are.
 */
export function prettifyJson(text: string): string {
  // A string of a truncated text may lack its closing quote.
  return text.replaceAll(/"([A-Za-z_]\w*)":|"(?:[^"\\]|\\.)*"?|,(?=["{[\w])/g, (token, key) => {
    if (key !== undefined) return `${key}: `;
    return token === ',' ? ', ' : token;
  });
}

function formatValue(value: unknown): string {
  if (typeof value === 'string' && value !== '') return value;
  return prettifyJson(JSON.stringify(value) ?? 'nothing');
}
