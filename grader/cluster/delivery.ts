/**
 * Carries messages between processes. A message is copied, so that nodes share nothing. It is
 * counted, hashed and passed to the invariants, and then lost, delayed, duplicated or delivered, as
 * the network and the seed decide.
 */

import type { NodeId } from '../node.ts';
import type { DeliveryScheduler } from '../sim/delivery-scheduler.ts';
import { isClient, peersOf } from '../sim/names.ts';
import type { SimNetwork, WireMessage } from '../sim/network.ts';
import type { Simulation } from '../sim/simulation.ts';
import { hashOf } from '../trace/hash.ts';
import { CALM_LATENCY_MS_MAX } from './calm.ts';
import { type MessageFate, MessageFaults } from './message-faults.ts';
import type { SimProcess } from './process.ts';
import type { RpcCall } from './process-environment.ts';
import type { RecordedMessage, RunRecorder } from './recorder.ts';
import type { RunHooks } from './run-hooks.ts';
import { LIMITS } from './struck-limit.ts';

/** A message may not be larger than this. */
export const MESSAGE_BYTES_MAX = 1024 * 1024;

export interface DeliveryOptions {
  readonly simulation: Simulation;
  readonly network: SimNetwork;
  readonly recorder: RunRecorder;
  readonly hooks: RunHooks;
  readonly names: readonly NodeId[];
  readonly processOf: (id: NodeId) => SimProcess | undefined;
  /** The numbers of messages to drop, for a what-if run. */
  readonly dropped: readonly number[] | undefined;
  /** Multiplies the latency of every message. */
  readonly latencyFactor: number;
}

/** A request or a reply in flight. */
interface InFlightMessage extends RecordedMessage {
  readonly from: SimProcess;
  readonly to: SimProcess;
  readonly call: RpcCall<SimProcess>;
  /** The receiver's incarnation at the time of sending. */
  readonly incarnation: number;
  /** The receiver's own copy of the payload. */
  readonly body: unknown;
  /** The message is a duplicate that the network has made. */
  readonly isCopy: boolean;
  readonly sentMs: number;
}

/** A message that has been taken out of the network, and what can be done with it. */
export interface InterceptedMessage {
  readonly wire: WireMessage;
  readonly sentMs: number;
  readonly isCopy: boolean;
  /** Whether it is a reply to an incarnation that has ended, and so can never arrive. */
  isOrphaned(): boolean;
  arrive(): void;
  drop(reason: string): void;
  /** Ends an orphaned message in the trace, without waiting until it arrives or is dropped. */
  discard(): void;
  copy(): InterceptedMessage;
}

/** Takes some messages out of the network, instead of letting them arrive. */
export interface MessageInterceptor {
  shouldIntercept(wire: WireMessage): boolean;
  hold(message: InterceptedMessage): void;
}

export class Delivery {
  readonly #simulation: Simulation;
  readonly #network: SimNetwork;
  readonly #recorder: RunRecorder;
  readonly #hooks: RunHooks;
  readonly #names: readonly NodeId[];
  readonly #processOf: (id: NodeId) => SimProcess | undefined;
  readonly #messagesToDrop: ReadonlySet<number> | undefined;
  readonly #latencyFactor: number;
  /** The number of the last message. */
  messageCount = 0;
  readonly faults: MessageFaults;
  /** While this scheduler is active, it decides when messages arrive, not the network. */
  scheduler: DeliveryScheduler | undefined;
  #interceptor: MessageInterceptor | undefined;

  constructor(options: DeliveryOptions) {
    this.#simulation = options.simulation;
    this.#network = options.network;
    this.#recorder = options.recorder;
    this.#hooks = options.hooks;
    this.#names = options.names;
    this.#processOf = options.processOf;
    this.#messagesToDrop = options.dropped && new Set(options.dropped);
    this.#latencyFactor = options.latencyFactor;
    this.faults = new MessageFaults(options.simulation, options.recorder, options.names);
  }

