/**
 * The trace of a run. Every event goes into the hash. It is stored only if a trace was requested,
 * for a replay or a story, and formatted only when it is read, because text costs more than the
 * simulation itself. Keeping a trace does not change the run.
 */
import type { EventKind, TraceEvent } from './event.ts';
import { formatEvent, type OutputFormatters } from './format.ts';
import { RunHash } from './hash.ts';

/** One event of a trace, with its virtual time and its node. */
export class TraceRecord {
  readonly atMs: number;
  /** The node on which it happened, or undefined for a cluster-wide event. */
  readonly node: string | undefined;
  readonly details: TraceEvent;
  readonly #outputFormatters: OutputFormatters;
  #text: string | undefined;

  constructor(
    atMs: number,
    node: string | undefined,
    details: TraceEvent,
    outputFormatters: OutputFormatters = {},
  ) {
    this.atMs = atMs;
    this.node = node;
    this.details = details;
    this.#outputFormatters = outputFormatters;
  }

  /** @deprecated Use `details`. */
  get facts(): TraceEvent {
    return this.details;
  }

  get kind(): EventKind {
    return this.details.kind;
  }

  /** A description for people. Code should read `details` instead. */
  get text(): string {
    this.#text ??= formatEvent(this.details, this.#outputFormatters);
    return this.#text;
  }
}

/**
 * The number of events per page. One long array would soon be promoted to the old generation, where
 * it would keep the events of a finished run alive to be copied by every scavenge.
 */
const PAGE_EVENTS = 512;
const FIELDS = 6;

/** Builds an event from three values. */
export type EventFactory<A, B, C> = (a: A, b: B, c: C) => TraceEvent;

const identity = (details: TraceEvent) => details;

export class TraceBuffer {
  readonly isRecording: boolean;
  /** The number of stored events. */
  length = 0;
  readonly #outputFormatters: OutputFormatters;
  readonly #hash = new RunHash();
  /** The time, node, factory and three values of each event, stored flat. */
  readonly #pages: unknown[][] = [];
  #page: unknown[] = [];
  readonly #records: TraceRecord[] = [];

  constructor(isRecording: boolean, outputFormatters: OutputFormatters = {}) {
    this.isRecording = isRecording;
    this.#outputFormatters = outputFormatters;
  }

  /** Adds an event to the hash. */
  addToHash(kind: number, atUs: number, node: number, detail: number): void {
    this.#hash.add(kind, atUs, node, detail);
  }

  /** Stores an event. Call it only if `isRecording`. */
  store(atUs: number, node: string | undefined, details: TraceEvent): void {
    this.storeParts(atUs, node, identity, details, undefined, undefined);
  }

  /**
   * Stores a frequent event as its parts. An object for each would cost more in garbage collection
   * than the event itself.
   */
  storeParts<A, B, C>(
    atUs: number,
    node: string | undefined,
    make: EventFactory<A, B, C>,
    a: A,
    b: B,
    c: C,
  ): void {
    const at = FIELDS * (this.length++ % PAGE_EVENTS);
    if (at === 0) {
      this.#page = new Array(FIELDS * PAGE_EVENTS);
      this.#pages.push(this.#page);
    }
    const page = this.#page;
    page[at] = atUs;
    page[at + 1] = node;
    page[at + 2] = make;
    page[at + 3] = a;
    page[at + 4] = b;
    page[at + 5] = c;
  }

  get records(): readonly TraceRecord[] {
    for (let i = this.#records.length; i < this.length; i++) {
      const page = this.#pages[Math.floor(i / PAGE_EVENTS)] as unknown[];
      const at = FIELDS * (i % PAGE_EVENTS);
      const make = page[at + 2] as EventFactory<unknown, unknown, unknown>;
      const details = make(page[at + 3], page[at + 4], page[at + 5]);
      const node = page[at + 1] as string | undefined;
      this.#records.push(
        new TraceRecord((page[at] as number) / 1000, node, details, this.#outputFormatters),
      );
    }
    return this.#records;
  }

  /** 16 hex digits. */
  get hash(): string {
    return this.#hash.text;
  }
}

const SOURCE = Symbol('trace');

/**
 * All runs share this getter. V8 would keep a getter per run, and all that it references, alive
 * until a full GC.
 */
const LAZY_RECORDS = {
  enumerable: true,
  get(this: { readonly [SOURCE]: TraceBuffer }) {
    return this[SOURCE].records;
  },
};

/** Adds a lazy `trace` property to an object. The records are built when it is first read. */
export function withTrace<T extends object>(holder: T, trace: TraceBuffer) {
  const members = { [SOURCE]: { value: trace }, trace: LAZY_RECORDS };
  return Object.defineProperties(holder, members) as T & { readonly trace: readonly TraceRecord[] };
}
