/**
 * The events of a run, as data. Code that reads a trace uses these fields; only
 * `grader/trace/format.ts` turns them into text. A new kind of event needs a member here and a case
 * there.
 */
import type { CrashLosses } from '../sim/disk.ts';
import type { DiskRequest } from '../sim/disk-request.ts';
import type { WireMessage } from '../sim/network.ts';
import type { AnyContract, CallOf, MessageOf, OutputOf, ReturnOf } from './contract.ts';

/** The fields of an event about a message. Its send, deliveries and loss share one number. */
interface MessageFields<C> extends SourceFields {
  readonly message: number;
  readonly method: string;
  /** A snapshot of the message at the time of sending. */
  readonly wire: MessageOf<C>;
}

/** The fields that identify a message to a reader. */
export type MessageHeader = Pick<WireMessage, 'from' | 'to' | 'method' | 'kind'>;

/** The fields of an event that a node causes while it handles another event. */
interface CauseFields extends SourceFields {
  /** The trace index of the event that the node was handling. */
  readonly cause?: number | undefined;
}

/** A call stack of the program. V8 formats it only when `stack` is read. */
export interface CallStack {
  readonly stack?: string;
}

/** The field of an event for which some code of the program is responsible. */
interface SourceFields {
  /**
   * Where the program sent, wrote or emitted this, if the run keeps stacks. For a request that
   * arrives, and its reply, that is where the handler was registered; for a reply that arrives, or a
   * timeout, it is the call.
   */
  readonly stack?: CallStack | undefined;
}

/** A fault with its arguments, as in a plan. */
export interface FaultCall {
  readonly do: string;
  readonly [argument: string]: unknown;
}

type EventVariant<C> =
  | { readonly kind: 'boot' | 'restart' | 'pause' | 'timer' }
  | ({ readonly kind: 'crash' } & CrashLosses)
  /** `waited` is the number of events that queued up during the pause. */
  | { readonly kind: 'resume'; readonly waited: number }
  | {
      readonly kind: 'fault';
      /** The description from the fault's definition in `cluster/faults.ts`. */
      readonly words: string;
      readonly fault: FaultCall;
      /** The links that are cut from now on, one way each: `n1>n2`. */
      readonly cuts?: readonly string[];
      /** How a clock differs from the true time from now on. */
      readonly clock?: { readonly node: string; readonly rate?: number; readonly jumpMs?: number };
    }
  /** Something that shrinking has disabled. */
  | { readonly kind: 'calm'; readonly words: string }
  /** An annotation by a scenario or an invariant. */
  | {
      readonly kind: 'note';
      readonly words: string;
      /** The annotation describes the faults of the same instant, and replaces them in a story. */
      readonly tells?: true;
      /** A shadow boot begins: only this node goes on, and the grader plays the others. */
      readonly shadowOf?: string;
    }
  | ({ readonly kind: 'send' } & MessageFields<C> & CauseFields)
  | ({ readonly kind: 'deliver'; readonly isCopy?: boolean } & MessageFields<C>)
  /** `why` is the cause of the loss, such as `cut` or `dropped`. */
  | ({ readonly kind: 'drop'; readonly why: string } & MessageFields<C>)
  | {
      readonly kind: 'drop';
      /** The request arrived, but the node has no handler for it. */
      readonly unserved: { readonly method: string; readonly from: string };
    }
  /** A message has come through the network, but its receiver is down or has restarted. */
  | {
      readonly kind: 'discard';
      readonly message: number;
      readonly header: MessageHeader;
      readonly why: string;
    }
  | ({
      readonly kind: 'disk';
      readonly request: DiskRequest;
      /** '' when it succeeded. */
      readonly error: string;
    } & CauseFields)
  | { readonly kind: 'work'; readonly costMs: number }
  | ({
      readonly kind: 'emit';
      readonly emitted: OutputOf<C> & {
        /** The lab has a formatter for this output, whose text includes a verb. */
        readonly inWords: boolean;
      };
    } & CauseFields)
  | { readonly kind: 'log'; readonly words: string }
  /** A change of the `role` field of `inspect()`. */
  | {
      readonly kind: 'state';
      readonly role: string;
      readonly term?: unknown;
      readonly epoch?: unknown;
    }
  /** A change of any fields of `inspect()` after an event. */
  | {
      readonly kind: 'change';
      /** The new value of each field that changed. */
      readonly changes: Readonly<Record<string, unknown>>;
      /** The fields that `inspect()` no longer has. Their value in `changes` is null. */
      readonly removed?: readonly string[];
      readonly before: Readonly<Record<string, unknown>>;
    }
  /** The workload calls a method of a node. The `return` event has the same `call` number. */
  | {
      readonly kind: 'call';
      readonly call?: number;
      /** The identity by which a finding points to the call: see `Client.nextCallId`. */
      readonly callId?: number | undefined;
      readonly called: CallOf<C>;
      /** The result of a synchronous call, which has no `return` event. It is set afterwards. */
      returned?: unknown;
    }
  | ({
      readonly kind: 'return';
      readonly call: number;
      readonly answered: ReturnOf<C>;
    } & CauseFields)
  /** An RPC timed out. */
  | ({
      readonly kind: 'timeout';
      readonly unanswered: { readonly method: string; readonly to: string };
    } & SourceFields);

type FieldOf<Event> = Event extends unknown ? keyof Event : never;
type WithAllFields<Event, Field extends PropertyKey> = Event extends unknown
  ? Event & { readonly [Missing in Exclude<Field, keyof Event>]?: undefined }
  : never;

/**
 * An event of any kind. Fields of other kinds can be read and are undefined: `event.wire?.method`.
 */
export type TraceEvent<C = AnyContract> = WithAllFields<
  EventVariant<C>,
  FieldOf<EventVariant<AnyContract>>
>;

export type EventKind = TraceEvent['kind'];

/** Stored answers cite events by number, so a new kind of event must be listed here. */
const UNNUMBERED_KINDS: ReadonlySet<EventKind> = new Set(['change', 'calm', 'discard']);

/** Whether questions can refer to an event of this kind by a number. */
export const isNumbered = (kind: EventKind): boolean => !UNNUMBERED_KINDS.has(kind);
