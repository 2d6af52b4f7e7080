/**
 * The ground truth: which members are running, silent, partitioned or gone, and since when. All
 * faults that affect it are injected through this class, so that each view can be checked. Stale
 * views are tolerated for a grace period after a change.
 */

import { endAfter, endFaults, type NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { AGREE_MS, LEAVE_MS, PATIENCE_MS } from '../contract.ts';
import { formatBound } from '../feedback/format.ts';
import type { MembershipCluster } from './types.ts';

/** The minimum gap between two pauses. Closer ones would act as a single long pause. */
const PAUSE_GAP_MS = 1500;

const NEVER = Number.POSITIVE_INFINITY;

export class GroundTruth {
  protected readonly cluster: MembershipCluster;
  /** Set if a view or the ground truth has changed since the views were last checked. */
  protected hasChanged = true;
  /** Since when a member has been down or paused; 0 before its first boot. */
  readonly #silentSinceMs = new Map<NodeId, number>();
  /** When each member last booted or resumed. */
  readonly #upSinceMs = new Map<NodeId, number>();
  /** For members that were away for long: until when others may still declare them dead. */
  readonly #graceUntilMs = new Map<NodeId, number>();
  readonly #leftAtMs = new Map<NodeId, number>();
  #leaving: NodeId | undefined;
  /** During a partition: the index of each member's side. */
  #partitionOf = new Map<NodeId, number>();
  #partitionedAtMs = NEVER;
  /** Until when any member may still be declared dead because of a partition that has healed. */
  #partitionGraceUntilMs = 0;

  constructor(cluster: MembershipCluster) {
    this.cluster = cluster;
    for (const node of cluster.nodes) this.#silentSinceMs.set(node, 0);
    cluster.onBoot((node) => this.#markRunning(node));
  }

  // ── Faults ─────────────────────────────────────────────────────────────────────────────────────

  crash(node: NodeId): void {
    if (!this.cluster.isUp(node)) return;
    this.cluster.crash(node);
    this.#markSilent(node);
  }

  /** Starts a member that is down. This is also how a newcomer first boots. */
  restart(node: NodeId): void {
    this.cluster.restart(node);
  }

  pause(node: NodeId): void {
    if (!this.cluster.isUp(node) || this.cluster.isPaused(node)) return;
    this.cluster.pause(node);
    this.#markSilent(node);
  }

  resume(node: NodeId): void {
    if (!this.cluster.isPaused(node)) return;
    this.#markRunning(node);
    this.cluster.resume(node);
  }

  /** Pauses a member, runs for `ms`, and resumes it. */
  pauseFor(node: NodeId, ms: number): void {
    this.pause(node);
    this.cluster.run(ms);
    this.resume(node);
  }

  /**
   * Pauses a member for `ms` without running the cluster. Does nothing if it has only just resumed.
   */
  schedulePause(node: NodeId, ms: number): void {
    if (this.cluster.nowMs - this.#runningSinceMs(node) < PAUSE_GAP_MS) return;
    this.pause(node);
    endAfter(this.cluster, ms, () => this.resume(node));
  }

  /** Ends all faults, and resumes or restarts every member. */
  recoverAll(): void {
    endFaults(this.cluster);
    for (const node of this.cluster.nodes) {
      this.resume(node);
      this.restart(node);
    }
  }

  partition(...parts: readonly (readonly NodeId[])[]): void {
    this.cluster.partition(...parts);
    this.#partitionOf = new Map(parts.flatMap((part, i) => part.map((node) => [node, i] as const)));
    this.#partitionedAtMs = this.cluster.nowMs;
    this.hasChanged = true;
  }

  heal(): void {
    this.cluster.heal();
    const { nowMs } = this.cluster;
    if (nowMs - this.#partitionedAtMs > PATIENCE_MS) this.#partitionGraceUntilMs = nowMs + AGREE_MS;
    this.#partitionOf.clear();
    this.#partitionedAtMs = NEVER;
    this.hasChanged = true;
  }

  /** The member leaves, runs on for `lingerMs`, and is switched off. */
  leave(node: NodeId, lingerMs = 0): void {
    if (!this.cluster.isUp(node) || this.cluster.isPaused(node)) return;
    const fromMs = this.cluster.nowMs;
    let hasResolved = false;
    this.#leaving = node;
    this.cluster.request(node, 'leave', [], () => {
      hasResolved = true;
    });
    const isInTime = this.cluster.runUntil(() => hasResolved, LEAVE_MS);
    this.cluster.expect(isInTime, {
      ruleId: 'leave-hangs',
      rule: `After ${formatBound(LEAVE_MS)}, leave has resolved (contract, LEAVE_MS)`,
      evidence: `leave of ${node} was called at ${formatSeconds(fromMs)}, and has not resolved`,
      lookAt: 'for what does it wait, and does that always come?',
    });
    this.#leftAtMs.set(node, this.cluster.nowMs);
    this.#leaving = undefined;
    this.hasChanged = true;
    this.cluster.run(lingerMs);
    this.cluster.crash(node);
    this.#markSilent(node);
  }

  /** Ends all grace periods, so that earlier faults no longer excuse a wrong view. */
  protected endGracePeriods(): void {
    for (const node of this.#graceUntilMs.keys()) this.#graceUntilMs.set(node, 0);
    this.#partitionGraceUntilMs = 0;
  }

  #markSilent(node: NodeId): void {
    // A member that crashes in a pause has been silent for longer.
    if (!this.#silentSinceMs.has(node)) this.#silentSinceMs.set(node, this.cluster.nowMs);
    this.hasChanged = true;
  }

  #markRunning(node: NodeId): void {
    const { nowMs } = this.cluster;
    const silentMs = nowMs - (this.#silentSinceMs.get(node) ?? nowMs);
    const wasGone = this.#leftAtMs.delete(node) || silentMs > PATIENCE_MS;
    if (wasGone) this.#graceUntilMs.set(node, nowMs + AGREE_MS);
    this.#silentSinceMs.delete(node);
    this.#upSinceMs.set(node, nowMs);
    this.hasChanged = true;
  }

  // ── What is true ───────────────────────────────────────────────────────────────────────────────

  protected isRunning(node: NodeId): boolean {
    return !this.#silentSinceMs.has(node) && !this.#leftAtMs.has(node);
  }

  protected isConnected(a: NodeId, b: NodeId): boolean {
    return this.#partitionOf.get(a) === this.#partitionOf.get(b);
  }

  protected get isPartitioned(): boolean {
    return this.#partitionOf.size > 0;
  }

  protected hasLeft(node: NodeId): boolean {
    return this.#leftAtMs.has(node);
  }

  /** Whether the member has left, or its `leave` is still running. */
  protected isLeaving(node: NodeId): boolean {
    return this.#leftAtMs.has(node) || this.#leaving === node;
  }

  /** Whether `subject` has been silent, or cut off from `observer`, for at least `forMs`. */
  protected isUnreachableFor(observer: NodeId, subject: NodeId, forMs: number): boolean {
    const partitionedAtMs = this.isConnected(observer, subject) ? NEVER : this.#partitionedAtMs;
    const sinceMs = Math.min(this.#silentSinceMs.get(subject) ?? NEVER, partitionedAtMs);
    return this.cluster.nowMs - sinceMs >= forMs;
  }

  /** Whether the member crashed or left so long ago that all others must know. */
  protected isLongGone(node: NodeId): boolean {
    const goneAt = Math.min(
      this.#silentSinceMs.get(node) ?? NEVER,
      this.#leftAtMs.get(node) ?? NEVER,
    );
    return this.cluster.nowMs - goneAt >= AGREE_MS;
  }

  /** Whether the member started so recently that it cannot yet recognise a stale update. */
  protected hasJustStarted(node: NodeId): boolean {
    return this.cluster.nowMs - this.#runningSinceMs(node) < AGREE_MS;
  }

  /** Whether a stale update can explain why `observer` regards `subject` as gone. */
  protected isInGracePeriod(observer: NodeId, subject: NodeId): boolean {
    const untilMs = Math.max(this.#graceUntilMs.get(subject) ?? 0, this.#partitionGraceUntilMs);
    const isObserverNew = this.hasJustStarted(observer) && this.#graceUntilMs.has(subject);
    return this.cluster.nowMs < untilMs || isObserverNew;
  }

  /** Whether `observer` was running when `subject` left. */
  protected witnessedLeave(observer: NodeId, subject: NodeId): boolean {
    const leftAt = this.#leaving === subject ? this.cluster.nowMs : this.#leftAtMs.get(subject);
    return leftAt !== undefined && this.#runningSinceMs(observer) < leftAt;
  }

  /** Describes a member for the evidence, such as `n3 has been silent since 1.204 s`. */
  protected describeMember(node: NodeId): string {
    const leftAt = this.#leftAtMs.get(node);
    const since = this.#silentSinceMs.get(node);
    const runningSinceMs = this.#runningSinceMs(node);
    if (this.#leaving === node) return `${node} is just leaving`;
    if (leftAt !== undefined) return `${node} left at ${formatSeconds(leftAt)}`;
    if (since !== undefined) return `${node} has been silent since ${formatSeconds(since)}`;
    return runningSinceMs > 0
      ? `${node} has been running since ${formatSeconds(runningSinceMs)}`
      : `${node} is running`;
  }

  #runningSinceMs(node: NodeId): number {
    return this.#upSinceMs.get(node) ?? 0;
  }
}
