/** Keeps what each member thinks of the others, and checks each report when it is made. */
import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { type MemberOutputs, type MemberState, TOLERATED_SILENCE_MS } from '../contract.ts';
import { callsAbout, callsBetween } from '../feedback/calls.ts';
import { formatBound, formatView } from '../feedback/format.ts';
import type { Departures } from './departures.ts';
import { type GroundTruth, isNewcomer } from './ground-truth.ts';
import type { MembershipCluster } from './types.ts';

const STATES: readonly unknown[] = ['alive', 'suspect', 'dead', 'left'];

export const isAlive = (state: MemberState | undefined) => state === 'alive' || state === 'suspect';

interface Report {
  readonly observer: NodeId;
  readonly of: NodeId;
  readonly state: MemberState;
}

export class Views {
  readonly #cluster: MembershipCluster;
  readonly #truth: GroundTruth;
  readonly #departures: Departures;
  /** What each member has reported since its last boot. */
  readonly #reported = new Map<NodeId, Map<NodeId, MemberState>>();
  readonly #falseSuspicions = new Map<NodeId, number>();
  /** Set while no message is lost or late. A member that others can reach is then not suspected. */
  isNetworkReliable = false;

  constructor(cluster: MembershipCluster, truth: GroundTruth, departures: Departures) {
    this.#cluster = cluster;
    this.#truth = truth;
    this.#departures = departures;
  }

  onBoot(node: NodeId): void {
    this.#reported.set(node, new Map());
  }

  /** `view` comes from the submission, and may be anything. */
  onReport(observer: NodeId, view: Partial<MemberOutputs['view']> | undefined): void {
    const { of = '', state } = view ?? {};
    if (!this.#cluster.nodes.includes(of) || state === undefined || !STATES.includes(state))
      this.#cluster.fail({
        kind: 'contract',
        ruleId: 'no-view',
        rule: 'A view has the name of a member and one of four states (contract, MemberOutputs)',
        evidence: `${observer} reported ${JSON.stringify(view)} at ${formatSeconds(this.#cluster.nowMs)}`,
        lookAt: 'which names and which states does the contract have?',
      });
    // Nobody talks to a member that has left, so it cannot know who is there.
    if (of === observer || this.#truth.hasLeft(observer)) return;
    const report = { observer, of, state };
    if (state === 'alive' || (state === 'suspect' && !isAlive(this.stateOf(observer, of))))
      this.#checkAlive(report);
    if (state === 'suspect') this.#checkSuspect(report);
    if (state === 'dead') this.#checkDead(report);
    if (state === 'left') this.#checkLeft(report);
    this.#reported.get(observer)?.set(of, state);
  }

  /** What a member thinks of another; undefined if it has never heard of it. */
  stateOf(observer: NodeId, of: NodeId): MemberState | undefined {
    return this.#reported.get(observer)?.get(of) ?? (isNewcomer(of) ? undefined : 'alive');
  }

  /** How often the member has suspected one that it could reach. */
  falseSuspicionCount(node: NodeId): number {
    return this.#falseSuspicions.get(node) ?? 0;
  }

  #checkAlive(report: Report): void {
    if (this.#truth.mayBeAlive(report.observer, report.of)) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'risen',
      rule: 'A member that is gone is not reported alive because of old news (handout, The contract)',
      evidence: this.#evidenceOf(report),
      lookAt: 'how old is this news, and what did this member still know of the one it is about?',
    });
  }

  #checkSuspect(report: Report): void {
    const { observer, of } = report;
    if (!this.#truth.isReachable(observer, of) || this.#departures.isLeaving(of)) return;
    this.#falseSuspicions.set(observer, this.falseSuspicionCount(observer) + 1);
    if (!this.isNetworkReliable) return;
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'needless-doubt',
      rule: 'A member that others can reach is not suspected (SWIM §3; handout, The contract)',
      evidence: `${this.#summaryOf(report)}; only some links are cut, and no message is lost or late on the others`,
      lookAt: 'which other members did it ask, and what did they find out?',
      picture: callsAbout(this.#cluster, observer, of),
    });
  }

  #checkDead(report: Report): void {
    const { observer, of } = report;
    const isWitness = this.#departures.isWitness(observer, of);
    const mayBeDead =
      this.#truth.isDeadGossipAllowed(observer, of) || this.#truth.isLongUnreachable(observer, of);
    if (mayBeDead && !isWitness) return;
    const details = {
      kind: 'safety',
      evidence: this.#evidenceOf(report),
      picture: callsBetween(this.#cluster, observer, of),
    } as const;
    if (isWitness)
      this.#cluster.fail({
        ...details,
        ruleId: 'leaver-dead',
        rule: 'A member that has left is not declared dead (handout, The contract)',
      });
    this.#cluster.fail({
      ...details,
      ruleId: 'false-death',
      rule: `A member that others can reach, or that is silent for ${formatBound(TOLERATED_SILENCE_MS)} only, is not declared dead (contract, TOLERATED_SILENCE_MS)`,
    });
  }

  #checkLeft(report: Report): void {
    const { observer, of } = report;
    if (this.#departures.mayHaveLeft(observer, of)) return;
    const hasEverLeft = this.#departures.hasEverLeft(of);
    this.#cluster.fail({
      kind: 'safety',
      ruleId: 'false-leave',
      rule: 'Only a member that has called leave has left (contract, MemberState)',
      evidence: `${this.#evidenceOf(report)}, and has ${hasEverLeft ? 'come back since it left' : 'never called leave'}`,
      lookAt: hasEverLeft
        ? 'in which of its lives did that member leave?'
        : 'what tells a member that has left from one that is dead?',
    });
  }

  #summaryOf({ observer, of, state }: Report): string {
    return `${observer} ${formatView({ of, state })} at ${formatSeconds(this.#cluster.nowMs)}`;
  }

  #evidenceOf(report: Report): string {
    const { of } = report;
    const isJustLeaving = this.#departures.isLeaving(of) && this.#truth.isRunning(of);
    const details = isJustLeaving ? `${of} is just leaving` : this.#truth.describe(of);
    return `${this.#summaryOf(report)}; ${details}`;
  }
}
