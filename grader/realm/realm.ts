/**
 * The host's side of a realm. A realm is a V8 context (`vm-context.ts`), or in a browser a scope
 * (`scope/`). It is reused for many incarnations and seeds, which keeps its compiled code warm:
 * 3 µs per event, against 7 µs with a new context per boot.
 *
 * Each incarnation calls the submission's factory again and so gets fresh module state. Everything
 * else in the realm is frozen, so hundreds of nodes can share it without reaching each other.
 */
import type { install } from './boot.ts';
import type { BundleFactory } from './modules.ts';
import type { HostFunctions, RealmApi } from './protocol.ts';

/** A global environment in which the scripts of a realm have been evaluated. */
export interface RealmContext {
  /** The value of the boot script. */
  readonly install: typeof install;
  readonly factory: BundleFactory;
  /** Runs the microtasks of the context until there are none. */
  readonly drain: () => void;
}

/** One node of one run, as its realm sees it. */
export interface HostedNode {
  /** Absent in a node's own process. */
  readonly id?: string;
  readonly host: HostFunctions;
  /** The node's index in the realm, which is the same in all runs. */
  readonly slot: number;
  /** Set if the host inspects the node after each of its events, and says for whom. */
  readonly inspectionAfterStep?: 'invariants' | 'trace' | undefined;
}

/** A realm in this process ({@link Realm}) or in a separate one (`remote.ts`). */
export interface NodeRealm {
  readonly api: RealmApi;
  /**
   * Selects the node to which later calls apply, and the host that serves it. Nodes may share a
   * realm, so call this before running any code of a node. Returns the previously attached node.
   */
  attach(node: HostedNode): HostedNode | undefined;
  /** Runs the microtasks of the realm until there are none. */
  drain(): void;
  /** The run was cut off. A realm that holds back the logs of a running event hands them over. */
  abandonEvent?(): void;
  /** A likely mistake that breaks no rule. It is added to the evidence if the run fails. */
  readonly remark?: string | undefined;
}

export class Realm implements NodeRealm {
  readonly api: RealmApi;
  readonly drain: () => void;
  #currentNode: HostedNode | undefined;

  constructor({ install, factory, drain }: RealmContext) {
    this.drain = drain;
    this.api = install(this.#createForwardingHost(), factory);
  }

  attach(node: HostedNode): HostedNode | undefined {
    const previous = this.#currentNode;
    if (previous === node) return previous;
    this.#currentNode = node;
    this.api.select(node.slot);
    return previous;
  }

  /** Forwards each call to the current node's host, because a realm is installed only once. */
  #createForwardingHost(): HostFunctions {
    const host = () => (this.#currentNode as HostedNode).host;
    return {
      wallMs: () => host().wallMs(),
      monotonicMs: () => host().monotonicMs(),
      setTimer: (id, delayMs) => host().setTimer(id, delayMs),
      clearTimer: (id) => host().clearTimer(id),
      send: (peer, method, args, callId, timeoutMs) =>
        host().send(peer, method, args, callId, timeoutMs),
      reply: (token, value) => host().reply(token, value),
      useDisk: (operation, kind, file, data, size) =>
        host().useDisk(operation, kind, file, data, size),
      work: (operation, costMs) => host().work(operation, costMs),
      emit: (name, value) => host().emit(name, value),
      answer: (token, ok, value, stack) => host().answer(token, ok, value, stack),
      log: (text) => host().log(text),
      serving: (method) => host().serving(method),
      refused: (text, stack) => host().refused(text, stack),
      failed: (kind, activity, text, stack) => host().failed(kind, activity, text, stack),
    };
  }
}
