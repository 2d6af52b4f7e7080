/**
 * What a lab gives to shadow boots. During a run, the grader copies the disks of some nodes at some
 * moments. Afterwards it boots each copy alone, and the lab's probe asks that shadow for all that the
 * node had promised. So a promise that a crash would have lost is found without that crash, and without
 * the further faults that would turn it into harm.
 */
import type { Cluster, RequestOutcome } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import type { Rule, ViolationDetails } from '../results/failure.ts';
import type { WireMessage } from '../sim/network.ts';
import type { Rng } from '../sim/prng.ts';
import type {
  AnyContract,
  ArgumentsOfMethod,
  Contract,
  MessageOf,
  MethodOf,
  OutputOf,
  ResultOfMethod,
  StateOf,
} from '../trace/contract.ts';

/** The questions to the shadows of one role. */
export interface ShadowProbe<C extends Contract = AnyContract> {
  /** The kinds of nodes that have this role: `['n']`. */
  readonly nodeKinds: readonly string[];
  /** The scenario whose step introduces all that the probe demands; see `SimulatedClause.since`. */
  readonly since?: string | readonly string[];
  /**
   * Subscribes to a run before its nodes boot. The grader calls the returned function at each sampled
   * moment. That notes what the node has promised so far, and returns the check for the shadow of that
   * moment, or undefined if there is nothing to ask.
   */
  watch(cluster: Cluster<C>): (node: NodeId) => ShadowCheck<C> | undefined;
}

/** Runs after the run has ended, so it must not depend on what has changed since its moment. */
export type ShadowCheck<C extends Contract = AnyContract> = (shadow: Shadow<C>) => void;

/** The reply of one RPC. Without a contract, any message can be one. */
type ReplyOf<C, Method> =
  WireMessage extends MessageOf<C>
    ? WireMessage
    : Extract<MessageOf<C>, { kind: 'reply'; method: Method }>;

/**
 * A node that has lost power and has booted alone. The other nodes are silent, and the probe speaks in
 * their names. It may send only what they could have sent, because a correct program may throw at
 * anything else.
 */
export interface Shadow<C extends Contract = AnyContract> {
  readonly node: NodeId;
  /** For the probe's own choices, such as a costly question to every tenth shadow. */
  readonly rng: Rng;
  /** What it has emitted since its last boot. */
  readonly outputs: readonly OutputOf<C>[];
  /** Sends it a request in the name of another node. Returns undefined if it does not reply in time. */
  call<Method extends MessageOf<C>['method']>(
    from: NodeId,
    method: Method,
    args: ReplyOf<C, Method>['args'],
  ): ReplyOf<C, Method>['body'] | undefined;
  /** Calls one of its methods, as a workload does. Returns undefined if that does not end in time. */
  request<M extends MethodOf<C>>(
    method: M,
    ...args: ArgumentsOfMethod<C, M>
  ): RequestOutcome<Awaited<ResultOfMethod<C, M>>> | undefined;
  inspect(): StateOf<C> | undefined;
  /** As {@link Cluster.readFile}. */
  readFile(file: string): string | undefined;
  /** As {@link Cluster.runUntil}. */
  runUntil(condition: () => boolean, withinMs: number): boolean;
  /** Cuts the power again, which loses all that is not synced, and boots. */
  reboot(): void;
  /**
   * Fails the run. The evidence goes on from "had n2 lost power at 1.204 s, ", so it reads like "it would
   * have forgotten its vote for n3".
   */
  violate(clause: Rule, evidence: string, details?: ViolationDetails): never;
}
