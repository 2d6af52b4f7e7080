/**
 * What a lab declares for `lab steer`. All of it is optional: the clusters, faults and operations
 * come from the lab's swarms and their envelopes.
 */

import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { AnyContract, Contract, MessageOf } from '../trace/contract.ts';
import type { OperationInput } from './envelope.ts';

/** The clocks, operations and goals that `lab steer` offers. */
export interface Steering<C extends Contract = AnyContract> {
  /**
   * `independent` lets time pass on one node while the others stand still. Declare it only if the
   * contract promises safety regardless of the clocks. A lab that relies on leases or on bounded
   * clock drift must use `shared`.
   * @default 'shared'
   */
  readonly clocks?: 'shared' | 'independent';
  /** The operations of clients, by name. @default `operate`, with all inputs of the envelope */
  readonly operations?: Readonly<Record<string, SteeringOperation<C>>>;
  /**
   * Goals by name. Unlike a list of single messages, a goal stays valid when the code is edited.
   */
  readonly goals?: Readonly<Record<string, NodeGoal<C> | ClusterGoal<C>>>;
}

/** Where an operation or a goal is offered. */
interface PartScope {
  /** The ids of the parts in which it is offered. @default all */
  readonly parts?: readonly string[];
}

/** An operation of the workload. It runs through the swarm's `operate`, unless it has `begin`. */
export interface SteeringOperation<C extends Contract = AnyContract> extends PartScope {
  /**
   * The kinds of nodes on which the operation can begin. Inside `operate`, `rng.pick` returns the
   * node that the user chose.
   * @default the swarm chooses the node
   */
  readonly nodeKinds?: readonly string[];
  /** Fixed inputs for `operate`. The user chooses the others from the envelope. */
  readonly input?: OperationInput;
  /** Begins the operation on a node of `nodeKinds`. Returns false if the node refuses it. */
  begin?(cluster: Cluster<C>, node: NodeId): boolean;
}

/** A goal that one node reaches by calling some peers, while all other messages wait. */
export interface NodeGoal<C extends Contract = AnyContract> extends PartScope {
  /** The text shown between the node's id and its peers' ids: `is elected by`. */
  readonly text: string;
  /** The kinds of nodes that can pursue it. */
  readonly nodeKinds: readonly string[];
  /** The kinds of nodes that can be peers. @default the same as `nodeKinds` */
  readonly peerKinds?: readonly string[];
  isReached(cluster: Cluster<C>, attempt: GoalAttempt<C>): boolean;
  /** Selects messages between the node and its peers that must be held back too. */
  shouldDelay?(message: MessageOf<C>): boolean;
}

/** The progress of a {@link NodeGoal}. */
export interface GoalAttempt<C extends Contract = AnyContract> {
  readonly node: NodeId;
  readonly peers: readonly NodeId[];
  /** The messages that have been delivered for this goal so far. */
  readonly deliveredMessages: readonly MessageOf<C>[];
}

/** A goal that the whole cluster reaches while it runs as usual. */
export interface ClusterGoal<C extends Contract = AnyContract> extends PartScope {
  /** The words after "run until": `there is a leader`. */
  readonly text: string;
  readonly nodeKinds?: undefined;
  isReached(cluster: Cluster<C>): boolean;
}
