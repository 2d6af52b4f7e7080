/**
 * The trace of a run. Every event goes into the hash. It is stored only if a trace was requested,
 * for a replay or a story, and formatted only when it is read, because text costs more than the
 * simulation itself. Keeping a trace does not change the run.
 */
import type { AnyContract } from './contract.ts';
import type { EventKind, TraceEvent } from './event.ts';
import { formatEvent, type OutputFormatters } from './format.ts';
import { RunHash } from './hash.ts';
import { formatSite, type Path, placeOf } from './path.ts';

/** Maps a stack trace to the line of the program that it belongs to: `raft.ts:41`. */
export type LineFinder = (stack: string) => string | undefined;

/** One event of a trace, with its virtual time and its node. */
export class TraceRecord<C = AnyContract> {
  readonly atMs: number;
  /** The node on which it happened, or undefined for a cluster-wide event. */
  readonly node: string | undefined;
  readonly details: TraceEvent<C>;
  /** Its position in the trace, by which a diagnosis points to it. */
  index = -1;
  readonly #outputFormatters: OutputFormatters;
  readonly #lineOf: LineFinder | undefined;
  readonly #readPath: (() => Path) | undefined;
  #text: string | undefined;

  constructor(
    atMs: number,
    node: string | undefined,
    details: TraceEvent<C>,
    outputFormatters: OutputFormatters = {},
    lineOf?: LineFinder,
    readPath?: () => Path,
  ) {
    this.#readPath = readPath;
    this.#lineOf = lineOf;
    this.atMs = atMs;
    this.node = node;
    this.details = details;
    this.#outputFormatters = outputFormatters;
  }

  get kind(): EventKind {
    return this.details.kind;
  }

  /** A human-readable description. Code should read `details` instead. */
  get text(): string {
    this.#text ??= formatEvent(this.details, this.#outputFormatters);
    return this.#text;
  }

  /** The path that the program took when it handled this event, or in the event that had this effect. */
  get path(): Path | undefined {
    return this.#readPath?.();
  }

  /** The line of the program that handled this event, or that sent, wrote or emitted it: `raft.ts:41`. */
  get location(): string | undefined {
    const { kind, wire, stack } = this.details;
    const isReply = kind === 'send' && wire.kind === 'reply';
    // A handler has returned when its reply is sent, so no stack shows it.
    const path = isReply || !EFFECTS_WITH_STACKS.has(kind) ? this.path : undefined;
    const site = path && (isReply ? path.at(-1)?.site : placeOf(path));
    if (site !== undefined) return formatSite(site);
    return stack?.stack === undefined ? undefined : this.#lineOf?.(stack.stack);
  }
}

const EFFECTS_WITH_STACKS = new Set<EventKind>(['send', 'emit', 'disk']);

/**
 * The number of events per page. One long array would soon be promoted to the old generation, where
 * it would keep the events of a finished run alive to be copied by every scavenge.
 */
const EVENTS_PER_PAGE = 512;
const SLOTS_PER_EVENT = 6;

/** Builds an event from three values. */
export type EventFactory<A, B, C> = (a: A, b: B, c: C) => TraceEvent;

const identity = (details: TraceEvent) => details;

/** The start of a write. Only its end is an event, and a crash or a failure may come first. */
interface BegunWrite {
  readonly kind: 'write';
  readonly file: string;
}

/** A method without arguments, which a scenario polls, has returned something new. */
interface Poll {
  readonly kind: 'poll';
  readonly method: string;
  readonly result: unknown;
}

/** The network has duplicated a message to the node. Only the end of the copy is an event. */
interface MessageCopy {
  readonly kind: 'copy';
  readonly message: number;
}

/** Something that a page shows, but that is no event: it has no number, and no part in a story. */
export type Aside = { readonly node: string } & (BegunWrite | Poll | MessageCopy);

/** The asides of a run, by the index of the last event before them. */
export type Asides = ReadonlyMap<number, readonly Aside[]>;

