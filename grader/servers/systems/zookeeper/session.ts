/**
 * A ZooKeeper session on one connection. Client libraries are unsuitable because they reconnect
 * automatically, and a scenario must control which server answers and when a session ends.
 */
import { connect, type Socket } from 'node:net';
import { inspect } from 'node:util';
import type { Address } from '../../harness/machines/machine.ts';
import { withDeadline } from '../../wait.ts';
import {
  type CreateOptions,
  type ErrorCode,
  type Session,
  type VersionOptions,
  type Znode,
  ZooKeeperError,
} from './api.ts';
import { encodeFrame, type JuteReader, type JuteValue, splitFrames } from './jute.ts';

const OPCODES = {
  create: 1,
  delete: 2,
  get: 4,
  set: 5,
  children: 8,
  sync: 9,
  ping: 11,
  close: -11,
};
const ERROR_CODES = new Map<number, ErrorCode>([
  [-4, 'connection-loss'],
  [-8, 'bad-arguments'],
  [-101, 'no-node'],
  [-103, 'bad-version'],
  [-108, 'no-children-for-ephemerals'],
  [-110, 'node-exists'],
  [-111, 'not-empty'],
  [-112, 'session-expired'],
]);
/** This list has one entry, which gives everybody all permissions. */
const OPEN_ACL = [1, 31, 'world', 'anyone'];
const ANY_VERSION = -1;
/**
 * A request that waits is followed by pings. From 3.6.0 to 3.8.0 a server can miss that a write has
 * been committed, until any other request wakes it (ZOOKEEPER-4537).
 */
const NUDGE_MS = 250;

export const SESSION_TIMEOUT_MAX_MS = 3_600_000;
export const SESSION_OPERATIONS = [
  'id',
  'get',
  'children',
  'create',
  'set',
  'delete',
  'sync',
] as const;

export interface ZooKeeperSessionOptions {
  readonly name: string;
  readonly address: Address;
  /** The leader ends a session that is silent for this long. @default an hour */
  readonly timeoutMs?: number;
  /** How long a request waits for its reply. @default 15000 */
  readonly withinMs?: number;
}

type Credentials = readonly [id: bigint, password: Buffer];
const NEW_SESSION: Credentials = [0n, Buffer.alloc(16)];

const formatId = (id: bigint) => `0x${id.toString(16)}`;

export class ZooKeeperSession implements Session {
  readonly #options: ZooKeeperSessionOptions;
  readonly #socket: Socket;
  /** Replies arrive in the order of the requests. Undefined stands for a closed connection. */
  readonly #pending: ((reply: JuteReader | undefined) => void)[] = [];
  #credentials = NEW_SESSION;
  #nextXid = 1;
  #isClosed = false;

  private constructor(options: ZooKeeperSessionOptions) {
    this.#options = options;
    this.#socket = connect({ ...options.address, noDelay: true })
      .on(
        'data',
        splitFrames((reply) => this.#pending.shift()?.(reply)),
      )
      .on('error', () => {})
      .on('close', () => {
        for (const settle of this.#pending.splice(0)) settle(undefined);
      });
  }

  /** @throws {ZooKeeperError} */
  static async open(
    options: ZooKeeperSessionOptions,
    credentials = NEW_SESSION,
  ): Promise<ZooKeeperSession> {
    // Opening a session is a write too, but no ping can follow it, so another session does.
    const openAnother = async () => (await ZooKeeperSession.#open(options, NEW_SESSION)).close();
    using _nudge = setTimeout(() => openAnother().catch(() => {}), 4 * NUDGE_MS);
    return await ZooKeeperSession.#open(options, credentials);
  }

  static async #open(
    options: ZooKeeperSessionOptions,
    credentials: Credentials,
  ): Promise<ZooKeeperSession> {
    const session = new ZooKeeperSession(options);
    await session.#handshake(credentials).catch((error) => {
      session.disconnect();
      throw error;
    });
    return session;
  }

