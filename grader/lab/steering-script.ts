/**
 * A steered run as data: where it begins, and the steps that were chosen. The page, the terminal
 * and `my.scenarios.ts` all use this form. Steps name messages by route and type, never by number,
 * so that they keep their meaning after an edit of the code.
 */
import type { NodeId } from '../node.ts';
import type { Step } from '../results/report.ts';
import type { NodeCounts } from '../sim/names.ts';
import type { OperationInput } from './envelope.ts';

export const STEPS_MAX = 1000;
/** The most virtual time that one step can ask for. */
export const STEP_MS_MAX = 60_000;

/** A run that `lab steer` has recorded. */
export interface SteeringScript {
  /** The id of the lab's scenario whose workload and invariants apply. */
  readonly basedOn: string;
  /** The only seed to run. @default seeds 1 to 5 */
  readonly seed?: number;
  /** The node counts, if the run begins with an empty cluster. @default the scenario's */
  readonly nodes?: NodeCounts;
  /**
   * Runs the base scenario up to `atMs` before the steps. `plan` replaces its random plan, and `ids`
   * says that its nodes are n1, n2, n3, as they are with the first seed.
   * @default the steps begin with an empty cluster
   */
  readonly from?: {
    readonly atMs: number;
    readonly ids?: 'plain';
    readonly plan?: readonly Step[];
  };
  readonly steps: readonly SteeringStep[];
}

/** Selects a waiting message. */
export interface MessageSelector {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The method, or its reply: `append`, `append.reply`. */
  readonly message: string;
  /** How many older messages of this route and type are skipped. @default 0 */
  readonly skip?: number;
}

export const MESSAGE_ACTIONS = ['deliver', 'drop', 'duplicate'] as const;
export const NODE_ACTIONS = ['crash', 'restart', 'pause', 'resume', 'wipe'] as const;

export type MessageAction = (typeof MESSAGE_ACTIONS)[number];
export type NodeAction = (typeof NODE_ACTIONS)[number];

interface RoleChange {
  /**
   * The `role` that the node took when the step was recorded. On replay, the step is refused unless
   * the node has that role afterwards.
   */
  readonly becomes?: string;
}

/** One choice in a steered run. */
export type SteeringStep =
  | ({ readonly do: 'deliver' } & MessageSelector & RoleChange)
  | ({ readonly do: 'drop' | 'duplicate' } & MessageSelector)
  /** Delivers the messages among these nodes until none is left. @default all nodes */
  | { readonly do: 'exchange'; readonly among?: readonly NodeId[] }
  /** Advances time on one node until it does something. */
  | ({ readonly do: 'timer'; readonly node: NodeId } & RoleChange)
  /** Advances time on all nodes while messages are held. @default until a node does something */
  | { readonly do: 'wait'; readonly ms?: number }
  /** Advances time on all nodes while the network delivers messages as usual. */
  | { readonly do: 'run'; readonly ms: number }
  | { readonly do: NodeAction; readonly node: NodeId }
  /** Cuts the links of a node in both directions. @default to all others */
  | { readonly do: 'cut'; readonly node: NodeId; readonly from?: readonly NodeId[] }
  | { readonly do: 'heal' }
  | {
      readonly do: 'begin';
      readonly operation: string;
      readonly node?: NodeId;
      /** @default the first value of each input in the envelope */
      readonly input?: OperationInput;
    }
  | {
      readonly do: 'reach';
      readonly goal: string;
      readonly node?: NodeId;
      readonly with?: readonly NodeId[];
    }
  /** Ends all faults, and runs the final checks of the scenario. No step can follow. */
  | { readonly do: 'finish' };

export type StepOfKind<Kind extends SteeringStep['do']> = SteeringStep & { readonly do: Kind };
