/**
 * The realms of one submission, which are reused for all its seeds. They are discarded after an
 * endless loop has been interrupted.
 */
import { type NodeRealm, Realm, type RealmCode, RealmSource } from './realm.ts';

/** A promise rejection that nothing has handled. */
export interface UnhandledRejection {
  /** The slot of the node that caused it, if that is known. */
  readonly slot: number | undefined;
  readonly text: string;
  readonly stack: string;
}

/**
 * A larger cluster always shares one realm, because each realm costs megabytes and must warm up.
 */
export const REALMS_MAX = 8;

export interface RealmSharing {
  /** All nodes run in one realm. */
  readonly sharedRealm: boolean;
}

export interface Realms {
  /** Returns the realm for each of `count` slots, creating realms as needed. */
  acquire(count: number, sharing: RealmSharing): readonly NodeRealm[];
  /** Returns the first unhandled rejection of the last run. Call it once after each run. */
  unhandledRejection(): Promise<UnhandledRejection | undefined>;
  /** Discards the realms, so that the next run gets new ones. */
  discard(): void;
  close(): void;
}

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
      this.#realms.push(new Realm(this.#source, `n${this.#realms.length + 1}`));
    }
    this.#rejections = [];
    this.#isShared = sharedRealm;
    return sharedRealm ? Array<Realm>(count).fill(this.#realms[0] as Realm) : this.#realms;
  }

  async unhandledRejection(): Promise<UnhandledRejection | undefined> {
    await new Promise((resolve) => setImmediate(resolve));
    if (this.#rejections.length === 0) return undefined;
    const [reason] = this.#rejections;
    const descriptions = this.#realms.map((realm) => describe(realm, reason));
    const slot = descriptions.findIndex(({ own }) => own);
    const found = slot < 0 ? descriptions.at(-1) : descriptions[slot];
    return found && { ...found, slot: slot < 0 || this.#isShared ? undefined : slot };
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

function describe(realm: Realm, reason: unknown) {
  return JSON.parse(realm.api.describe(reason)) as { text: string; stack: string; own: boolean };
}