  async #handshake(credentials: Credentials): Promise<void> {
    const { timeoutMs = SESSION_TIMEOUT_MAX_MS } = this.#options;
    const [protocol, lastZxid, isReadOnly] = [0, 0n, false];
    const fields = [protocol, lastZxid, timeoutMs, ...credentials, isReadOnly];
    const reply = await this.#exchange('opening a session', fields);
    const [, negotiatedTimeoutMs] = [reply.int(), reply.int()];
    if (negotiatedTimeoutMs === 0) throw this.#error('resuming a session', 'session-expired');
    this.#credentials = [reply.long(), reply.buffer()];
    const pingTimer = this.#pingEvery(negotiatedTimeoutMs / 5);
    this.#socket.on('close', () => clearInterval(pingTimer));
  }

  #pingEvery(intervalMs: number): NodeJS.Timeout {
    return setInterval(() => this.#request('ping').catch(() => {}), intervalMs).unref();
  }

  #error(operation: string, code: ErrorCode, detail?: string): ZooKeeperError {
    const message = `${this.#options.name}: ${operation}: ${code}${detail ? ` (${detail})` : ''}`;
    return new ZooKeeperError({ code, message });
  }

  async #exchange(operation: string, fields: readonly JuteValue[]): Promise<JuteReader> {
    if (this.#isClosed) throw this.#error(operation, 'session-expired');
    const { withinMs = 15_000 } = this.#options;
    const frame = encodeFrame(fields);
    const pendingReply = new Promise<JuteReader | undefined>((settle) => {
      if (this.isLost) return settle(undefined);
      this.#pending.push(settle);
      this.#socket.write(frame);
    });
    const reply = await withDeadline(operation, withinMs, pendingReply).catch(() => {
      throw this.#error(operation, 'connection-loss', `no answer in ${withinMs / 1000} s`);
    });
    if (reply) return reply;
    if (this.#isClosed) throw this.#error(operation, 'session-expired');
    throw this.#error(operation, 'connection-loss', 'the server is unreachable, or has no leader');
  }

  async #request(op: keyof typeof OPCODES, ...fields: JuteValue[]): Promise<JuteReader> {
    const operation = [op, ...fields.slice(0, 1)].join(' ');
    using _nudges = op === 'ping' ? undefined : this.#pingEvery(NUDGE_MS);
    const reply = await this.#exchange(operation, [this.#nextXid++, OPCODES[op], ...fields]);
    // The xid and the zxid precede the status.
    const status = reply.take(16).readInt32BE(12);
    if (status === 0) return reply;
    const code = ERROR_CODES.get(status);
    throw code ? this.#error(operation, code) : this.#error(operation, 'other', `error ${status}`);
  }

  get isLost(): boolean {
    return this.#socket.destroyed;
  }

  async id(): Promise<string> {
    return formatId(this.#credentials[0]);
  }

  async get(path: string): Promise<Znode> {
    const reply = await this.#request('get', checkPath(path), false);
    const [data, czxid, mzxid] = [reply.string(), Number(reply.long()), Number(reply.long())];
    // The skipped fields are ctime, mtime, and the versions of the children and of the ACL.
    const [, version, , owner] = [reply.take(16), reply.int(), reply.take(8), reply.long()];
    return { data, version, czxid, mzxid, ephemeralOwner: owner ? formatId(owner) : undefined };
  }

  async children(path: string): Promise<string[]> {
    const reply = await this.#request('children', checkPath(path), false);
    return Array.from({ length: reply.int() }, () => reply.string());
  }

  async create(path: string, data?: string, options?: CreateOptions): Promise<string> {
    const flags = (options?.ephemeral ? 1 : 0) + (options?.sequential ? 2 : 0);
    const fields = [checkPath(path), checkData(data ?? ''), ...OPEN_ACL, flags];
    return (await this.#request('create', ...fields)).string();
  }

  async set(path: string, data: string, options?: VersionOptions): Promise<void> {
    await this.#request('set', checkPath(path), checkData(data), checkVersion(options));
  }

  async delete(path: string, options?: VersionOptions): Promise<void> {
    await this.#request('delete', checkPath(path), checkVersion(options));
  }

  async sync(path: string): Promise<void> {
    await this.#request('sync', checkPath(path));
  }

  /** Ends the session. Later requests fail with `session-expired`. */
  async close(): Promise<void> {
    const closing = this.#request('close');
    this.#isClosed = true;
    await closing.finally(() => this.disconnect());
  }

  /**
   * Simulates expiry by closing the session through another server. The session's own server may
   * not notice.
   */
  async expireVia({
    name,
    address,
  }: Pick<ZooKeeperSessionOptions, 'name' | 'address'>): Promise<void> {
    await (await ZooKeeperSession.open({ name, address }, this.#credentials)).close();
  }

  /** Drops the connection. The session lives until its timeout. */
  disconnect(): void {
    this.#socket.destroy();
  }
}

function rejectArgument(expected: string, value: unknown): never {
  const message = `expected ${expected}, and got ${inspect(value, { maxStringLength: 40 })}`;
  throw new ZooKeeperError({ code: 'bad-arguments', message });
}

const checkPath = (path: unknown): string =>
  typeof path === 'string' && path.startsWith('/')
    ? path
    : rejectArgument('a path that begins with /', path);

/** Limits data to 1 MB, because a server closes the connection on an oversized request. */
const checkData = (data: unknown): string =>
  typeof data === 'string' && Buffer.byteLength(data) <= 1_000_000
    ? data
    : rejectArgument('a string of at most 1 MB as data', data);

function checkVersion(options: VersionOptions | undefined): number {
  const version = options?.version ?? ANY_VERSION;
  const isValid =
    typeof (options ?? {}) === 'object' && Number.isInteger(version) && Math.abs(version) < 2 ** 31;
  return isValid ? version : rejectArgument('options such as { version: 3 }', options);
}
