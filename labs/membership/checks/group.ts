/**
 * Parts B and C: checks each view that a member reports against the ground truth, and waits for all
 * members to agree.
 */

import type { Actions, NodeId } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { AGREE_APART_MS, AGREE_MS, type MemberState, PATIENCE_MS } from '../contract.ts';
import { formatBound, formatView } from '../feedback/format.ts';
import { GroundTruth } from './ground-truth.ts';
import type { MembershipCluster } from './types.ts';

const STATES: readonly unknown[] = ['alive', 'suspect', 'dead', 'left'];
const isAlive = (state: MemberState | undefined) => state === 'alive' || state === 'suspect';

// Students choose their message formats, so a member can only be found in them by its name.
const mentions = (value: unknown, member: NodeId) =>
  JSON.stringify(value ?? null).includes(`"${member}"`);
const filterToMember =
  (member: NodeId) =>
  (value: unknown): unknown =>
    JSON.parse(JSON.stringify(value ?? null), (_field, part) =>
      Array.isArray(part) && !part.includes(member)
        ? part.filter((item) => mentions(item, member))
        : part,
    );

/** A pair of members in which `observer` has a wrong view of `subject`. */
interface Disagreement {
  readonly observer: NodeId;
  readonly subject: NodeId;
}

export class GroupChecker extends GroundTruth {
  /** What each member has reported since its last boot. */
  readonly #views = new Map<NodeId, Map<NodeId, MemberState>>();
  /**
   * Set while no message is lost or late. A member that others can reach must not be suspected
   * then.
   */
  isNetworkReliable = false;
  /** How often each member has suspected one that was running. */
  readonly falseSuspicions = new Map<NodeId, number>();
  /** The longest time that the members took to agree. */
  slowestAgreementMs = 0;

  constructor(cluster: MembershipCluster) {
    super(cluster);
    cluster.onBoot((node) => this.#views.set(node, new Map()));
    cluster.onEmit((node, name, value) => {
      if (name === 'view') this.#onView(node, value);
    });
  }

  // ── Each report ────────────────────────────────────────────────────────────────────────────────

  #onView(node: NodeId, value: unknown): void {
    const { of, state } = (value ?? {}) as { of: NodeId; state: MemberState };
    const isValid = this.cluster.nodes.includes(of) && STATES.includes(state);
    this.cluster.expect(isValid, {
      kind: 'contract',
      ruleId: 'no-view',
      rule: 'A view has the name of a member and one of four states (contract, MemberOutputs)',
      evidence: `${node} reported ${JSON.stringify(value)} at ${formatSeconds(this.cluster.nowMs)}`,
      lookAt: 'which names and which states does the contract have?',
    });
    if (of === node) return;
    const summary = `${node} ${formatView({ of, state })} at ${formatSeconds(this.cluster.nowMs)}`;
    this.#viewChecks[state](node, of, summary);
    this.#views.get(node)?.set(of, state);
    this.hasChanged = true;
  }

