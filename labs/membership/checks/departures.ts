/**
 * Tracks the calls of `leave`: whether each resolves in time, and which members must have heard of
 * it. Those are its required observers, and may not declare the member dead.
 */
import { driverOf, type NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { LEAVE_MS, type MemberState } from '../contract.ts';
import { clauses } from './clauses.ts';
import type { GroundTruth } from './ground-truth.ts';
import { CRASHED_AT_LEAVE_MAX, WARM_UP_MS } from './limits.ts';
import type { MembershipCluster } from './types.ts';

/** What one member thinks of another; undefined if it has never heard of it. */
export type StateOf = (observer: NodeId, subject: NodeId) => MemberState | undefined;

interface Departure {
  readonly requiredObservers: Set<NodeId>;
  /** False once `leave` has resolved, or its member has crashed or been paused before that. */
  isPending: boolean;
  hasResolved: boolean;
  /** The other members that have crashed or been paused since the call of `leave`. */
  readonly lostMembers: Set<NodeId>;
}

export class Departures {
  readonly #cluster: MembershipCluster;
  readonly #truth: GroundTruth;
  readonly #stateOf: StateOf;
  /** The members that have called `leave` since their last boot. */
  readonly #byNode = new Map<NodeId, Departure>();
  readonly #pastLeavers = new Set<NodeId>();
  /** The members that have called `leave`, and are not yet known to be back. */
  readonly #unrefutedLeavers = new Set<NodeId>();
  /** The members whose goodbye must get through even just after their last boot. */
  readonly #settledRestarts = new Set<NodeId>();

  constructor(cluster: MembershipCluster, truth: GroundTruth, stateOf: StateOf) {
    this.#cluster = cluster;
    this.#truth = truth;
    this.#stateOf = stateOf;
  }

  /** Calls `leave` without letting time pass, and `onLeft` when it has resolved. */
  begin(node: NodeId, onLeft: () => void): void {
    const cluster = this.#cluster;
    const departure: Departure = {
      requiredObservers: new Set(this.#requiredObserversOf(node)),
      isPending: true,
      hasResolved: false,
      lostMembers: new Set(),
    };
    this.#byNode.set(node, departure);
    this.#pastLeavers.add(node);
    this.#unrefutedLeavers.add(node);
    const callDescription = `leave of ${node} was called at ${formatSeconds(cluster.nowMs)}`;
    const fail = (outcome: string, hint: string) =>
      cluster.violate(clauses.leaveHangs, `${callDescription}, and ${outcome}`, { hint });
    cluster.note(`${node} calls leave`);
    const truth = this.#truth;
    driverOf(cluster).start(node, function* (member) {
      const outcome = yield* member.attempt('leave');
      if (!outcome.ok)
        fail(`was rejected with ${outcome.error}${outcome.where}`, 'which error is not caught?');
      departure.isPending = false;
      departure.hasResolved = true;
      truth.onLeft(node);
      onLeft();
    });
    // The extra millisecond lets a timer of exactly LEAVE_MS fire first.
    cluster.after(LEAVE_MS + 1, () => {
      if (departure.isPending)
        fail('has not resolved', 'for what does it wait, and does that always come?');
    });
  }

  /** A member has no required observers if the group does not know its current incarnation. */
  #requiredObserversOf(node: NodeId): NodeId[] {
    const truth = this.#truth;
    const others = truth.running.filter((other) => other !== node && !this.#byNode.has(other));
    const goneCount = this.#cluster.nodes.filter(
      (other) => truth.uptimeMs(other) >= 0 && other !== node && !others.includes(other),
    ).length;
    const isWarmedUp = (member: NodeId) =>
      truth.uptimeMs(member) >= Math.min(WARM_UP_MS, this.#cluster.nowMs);
    const nonAliveStates: readonly unknown[] = truth.hasDeadGossip(node)
      ? ['suspect', 'dead', 'left']
      : [];
    const isKnownAlive = !others.some((other) =>
      nonAliveStates.includes(this.#stateOf(other, node)),
    );
    if (
      !(isWarmedUp(node) || this.#settledRestarts.has(node)) ||
      !isKnownAlive ||
      truth.isPartitioned ||
      goneCount > CRASHED_AT_LEAVE_MAX
    )
      return [];
    return others.filter((other) => isWarmedUp(other) && this.#stateOf(node, other) === 'alive');
  }

  onRestartInSettledGroup(node: NodeId): void {
    this.#settledRestarts.add(node);
  }

  onBoot(node: NodeId): void {
    this.#settledRestarts.delete(node);
    if (this.#byNode.delete(node)) this.#truth.onRejoin(node);
    for (const { requiredObservers } of this.#byNode.values()) requiredObservers.delete(node);
    if (this.#cluster.diskBytes(node) > 0) this.#allowGossipOfEarlierBoots(node);
  }

  /** A member has crashed, or is paused. */
  onSilent(node: NodeId): void {
    const ownDeparture = this.#byNode.get(node);
    if (ownDeparture !== undefined && !ownDeparture.hasResolved) {
      ownDeparture.isPending = false;
      ownDeparture.requiredObservers.clear();
    }
    for (const [leaver, departure] of this.#byNode) {
      if (leaver === node) continue;
      // Gossip about a leave must survive one failure. Further failures may take out every member
      // that knew.
      if (departure.lostMembers.add(node).size > 1)
        this.#dropUninformedObservers(leaver, departure);
    }
  }

  /** A member has been paused for so long that it may have missed the gossip about a leave. */
  onLongPause(node: NodeId): void {
    for (const [leaver, { requiredObservers }] of this.#byNode)
      if (this.#stateOf(node, leaver) !== 'left') requiredObservers.delete(node);
    this.#allowGossipOfEarlierBoots(node);
  }

  onPartition(): void {
    for (const [leaver, departure] of this.#byNode)
      this.#dropUninformedObservers(leaver, departure);
  }

  /** All agree, and no running member is suspected. */
  onConverged(): void {
    for (const node of this.#truth.running) this.#unrefutedLeavers.delete(node);
  }

  /**
   * `source` is back, and may know a higher incarnation of a leaver than the leaver itself did after
   * its restart. Gossip about that incarnation overrides the leave, and nobody is left to refute it.
   */
  #allowGossipOfEarlierBoots(source: NodeId): void {
    for (const [leaver, { requiredObservers }] of this.#byNode)
      if (this.#truth.hasMissedRestart(source, leaver)) requiredObservers.clear();
  }

  #dropUninformedObservers(leaver: NodeId, { requiredObservers }: Departure): void {
    for (const observer of requiredObservers)
      if (this.#stateOf(observer, leaver) !== 'left') requiredObservers.delete(observer);
  }

  /** Whether the member has called `leave` since its last boot. */
  isLeaving(node: NodeId): boolean {
    return this.#byNode.has(node);
  }

  /** Whether a call of `leave` is still running, and must resolve. */
  get hasPending(): boolean {
    return [...this.#byNode.values()].some(({ isPending }) => isPending);
  }

  isRequiredObserver(observer: NodeId, leaver: NodeId): boolean {
    return this.#byNode.get(leaver)?.requiredObservers.has(observer) ?? false;
  }

  /** Whether `observer` may report that `subject` has left: it has, or stale gossip says so. */
  mayHaveLeft(observer: NodeId, subject: NodeId): boolean {
    if (!this.#pastLeavers.has(subject)) return false;
    if (this.#truth.isDeadGossipAllowed(observer, subject) || this.isLeaving(subject)) return true;
    return this.#unrefutedLeavers.has(subject) && !this.#truth.isReachable(observer, subject);
  }

  hasEverLeft(node: NodeId): boolean {
    return this.#pastLeavers.has(node);
  }
}
