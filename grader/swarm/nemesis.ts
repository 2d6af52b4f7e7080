/**
 * Injects the faults of one run, and ends them. It enforces the envelope regardless of the plan, so
 * that a shrunk plan cannot fail a correct program.
 */
import type { Cluster } from '../cluster/interface.ts';
import type { Connectivity } from '../lab/clause.ts';
import { type Envelope, type FaultKind, PERSISTENT_FAULTS } from '../lab/envelope.ts';
import type { NodeId } from '../node.ts';
import { SeededRandom } from '../sim/prng.ts';
import { eligibleNodes } from './draw-fault.ts';
import { MessageFaults } from './message-faults.ts';
import { type EndFault, NodeFaults } from './node-faults.ts';
import { mayOutlastEnvelope } from './outage.ts';
import type { InjectStep } from './steps.ts';
import type { SwarmEvent, Triggers } from './triggers.ts';

export interface NemesisOptions {
  readonly cluster: Cluster;
  readonly envelope: Envelope;
  readonly triggers: Triggers;
  readonly targets: () => readonly NodeId[];
  readonly groups: () => readonly (readonly NodeId[])[];
}

interface ActiveFault {
  readonly kind: FaultKind;
  readonly nodes: readonly NodeId[];
  readonly end: () => void;
}

/** The one fault that outlasts the envelope's longest. Only `recover` ends it. */
interface Outage {
  readonly fault: ActiveFault;
  readonly leastEndMs: number;
  readonly latestEndMs: number;
  readonly endEventCount: number;
}

/** Ordinary messages and disk writes are over within this time. */
const SETTLE_MS = 100;

export class Nemesis {
  readonly #options: NemesisOptions;
  readonly #nodeFaults: NodeFaults;
  readonly #messageFaults: MessageFaults;
  readonly #activeFaults = new Set<ActiveFault>();
  /** No fault begins or lasts beyond this time, which the first fault sets. */
  #deadlineMs = Number.POSITIVE_INFINITY;
  #areFaultsFrozen = false;
  #outage: Outage | undefined;

