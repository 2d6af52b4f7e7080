/** An acceptor (§2.2). It only answers, and never calls anybody. */
import { type Ballot, type Context, NO_BALLOT, type StableStorage } from './contract.ts';

// TODO(A): the durable state, with everything that a reply has promised or reported.
interface Saved {
  readonly promised: Ballot;
}

export default class Acceptor {
  constructor(node: Context, storage: StableStorage<Saved>) {
    const saved = storage.found ?? { promised: NO_BALLOT };

    // A handler may be async. While it waits, other requests come in.
    node.serve('prepare', async ({ ballot }) => {
      node.log('asked to promise', ballot);
      await storage.save(saved);
      // TODO(A): a ballot is refused only if a higher one was promised.
      return { ok: false, promised: saved.promised };
    });

    // TODO(A): a proposal is accepted unless a higher ballot was promised.
    node.serve('accept', () => ({ ok: false, promised: saved.promised }));

    // TODO(D): garbage-collect the slots that all replicas have applied.
    node.serve('forget', () => null);
  }
}
