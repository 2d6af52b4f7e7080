/**
 * What happened in a run. Every event goes into the hash; into a record only when a trace was asked for (a replay,
 * the story of a failure); and into words only when somebody reads them, because text costs more than the
 * simulation. Asking does not change the run.
 */
import type { EventKind, TraceEvent } from './event.ts';
import { RunHash } from './hash.ts';
import { type OutputWords, textOf } from './words.ts';

export class TraceRecord {
  readonly atMs: number;
  /** Undefined for what concerns the whole cluster. */
  readonly node: string | undefined;
  readonly facts: TraceEvent;
  readonly #outputWords: OutputWords;
  #text: string | undefined;

  constructor(
    atMs: number,
    node: string | undefined,
    facts: TraceEvent,
    outputWords: OutputWords = {},
  ) {
    this.atMs = atMs;
    this.node = node;
    this.facts = facts;
    this.#outputWords = outputWords;
  }

  get kind(): EventKind {
    return this.facts.kind;
  }

  /** For people; whatever a program wants to know is in `facts`. */
  get text(): string {
    this.#text ??= textOf(this.facts, this.#outputWords);
    return this.#text;
  }
}

/**
 * Events of one page. A single long list would soon be moved among the old objects, and from there keep the events of
 * a run that is over alive, to be copied again and again.
 */
const PAGE_EVENTS = 512;
const FIELDS = 3;

export class Trace {
  readonly keeping: boolean;
  /** How many events are kept. */
  length = 0;
  readonly #outputWords: OutputWords;
  readonly #hash = new RunHash();
  /** Time, node and facts of each event, side by side. */
  readonly #pages: unknown[][] = [];
  #page: unknown[] = [];
  readonly #records: TraceRecord[] = [];

  constructor(keeping: boolean, outputWords: OutputWords = {}) {
    this.keeping = keeping;
    this.#outputWords = outputWords;
  }

  /** Adds an event to the hash. */
  mark(kind: number, atUs: number, node: number, detail: number): void {
    this.#hash.add(kind, atUs, node, detail);
  }

  /** Call it only when `keeping`. */
  keep(atUs: number, node: string | undefined, facts: TraceEvent): void {
    const at = FIELDS * (this.length++ % PAGE_EVENTS);
    if (at === 0) {
      this.#page = new Array(FIELDS * PAGE_EVENTS);
      this.#pages.push(this.#page);
    }
    this.#page[at] = atUs;
    this.#page[at + 1] = node;
    this.#page[at + 2] = facts;
  }

  get records(): readonly TraceRecord[] {
    for (let i = this.#records.length; i < this.length; i++) {
      const page = this.#pages[Math.floor(i / PAGE_EVENTS)] as unknown[];
      const at = FIELDS * (i % PAGE_EVENTS);
      const [atMs, node, facts] = [(page[at] as number) / 1000, page[at + 1], page[at + 2]];
      this.#records.push(
        new TraceRecord(atMs, node as string | undefined, facts as TraceEvent, this.#outputWords),
      );
    }
    return this.#records;
  }

  /** 16 hex digits. */
  get hash(): string {
    return this.#hash.text;
  }
}