  /** Sends a request. Like `reply`, it returns an error message, or '' on success. */
  request(
    from: SimProcess,
    to: NodeId,
    method: string,
    args: unknown,
    callId: number,
    timeoutMs: number,
  ): string {
    const target = this.#processOf(to);
    if (target === undefined || target === from || isClient(to)) {
      const peers = peersOf(from.id, this.#names).slice(0, 20).join(', ');
      return `"${String(to)}" is not a peer of ${from.id} (its peers: ${peers})`;
    }
    const call = {
      caller: from,
      callerIncarnation: from.incarnation,
      callId,
      rpc: this.messageCount + 1,
      callee: to,
      method,
      timeout: undefined,
      args: undefined,
      stack: from.stacks?.current,
    };
    const problem = this.#transmit(from, target, call, args);
    if (problem === '') from.startTimeout(call, timeoutMs);
    else if (problem !== 'not plain')
      from.hitLimit(LIMITS.messageSize, `its ${method} to ${to}`, problem);
    return problem;
  }

  reply(from: SimProcess, call: RpcCall<SimProcess>, value: unknown): string {
    return this.#transmit(from, call.caller, call, value);
  }

  /**
   * Passes messages to an interceptor, including those in flight. It misses a message that was sent
   * while nothing observed messages: no interceptor, invariant, fault or trace.
   */
  intercept(interceptor: MessageInterceptor): void {
    this.#interceptor = interceptor;
    const shouldIntercept = ({ wire }: InFlightMessage) =>
      wire !== undefined && interceptor.shouldIntercept(wire);
    for (const message of this.#simulation.unschedule(this.#arrive, shouldIntercept))
      this.#arrive(message);
    this.scheduler?.flush();
  }

  /** Copies, records and routes a message. Returns an error message, or '' on success. */
  #transmit(from: SimProcess, to: SimProcess, call: RpcCall<SimProcess>, value: unknown): string {
    const kind = from === call.caller ? 'request' : 'reply';
    const { method } = call;
    const { api } = to.realm;
    // Read the sender's object only once: a getter could return something else the next time.
    const body = api.copy(value);
    const sizeBytes = api.copyStats.sizeBytes;
    if (sizeBytes === -1) return 'not plain';
    if (sizeBytes > MESSAGE_BYTES_MAX) {
      return `the message has ${sizeBytes} bytes; at most ${MESSAGE_BYTES_MAX} are allowed`;
    }
    const hash = api.copyStats.hash;
    this.#recorder.countMessage(kind, method, sizeBytes);
    let wireMessage: WireMessage | undefined;
    const isObserved = this.#hooks.observesMessages || this.faults.isActive || this.#interceptor;
    if (isObserved || this.#recorder.trace.isRecording) {
      const snapshot = snapshotOf(body);
      if (kind === 'request') call.args = snapshot;
      wireMessage = {
        kind,
        from: from.id,
        to: to.id,
        method,
        rpc: call.rpc,
        body: snapshot,
        args: call.args,
        sizeBytes,
        timeoutAtMs: call.timeout && call.timeout.atUs / 1000,
      };
    }
    const message = {
      number: ++this.messageCount,
      hash,
      wire: wireMessage,
      from,
      to,
      call,
      incarnation: to.incarnation,
      body,
      isCopy: false,
      sentMs: this.#simulation.nowMs,
      isDiscarded: false,
    };
    from.lastSentMs = this.#simulation.nowMs;
    this.#recorder.recordSend(from, message);
    if (wireMessage) this.#hooks.notifyMessage('send', wireMessage);
    const lossReason = this.#route(message);
    if (lossReason !== undefined) this.#recorder.recordLoss(to, message, lossReason);
    return '';
  }

  /** Schedules the arrival of a message and of any duplicate, or returns why it is lost. */
  #route(message: InFlightMessage): string | undefined {
    const network = this.#network;
    const from = message.from.index;
    const to = message.to.index;
    const ordinal = network.nextOrdinal(from, to);
    const fate = message.wire && this.#fateOf(message.wire, from, to, ordinal);
    if (network.isCut(from, to)) return 'cut';
    if (this.#tryIntercept(message)) return undefined;
    if (this.#messagesToDrop?.has(message.number)) return 'what if';
    if (fate?.isLost) return 'filtered';
    if (fate?.hold) {
      fate.hold(() => this.#scheduleArrival(message, 0));
      return undefined;
    }
    if (fate === undefined && network.isDropped(from, to, ordinal)) return 'dropped';
    const latencyMs =
      this.#latencyFactor * (fate?.latencyMs ?? network.latencyMs(from, to, ordinal));
    this.#scheduleArrival(message, latencyMs);
    if (latencyMs > 100) this.#recorder.countFault('late');
    if (fate === undefined) {
      const afterMs = network.drawDuplicateMs(from, to, ordinal);
      if (afterMs !== undefined)
        this.#scheduleArrival(this.#duplicate(message), latencyMs + afterMs);
      return undefined;
    }
    for (const afterMs of fate.copiesAfterMs ?? [])
      this.#scheduleArrival(this.#duplicate(message), latencyMs + afterMs);
    return undefined;
  }

  #duplicate(message: InFlightMessage): InFlightMessage {
    this.#recorder.recordCopy(message.to, message);
    return { ...message, body: message.to.realm.api.copy(message.body), isCopy: true };
  }

  /** Passes a message to the interceptor, if there is one that wants it. */
  #tryIntercept(message: InFlightMessage): boolean {
    const { wire } = message;
    if (wire === undefined || !this.#interceptor?.shouldIntercept(wire)) return false;
    this.#interceptor.hold(this.#toInterceptedMessage(message, wire));
    return true;
  }

  #toInterceptedMessage(message: InFlightMessage, wire: WireMessage): InterceptedMessage {
    const { to, call, sentMs, isCopy } = message;
    return {
      wire,
      sentMs,
      isCopy,
      isOrphaned: () =>
        to === call.caller && (!to.isUp || to.incarnation !== call.callerIncarnation),
      arrive: () => this.#passToReceiver(message),
      drop: (reason) => this.#recorder.recordLoss(to, message, reason),
      discard: () => this.#discard(message),
      copy: () => this.#toInterceptedMessage(this.#duplicate(message), wire),
    };
  }

  /**
   * Asks the faults; undefined leaves the message to the network. Their code runs on
   * the sender's stack, so its exceptions are deferred to hide them from the sender.
   */
  #fateOf(wire: WireMessage, from: number, to: number, ordinal: number): MessageFate | undefined {
    if (!this.faults.isActive || this.#network.isCut(from, to)) return undefined;
    try {
      return this.faults.apply(wire, [from, to, ordinal]);
    } catch (error) {
      this.#hooks.defer(error);
      return undefined;
    }
  }

  #scheduleArrival(message: InFlightMessage, delayMs: number): void {
    const { scheduler } = this;
    if (delayMs > CALM_LATENCY_MS_MAX || scheduler?.isActive)
      this.#recorder.noteDisturbance(delayMs);
    if (scheduler?.isActive) {
      const arrive = () => this.#arrive(message);
      scheduler.enqueue(message.to.index, contentHashOf(message), arrive);
    } else this.#simulation.schedule(delayMs * 1000, this.#arrive, message);
  }

