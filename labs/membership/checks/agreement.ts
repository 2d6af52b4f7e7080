/**
 * Waits until the running members agree on who is alive, and fails the run if that takes too long.
 */

import type { NodeId, Rule } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { CONVERGE_MS, CONVERGE_PARTITIONED_MS } from '../contract.ts';
import { callsBetween } from './calls.ts';
import { clauses } from './clauses.ts';
import { formatTimeLimit, formatView } from './format.ts';
import { type GroundTruth, isJoiningNode } from './ground-truth.ts';
import { CONCURRENT_FAILURES_MAX } from './limits.ts';
import type { MembershipCluster } from './types.ts';
import { isAlive, type Views } from './views.ts';

/** A pair of members in which `observer` has a wrong view of `subject`. */
interface Disagreement {
  readonly observer: NodeId;
  readonly subject: NodeId;
}

export class Agreement {
  readonly #cluster: MembershipCluster;
  readonly #truth: GroundTruth;
  readonly #views: Views;
  /** The members that have booted, and have not been seen to agree with a peer since. */
  readonly #joiningNodes = new Set<NodeId>();
  /** Counts reports and faults, so that views are compared only after a change. */
  #version = 0;
  changedAtMs = 0;
  /** The longest time that the members took to agree. */
  slowestMs = 0;

  constructor(cluster: MembershipCluster, truth: GroundTruth, views: Views) {
    this.#cluster = cluster;
    this.#truth = truth;
    this.#views = views;
  }

  onChange(): void {
    this.#version++;
    this.changedAtMs = this.#cluster.nowMs;
  }

  onBoot(node: NodeId): void {
    this.#joiningNodes.add(node);
  }

  /** The time that the contract gives the members, from now. */
  get limitMs(): number {
    const undetectedFailures = (observer: NodeId) =>
      this.#cluster.nodes.filter(
        (subject) => !this.#truth.isRunning(subject) && this.#hasWrongView({ observer, subject }),
      ).length;
    const hasManyFailures = this.#truth.running.some(
      (node) => undetectedFailures(node) > CONCURRENT_FAILURES_MAX,
    );
    return this.#truth.isPartitioned || hasManyFailures ? CONVERGE_PARTITIONED_MS : CONVERGE_MS;
  }

  /** Runs until all agree. `elapsedMs` of the limit have passed already. */
  expectWithin(limitMs = this.limitMs, elapsedMs = 0): void {
    const fromMs = this.#cluster.nowMs - elapsedMs;
    let observers = this.#observers();
    let disagreement = this.#findDisagreement(observers);
    const hasToWait = disagreement !== undefined;
    this.#runUntil(
      () => {
        // Recheck the last disagreeing pair first. It usually still disagrees, which saves a scan.
        if (disagreement !== undefined && !this.#hasWrongView(disagreement))
          disagreement = this.#findDisagreement(observers);
        return disagreement === undefined;
      },
      Math.max(0, limitMs - elapsedMs),
    );
    if (disagreement !== undefined) {
      // A member may have become isolated meanwhile. It is exempt, and has still not joined.
      observers = this.#observers();
      disagreement = this.#findDisagreement(observers);
    }
    if (disagreement !== undefined) this.#fail(disagreement, limitMs);
    if (hasToWait) this.slowestMs = Math.max(this.slowestMs, this.#cluster.nowMs - fromMs);
    for (const node of observers) this.#joiningNodes.delete(node);
    this.#truth.onAgreement(observers);
  }

  /** Runs until no running member is suspected, and returns whether that has happened in time. */
  awaitNoSuspicions(): boolean {
    const { running } = this.#truth;
    if (this.#observers().length < running.length) return false;
    const isSuspected = (subject: NodeId) =>
      running.some((node) => this.#views.stateOf(node, subject) === 'suspect');
    return this.#runUntil(() => !running.some(isSuspected), CONVERGE_MS);
  }

  #runUntil(condition: () => boolean, withinMs: number): boolean {
    let checkedVersion: number | undefined;
    return this.#cluster.runUntil(() => {
      if (checkedVersion === this.#version) return false;
      checkedVersion = this.#version;
      return condition();
    }, withinMs);
  }

  /** The members that must agree: all but those connected to an isolated member. */
  #observers(): NodeId[] {
    const { running } = this.#truth;
    const isolatedNodes = running.filter((node) => this.#isIsolated(node, running));
    return running.filter(
      (node) => !isolatedNodes.some((other) => this.#truth.isConnected(node, other)),
    );
  }

  /**
   * Whether a member is exempt from agreement. One that has just booted is exempt until it can
   * reach a peer. So is a newcomer whose peers have all left and returned: it need not probe them,
   * and they do not know it.
   *
   * A member counts as just booted until an expectation has seen it agree. A scenario must
   * therefore expect agreement once before it takes a member's last peer away.
   */
  #isIsolated(node: NodeId, running: readonly NodeId[]): boolean {
    const peers = running.filter(
      (peer) => peer !== node && !isJoiningNode(peer) && this.#truth.isConnected(node, peer),
    );
    if (peers.length === 0) return this.#joiningNodes.has(node);
    const views = this.#views;
    return peers.every(
      (peer) => views.stateOf(node, peer) === 'left' && !views.stateOf(peer, node),
    );
  }

  #findDisagreement(observers: readonly NodeId[]): Disagreement | undefined {
    for (const observer of observers)
      for (const subject of this.#cluster.nodes)
        if (this.#hasWrongView({ observer, subject })) return { observer, subject };
    return undefined;
  }

  #hasWrongView({ observer, subject }: Disagreement): boolean {
    if (subject === observer || !this.#truth.isRunning(observer)) return false;
    const isReachable = this.#truth.isReachable(observer, subject);
    return isAlive(this.#views.stateOf(observer, subject)) !== isReachable;
  }

  #fail(disagreement: Disagreement, limitMs: number): never {
    const { observer, subject } = disagreement;
    const cluster = this.#cluster;
    const state = this.#views.stateOf(observer, subject);
    const others = this.#truth.running.filter((node) => node !== observer && node !== subject);
    const correctObservers = others.filter(
      (node) => !this.#hasWrongView({ observer: node, subject }),
    );
    const view =
      state === undefined
        ? `has not heard of ${subject}`
        : formatView({ of: subject, state }).replace('declares', 'has declared');
    const details = this.#truth.isConnected(observer, subject)
      ? this.#truth.describe(subject)
      : `${subject} is cut off from it`;
    const comparison =
      correctObservers.length === 0
        ? 'no other member knows better'
        : `${correctObservers.length} of ${others.length} others know better`;
    return cluster.violate(
      this.#brokenRuleOf(disagreement),
      `${observer} ${view} at ${formatSeconds(cluster.nowMs)}; ${details}; ${comparison}${cluster.describeSilence(observer)}; the limit is ${formatTimeLimit(limitMs)}`,
      { diagram: callsBetween(cluster, observer, subject) },
    );
  }

  #brokenRuleOf({ observer, subject }: Disagreement): Rule {
    const state = this.#views.stateOf(observer, subject);
    if (!this.#truth.isConnected(observer, subject)) return clauses.cutUnnoticed;
    if (state === undefined) return clauses.notKnown;
    if (!isAlive(state)) return clauses.notBack;
    return this.#truth.hasLeft(subject) ? clauses.leaveLost : clauses.notDetected;
  }
}
