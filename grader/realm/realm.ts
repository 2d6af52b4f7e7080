/**
 * The host's side of a realm: a V8 context, evaluated once and used for many lives
 * and many seeds, because a context keeps its compiled code warm (measured: 3 µs per event against
 * 7 with a new context per boot). Each life calls the submission's factory again, so its module
 * state is fresh; everything else in a realm is frozen. Hundreds of nodes can share one realm: all
 * that each owns is its factory's result, so none can reach another.
 */
import vm from 'node:vm';
import { BUNDLE_NAME } from '../bundler/load.ts';
import type { install } from './boot.ts';
import { drainOf } from './drain.ts';
import type { HostFunctions, RealmApi } from './protocol.ts';

/** The texts that a realm evaluates. */
export interface RealmCode {
  readonly bootCode: string;
  /** The bundle of the submission. */
  readonly code: string;
  /** The same with classes that all lives share, see `bundler/kept-code.ts`. */
  readonly keptCode?: string | undefined;
  /** The source map as a URL, for a debugger. */
  readonly mapUrl?: string | undefined;
}

/** What all realms of one submission share: its scripts, compiled once. */
export class RealmSource {
  readonly boot: vm.Script;
  readonly submission: vm.Script;
  readonly kept: vm.Script | undefined;

  constructor({ bootCode, code, keptCode, mapUrl }: RealmCode) {
    this.boot = new vm.Script(bootCode, { filename: 'faultlab-boot.js' });
    const comment = mapUrl === undefined ? '' : `\n//# sourceMappingURL=${mapUrl}`;
    this.submission = new vm.Script(code + comment, { filename: BUNDLE_NAME });
    if (keptCode !== undefined) this.kept = new vm.Script(keptCode, { filename: BUNDLE_NAME });
  }
}

/** One node of one run, as seen by the realm it lives in. */
export interface Tenant {
  readonly host: HostFunctions;
  /** Its place in the realm, the same in all runs. */
  readonly slot: number;
}

/** Where nodes live: in this process ({@link Realm}), or in one of their own (`remote.ts`). */
export interface NodeRealm {
  readonly api: RealmApi;
  /**
   * Sets the node whose life all later calls concern, and the host that answers it. To be called before
   * each piece of a node's code, as nodes may share the realm. Returns the previous tenant.
   */
  attach(tenant: Tenant): Tenant | undefined;
  /** Runs the microtasks of the realm until there are none. */
  drain(): void;
}

export class Realm implements NodeRealm {
  readonly api: RealmApi;
  readonly drain: () => void;
  #tenant: Tenant | undefined;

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
    this.api = installRealm(this.#forwarder(), factory, source.kept?.runInContext(context));
  }

  attach(tenant: Tenant): Tenant | undefined {
    const before = this.#tenant;
    if (before === tenant) return before;
    this.#tenant = tenant;
    this.api.select(tenant.slot);
    return before;
  }

  /** The realm is installed once; its host changes with each run. */
  #forwarder(): HostFunctions {
    const host = () => (this.#tenant as Tenant).host;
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
      failed: (kind, doing, text, stack) => host().failed(kind, doing, text, stack),
    };
  }
}
