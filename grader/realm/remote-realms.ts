/** The realms for untrusted code: one process per node, supervised by a watchdog. */
import type { NodeRealm } from './realm.ts';
import type { RealmSharing, Realms, UnhandledRejection } from './realms.ts';
import { type NodeCode, RemoteRealm } from './remote.ts';
import { Watchdog } from './watchdog.ts';

/** The memory limit of one node's process, equal to the heap limit of a worker. */
const RSS_BYTES_MAX = 400 * 1024 * 1024;

export class RemoteRealms implements Realms {
  readonly #code: NodeCode;
  readonly #watchdog: Watchdog;
  #realms: RemoteRealm[] = [];
  #isShared = false;

  /** `callMs` is the CPU time that one call into a node may take. */
  constructor(code: NodeCode, callMs: number) {
    this.#code = code;
    this.#watchdog = new Watchdog({ callMs, rssBytes: RSS_BYTES_MAX });
  }

  acquire(count: number, { sharedRealm }: RealmSharing): readonly NodeRealm[] {
    while (this.#realms.length < (sharedRealm ? 1 : count)) {
      this.#realms.push(new RemoteRealm(this.#code, this.#watchdog));
    }
    this.#isShared = sharedRealm;
    return sharedRealm
      ? Array<RemoteRealm>(count).fill(this.#realms[0] as RemoteRealm)
      : this.#realms;
  }

  async unhandledRejection(): Promise<UnhandledRejection | undefined> {
    // Ask every realm, because each keeps its rejection until it is asked.
    const rejections = this.#realms.map((realm) => realm.unhandledRejection());
    for (const [slot, rejection] of rejections.entries()) {
      if (rejection === undefined) continue;
      const { text, stack } = rejection;
      return { slot: this.#isShared ? undefined : slot, text, stack };
    }
    return undefined;
  }

  discard(): void {
    for (const realm of this.#realms) realm.close();
    this.#realms = [];
  }

  close(): void {
    this.discard();
    this.#watchdog.close();
  }
}
