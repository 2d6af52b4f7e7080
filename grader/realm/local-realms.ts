/** The realms of one submission as V8 contexts of this process. */
import { type NodeRealm, Realm } from './realm.ts';
import type { RealmSharing, Realms, UnhandledRejection } from './realms.ts';
import { RejectionLog, StepMark } from './rejection-log.ts';
import { type RealmCode, RealmSource } from './vm-context.ts';

export class LocalRealms implements Realms {
  readonly #source: RealmSource;
  #realms: Realm[] = [];
  readonly #rejections = new RejectionLog();

  constructor(code: RealmCode) {
    this.#source = new RealmSource(code);
    process.on('unhandledRejection', this.#rejections.add);
  }

  acquire(count: number, { sharedRealm }: RealmSharing): readonly NodeRealm[] {
    while (this.#realms.length < (sharedRealm ? 1 : count)) {
      this.#realms.push(new Realm(this.#source.createContext(`n${this.#realms.length + 1}`)));
    }
    this.#rejections.take();
    return sharedRealm ? Array<Realm>(count).fill(this.#realms[0] as Realm) : this.#realms;
  }

  mark(step: number): void {
    void Promise.reject(new StepMark(step));
  }

  async unhandledRejection(): Promise<UnhandledRejection | undefined> {
    await new Promise((resolve) => setImmediate(resolve));
    const rejection = this.#rejections.take();
    if (rejection === undefined) return undefined;
    const descriptions = this.#realms.map((realm) => describeRejection(realm, rejection.reason));
    const description = descriptions.find(({ isFromRealm }) => isFromRealm) ?? descriptions[0];
    return description && { ...description, step: rejection.step };
  }

  discard(): void {
    this.#realms = [];
  }

  close(): void {
    process.off('unhandledRejection', this.#rejections.add);
    this.#realms = [];
  }
}

function describeRejection(realm: Realm, reason: unknown) {
  return JSON.parse(realm.api.describe(reason)) as {
    text: string;
    stack: string;
    isFromRealm: boolean;
  };
}
