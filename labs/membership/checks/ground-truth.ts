/**
 * The ground truth: which members are running, silent, cut off or gone, and since when. It also
 * says for how long stale gossip about a member can still be in flight. Views are judged against
 * it.
 */
import type { NodeId } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { CONVERGE_MS, CONVERGE_PARTITIONED_MS, TOLERATED_SILENCE_MS } from '../contract.ts';
import { CONCURRENT_FAILURES_MAX, RECOVERY_MS, WARM_UP_MS } from './limits.ts';
import type { MembershipCluster } from './types.ts';

const NEVER = Number.POSITIVE_INFINITY;
const LONG_AGO = Number.NEGATIVE_INFINITY;

export const isJoiningNode = (node: NodeId) => node.startsWith('j');

/** A time in which a member cannot be heard. Outages in quick succession count as one. */
class Outage {
  sinceMs = LONG_AGO;
  #continuesUntilMs = LONG_AGO;

  begin(nowMs: number): void {
    if (nowMs >= this.#continuesUntilMs) this.sinceMs = nowMs;
    this.#continuesUntilMs = NEVER;
  }

  /** An outage that begins within `recoveryMs` continues this one. */
  end(nowMs: number, recoveryMs: number): void {
    this.#continuesUntilMs = nowMs + recoveryMs;
  }

  isLong(nowMs: number): boolean {
    return nowMs - this.sinceMs > TOLERATED_SILENCE_MS;
  }
}

class MemberRecord {
  /** The member is down or paused. */
  readonly silence = new Outage();
  /** The member is silent, or the network is partitioned. */
  readonly unreachability = new Outage();
  /** Undefined while the member runs. */
  silentSinceMs: number | undefined = 0;
  runningSinceMs = 0;
  bootedAtMs = NEVER;
  hasRestarted = false;
  /** When its `leave` resolved, unless it has booted since. */
  leftAtMs: number | undefined;
  /** When the members last agreed that it was running. Reset when it restarts or resumes. */
  agreedAtMs = NEVER;
  /** It is gone, and the others have not yet been seen to agree on that. */
  isDetectionPending = false;
  /** The deadline by which every member must know that it is gone. */
  knownGoneAtMs = CONVERGE_MS;
  /** Until this time, gossip that it is gone counts as stale rather than wrong. */
  deadGossipUntilMs = LONG_AGO;
  /** Until this time, gossip that it is alive counts as stale rather than wrong. */
  aliveGossipUntilMs = LONG_AGO;
}

export class GroundTruth {
  readonly #cluster: MembershipCluster;
  readonly #members: ReadonlyMap<NodeId, MemberRecord>;
  /** During a partition: the index of each member's side. */
  #sideOf = new Map<NodeId, number>();

  constructor(cluster: MembershipCluster) {
    this.#cluster = cluster;
    this.#members = new Map(cluster.nodes.map((node) => [node, new MemberRecord()]));
    // Initial members are expected from the start. Nobody misses a newcomer before its first boot.
    for (const node of cluster.nodes)
      if (!isJoiningNode(node)) this.#recordOf(node).silence.begin(0);
  }

  // ── What happens ───────────────────────────────────────────────────────────────────────────────

