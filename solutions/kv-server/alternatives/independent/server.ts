/**
 * A server that decides each put once. It keeps the reply until the client says that the put has
 * ended, and gives that same reply to every copy, as in RIFL (Lee et al. 2015). So no client needs
 * `maybe`.
 */
import type { GetResult, KvContext, PutArgs, PutReply, Version } from '../../contract.ts';
import type { Context, NumberedPut } from './messages.ts';

interface Session {
  firstIncompleteSeq: number;
  readonly replies: Map<number, PutReply>;
}

export default class Server {
  readonly #keys = new Map<string, { readonly value: string; readonly version: Version }>();
  readonly #sessions = new Map<string, Session>();

  constructor(node: KvContext) {
    const context: Context = node;
    context.serve('get', ({ key }) => this.#get(key));
    context.serve('put', (args) => this.#putOnce(args));
  }

  #get(key: string): GetResult {
    const current = this.#keys.get(key);
    return current === undefined ? { ok: false, error: 'no-key' } : { ok: true, ...current };
  }

  #putOnce(args: NumberedPut): PutReply {
    const { id } = args;
    if (id === undefined) return this.#put(args);
    const session: Session = this.#sessions.get(id.session) ?? {
      firstIncompleteSeq: 0,
      replies: new Map(),
    };
    this.#sessions.set(id.session, session);
    session.firstIncompleteSeq = Math.max(session.firstIncompleteSeq, id.firstIncompleteSeq);
    for (const seq of session.replies.keys())
      if (seq < session.firstIncompleteSeq) session.replies.delete(seq);

    // A late copy of a put that has ended. It must have no effect, and nobody reads its reply.
    if (id.seq < session.firstIncompleteSeq) return { ok: false, error: 'version' };
    const reply = session.replies.get(id.seq) ?? this.#put(args);
    session.replies.set(id.seq, reply);
    return reply;
  }

  #put({ key, value, version }: PutArgs): PutReply {
    const current = this.#keys.get(key);
    if (version !== (current?.version ?? 0)) {
      return { ok: false, error: current === undefined ? 'no-key' : 'version' };
    }
    this.#keys.set(key, { value, version: version + 1 });
    return { ok: true, version: version + 1 };
  }
}
