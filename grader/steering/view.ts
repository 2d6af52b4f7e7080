/**
 * The view model of a steered run, for the page and the terminal: its state and the possible next
 * steps, as plain data.
 */
import type {
  MessageAction,
  MessageSelector,
  NodeAction,
  SteeringScript,
} from '../lab/steering-script.ts';
import type { NodeId } from '../node.ts';
import type { Finding } from '../results/report.ts';

export interface SteeringView {
  /** The script that was run. Its steps are annotated with the role changes they caused. */
  readonly script: SteeringScript;
  /** How many of its steps were begun. A broken rule or a refusal ends the run early. */
  readonly startedStepCount: number;
  readonly outcome: SteeringOutcome;
  readonly nowMs: number;
  readonly hasIndependentClocks: boolean;
  readonly nodes: readonly NodeView[];
  /** The waiting messages, oldest first. */
  readonly messages: readonly MessageView[];
  readonly operations: readonly OperationView[];
  readonly goals: readonly GoalView[];
  /** The effects of the last step, excluding individual messages, timers and disk operations. */
  readonly effects: readonly string[];
}

export type SteeringOutcome =
  /** No rule is broken, and the next step can be chosen. */
  | { readonly kind: 'open' }
  /** The run has been finished, and has broken no rule. */
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly finding: Finding }
  /** The last step that was begun could not be done. */
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'undecided'; readonly reason: string };

export interface NodeView {
  readonly id: NodeId;
  readonly status: 'up' | 'paused' | 'down';
  /** The fields of its `inspect()`, as text. */
  readonly state: readonly (readonly [field: string, value: string])[];
  /** The time until its next timer or RPC timeout. */
  readonly nextTimerMs?: number | undefined;
  /** The nodes that it cannot send to. */
  readonly unreachablePeers: readonly NodeId[];
  readonly actions: readonly (NodeAction | 'timer' | 'cut')[];
}

export interface MessageView {
  readonly selector: MessageSelector;
  /** The method and the direction: `append reply`. */
  readonly name: string;
  /** The lab's summary of the body, or else the beginning of its JSON. */
  readonly summary: string;
  readonly isCopy: boolean;
  readonly actions: readonly MessageAction[];
  /** Why it cannot be delivered now. */
  readonly undeliverableReason?: string | undefined;
}

export interface OperationView {
  readonly name: string;
  /** The nodes on which it can begin. Absent if the workload chooses. */
  readonly nodes?: readonly NodeId[] | undefined;
  /** The values of each input. The first is the default. */
  readonly inputs: Readonly<Record<string, readonly unknown[]>>;
}

export interface GoalView {
  readonly name: string;
  readonly text: string;
  /** The nodes that can pursue it. Absent for a goal of the whole cluster. */
  readonly nodes?: readonly NodeId[] | undefined;
  readonly peers: readonly NodeId[];
}