  readonly #arrive = (message: InFlightMessage): void => {
    if (!this.#tryIntercept(message)) this.#passToReceiver(message);
  };

  #passToReceiver(message: InFlightMessage): void {
    const { from, to, call } = message;
    // A request goes to the current incarnation. A reply is dropped if the caller has restarted.
    const incarnation = from === call.caller ? to.incarnation : message.incarnation;
    if (this.#network.isCut(from.index, to.index)) this.#recorder.recordLoss(to, message, 'cut');
    else to.deliver(incarnation, this.#deliver, message, this.#discard);
  }

  readonly #discard = (message: InFlightMessage): void =>
    this.#recorder.recordDiscard(message.to, message);

  readonly #deliver = (message: InFlightMessage): void => {
    const { from, to, call, wire, body, isCopy } = message;
    to.stacks?.use(to === call.caller ? call.stack : to.stacks.ofHandler(call.method));
    this.#recorder.recordDelivery(to, message, isCopy);
    if (wire) this.#hooks.notifyMessage('deliver', wire);
    if (to === call.caller) {
      if (to.incarnation !== call.callerIncarnation) return;
      call.timeout?.cancel();
      to.realm.api.resolveCall(call.callId, body);
      return;
    }
    const { method } = call;
    const token = to.addInboundCall(call);
    to.servingMethod = method;
    if (to.realm.api.deliver(from.id, method, body, token)) return;
    to.inboundCalls.take(token);
    this.#recorder.countFault('unserved');
    this.#recorder.record({ kind: 'drop', unserved: { method, from: from.id } }, to, 0);
  };
}

/** Identifies a message for the scheduler. Different calls can have the same payload hash. */
function contentHashOf({ from, call, hash }: InFlightMessage): number {
  return hashOf(`${from.id} ${call.caller.id} ${call.callId} ${call.method} ${hash}`);
}

/** Deep-copies a payload that has been validated as plain data, without measuring it again. */
function snapshotOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = new Array<unknown>(value.length);
    for (let i = 0; i < value.length; i++) items[i] = snapshotOf(value[i]);
    return items;
  }
  if (ArrayBuffer.isView(value)) return new Uint8Array(value as Uint8Array);
  const members: Record<string, unknown> = {};
  for (const key in value) members[key] = snapshotOf((value as Record<string, unknown>)[key]);
  return members;
}
