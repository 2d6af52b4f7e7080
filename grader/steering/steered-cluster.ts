/**
 * A cluster that is stepped manually. Messages wait until they are delivered, disks finish by
 * themselves, and time passes only on request. Where the lab declares independent clocks, the clock
 * of a node stops, too, unless it is that node's turn.
 */
import type { InterceptedMessage } from '../cluster/delivery.ts';
import type { Cluster } from '../cluster/interface.ts';
import type { ManualControl } from '../cluster/manual-control.ts';
import type { MessageAction, NodeAction } from '../lab/steering-script.ts';
import type { NodeId } from '../node.ts';
import { seconds } from '../results/text.ts';
import { PendingMessages } from './pending-messages.ts';
import type { SteeringRules } from './rules.ts';

/** The latency of a message that is delivered by hand, and the least time that a step takes. */
const TICK_MS = 1;
/** The maximum time to wait for disks to become idle. */
const DISK_WAIT_MS = 100;
/** How long a step waits for something to happen. */
export const STEP_TIMEOUT_MS = 10_000;
/** Leaves time for messages released at the end to arrive within the contract's fault window. */
const DEADLINE_MARGIN_MS = 200;

/** Thrown when a step cannot be done. The message says why. */
export class StepRefusedError extends Error {
  override readonly name = 'StepRefusedError';
}

export interface SteeredClusterOptions {
  readonly cluster: Cluster;
  readonly control: ManualControl;
  readonly rules: SteeringRules;
  /** The time of the first fault, which is now unless the scenario has injected one. */
  readonly firstFaultAtMs: number;
}

export class SteeredCluster {
  readonly cluster: Cluster;
  readonly control: ManualControl;
  readonly rules: SteeringRules;
  readonly pendingMessages: PendingMessages;
  /** The ids of all nodes and clients. */
  readonly nodeIds: readonly NodeId[];
  readonly #deadlineMs: number;
  #outputCount = 0;

  constructor({ cluster, control, rules, firstFaultAtMs }: SteeredClusterOptions) {
    this.cluster = cluster;
    this.control = control;
    this.rules = rules;
    this.pendingMessages = new PendingMessages(cluster, rules);
    this.nodeIds = [...cluster.nodes, ...cluster.clients];
    this.#deadlineMs = firstFaultAtMs + rules.faultWindowMs - DEADLINE_MARGIN_MS;
    cluster.onEmit(() => void this.#outputCount++);
    control.intercept(this.pendingMessages);
    if (rules.hasIndependentClocks) for (const node of this.nodeIds) control.stopClock(node);
  }

  isRunning(node: NodeId): boolean {
    return this.cluster.isUp(node) && !this.cluster.isPaused(node);
  }

  /** The `role` in the node's `inspect()`, if it shows one. */
  roleOf(node: NodeId): string | undefined {
    const { role } = Object(this.rules.mayInspect(node) ? this.cluster.inspect(node) : undefined);
    return typeof role === 'string' ? role : undefined;
  }

  /** Why a node cannot do something now; undefined if it can. */
  nodeActionError(action: NodeAction | 'act', node: NodeId): string | undefined {
    const { cluster, rules } = this;
    if (action === 'restart') return cluster.isUp(node) ? `${node} is up` : undefined;
    if (action === 'resume') return cluster.isPaused(node) ? undefined : `${node} is not paused`;
    if (action !== 'act' && !rules.allowsFault(action, node))
      return `the contract of this part allows no ${action} of ${node}`;
    if (!cluster.isUp(node)) return `${node} is down`;
    const needsRunning = action === 'act' || action === 'pause';
    return needsRunning && cluster.isPaused(node) ? `${node} is paused` : undefined;
  }

  /** Why something cannot be done with a message now; undefined if it can. */
  messageActionError(action: MessageAction, { wire }: InterceptedMessage): string | undefined {
    if (action === 'deliver') {
      const isCut = this.control.isCut(wire);
      return isCut ? `the link to ${wire.to} is cut` : this.nodeActionError('act', wire.to);
    }
    const fault = action === 'drop' ? 'loss' : 'duplication';
    if (this.rules.allowsMessageFault(fault, wire)) return undefined;
    return `the contract of this part allows no ${fault} of this message`;
  }

  /** The oldest message that matches and can be delivered now. */
  nextDeliverable(matches: (message: InterceptedMessage) => boolean) {
    return this.pendingMessages.undelivered.find(
      (message) => matches(message) && this.messageActionError('deliver', message) === undefined,
    );
  }

  deliver(message: InterceptedMessage): void {
    this.pendingMessages.remove(message);
    this.advance(TICK_MS);
    message.arrive();
    this.#awaitDisks();
  }

  drop(message: InterceptedMessage): void {
    this.pendingMessages.remove(message);
    message.drop('dropped');
  }

  /** Advances a tick, so that operations completed in this step precede those of the next. */
  finishStep(): void {
    this.#awaitDisks();
    this.advance(TICK_MS);
  }

  #awaitDisks(): void {
    this.advance(0);
    this.advance(DISK_WAIT_MS, () => this.control.areDisksIdle);
  }

  /**
   * Advances the time of the cluster by `ms`, or until a condition holds. Returns whether it does.
   * @throws {StepRefusedError} if that would overrun the contract's fault window
   */
  advance(ms: number, stopCondition: () => boolean = () => false): boolean {
    const remainingMs = Math.max(0, this.#deadlineMs - this.cluster.nowMs);
    if (this.cluster.runUntil(stopCondition, Math.min(ms, remainingMs))) return true;
    if (ms <= remainingMs) return false;
    const windowText = seconds(this.rules.faultWindowMs);
    throw new StepRefusedError(
      `the contract promises that all faults are over within ${windowText}`,
    );
  }

  /** Runs `action` while the clocks of these nodes follow the cluster. Shared clocks always do. */
  withClocksRunning<T>(nodes: readonly NodeId[], action: () => T): T {
    if (!this.rules.hasIndependentClocks) return action();
    for (const node of nodes) this.control.startClock(node);
    const result = action();
    for (const node of nodes) this.control.stopClock(node);
    return result;
  }

  /** Runs the clocks of these nodes until there is any activity. Returns false on timeout. */
  awaitActivity(nodes: readonly NodeId[]): boolean {
    const fingerprint = () =>
      [
        this.cluster.count('messages'),
        this.#outputCount,
        this.control.pendingRequestCount,
        ...nodes.map((node) => this.roleOf(node)),
      ].join();
    const initialFingerprint = fingerprint();
    return this.withClocksRunning(nodes, () =>
      this.advance(STEP_TIMEOUT_MS, () => fingerprint() !== initialFingerprint),
    );
  }

  /** Like {@link advance}, but all clocks run, and the network delivers as usual. */
  runWithoutInterception(ms: number, stopCondition?: () => boolean): boolean {
    this.control.intercept(undefined);
    this.pendingMessages.releaseAll();
    const isConditionMet = this.withClocksRunning(this.nodeIds, () =>
      this.advance(ms, stopCondition),
    );
    this.control.intercept(this.pendingMessages);
    return isConditionMet;
  }

  /** Ends manual control, and heals all remaining faults. */
  endManualControl(): void {
    const { cluster, control, nodeIds } = this;
    control.intercept(undefined);
    if (this.rules.hasIndependentClocks) for (const node of nodeIds) control.startClock(node);
    if (nodeIds.some((from) => nodeIds.some((to) => control.isCut({ from, to })))) cluster.heal();
    for (const node of nodeIds) {
      cluster.resume(node);
      cluster.restart(node);
    }
    this.pendingMessages.releaseAll();
  }
}
