/** The commands of a store in the words of Redis, for the clients of Redis and for `lab shell`. */
import type { Live, LiveCommand } from '../../harness/live/declaration.ts';
import { describeFailure, type Gateway, parseInteger, RequestError } from './gateway.ts';
import type { StoreInput, StoreOutput } from './history.ts';
import type { Answer } from './session.ts';

/** A string is a byte string. An error begins with its code, such as `ERR`, `REFUSED` or `UNKNOWN`. */
export type CommandReply =
  | string
  | null
  | readonly CommandReply[]
  /** In digits, because it may have 64 bits. */
  | { readonly integer: string }
  | { readonly fields: Readonly<Record<string, CommandReply>> }
  | { readonly status: string }
  | { readonly error: string };

interface StoreCommand {
  readonly usage: string;
  readonly help: string;
  /** The operation of the store that it needs. */
  readonly needs?: StoreInput['kind'];
  run(gateway: Gateway, ...args: string[]): Promise<Answer<CommandReply>>;
}

export const OK = { status: 'OK' };
const NAME_CHARS_MAX = 40;

export const integer = (value: number | bigint) => ({ integer: `${value}` });

function mapAnswer<From, To>(answer: Answer<From>, map: (output: From) => To): Answer<To> {
  return answer.outcome === 'ok' ? { outcome: 'ok', output: map(answer.output) } : answer;
}

function replyOf({ values, done }: StoreOutput): CommandReply {
  if (values) return values.length > 1 ? values : (values[0] ?? null);
  return done === undefined ? OK : integer(Number(done));
}

const perform = async (gateway: Gateway, input: StoreInput, toReply = replyOf) =>
  mapAnswer(await gateway.perform(input), toReply);

const increment = async (gateway: Gateway, key: string, by: bigint) =>
  mapAnswer(await gateway.increment(key, by), integer);

/** Each has one key, because no store here can do something to several keys at once. */
const STORE_COMMANDS: Readonly<Record<string, StoreCommand>> = {
  get: {
    needs: 'get',
    usage: '<key>',
    help: 'reads a key',
    run: (gateway, key) => perform(gateway, { kind: 'get', key }),
  },
  exists: {
    needs: 'get',
    usage: '<key>',
    help: '1 if the key has a value',
    run: (gateway, key) =>
      perform(gateway, { kind: 'get', key }, ({ values }) => integer(values?.length ? 1 : 0)),
  },
  set: {
    needs: 'put',
    usage: '<key> <value>',
    help: 'writes a key',
    run: (gateway, key, value) => perform(gateway, { kind: 'put', key, value }),
  },
  append: {
    needs: 'append',
    usage: '<key> <value>',
    help: 'adds to the end of a value',
    run: (gateway, key, value) => perform(gateway, { kind: 'append', key, value }),
  },
  cas: {
    needs: 'cas',
    usage: '<key> <from> <to>',
    help: 'writes a key if it holds <from>; 1 if it did',
    run: (gateway, key, from, to) => perform(gateway, { kind: 'cas', key, from, to }),
  },
  del: {
    needs: 'remove',
    usage: '<key>',
    help: 'removes a value; 1 if there was one',
    run: (gateway, key) => perform(gateway, { kind: 'remove', key }),
  },
  incr: {
    needs: 'cas',
    usage: '<key>',
    help: 'adds 1 to a number',
    run: (gateway, key) => increment(gateway, key, 1n),
  },
  decr: {
    needs: 'cas',
    usage: '<key>',
    help: 'subtracts 1 from a number',
    run: (gateway, key) => increment(gateway, key, -1n),
  },
  incrby: {
    needs: 'cas',
    usage: '<key> <amount>',
    help: 'adds to a number',
    run: (gateway, key, amount) => increment(gateway, key, parseInteger(amount, 'the amount')),
  },
  decrby: {
    needs: 'cas',
    usage: '<key> <amount>',
    help: 'subtracts from a number',
    run: (gateway, key, amount) => increment(gateway, key, -parseInteger(amount, 'the amount')),
  },
};

const fromLab = (command: LiveCommand): StoreCommand => ({
  usage: command.usage,
  help: command.help,
  run: (gateway, ...args) =>
    gateway.withSession((session) => session.run((client) => command.run(client, ...args))),
});

/** The commands that this store has, by name. */
export function commandsOf(live: Live): Record<string, StoreCommand> {
  return Object.fromEntries([
    ...Object.entries(STORE_COMMANDS).filter(([, { needs }]) => needs && live[needs]),
    ...Object.entries(live.commands ?? {}).map(([name, own]) => [name, fromLab(own)]),
  ]);
}

/**
 * Checks a command, and returns the function that runs it.
 * @throws {RequestError}, as does that function
 */
export function prepareCommand(
  gateway: Gateway,
  [word = '', ...args]: readonly string[],
): () => Promise<CommandReply> {
  const name = word.toLowerCase();
  if (name === 'ping') return async () => args[0] ?? { status: 'PONG' };
  if (name === 'echo') return async () => args[0] ?? '';
  const commands = commandsOf(gateway.live);
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) {
    const known = Object.keys(commands).join(', ');
    const quoted = JSON.stringify(name.slice(0, NAME_CHARS_MAX));
    throw new RequestError(`unknown command ${quoted}: this store has ${known}`);
  }
  const { usage, needs } = command;
  if (args.length !== usage.split('<').length - 1)
    throw new RequestError(`${name} takes ${usage || 'nothing'}, and got ${args.length} arguments`);
  return async () => {
    const answer = await command.run(gateway, ...args);
    if (answer.outcome === 'ok') return answer.output;
    const code = answer.outcome === 'fail' ? 'REFUSED' : 'UNKNOWN';
    return { error: `${code} ${describeFailure(answer, needs === 'get')}` };
  };
}

export const errorReplyOf = ({ message }: Error): CommandReply => ({ error: `ERR ${message}` });

/** Never rejects. */
export function runCommand(gateway: Gateway, words: readonly string[]): Promise<CommandReply> {
  return Promise.try(() => prepareCommand(gateway, words)()).catch(errorReplyOf);
}
