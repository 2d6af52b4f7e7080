/**
 * Manual control of a cluster, for `lab steer`: messages are held until they are released, and the
 * clocks of a node can be stopped. A stopped node follows a timeline of its own, which advances
 * only on request. What may be done with these controls is decided in `steering/`.
 */
import type { NodeId } from '../node.ts';
import type { WireMessage } from '../sim/network.ts';
import { Simulation } from '../sim/simulation.ts';
import type { Delivery, MessageInterceptor } from './delivery.ts';
import type { FaultTarget } from './faults.ts';

type ClusterParts = Pick<FaultTarget, 'processes' | 'process' | 'network' | 'simulation'> & {
  readonly delivery: Delivery;
};

const NO_INTERCEPTION: MessageInterceptor = { shouldIntercept: () => false, hold() {} };

export class ManualControl {
  readonly #cluster: ClusterParts;

  constructor(cluster: ClusterParts) {
    this.#cluster = cluster;
    // Steering needs a copy of each message in flight, and copies are made only at send time.
    this.intercept(undefined);
  }

  /** Passes messages to `interceptor`, including those in flight; `undefined` ends that. */
  intercept(interceptor: MessageInterceptor | undefined): void {
    this.#cluster.delivery.intercept(interceptor ?? NO_INTERCEPTION);
  }

  isCut({ from, to }: Pick<WireMessage, 'from' | 'to'>): boolean {
    const { network, process } = this.#cluster;
    return network.isCut(process(from).index, process(to).index);
  }

  stopClock(node: NodeId): void {
    const { process, simulation } = this.#cluster;
    process(node).switchTimeline(new Simulation(simulation.seed));
  }

  startClock(node: NodeId): void {
    const { process, simulation } = this.#cluster;
    process(node).switchTimeline(simulation);
  }

  /** Advances a stopped clock, and fires the timers that fall due. */
  advanceClock(node: NodeId, ms: number): void {
    const { timeline } = this.#cluster.process(node);
    timeline.runUntil(timeline.nowUs + Math.round(ms * 1000));
  }

  /** The time until the next timer or RPC timeout of a node; undefined if it has none. */
  nextTimerMs(node: NodeId): number | undefined {
    const { nextTimerUs } = this.#cluster.process(node);
    return nextTimerUs === undefined ? undefined : nextTimerUs / 1000;
  }

  get areDisksIdle(): boolean {
    return this.#cluster.processes.every(({ diskQueue }) => diskQueue.isIdle);
  }

  /** The number of calls of the workload that have not completed yet. */
  get pendingRequestCount(): number {
    return this.#cluster.processes.reduce((sum, process) => sum + process.pendingRequestCount, 0);
  }
}