export class TraceBuffer {
  readonly isRecording: boolean;
  readonly asides = new Map<number, Aside[]>();
  /** The number of events. */
  length = 0;
  readonly #outputFormatters: OutputFormatters;
  readonly #lineOf: LineFinder | undefined;
  readonly #hash = new RunHash();
  /** By the index of the event that the program handled. */
  readonly #paths = new Map<number | undefined, () => Path>();
  /** The time, node, factory and three values of each event, stored flat. */
  readonly #pages: unknown[][] = [];
  #page: unknown[] = [];
  #storedCount = 0;
  #records: TraceRecord[] = [];
  /** The events before the first that this buffer has stored. */
  #trunk: { readonly buffer: TraceBuffer; readonly length: number } | undefined;

  constructor(isRecording: boolean, outputFormatters: OutputFormatters = {}, lineOf?: LineFinder) {
    this.#lineOf = lineOf;
    this.isRecording = isRecording;
    this.#outputFormatters = outputFormatters;
  }

  /** Makes this empty buffer go on from the first `length` events of another. */
  branchFrom(buffer: TraceBuffer, length: number): void {
    this.#trunk = { buffer, length };
    this.length = length;
    for (const [index, asides] of buffer.asides)
      if (index < length) this.asides.set(index, [...asides]);
  }

  /** Adds an event to the hash. */
  addToHash(kind: number, atUs: number, node: number, detail: number): void {
    this.#hash.add(kind, atUs, node, detail);
  }

  /** A method that a scenario polls has no event, and must not replace the path of the last one. */
  addPath(cause: number, read: () => Path): void {
    this.#paths.getOrInsert(cause, read);
  }

  addAside(aside: Aside): void {
    const asides = this.asides.get(this.length - 1) ?? [];
    asides.push(aside);
    this.asides.set(this.length - 1, asides);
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
    factory: EventFactory<A, B, C>,
    a: A,
    b: B,
    c: C,
  ): void {
    const offset = SLOTS_PER_EVENT * (this.#storedCount++ % EVENTS_PER_PAGE);
    this.length++;
    if (offset === 0) {
      this.#page = new Array(SLOTS_PER_EVENT * EVENTS_PER_PAGE);
      this.#pages.push(this.#page);
    }
    const page = this.#page;
    page[offset] = atUs;
    page[offset + 1] = node;
    page[offset + 2] = factory;
    page[offset + 3] = a;
    page[offset + 4] = b;
    page[offset + 5] = c;
  }

  get records(): readonly TraceRecord[] {
    const { buffer: trunk, length: trunkLength = 0 } = this.#trunk ?? {};
    if (trunk && this.#records.length === 0) this.#records = trunk.records.slice(0, trunkLength);
    for (let i = this.#records.length - trunkLength; i < this.#storedCount; i++) {
      const page = this.#pages[Math.floor(i / EVENTS_PER_PAGE)] as unknown[];
      const offset = SLOTS_PER_EVENT * (i % EVENTS_PER_PAGE);
      const factory = page[offset + 2] as EventFactory<unknown, unknown, unknown>;
      const details = factory(page[offset + 3], page[offset + 4], page[offset + 5]);
      const node = page[offset + 1] as string | undefined;
      const atMs = (page[offset] as number) / 1000;
      // The end of a disk operation has a cause, but is itself an event that the program handles.
      const readPath = this.#paths.get(
        details.kind === 'disk' ? this.#records.length : (details.cause ?? this.#records.length),
      );
      const record = new TraceRecord(
        atMs,
        node,
        details,
        this.#outputFormatters,
        this.#lineOf,
        readPath,
      );
      record.index = this.#records.length;
      this.#records.push(record);
    }
    return this.#records;
  }

  /** 16 hex digits. */
  get hash(): string {
    return this.#hash.text;
  }
}

const TRACE_BUFFER = Symbol('trace');

/**
 * All runs share this getter. V8 would keep a getter per run, and all that it references, alive
 * until a full GC.
 */
const LAZY_RECORDS = {
  enumerable: true,
  get(this: { readonly [TRACE_BUFFER]: TraceBuffer }) {
    return this[TRACE_BUFFER].records;
  },
};

/** Adds a lazy `trace` property to an object. The records are built when it is first read. */
export function withTrace<T extends object>(target: T, trace: TraceBuffer) {
  const members = { [TRACE_BUFFER]: { value: trace }, trace: LAZY_RECORDS };
  return Object.defineProperties(target, members) as T & { readonly trace: readonly TraceRecord[] };
}