  readonly #viewChecks: Record<MemberState, (node: NodeId, of: NodeId, summary: string) => void> = {
    alive: (node, of, summary) => {
      const isStale = this.isLongGone(of) && !this.hasJustStarted(node);
      this.cluster.expect(!isStale || this.isInGracePeriod(node, of), {
        kind: 'safety',
        ruleId: 'risen',
        rule: 'A member that is gone is not reported alive because of old news (handout, The contract)',
        evidence: `${summary}; ${this.describeMember(of)}`,
        lookAt: 'how old is this news, and what did this member still know of the one it is about?',
      });
    },
    suspect: (node, of, summary) => {
      if (this.isUnreachableFor(node, of, 0)) return;
      this.falseSuspicions.set(node, (this.falseSuspicions.get(node) ?? 0) + 1);
      if (this.isNetworkReliable)
        this.cluster.fail({
          kind: 'safety',
          ruleId: 'needless-doubt',
          rule: 'A member that others can reach is not suspected (SWIM §3; handout, The contract)',
          evidence: `${summary}; only some links are cut, and no message is lost or late on the others`,
          lookAt: 'which other members did it ask, and what did they find out?',
          picture: lastCalls(this.cluster, {
            title: `of ${node} to or about ${of}`,
            pick: ({ from, to, args }) => from === node && (to === of || mentions(args, of)),
            gist: filterToMember(of),
            rowsMax: 3,
          }),
        });
    },
    dead: (node, of, summary) => {
      const hasLeft = this.isLeaving(of);
      const mayBeDead =
        this.isInGracePeriod(node, of) || this.isUnreachableFor(node, of, PATIENCE_MS);
      if (!mayBeDead || this.witnessedLeave(node, of))
        this.cluster.fail({
          kind: 'safety',
          ruleId: hasLeft ? 'leaver-dead' : 'false-death',
          rule: hasLeft
            ? 'A member that has left is not declared dead (handout, The contract)'
            : `A member that others can reach, or that is silent for ${formatBound(PATIENCE_MS)} only, is not declared dead (contract, PATIENCE_MS)`,
          evidence: `${summary}; ${this.describeMember(of)}`,
          picture: this.#recentCalls(node, of),
        });
    },
    left: (node, of, summary) => {
      this.cluster.expect(this.isInGracePeriod(node, of) || this.isLeaving(of), {
        kind: 'safety',
        ruleId: 'false-leave',
        rule: 'Only a member that has called leave has left (contract, MemberState)',
        evidence: `${summary}; ${this.describeMember(of)}`,
        lookAt: 'in which of its lives did that member leave?',
      });
    },
  };

  // ── Whether they agree ─────────────────────────────────────────────────────────────────────────

  /** Fails the run unless all running, connected members agree in time on who is alive. */
  expectAgreement(withinMs = this.isPartitioned ? AGREE_APART_MS : AGREE_MS): void {
    const fromMs = this.cluster.nowMs;
    let disagreement = this.#findDisagreement();
    this.hasChanged = false;
    this.cluster.runUntil(() => {
      // Usually the same pair still disagrees, which saves comparing all others.
      if (
        this.hasChanged &&
        !(disagreement && this.#hasWrongView(disagreement.observer, disagreement.subject))
      )
        disagreement = this.#findDisagreement();
      this.hasChanged = false;
      return disagreement === undefined;
    }, withinMs);
    if (disagreement !== undefined) this.#failOnDisagreement(disagreement);
    this.slowestAgreementMs = Math.max(this.slowestAgreementMs, this.cluster.nowMs - fromMs);
  }

  /** All members must agree, and must still agree once no stale update can be in flight. */
  expectStableAgreement(): void {
    const fromMs = this.cluster.nowMs;
    this.expectAgreement();
    this.cluster.run(AGREE_MS - (this.cluster.nowMs - fromMs));
    this.expectAgreement(0);
    this.awaitNoSuspicions();
  }

  /**
   * Waits until no running member is suspected. After that, earlier changes excuse no wrong view.
   */
  awaitNoSuspicions(): void {
    const { nodes } = this.cluster;
    const isSuspected = (of: NodeId) =>
      this.isRunning(of) &&
      nodes.some((node) => this.isRunning(node) && this.stateOf(node, of) === 'suspect');
    this.hasChanged = true;
    const isSettled = this.cluster.runUntil(() => {
      const hasNoSuspicions = this.hasChanged && !nodes.some(isSuspected);
      this.hasChanged = false;
      return hasNoSuspicions;
    }, AGREE_MS);
    if (isSettled) this.endGracePeriods();
  }

  /**
   * Crashes a member, which all others must detect. This fails a submission that suspects nobody.
   */
  expectCrashDetected(node: NodeId): void {
    this.crash(node);
    this.expectAgreement();
  }

  /** What a member thinks of another; undefined when it has never heard of it. */
  stateOf(observer: NodeId, of: NodeId): MemberState | undefined {
    return this.#views.get(observer)?.get(of) ?? (of.startsWith('n') ? 'alive' : undefined);
  }

  #findDisagreement(): Disagreement | undefined {
    const { nodes } = this.cluster;
    for (const observer of nodes) {
      const of = nodes.find((other) => this.#hasWrongView(observer, other));
      if (of !== undefined) return { observer, subject: of };
    }
    return undefined;
  }

  #hasWrongView(observer: NodeId, of: NodeId): boolean {
    if (of === observer || !this.isRunning(observer)) return false;
    const isReachable = this.isRunning(of) && this.isConnected(observer, of);
    return isAlive(this.stateOf(observer, of)) !== isReachable;
  }

  #failOnDisagreement({ observer, subject: of }: Disagreement): never {
    const state = this.stateOf(observer, of);
    const others = this.cluster.nodes.filter(
      (node) => node !== observer && node !== of && this.isRunning(node),
    );
    const correctCount = others.filter((node) => !this.#hasWrongView(node, of)).length;
    const viewText =
      state === undefined
        ? `has not heard of ${of}`
        : formatView({ of, state }).replace('declares', 'has declared');
    const othersText =
      correctCount === 0
        ? 'no other member knows better'
        : `${correctCount} of ${others.length} others know better`;
    const facts = this.isConnected(observer, of)
      ? this.describeMember(of)
      : `${of} is cut off from it`;
    const evidence = `${observer} ${viewText} at ${formatSeconds(this.cluster.nowMs)}; ${facts}; ${othersText}${this.cluster.describeSilence(observer)}`;
    return this.cluster.fail({
      kind: 'liveness',
      evidence,
      picture: this.#recentCalls(observer, of),
      ...this.#ruleFor(of, state),
    });
  }

  /** The last calls between a member and an observer that is wrong about it. */
  #recentCalls(observer: NodeId, of: NodeId): string[] {
    const both = [observer, of];
    return lastCalls(this.cluster, {
      title: `between ${observer} and ${of} (of lists, what is about ${of})`,
      pick: ({ from, to }) => both.includes(from) && both.includes(to),
      gist: filterToMember(of),
      rowsMax: 4,
    });
  }

  #ruleFor(of: NodeId, state: MemberState | undefined) {
    const deadline = this.isPartitioned
      ? `within ${formatBound(AGREE_APART_MS)} (contract, AGREE_APART_MS)`
      : `within ${formatBound(AGREE_MS)} (contract, AGREE_MS)`;
    if (state === undefined) {
      return {
        ruleId: 'not-known',
        rule: `A newcomer is known to all ${deadline}`,
        lookAt: 'which member does a newcomer contact, and how does the news reach the others?',
      };
    }
    if (!isAlive(state)) {
      return {
        ruleId: 'not-back',
        rule: `A member that is back is alive for all others ${deadline}`,
        lookAt: 'does it know that it is regarded as dead, and how can it refute that?',
      };
    }
    if (this.hasLeft(of)) {
      return {
        ruleId: 'leave-lost',
        rule: `That a member has left is known to all ${deadline}`,
        lookAt: 'which members knew that it leaves when it was switched off?',
      };
    }
    return {
      ruleId: 'not-detected',
      rule: `A member that is gone is dead for all others ${deadline}`,
      lookAt: 'which member finds it out first, and how does the news reach the others?',
    };
  }
}

/** The length of a pause after which a member may be declared dead. */
const LONG_PAUSE_MS = 5000;

/** The actions of random plans. Each tolerates a member in any state. */
export const actions = {
  crash: (cluster, { node }: { node: NodeId }) => groupChecker(cluster).crash(node),
  restart: (cluster, { node }: { node: NodeId }) => groupChecker(cluster).restart(node),
  leave: (cluster, { node }: { node: NodeId }) => groupChecker(cluster).leave(node),
  nap: (cluster, { node }: { node: NodeId }) =>
    groupChecker(cluster).schedulePause(node, PATIENCE_MS),
  sleep: (cluster, { node }: { node: NodeId }) =>
    groupChecker(cluster).schedulePause(node, LONG_PAUSE_MS),
} satisfies Actions;

export const groupChecker = (cluster: MembershipCluster): GroupChecker =>
  cluster.state('group', () => new GroupChecker(cluster));
