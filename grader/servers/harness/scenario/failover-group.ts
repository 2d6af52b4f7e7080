/**
 * Machines with automatic failover. Each runs a server, a member of the store and the submission's
 * controller, in separate processes. A fault hits a whole machine or one of these processes. The
 * links of the servers and those of the store can be cut together or separately.
 */

import { availableParallelism, loadavg } from 'node:os';
import type { LoadedBundle } from '../../../bundler/loaded-bundle.ts';
import type { NodeId } from '../../../node.ts';
import { type Failure, failureOf } from '../../../results/failure.ts';
import { InfrastructureError } from '../../wait.ts';
import type { Servers } from '../cluster/servers.ts';
import { LiveStore } from '../live/store.ts';
import { ScenarioFailure } from './failure.ts';
import { ProgramError } from './program.ts';
import { CONTROLLER_ENDS, STORE_CRASHES } from './rules.ts';
import type { ControllerPlacement, SubmittedProgram } from './submission.ts';

export interface FailoverGroupSpec {
  /** The lease duration on an idle host. On a busy one it is up to eight times as long. */
  readonly leaseMs: number;
  /** The name of the exported controller function, which must never return. */
  readonly run: string;
}

/** The part of `ScenarioContext` that `FailoverGroup` needs. */
interface FailoverGroupContext {
  readonly cluster: Servers;
  readonly store: LoadedBundle | undefined;
  hasActed: boolean;
  open(placement?: ControllerPlacement): Promise<SubmittedProgram>;
  atEnd(action: () => Promise<unknown>): void;
}

const SLOWDOWN_MAX = 8;

/** The factor by which this host is currently slower than an idle one. */
function currentSlowdown(): number {
  const [load = 0] = loadavg();
  return Math.min(SLOWDOWN_MAX, Math.max(1, load / availableParallelism() / 2));
}

/** A controller and a member of the store on each machine. */
export class FailoverGroup {
  readonly store: LiveStore;
  readonly leaseMs: number;
  /** Rejects when a controller or a member of the store exits unexpectedly. */
  readonly failure: Promise<never>;
  readonly #ctx: FailoverGroupContext;
  readonly #spec: FailoverGroupSpec;
  readonly #controllers = new Map<NodeId, SubmittedProgram>();
  readonly #fail: (violation: Failure) => void;

  private constructor(
    ctx: FailoverGroupContext,
    spec: FailoverGroupSpec,
    store: LiveStore,
    leaseMs: number,
    failureSignal: FailureSignal,
  ) {
    this.#ctx = ctx;
    this.#spec = spec;
    this.leaseMs = leaseMs;
    this.store = store;
    this.failure = failureSignal.failure;
    this.#fail = failureSignal.fail;
  }

  /** Boots the store, and a controller on each machine. */
  static async start(ctx: FailoverGroupContext, spec: FailoverGroupSpec): Promise<FailoverGroup> {
    const { cluster, store: loaded } = ctx;
    const names = cluster.nodes.map(({ name }) => name);
    // `lab up` has no store. The cluster is only for inspection, and `open` never returns.
    if (loaded === undefined) {
      await ctx.open();
      throw new InfrastructureError('there is no store');
    }
    const failureSignal = createFailureSignal();
    const onCrash = (name: NodeId, text: string) => {
      failureSignal.fail(failureOf(STORE_CRASHES, `the member on ${name} ended: ${text}`));
    };
    const { folder } = cluster;
    const slowdown = currentSlowdown();
    const storeSpec = { names, loaded, folder, slowdown, onCrash };
    // If a member has crashed, that failure wins the race, as it explains the missed deadline.
    const store = await LiveStore.open(storeSpec).catch((error) =>
      Promise.race([failureSignal.failure, Promise.reject(error)]),
    );
    ctx.atEnd(() => store.close());
    const group = new FailoverGroup(
      ctx,
      spec,
      store,
      Math.round(spec.leaseMs * slowdown),
      failureSignal,
    );
    ctx.hasActed = true;
    await Promise.all(names.map((name) => group.startController(name)));
    return group;
  }

  async startController(node: NodeId): Promise<void> {
    const { run } = this.#spec;
    const { leaseMs } = this;
    const placement = { node, store: this.store.member(node), leaseMs };
    const controller = await this.#ctx.open(placement).catch((error: Error) => {
      if (!(error instanceof ProgramError)) throw error;
      throw new ScenarioFailure(
        controllerEnded(`${run} on ${node} could not be loaded: ${describeError(error)}`),
      );
    });
    this.#controllers.set(node, controller);
    const onExit = (reason: string) => {
      if (this.#controllers.get(node) !== controller) return;
      const last = controller.lastRequest ?? 'nothing';
      this.#fail(controllerEnded(`${run} on ${node} ${reason}; the last thing it did: ${last}`));
    };
    controller.call(run).then(
      () => onExit('returned'),
      (error: Error) => onExit(describeError(error)),
    );
  }

  async killController(node: NodeId): Promise<void> {
    const controller = this.#controllers.get(node);
    this.#controllers.delete(node);
    await controller?.close();
  }

  /** Suspends the controller, which gets no warning. Its server keeps running. */
  pauseController(node: NodeId): void {
    this.#controllers.get(node)?.signal('SIGSTOP');
  }

  resumeController(node: NodeId): void {
    this.#controllers.get(node)?.signal('SIGCONT');
  }

  /** Cuts the power of a machine: its server, its member of the store and its controller. */
  async crash(node: NodeId): Promise<void> {
    await Promise.all([this.#ctx.cluster.node(node).crash(), this.killController(node)]);
    this.store.member(node).kill();
  }

  /** Powers a machine on. Its server stays down until the controller starts it. */
  async boot(node: NodeId): Promise<void> {
    await this.store.member(node).start();
    await this.startController(node);
  }

  /** Cuts one machine off from the others; its clients still reach it. */
  isolate(node: NodeId): void {
    this.#ctx.cluster.links.isolate(node);
    this.isolateStore(node);
  }

  /** Cuts off only this machine's member of the store. */
  isolateStore(node: NodeId): void {
    this.store.links.isolate(node);
  }

  heal(): void {
    for (const links of [this.#ctx.cluster.links, this.store.links]) {
      links.heal();
      // Reset the connections that hung, because their buffered bytes are stale.
      for (const a of this.#ctx.cluster.nodes) {
        for (const b of this.#ctx.cluster.nodes) {
          if (a !== b) links.reset(a.name, b.name);
        }
      }
    }
  }
}

const controllerEnded = (evidence: string) => failureOf(CONTROLLER_ENDS, evidence);

function describeError(error: Error): string {
  const location = error instanceof ProgramError ? error.location : undefined;
  return `threw${location ? ` at ${location}` : ''}: ${error.message}`;
}

interface FailureSignal {
  readonly failure: Promise<never>;
  readonly fail: (violation: Failure) => void;
}

function createFailureSignal(): FailureSignal {
  let fail: (violation: Failure) => void = () => {};
  const failure = new Promise<never>((_, reject) => {
    fail = (violation) => reject(new ScenarioFailure(violation));
  });
  failure.catch(() => {});
  return { failure, fail };
}
