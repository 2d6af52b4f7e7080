/**
 * The host's side of a realm. A realm is a V8 context that is reused for many incarnations and
 * seeds, which keeps its compiled code warm: 3 µs per event, against 7 µs with a new context per
 * boot.
 *
 * Each incarnation calls the submission's factory again and so gets fresh module state. Everything
 * else in the realm is frozen, so hundreds of nodes can share it without reaching each other.
 */
import vm from 'node:vm';
import { BUNDLE_NAME } from '../bundler/loaded-bundle.ts';
import type { install } from './boot.ts';
import { drainOf } from './drain.ts';
import type { HostFunctions, RealmApi } from './protocol.ts';

/** The scripts that a realm evaluates. */
export interface RealmCode {
  readonly bootCode: string;
  /** The bundle of the submission. */
  readonly code: string;
  /** The bundle rewritten to use shared code; see `bundler/shared-code.ts`. */
  readonly sharedCode?: string | undefined;
  /** The source map as a URL, for a debugger. */
  readonly mapUrl?: string | undefined;
}

/** The scripts of one submission, compiled once for all its realms. */
export class RealmSource {
  readonly boot: vm.Script;
  readonly submission: vm.Script;
  readonly sharedCode: vm.Script | undefined;

  constructor({ bootCode, code, sharedCode, mapUrl }: RealmCode) {
    this.boot = new vm.Script(bootCode, { filename: 'faultlab-boot.js' });
    const comment = mapUrl === undefined ? '' : `\n//# sourceMappingURL=${mapUrl}`;
    this.submission = new vm.Script(code + comment, { filename: BUNDLE_NAME });
    if (sharedCode !== undefined)
      this.sharedCode = new vm.Script(sharedCode, { filename: BUNDLE_NAME });
  }
}

/** One node of one run, as its realm sees it. */
export interface HostedNode {
  readonly host: HostFunctions;
  /** The node's index in the realm, which is the same in all runs. */
  readonly slot: number;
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
}

export class Realm implements NodeRealm {
  readonly api: RealmApi;
  readonly drain: () => void;
  #currentNode: HostedNode | undefined;

  constructor(source: RealmSource, name: string) {
    // A "vanilla" global: no interceptors, so globals are as fast as anywhere, and can be frozen.
    const context = vm.createContext(vm.constants.DONT_CONTEXTIFY as unknown as vm.Context, {
      name,
      microtaskMode: 'afterEvaluate',
      codeGeneration: { strings: false, wasm: false },
    });
    this.drain = drainOf(context);
    const installRealm = source.boot.runInContext(context) as typeof install;
    const factory = source.submission.runInContext(context);
    this.api = installRealm(
      this.#createForwardingHost(),
      factory,
      source.sharedCode?.runInContext(context),
    );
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
      failed: (kind, activity, text, stack) => host().failed(kind, activity, text, stack),
    };
  }
}
