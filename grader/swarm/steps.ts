/**
 * The steps of a swarm's plan. Each fault carries its own duration and trigger, so that shrinking
 * can drop any step and leave a valid plan.
 */
import type { OperationInput } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';

/** One step of the plan of a swarm. */
export type SwarmStep<Input extends OperationInput = OperationInput> =
  OperateStep<Input> | InjectStep | ComebackStep | CheckProgressStep;

/** One operation of the workload. */
export interface OperateStep<Input extends OperationInput = OperationInput> {
  readonly atMs: number;
  readonly do: 'operate';
  readonly input: Input;
  /** The seed of the operation's own choices. @default 0 */
  readonly seed?: number;
  readonly on?: Trigger;
}

export type InjectStep = SwarmFault & {
  readonly atMs: number;
  readonly do: 'inject';
  /** The nodes that are hit, unless `target` finds others. */
  readonly nodes: readonly NodeId[];
  readonly target?: DynamicTarget;
  readonly forMs: number;
  /** The fault goes on beyond the envelope's longest, while it has cost fewer events than this. */
  readonly outageEvents?: number;
  /** The seed of choices that are made during the run, such as the type of a message. @default 0 */
  readonly seed?: number;
  readonly on?: Trigger;
};

/**
 * One of the lab's `targets` is cut off with one peer until a rival has its role. Then it regains
 * the role while that peer is away, and is cut off once more, with another.
 */
export interface ComebackStep {
  readonly atMs: number;
  readonly do: 'comeback';
  /** Chooses the nodes. @default 0 */
  readonly seed?: number;
}

/** The names of the events of a comeback, in order. */
export const COMEBACK_STAGES = ['cutOff', 'replaced', 'back', 'cutOffAgain'] as const;
export type ComebackStage = (typeof COMEBACK_STAGES)[number];

/** Lets crashes, pauses and cuts persist, and runs the clauses' `whileFaulty`. */
export interface CheckProgressStep {
  readonly atMs: number;
  readonly do: 'checkProgress';
}

/**
 * Nodes that are known only during the run: one of the lab's `targets`, one of its `groups`, the
 * node at which the trigger's event happened, or the receiver of the trigger's message.
 */
export type DynamicTarget = 'preferred' | 'group' | 'source' | 'receiver';

/** Defers a step until `delayMs` after the `count`-th event of a kind, counted from its `atMs`. */
export interface Trigger {
  readonly event: TriggerEventKind;
  /**
   * The type of message (`accept`, `accept.reply`), or the name of the output, file or stage.
   * @default for messages and outputs one that the step's seed chooses, and otherwise any
   */
  readonly name?: string;
  /** Counts only the events at these nodes. @default all */
  readonly nodes?: readonly NodeId[];
  readonly count: number;
  readonly delayMs: number;
}

export type TriggerEventKind =
  | 'message'
  | 'rareMessage' /* of a type that the run has hardly seen */
  | 'delayedMessage' /* held back by another fault */
  | 'output'
  | 'operation'
  | 'recovery' /* another fault has ended */
  | 'restart'
  | 'firstWrite' /* to a file, since the node booted; it has begun and not ended */
  | 'fsync' /* of a file; it has begun and not ended */
  | 'sentWhileWriting' /* a message or an output, while the node's disk is busy */
  | 'comeback'; /* has reached a stage */

/** Selects the messages that a fault hits. */
export interface MessageFilter {
  /** `accept` or `accept.reply`; `some` is a type that the step's seed chooses. */
  readonly type: 'any' | 'some' | (string & {});
  /** @default both */
  readonly kind?: 'request' | 'reply';
  /** Whether the fault's nodes must be the sender or the receiver. */
  readonly side: 'from' | 'to' | 'any';
  readonly chance: number;
  /** The maximum number of messages to hit. @default all */
  readonly count?: number;
  /** The number of matching messages that pass first. @default 0 */
  readonly skip?: number;
}

/** A fault with its arguments; `FaultLimits` describes each. */
export type SwarmFault =
  | {
      readonly fault: 'crash';
      readonly at?: { readonly boundary: 'fsync' | 'write' | 'send'; readonly after: number };
      /** What becomes of unsynced writes, unless `at` is given. @default the seed decides */
      readonly unsynced?: 'torn' | 'lose';
    }
  | {
      readonly fault: 'pause';
      /** The pause ends this long before the node's next timer or timeout, if that is sooner. */
      readonly beforeTimerMs?: number;
    }
  | { readonly fault: 'powerFailure' | 'wipe' | 'fullDisk' | 'failedFsync' }
  | { readonly fault: 'partition'; readonly others: readonly NodeId[] }
  | {
      readonly fault: 'oneWayCut';
      readonly others: readonly NodeId[];
      readonly direction: 'inbound' | 'outbound';
    }
  | { readonly fault: 'loss'; readonly messages: MessageFilter }
  | {
      readonly fault: 'duplication' | 'delay';
      readonly messages: MessageFilter;
      readonly delayMs: number;
      /** A reply arrives this long before its call times out, if that is sooner than `delayMs`. */
      readonly beforeTimeoutMs?: number;
    }
  | { readonly fault: 'slowDisk'; readonly fsyncMs: number }
  | { readonly fault: 'slowCpu'; readonly speed: number }
  | { readonly fault: 'clockDrift'; readonly rate: number }
  | { readonly fault: 'clockJump'; readonly jumpMs: number };