  constructor(options: NemesisOptions) {
    const { cluster, envelope, triggers } = options;
    this.#options = options;
    this.#nodeFaults = new NodeFaults(cluster);
    this.#messageFaults = new MessageFaults({
      cluster,
      limits: envelope.faults,
      triggers,
      deadlineMs: () => this.#contractDeadlineMs,
    });
  }

  /** The time by which the contract promises that all faults are over. */
  get #contractDeadlineMs(): number {
    return this.#options.envelope.areFaultsBounded ? this.#deadlineMs : Number.POSITIVE_INFINITY;
  }

  /** Whether the time for faults is still running. */
  get mayInject(): boolean {
    return !this.#areFaultsFrozen && this.#options.cluster.nowMs < this.#deadlineMs;
  }

  /** Returns a function that ends the fault early, or undefined if the fault did not begin. */
  inject(step: InjectStep, event?: SwarmEvent): EndFault | undefined {
    const { cluster, envelope } = this.#options;
    if (envelope.faults[step.fault] === undefined)
      throw new Error(`the envelope has no fault "${step.fault}"`);
    if (!this.mayInject) return undefined;
    const nodes = this.#resolveTargets(step, event);
    const forMs = Math.min(step.forMs, envelope.longestFaultMs, this.#msBeforeTimer(step, nodes));
    if (forMs < 0) return undefined;
    if (this.#deadlineMs === Number.POSITIVE_INFINITY) this.#setDeadline();
    if (event?.words !== undefined) cluster.note(event.words);
    const end =
      'messages' in step
        ? this.#messageFaults.begin(step, nodes)
        : this.#nodeFaults.begin(step, nodes);
    const fault = { kind: step.fault, nodes, end };
    this.#activeFaults.add(fault);
    if (step.outageEvents !== undefined && mayOutlastEnvelope(cluster, envelope)) {
      this.#outage ??= {
        fault,
        leastEndMs: cluster.nowMs + forMs,
        latestEndMs: cluster.nowMs + step.forMs,
        endEventCount: cluster.eventCount + step.outageEvents,
      };
      if (this.#outage.fault === fault) return undefined;
    }
    const endUnlessFrozen = () => {
      if (!this.#areFaultsFrozen) this.#end(fault);
    };
    cluster.after(forMs, endUnlessFrozen);
    return endUnlessFrozen;
  }

  /** The longest that a pause may last, if it is to end before a timer. Negative if it is too late. */
  #msBeforeTimer(step: InjectStep, nodes: readonly NodeId[]): number {
    if (step.fault !== 'pause' || step.beforeTimerMs === undefined) return Number.POSITIVE_INFINITY;
    const nextMs = Math.min(...nodes.map((node) => this.#options.cluster.nextTimerMs(node)));
    return Number.isFinite(nextMs) ? nextMs - step.beforeTimerMs : -1;
  }

  /**
   * If faults are unbounded, the window is doubled, because the end of one fault can trigger
   * another.
   */
  #setDeadline(): void {
    const { cluster, envelope } = this.#options;
    const windowMs = envelope.longestFaultMs * (envelope.areFaultsBounded ? 1 : 2);
    this.#deadlineMs = cluster.nowMs + windowMs;
    cluster.after(windowMs, () => {
      if (envelope.areFaultsBounded || !this.#areFaultsFrozen) this.#endAll(this.#outage?.fault);
    });
  }

  #resolveTargets(
    { fault, nodes, target, seed = 0 }: InjectStep,
    event?: SwarmEvent,
  ): readonly NodeId[] {
    const { envelope, targets, groups } = this.#options;
    const candidates = {
      preferred: () => targets().map((node) => [node]),
      group: groups,
      source: () => (event === undefined ? [] : [[event.source]]),
      receiver: () => (event === undefined ? [] : [[event.receiver ?? event.source]]),
    };
    const eligibleGroups = (target === undefined ? [] : candidates[target]())
      .map((group) => eligibleNodes(envelope.faults, fault, group))
      .filter((group) => group.length > 0);
    return eligibleGroups.length === 0 ? nodes : new SeededRandom(seed).pick(eligibleGroups);
  }

  #end(fault: ActiveFault): void {
    if (!this.#activeFaults.delete(fault)) return;
    fault.end();
    const [source] = fault.nodes;
    if (source !== undefined) this.#options.triggers.publish({ kind: 'recovery', source });
  }

  #endAll(except?: ActiveFault): void {
    for (const fault of this.#activeFaults) if (fault !== except) this.#end(fault);
  }

  #awaitOutage(): void {
    if (this.#outage === undefined) return;
    const { cluster } = this.#options;
    const { fault, leastEndMs, latestEndMs, endEventCount } = this.#outage;
    cluster.run(Math.max(0, leastEndMs - cluster.nowMs));
    const isSpent = () => cluster.eventCount >= endEventCount;
    cluster.runUntil(isSpent, Math.max(0, latestEndMs - cluster.nowMs));
    this.#end(fault);
    this.#outage = undefined;
  }

  /**
   * Ends all faults but crashes, pauses and cuts, which persist until {@link recover}. Returns
   * undefined if none of these is left.
   */
  holdPersistentFaults(): Connectivity | undefined {
    const { cluster, triggers } = this.#options;
    triggers.cancel();
    this.#areFaultsFrozen = true;
    for (const fault of this.#activeFaults)
      if (!PERSISTENT_FAULTS.includes(fault.kind)) this.#end(fault);
    const allNodes = [...cluster.nodes, ...cluster.clients];
    for (const node of allNodes) cluster.disarm(node);
    if (this.#activeFaults.size > 0) this.#awaitQuiescence();
    if (this.#activeFaults.size === 0) return undefined;
    const running = allNodes.filter((node) => cluster.isUp(node) && !cluster.isPaused(node));
    const reaches = (from: NodeId, to: NodeId) => !this.#nodeFaults.isCut(from, to);
    return {
      running,
      reaches,
      areConnected: (a, b) =>
        running.includes(a) && running.includes(b) && reaches(a, b) && reaches(b, a),
      remainingMs: () => Math.max(0, this.#contractDeadlineMs - cluster.nowMs),
    };
  }

  /** Waits for faults to expire (frozen ones end at once), and then for their after-effects. */
  recover(): void {
    const { cluster, envelope, triggers } = this.#options;
    const haveFaultsEnded = () =>
      !triggers.areScheduled && this.#activeFaults.size === (this.#outage === undefined ? 0 : 1);
    if (!this.#areFaultsFrozen) {
      if (triggers.areArmed) cluster.run(SETTLE_MS);
      cluster.runUntil(haveFaultsEnded, 2 * envelope.longestFaultMs);
    }
    this.#awaitOutage();
    triggers.cancel();
    this.#endAll();
    cluster.note('all faults are over');
    this.#awaitQuiescence();
  }

  #awaitQuiescence(): void {
    const { cluster } = this.#options;
    const atMs = Math.max(this.#nodeFaults.settledAtMs, this.#messageFaults.drainedAtMs);
    cluster.run(Math.max(0, atMs - cluster.nowMs) + SETTLE_MS);
  }
}
