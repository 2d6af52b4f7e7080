/**
 * What a client of Redis says about its own connection: the handshake, and transactions. No store
 * here can apply several commands as one, so such a transaction is refused as a whole.
 */
import { type CommandReply, errorReplyOf, integer, OK, prepareCommand } from './commands.ts';
import { type Gateway, RequestError } from './gateway.ts';

/** A client takes a server that is not `loading` for ready. */
const INFO = '# Server\r\nserver_name:faultlab\r\n\r\n# Persistence\r\nloading:0\r\n';
/** `redis-benchmark` asks whether Redis's two ways of saving are on. */
const SETTINGS = { save: '', appendonly: 'no' };
const ONE_COMMAND_ONLY =
  'a transaction of this store holds only one command: send the commands as a plain pipeline, in redis-py with pipeline(transaction=False)';
const NO_WATCH = 'this store has no watch';

export class RedisConnection {
  /** The version of RESP in which replies are to be sent. */
  protocol: 2 | 3 = 2;
  readonly #gateway: Gateway;
  #name: string | null = null;
  /** The commands since `multi`. */
  #queued: (() => Promise<CommandReply>)[] | undefined;
  /** Why the current or next transaction must not run. A client may send it without waiting. */
  #refusal: string | undefined;

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
  }

  /** Never rejects. */
  answer(words: readonly string[]): Promise<CommandReply> {
    return Promise.try(() => this.#answer(words)).catch((error: Error) => {
      if (this.#queued) this.#refusal ??= error.message;
      return errorReplyOf(error);
    });
  }

  #answer(words: readonly string[]): CommandReply | Promise<CommandReply> {
    const [word = '', ...args] = words;
    const name = word.toLowerCase();
    if (name === 'exec' || name === 'discard') return this.#endTransaction(name);
    if (this.#queued) {
      if (this.#queued.length > 0) throw new RequestError(ONE_COMMAND_ONLY);
      this.#queued.push(prepareCommand(this.#gateway, words));
      return { status: 'QUEUED' };
    }
    switch (name) {
      case 'multi':
        this.#queued = [];
        return OK;
      case 'watch':
        this.#refusal = NO_WATCH;
        throw new RequestError(NO_WATCH);
      case 'unwatch':
        this.#refusal = undefined;
        return OK;
      case 'hello':
        return this.#hello(args);
      case 'client':
        return this.#client(args);
      case 'info':
        return INFO;
      case 'select':
        if (args.join() === '0') return OK;
        throw new RequestError('this store has only the database 0');
      case 'config': {
        const [action = '', ...names] = args.map((arg) => arg.toLowerCase());
        if (action !== 'get') throw new RequestError('this store has no settings to change');
        const found = Object.entries(SETTINGS).filter(([setting]) => names.includes(setting));
        return { fields: Object.fromEntries(found) };
      }
      default:
        return prepareCommand(this.#gateway, words)();
    }
  }

  async #endTransaction(name: 'exec' | 'discard'): Promise<CommandReply> {
    const [queued, refusal] = [this.#queued, this.#refusal];
    if (queued === undefined) throw new RequestError(`${name} without multi`);
    [this.#queued, this.#refusal] = [undefined, undefined];
    if (name === 'discard') return OK;
    if (refusal !== undefined) return { error: `EXECABORT nothing was applied: ${refusal}` };
    return Promise.all(queued.map((run) => run().catch(errorReplyOf)));
  }

  #hello([version = `${this.protocol}`, option, ...values]: readonly string[]): CommandReply {
    if (version !== '2' && version !== '3')
      return { error: 'NOPROTO this store speaks the protocols 2 and 3' };
    if (option !== undefined) {
      if (option.toLowerCase() !== 'setname' || values.length !== 1)
        throw new RequestError('hello takes a version and setname: this store has no password');
      this.#name = values[0] ?? null;
    }
    this.protocol = version === '2' ? 2 : 3;
    const proto = integer(this.protocol);
    return {
      fields: { server: 'faultlab', proto, mode: 'standalone', role: 'master', modules: [] },
    };
  }

  /** Libraries also offer their version and ask for notifications, and go on if that is refused. */
  #client([action = '', name]: readonly string[]): CommandReply {
    if (action.toLowerCase() === 'getname') return this.#name;
    if (action.toLowerCase() !== 'setname' || name === undefined)
      throw new RequestError('unknown subcommand of client: this store has setname and getname');
    this.#name = name;
    return OK;
  }
}
