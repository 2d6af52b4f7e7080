/** The realms of one submission as V8 contexts of this process. */
import { type NodeRealm, Realm } from './realm.ts';
import type { RealmSharing, Realms, UnhandledRejection } from './realms.ts';
import { type RealmCode, RealmSource } from './vm-context.ts';

export class LocalRealms implements Realms {
  readonly #source: RealmSource;
  #realms: Realm[] = [];
  #rejections: unknown[] = [];
  #isShared = false;

  constructor(code: RealmCode) {
    this.#source = new RealmSource(code);
    process.on('unhandledRejection', this.#onRejection);
  }

  acquire(count: number, { sharedRealm }: RealmSharing): readonly NodeRealm[] {
    while (this.#realms.length < (sharedRealm ? 1 : count)) {
      this.#realms.push(new Realm(this.#source.createContext(`n${this.#realms.length + 1}`)));
    }
    this.#rejections = [];
    this.#isShared = sharedRealm;
    return sharedRealm ? Array<Realm>(count).fill(this.#realms[0] as Realm) : this.#realms;
  }

  async unhandledRejection(): Promise<UnhandledRejection | undefined> {
    await new Promise((resolve) => setImmediate(resolve));
    if (this.#rejections.length === 0) return undefined;
    const [reason] = this.#rejections;
    const descriptions = this.#realms.map((realm) => describeRejection(realm, reason));
    const slot = descriptions.findIndex(({ isFromRealm }) => isFromRealm);
    const description = slot < 0 ? descriptions.at(-1) : descriptions[slot];
    return description && { ...description, slot: slot < 0 || this.#isShared ? undefined : slot };
  }

  discard(): void {
    this.#realms = [];
  }

  close(): void {
    process.off('unhandledRejection', this.#onRejection);
    this.#realms = [];
  }

  readonly #onRejection = (reason: unknown): void => {
    this.#rejections.push(reason);
  };
}

function describeRejection(realm: Realm, reason: unknown) {
  return JSON.parse(realm.api.describe(reason)) as {
    text: string;
    stack: string;
    isFromRealm: boolean;
  };
}
