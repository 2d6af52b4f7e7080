/**
 * What happened in a run. Every event goes into the hash; into a record only when a trace was asked for (a replay,
 * the story of a failure); and into words only when somebody reads them, because text costs more than the
 * simulation. Asking does not change the run.
 */
import type { EventKind, TraceEvent } from './event.ts';
import { RunHash } from './hash.ts';
import { type OutputFormatters, textOf } from './words.ts';

export class TraceRecord {
  readonly atMs: number;
  /** Undefined for what concerns the whole cluster. */
  readonly node: string | undefined;
  readonly facts: TraceEvent;
  readonly #outputFormatters: OutputFormatters;
  #text: string | undefined;

  constructor(
    atMs: number,
    node: string | undefined,
    facts: TraceEvent,
    outputFormatters: OutputFormatters = {},
  ) {
    this.atMs = atMs;
    this.node = node;
    this.facts = facts;
    this.#outputFormatters = outputFormatters;
  }

  get kind(): EventKind {
    return this.facts.kind;
  }

  /** For people; whatever a program wants to know is in `facts`. */
  get text(): string {
    this.#text ??= textOf(this.facts, this.#outputFormatters);
    return this.#text;
  }
}

/**
 * Events of one page. A single long list would soon be moved among the old objects, and from there keep the events of
 * a run that is over alive, to be copied again and again.
 */
const PAGE_EVENTS = 512;
const FIELDS = 6;

/** Makes the facts of an event from three values. */
export type Maker<A, B, C> = (a: A, b: B, c: C) => TraceEvent;

const asItIs = (facts: TraceEvent) => facts;

export class Trace {
  readonly keeping: boolean;
  /** How many events are kept. */
  length = 0;
  readonly #outputFormatters: OutputFormatters;
  readonly #hash = new RunHash();
  /** Time, node, maker and values of each event, side by side. */
  readonly #pages: unknown[][] = [];
  #page: unknown[] = [];
  readonly #records: TraceRecord[] = [];

  constructor(keeping: boolean, outputFormatters: OutputFormatters = {}) {
    this.keeping = keeping;
    this.#outputFormatters = outputFormatters;
  }

  /** Adds an event to the hash. */
  mark(kind: number, atUs: number, node: number, detail: number): void {
    this.#hash.add(kind, atUs, node, detail);
  }

  /** Call it only when `keeping`. */
  keep(atUs: number, node: string | undefined, facts: TraceEvent): void {
    this.keepParts(atUs, node, asItIs, facts, undefined, undefined);
  }

  /** For the most frequent events: an object for each would cost more in collection of garbage than the event. */
  keepParts<A, B, C>(
    atUs: number,
    node: string | undefined,
    make: Maker<A, B, C>,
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
      const make = page[at + 2] as Maker<unknown, unknown, unknown>;
      const facts = make(page[at + 3], page[at + 4], page[at + 5]);
      const node = page[at + 1] as string | undefined;
      this.#records.push(
        new TraceRecord((page[at] as number) / 1000, node, facts, this.#outputFormatters),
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

/** One getter for all: V8 would keep each new one, and all that it can reach, until a full collection of garbage. */
const ON_DEMAND = {
  enumerable: true,
  get(this: { readonly [SOURCE]: Trace }) {
    return this[SOURCE].records;
  },
};

/** Gives an object the member `trace`, whose records are made when it is first read. */
export function withTrace<T extends object>(holder: T, trace: Trace) {
  const members = { [SOURCE]: { value: trace }, trace: ON_DEMAND };
  return Object.defineProperties(holder, members) as T & { readonly trace: readonly TraceRecord[] };
}
