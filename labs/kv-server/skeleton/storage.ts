/** Your storage service, which the lock of part D protects. */
import type { KvContext, StorageLike, WriteArgs, WriteReply } from './contract.ts';

export default class Storage implements StorageLike {
  readonly #node: KvContext;

  constructor(node: KvContext) {
    this.#node = node;
  }

  /** @see StorageLike.write */
  write(args: WriteArgs): WriteReply {
    // TODO(D): fencing. A writer may have lost the lock without knowing it.
    this.#node.emit('written', args);
    return { ok: true };
  }
}
