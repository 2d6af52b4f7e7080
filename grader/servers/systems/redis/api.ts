/**
 * `faultlab/redis`: what a submission can do with Redis servers and their Sentinels. Nothing is
 * retried or redirected.
 */
import { ClientError, type ToolResult } from '../../common.ts';

export type { ToolResult, UntilOptions } from '../../common.ts';
export { ServerError, sleep, TimeoutError, until } from '../../common.ts';

/** The name under which the Sentinels know the master: `SENTINEL GET-MASTER-ADDR-BY-NAME main`. */
export const MASTER_NAME = 'main';

export type CommandArg = string | number;
/** A server's reply. An error inside an array, which `EXEC` can return, is `{ error }`. */
export type Reply = string | number | null | { readonly error: string } | readonly Reply[];

/** One connection, for commands that depend on earlier ones: `WAIT`, `ASKING`, `MULTI`. */
export interface RedisSession {
  /** Sends a command. `T` is the expected reply type, and is not checked. @throws {RedisError} */
  command<T extends Reply = Reply>(...args: readonly CommandArg[]): Promise<T>;
  close(): Promise<void>;
}

/** A machine with one server or one Sentinel. Your requests reach it regardless of cut links. */
export interface RedisNode {
  readonly name: string;
  readonly kind: 'server' | 'sentinel';
  /**
   * The address at which other nodes reach it. `REPLICAOF` and `MIGRATE` take it, and Sentinels and
   * redirects report it.
   */
  readonly address: { readonly host: string; readonly port: number };

  /** One command on a connection of its own: `command('SET', 'x', 1)`. @throws {RedisError} */
  command: RedisSession['command'];
  /** @throws {RedisError} `unreachable` */
  connect(): Promise<RedisSession>;
  /** The fields of a section of `INFO`. @default 'replication' */
  info(section?: string): Promise<Readonly<Record<string, string>>>;

  isRunning(): Promise<boolean>;
  /**
   * Starts the node from its configuration file, including any changes made by `CONFIG REWRITE`.
   * Resolves when it has loaded its data.
   */
  start(): Promise<void>;
  /** @throws {ServerError} when it is not running */
  stop(): Promise<void>;
  restart(): Promise<void>;
  /**
   * Runs `redis-cli` against this node, already authenticated. If it fails, this returns its
   * `exitCode` and does not throw.
   */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
  /** The last lines of its log. @default 20 */
  logTail(lines?: number): Promise<string>;
}

/** The machines of a lab. */
export interface RedisCluster {
  readonly nodes: readonly RedisNode[];
  readonly servers: readonly RedisNode[];
  readonly sentinels: readonly RedisNode[];
  /** Your connections are already authenticated. `MIGRATE … AUTH` needs the password. */
  readonly password: string;
  /** @throws {ServerError} when there is no node of this name */
  node(name: string): RedisNode;
  /** The node whose `address` has this port. @throws {ServerError} when there is none */
  nodeAt(port: CommandArg): RedisNode;
  /** Adds a line to the record of the run. `console.log` does the same. */
  log(...values: readonly unknown[]): void;
}

/** Converts a flat list of names and values, as from `CONFIG GET`, to an object. */
export function fieldsOf(list: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(list.flatMap((name, i) => (i % 2 ? [] : [[name, list[i + 1] ?? '']])));
}

/**
 * - `unreachable`: there was no connection, so the command was not sent.
 * - `no-answer`: it was sent; then the connection broke, or 10 s passed.
 * - `refused`: the server answered with an error.
 */
export type RedisErrorCode = 'unreachable' | 'no-answer' | 'refused';

/** A failed request to Redis. */
export class RedisError extends ClientError {
  override readonly name = 'RedisError';
  readonly code: RedisErrorCode;
  /** The server's error reply, such as `MOVED 3999 127.0.0.1:6381`. Empty if there was none. */
  readonly reply: string;

  constructor(fields: { code: RedisErrorCode; message: string; reply?: string }) {
    super(fields.message);
    this.code = fields.code;
    this.reply = fields.reply ?? '';
  }
}
