/** Keeps what each member thinks of the others, and checks each report when it is made. */
import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import type { MemberOutputs, MemberState } from '../contract.ts';
import { callsAbout, callsBetween } from './calls.ts';
import { clauses } from './clauses.ts';
import type { Departures } from './departures.ts';
import { formatView } from './format.ts';
import { type GroundTruth, isJoiningNode } from './ground-truth.ts';
import type { MembershipCluster } from './types.ts';

const STATES: readonly unknown[] = ['alive', 'suspect', 'dead', 'left'];

export const isAlive = (state: MemberState | undefined) => state === 'alive' || state === 'suspect';

interface ViewReport {
  readonly observer: NodeId;
  readonly subject: NodeId;
  readonly state: MemberState;
}

export class Views {
  readonly #cluster: MembershipCluster;
  readonly #truth: GroundTruth;
  readonly #departures: Departures;
  /** What each member has reported since its last boot. */
  readonly #viewsByObserver = new Map<NodeId, Map<NodeId, MemberState>>();
  readonly #falseSuspicions = new Map<NodeId, number>();
  readonly #doubtedMembers = new Set<NodeId>();
  /** Set while no message is lost or late. A member that others can reach is then not suspected. */
  isNetworkReliable = false;
  /** Members that were never declared dead, so stale gossip cannot excuse reporting them dead. */
  readonly neverDeclaredDead = new Set<NodeId>();

  constructor(cluster: MembershipCluster, truth: GroundTruth, departures: Departures) {
    this.#cluster = cluster;
    this.#truth = truth;
    this.#departures = departures;
  }

  onBoot(node: NodeId): void {
    this.#viewsByObserver.set(node, new Map());
  }

  /** `view` comes from the submission, and may be anything. */
  onReport(observer: NodeId, view: Partial<MemberOutputs['view']> | undefined): void {
    const { of: subject = '', state } = view ?? {};
    if (!this.#cluster.nodes.includes(subject) || state === undefined || !STATES.includes(state))
      this.#cluster.violate(
        clauses.noView,
        `${observer} reported ${JSON.stringify(view)} at ${formatSeconds(this.#cluster.nowMs)}`,
      );
    // A member that has left gets no more messages, so its reports are not checked.
    if (subject === observer || this.#truth.hasLeft(observer)) return;
    const report: ViewReport = { observer, subject, state };
    if (state === 'alive' || (state === 'suspect' && !isAlive(this.stateOf(observer, subject))))
      this.#checkAlive(report);
    if (state === 'suspect') this.#checkSuspect(report);
    if (state === 'dead') this.#checkDead(report);
    if (state === 'left') this.#checkLeft(report);
    if (state !== 'alive') this.#doubtedMembers.add(subject);
    this.#viewsByObserver.get(observer)?.set(subject, state);
  }

  /** What a member thinks of another; undefined if it has never heard of it. */
  stateOf(observer: NodeId, subject: NodeId): MemberState | undefined {
    return (
      this.#viewsByObserver.get(observer)?.get(subject) ??
      (isJoiningNode(subject) ? undefined : 'alive')
    );
  }

  /** Whether anybody has ever reported the member as other than alive. */
  wasDoubted(node: NodeId): boolean {
    return this.#doubtedMembers.has(node);
  }

  /** How often the member has suspected one that it could reach. */
  falseSuspicionCount(node: NodeId): number {
    return this.#falseSuspicions.get(node) ?? 0;
  }

  #checkAlive(report: ViewReport): void {
    if (this.#truth.mayBeAlive(report.observer, report.subject)) return;
    this.#cluster.violate(clauses.risen, this.#evidenceOf(report));
  }

  #checkSuspect(report: ViewReport): void {
    const { observer, subject } = report;
    if (!this.#truth.isReachable(observer, subject) || this.#departures.isLeaving(subject)) return;
    this.#falseSuspicions.set(observer, this.falseSuspicionCount(observer) + 1);
    if (!this.isNetworkReliable) return;
    this.#cluster.violate(
      clauses.needlessDoubt,
      `${this.#describeReport(report)}; only some links are cut, and no message is lost or late on the others`,
      { diagram: callsAbout(this.#cluster, observer, subject) },
    );
  }

  #checkDead(report: ViewReport): void {
    const { observer, subject } = report;
    const isRequiredObserver = this.#departures.isRequiredObserver(observer, subject);
    const mayBeDead =
      (this.#truth.isDeadGossipAllowed(observer, subject) &&
        !this.neverDeclaredDead.has(subject)) ||
      this.#truth.isLongUnreachable(observer, subject);
    if (mayBeDead && !isRequiredObserver) return;
    this.#cluster.violate(
      isRequiredObserver ? clauses.leaverDead : clauses.falseDeath,
      this.#evidenceOf(report),
      { diagram: callsBetween(this.#cluster, observer, subject) },
    );
  }

  #checkLeft(report: ViewReport): void {
    const { observer, subject } = report;
    if (this.#departures.mayHaveLeft(observer, subject)) return;
    const hasEverLeft = this.#departures.hasEverLeft(subject);
    this.#cluster.violate(
      clauses.falseLeave,
      `${this.#evidenceOf(report)}, and has ${hasEverLeft ? 'come back since it left' : 'never called leave'}`,
      {
        hint: hasEverLeft
          ? 'in which of its lives did that member leave?'
          : 'what tells a member that has left from one that is dead?',
      },
    );
  }

  #describeReport({ observer, subject, state }: ViewReport): string {
    return `${observer} ${formatView({ of: subject, state })} at ${formatSeconds(this.#cluster.nowMs)}`;
  }

  #evidenceOf(report: ViewReport): string {
    const { subject } = report;
    const isLeaveInProgress = this.#departures.isLeaving(subject) && this.#truth.isRunning(subject);
    const details = isLeaveInProgress
      ? `${subject} is just leaving`
      : this.#truth.describe(subject);
    return `${this.#describeReport(report)}; ${details}`;
  }
}