  onBoot(node: NodeId): void {
    const { nowMs } = this.#cluster;
    const member = this.#recordOf(node);
    // A persisted member list dates from before the crash, so it may be stale.
    if (this.#cluster.diskBytes(node) > 0) this.#allowStaleGossipFrom(member, member.silence);
    if (member.bootedAtMs === NEVER && (isJoiningNode(node) || nowMs === 0))
      this.#onFirstBoot(member);
    else this.#onRunning(member, WARM_UP_MS);
    member.hasRestarted = member.bootedAtMs !== NEVER;
    member.bootedAtMs = nowMs;
    member.leftAtMs = undefined;
  }

  /** The member has crashed, or is paused. */
  onSilent(node: NodeId): void {
    const { nowMs } = this.#cluster;
    const member = this.#recordOf(node);
    if (member.silentSinceMs !== undefined) return;
    member.silentSinceMs = nowMs;
    member.silence.begin(nowMs);
    member.unreachability.begin(nowMs);
    if (member.leftAtMs === undefined) this.#onGone(member);
  }

  onResume(node: NodeId): void {
    const member = this.#recordOf(node);
    if (member.silence.isLong(this.#cluster.nowMs))
      this.#allowStaleGossipFrom(member, member.silence);
    this.#onRunning(member, RECOVERY_MS);
  }

  onLeft(node: NodeId): void {
    const member = this.#recordOf(node);
    member.leftAtMs = this.#cluster.nowMs;
    this.#onGone(member);
  }

  /** The member boots after a call of `leave`, which need not have resolved. */
  onRejoin(node: NodeId): void {
    this.#allowDeadGossip(this.#recordOf(node));
  }

  /** The network is cut into these parts, or is whole if there are none. */
  onPartition(parts: readonly (readonly NodeId[])[]): void {
    const { nowMs } = this.#cluster;
    const wasPartitioned = this.isPartitioned;
    this.#sideOf = new Map(parts.flatMap((part, i) => part.map((node) => [node, i] as const)));
    for (const member of this.#members.values()) {
      if (member.bootedAtMs === NEVER) continue;
      if (wasPartitioned && member.unreachability.isLong(nowMs)) {
        this.#allowDeadGossip(member);
        this.#allowStaleGossipFrom(member, member.unreachability);
      }
      if (this.isPartitioned) member.unreachability.begin(nowMs);
      else if (member.silentSinceMs === undefined) member.unreachability.end(nowMs, WARM_UP_MS);
      if (member.deadGossipUntilMs > nowMs) this.#allowDeadGossip(member);
    }
    this.#postponeDeadlines();
  }

  /** These members agree on who is alive. */
  onAgreement(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.#recordOf(node).agreedAtMs = this.#cluster.nowMs;
    for (const member of this.#members.values()) member.isDetectionPending = false;
  }

  /**
   * All agree, and no running member is suspected. Only absent members can still hold stale gossip.
   */
  onConverged(): void {
    for (const member of this.#members.values())
      member.deadGossipUntilMs = Math.min(member.deadGossipUntilMs, this.#cluster.nowMs);
  }

  #onFirstBoot(member: MemberRecord): void {
    const { nowMs } = this.#cluster;
    member.silentSinceMs = undefined;
    member.runningSinceMs = nowMs;
    member.silence.end(nowMs, 0);
    if (this.isPartitioned) member.unreachability.begin(nowMs);
  }

  #onRunning(member: MemberRecord, recoveryMs: number): void {
    const { nowMs } = this.#cluster;
    const outage = this.isPartitioned ? member.silence : member.unreachability;
    if (outage.isLong(nowMs)) this.#allowDeadGossip(member);
    member.silence.end(nowMs, recoveryMs);
    if (!this.isPartitioned) member.unreachability.end(nowMs, recoveryMs);
    member.silentSinceMs = undefined;
    member.runningSinceMs = nowMs;
    member.agreedAtMs = NEVER;
    member.isDetectionPending = false;
  }

  #onGone(member: MemberRecord): void {
    member.knownGoneAtMs = this.#cluster.nowMs + CONVERGE_MS;
    member.isDetectionPending = true;
    this.#postponeDeadlines();
  }

  /**
   * During a partition, or after many failures, extends the detection deadlines that are still
   * open.
   */
  #postponeDeadlines(): void {
    const { nowMs } = this.#cluster;
    const members = [...this.#members.values()];
    const undetectedMembers = members.filter(
      ({ isDetectionPending, knownGoneAtMs }) => isDetectionPending && knownGoneAtMs > nowMs,
    );
    if (!this.isPartitioned && undetectedMembers.length <= CONCURRENT_FAILURES_MAX) return;
    for (const member of undetectedMembers) member.knownGoneAtMs = nowMs + CONVERGE_PARTITIONED_MS;
  }

  #allowDeadGossip(member: MemberRecord): void {
    member.deadGossipUntilMs = Math.max(
      member.deadGossipUntilMs,
      this.#cluster.nowMs + this.#convergenceLimitMs,
    );
  }

  /**
   * A member returning from an outage may spread any gossip that was current when the outage began.
   */
  #allowStaleGossipFrom(source: MemberRecord, { sinceMs }: Outage): void {
    const untilMs = this.#cluster.nowMs + this.#convergenceLimitMs;
    for (const member of this.#members.values()) {
      if (member === source) continue;
      if (member.deadGossipUntilMs > sinceMs) this.#allowDeadGossip(member);
      // The others can tell that gossip from `source` is stale, unless only `source` received the
      // last messages of `member`.
      const hasMissedAgreement = member.agreedAtMs !== NEVER && member.agreedAtMs > sinceMs;
      if (member.knownGoneAtMs > sinceMs && !hasMissedAgreement)
        member.aliveGossipUntilMs = untilMs;
    }
  }

  /**
   * How long views may take to converge, even for a member that must detect every failure itself.
   */
  get #convergenceLimitMs(): number {
    const goneCount = this.#cluster.nodes.filter(
      (node) => this.#recordOf(node).bootedAtMs !== NEVER && !this.isRunning(node),
    ).length;
    return this.isPartitioned || goneCount > CONCURRENT_FAILURES_MAX
      ? CONVERGE_PARTITIONED_MS
      : CONVERGE_MS;
  }

