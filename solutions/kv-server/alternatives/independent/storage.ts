/** The storage service. Its fence is the highest token that it has seen. */
import type { KvContext, StorageLike, WriteArgs, WriteReply } from '../../contract.ts';

export default class Storage implements StorageLike {
  readonly #node: KvContext;
  #highestToken = Number.NEGATIVE_INFINITY;

  constructor(node: KvContext) {
    this.#node = node;
  }

  /** @see StorageLike.write */
  write(args: WriteArgs): WriteReply {
    this.#highestToken = Math.max(this.#highestToken, args.token);
    const ok = args.token === this.#highestToken;
    if (ok) this.#node.emit('written', args);
    return { ok };
  }
}
