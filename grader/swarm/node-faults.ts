/** Begins and ends the faults of nodes, disks, clocks and links, which may overlap in any way. */
import type { Cluster } from '../cluster/interface.ts';
import type { NodeId } from '../node.ts';
import { DEFAULT_DISK_PROFILE } from '../sim/disk-queue.ts';
import { OverrideStack } from './override-stack.ts';
import type { InjectStep } from './steps.ts';

export type NodeFaultStep = Exclude<InjectStep, { readonly messages: unknown }>;

export type EndFault = () => void;

/** The least time allowed for a slow disk to drain its queue, in multiples of its fsync latency. */
const QUEUED_FSYNCS = 4;
/** A timer keeps the clock rate at which it was set. Timers up to this length are waited out. */
const LONGEST_TIMER_MS = 2000;

export class NodeFaults {
  readonly #cluster: Cluster;
  readonly #flags = new OverrideStack<true>();
  readonly #settings = new OverrideStack<number>();
  /** The time by which the after-effects of all ended faults have passed. */
  settledAtMs = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#flags.has(`${from}>${to}`);
  }

  /** Begins a fault, and returns the function that ends it. */
  begin(step: NodeFaultStep, nodes: readonly NodeId[]): EndFault {
    if (step.fault !== 'partition' && step.fault !== 'oneWayCut')
      return endAll(nodes.map((node) => this.#beginOnNode(node, step)));
    const others = step.others.filter((node) => !nodes.includes(node));
    const direction = step.fault === 'oneWayCut' ? step.direction : 'both';
    return endAll([
      ...(direction === 'inbound' ? [] : [this.#cut(nodes, others)]),
      ...(direction === 'outbound' ? [] : [this.#cut(others, nodes)]),
    ]);
  }

  #beginOnNode(node: NodeId, step: Exclude<NodeFaultStep, { readonly others: unknown }>): EndFault {
    const cluster = this.#cluster;
    switch (step.fault) {
      case 'crash':
        if (step.at === undefined) cluster.crash(node, step.unsynced);
        else cluster.crashAt(node, step.at.boundary, step.at.after);
        return this.#keepDown(node);
      case 'powerFailure':
        cluster.crash(node);
        return this.#keepDown(node);
      case 'wipe':
        cluster.wipe(node);
        return this.#keepDown(node);
      case 'pause':
        cluster.pause(node);
        return this.#flags.push(
          `paused ${node}`,
          true,
          (isPaused) => isPaused || cluster.resume(node),
        );
      case 'fullDisk':
        return this.#settings.push(`size ${node}`, 0, (sizeBytes = Number.POSITIVE_INFINITY) =>
          cluster.limitDisk(node, sizeBytes),
        );
      case 'failedFsync':
        cluster.failNextFsync(node);
        return this.#flags.push(`failing ${node}`, true, (isFailing) => {
          if (!isFailing) cluster.disarm(node, 'fsync');
        });
      case 'slowDisk':
        return this.#withAfterEffect(
          // An operation keeps the latency at which it was queued.
          () => Math.max(QUEUED_FSYNCS * step.fsyncMs, cluster.diskBacklogMs(node)),
          this.#settings.push(`disk ${node}`, step.fsyncMs, (fsyncMs) =>
            cluster.disk(node, { fsyncMs: fsyncMs ?? DEFAULT_DISK_PROFILE.fsyncMs }),
          ),
        );
      case 'slowCpu':
        return this.#settings.push(`cpu ${node}`, step.speed, (speed = 1) =>
          cluster.cpu(node, { speed }),
        );
      case 'clockDrift':
        return this.#withAfterEffect(
          () => (step.rate < 1 ? LONGEST_TIMER_MS / step.rate : 0),
          this.#settings.push(`rate ${node}`, step.rate, (rate = 1) =>
            cluster.clockRate(node, rate),
          ),
        );
      case 'clockJump':
        cluster.jumpClock(node, step.jumpMs);
        return () => {};
    }
  }

  #keepDown(node: NodeId): EndFault {
    return this.#flags.push(`down ${node}`, true, (isDown) => {
      if (isDown) return;
      this.#cluster.disarm(node, 'crash');
      this.#cluster.restart(node);
    });
  }

  /** Cuts links in batches, so that links that change together share a trace event. */
  #cut(senders: readonly NodeId[], receivers: readonly NodeId[]): EndFault {
    if (receivers.length === 0 || senders.length === 0) return () => {};
    const endFaults = senders.flatMap((from) =>
      receivers.map((to) => this.#flags.push(`${from}>${to}`, true, () => {})),
    );
    this.#cluster.cut(senders, receivers);
    return () => {
      endAll(endFaults)();
      const reachableFrom = (from: NodeId) => receivers.filter((to) => !this.isCut(from, to));
      if (senders.every((from) => reachableFrom(from).length === receivers.length))
        return this.#cluster.healLink(senders, receivers);
      for (const from of senders)
        if (reachableFrom(from).length > 0) this.#cluster.healLink(from, reachableFrom(from));
    };
  }

  #withAfterEffect(durationMs: () => number, end: EndFault): EndFault {
    return () => {
      end();
      this.settledAtMs = Math.max(this.settledAtMs, this.#cluster.nowMs + durationMs());
    };
  }
}

const endAll =
  (endFaults: readonly EndFault[]): EndFault =>
  () => {
    for (const end of endFaults) end();
  };