  // ── What is true ───────────────────────────────────────────────────────────────────────────────

  get running(): NodeId[] {
    return this.#cluster.nodes.filter((node) => this.isRunning(node));
  }

  get isPartitioned(): boolean {
    return this.#sideOf.size > 0;
  }

  isRunning(node: NodeId): boolean {
    const { silentSinceMs, leftAtMs } = this.#recordOf(node);
    return silentSinceMs === undefined && leftAtMs === undefined;
  }

  isConnected(a: NodeId, b: NodeId): boolean {
    return this.#sideOf.get(a) === this.#sideOf.get(b);
  }

  /** Whether `subject` runs, on the same side as `observer`. */
  isReachable(observer: NodeId, subject: NodeId): boolean {
    return this.isRunning(subject) && this.isConnected(observer, subject);
  }

  hasLeft(node: NodeId): boolean {
    return this.#recordOf(node).leftAtMs !== undefined;
  }

  /** The time since the member last booted; negative before its first boot. */
  uptimeMs(node: NodeId): number {
    return this.#cluster.nowMs - this.#recordOf(node).bootedAtMs;
  }

  /** Whether the member has been silent for longer than `TOLERATED_SILENCE_MS`. */
  isLongSilent(node: NodeId): boolean {
    const { silentSinceMs, silence } = this.#recordOf(node);
    return silentSinceMs !== undefined && silence.isLong(this.#cluster.nowMs);
  }

  /**
   * Whether `subject` has left, or has been unreachable from `observer` for longer than
   * `TOLERATED_SILENCE_MS`.
   */
  isLongUnreachable(observer: NodeId, subject: NodeId): boolean {
    if (this.isReachable(observer, subject)) return false;
    return (
      this.hasLeft(subject) || this.#recordOf(subject).unreachability.isLong(this.#cluster.nowMs)
    );
  }

  /** Whether gossip that the member is gone can still be in flight. */
  hasDeadGossip(node: NodeId): boolean {
    return this.#cluster.nowMs < this.#recordOf(node).deadGossipUntilMs;
  }

  /** Whether the last silence of `observer` began before `subject` had restarted and warmed up. */
  hasMissedRestart(observer: NodeId, subject: NodeId): boolean {
    const { hasRestarted, bootedAtMs } = this.#recordOf(subject);
    return hasRestarted && this.#recordOf(observer).silence.sinceMs < bootedAtMs + WARM_UP_MS;
  }

  /** Whether stale gossip explains why `observer` regards `subject` as gone. */
  isDeadGossipAllowed(observer: NodeId, subject: NodeId): boolean {
    const wasEverGone = this.#recordOf(subject).deadGossipUntilMs !== LONG_AGO;
    return this.hasDeadGossip(subject) || (wasEverGone && this.#hasJustStarted(observer));
  }

  /** Whether `observer` may report `subject` as alive: it is, or stale gossip may still say so. */
  mayBeAlive(observer: NodeId, subject: NodeId): boolean {
    if (this.isRunning(subject) || this.#hasJustStarted(observer)) return true;
    const { knownGoneAtMs, aliveGossipUntilMs } = this.#recordOf(subject);
    const { nowMs } = this.#cluster;
    const { unreachability, runningSinceMs } = this.#recordOf(observer);
    // A member that was paused meanwhile is still processing its queued messages.
    const isCatchingUp =
      unreachability.sinceMs < knownGoneAtMs && nowMs - runningSinceMs < CONVERGE_MS;
    return nowMs < Math.max(knownGoneAtMs, aliveGossipUntilMs) || isCatchingUp;
  }

  /** A member that has just started knows nothing against which it could check stale gossip. */
  #hasJustStarted(node: NodeId): boolean {
    return this.uptimeMs(node) < this.#convergenceLimitMs;
  }

  /** Describes a member for the evidence, such as `n3 has been silent since 1.204 s`. */
  describe(node: NodeId): string {
    const { leftAtMs, silentSinceMs, runningSinceMs } = this.#recordOf(node);
    if (leftAtMs !== undefined) return `${node} left at ${formatSeconds(leftAtMs)}`;
    if (silentSinceMs !== undefined)
      return `${node} has been silent since ${formatSeconds(silentSinceMs)}`;
    return runningSinceMs > 0
      ? `${node} has been running since ${formatSeconds(runningSinceMs)}`
      : `${node} is running`;
  }

  #recordOf(node: NodeId): MemberRecord {
    const member = this.#members.get(node);
    if (member === undefined) throw new Error(`${node} is not a member`);
    return member;
  }
}
