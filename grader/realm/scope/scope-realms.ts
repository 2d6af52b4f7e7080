/**
 * The realms of one submission in a Web Worker. They need a bundle for a browser, and cut off an
 * endless event themselves.
 */
import type { LoadedBundle } from '../../bundler/loaded-bundle.ts';
import { NodeProcessError } from '../node-process-error.ts';
import type { HostFunctions } from '../protocol.ts';
import { type NodeRealm, Realm } from '../realm.ts';
import { earliestOf, type RealmSharing, type Realms, type UnhandledRejection } from '../realms.ts';
import { RejectionLog, StepMark } from '../rejection-log.ts';
import { createPromiseQueue, type PromiseQueue } from './promise.ts';
import { createScope } from './scope.ts';
import { StepLimit, type StepLimitOptions } from './step-limit.ts';

export interface ScopeRealmsOptions extends Pick<StepLimitOptions, 'eventMs' | 'onProgress'> {
  readonly bootCode: string;
  readonly bundle: LoadedBundle;
}

/** The host of an aborted node. It discards the node's effects while the stack unwinds. */
const NO_OP_HOST = new Proxy({}, { get: () => () => '' }) as HostFunctions;

export class ScopeRealms implements Realms {
  readonly #options: ScopeRealmsOptions;
  #scopes: { readonly realm: Realm; readonly promises: PromiseQueue }[] = [];

  constructor(options: ScopeRealmsOptions) {
    if (options.bundle.stepSites === undefined)
      throw new Error('this submission was bundled for Node, not for a browser');
    this.#options = options;
  }

  acquire(count: number, { sharedRealm }: RealmSharing): readonly NodeRealm[] {
    while (this.#scopes.length < (sharedRealm ? 1 : count)) this.#scopes.push(this.#createScope());
    const realms = this.#scopes.map(({ realm }) => realm);
    return sharedRealm ? Array<Realm>(count).fill(realms[0] as Realm) : realms;
  }

  mark(step: number): void {
    for (const { promises } of this.#scopes) promises.Promise.reject(new StepMark(step));
  }

  async unhandledRejection(): Promise<UnhandledRejection | undefined> {
    const rejections = this.#scopes.map(({ realm, promises }) => {
      const log = new RejectionLog();
      for (const reason of promises.takeUnhandled()) log.add(reason);
      const first = log.take();
      return first && { ...JSON.parse(realm.api.describe(first.reason)), step: first.step };
    });
    return earliestOf(rejections);
  }

  discard(): void {
    this.#scopes = [];
  }

  close(): void {
    this.discard();
  }

  #createScope() {
    const { bootCode, bundle, eventMs, onProgress } = this.#options;
    const promises = createPromiseQueue();
    const limit = new StepLimit({
      sites: bundle.stepSites ?? [],
      eventMs,
      onProgress,
      onExceeded: () => void realm.attach({ host: NO_OP_HOST, slot: 0 }),
    });
    const realm: Realm = new Realm({
      ...createScope({ bootCode, code: bundle.code, Promise: promises.Promise, step: limit.step }),
      // The realm swallows the step limit's error, so report it here, at the end of each event.
      drain() {
        promises.drain();
        if (limit.abortStack !== undefined)
          throw new NodeProcessError('hangs', `no return within ${eventMs} ms`, limit.abortStack);
        limit.endEvent();
      },
    });
    return { realm, promises };
  }
}
