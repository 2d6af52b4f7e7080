/**
 * `faultlab/postgres`: everything that a runbook may use.
 *
 * A runbook is an ordinary program that operates a cluster of real PostgreSQL servers. It sends
 * SQL, runs PostgreSQL's tools, starts and stops servers, and edits their files. Nothing here knows
 * what is wrong with the cluster, and nothing asks for confirmation. Time is real, and the database
 * does not wait for you.
 */
import { ClientError, type ToolResult } from '../../common.ts';

// These exports, such as `sleep(ms)` and `until(what, poll)`, are the same for all systems.
export {
  ServerError,
  StoreError,
  sleep,
  TimeoutError,
  type ToolResult,
  type UntilOptions,
  until,
} from '../../common.ts';

/** The result of one statement. */
export interface SqlResult<Row = SqlRow> {
  readonly rows: Row[];
  /** Rows read or changed; 0 for statements that do neither. */
  readonly rowCount: number;
  /** The server's notices. A `WARNING` can weaken the guarantee of a successful result. */
  readonly notices: readonly SqlNotice[];
}

/**
 * Columns by name. `int8` and `numeric` come as numbers, `pg_lsn` as text, `timestamptz` as Date.
 */
// biome-ignore lint/suspicious/noExplicitAny: what a column holds is up to the statement
export type SqlRow = Record<string, any>;

export interface SqlNotice {
  readonly severity: string;
  /** SQLSTATE. */
  readonly code: string;
  readonly message: string;
}

/** One connection, for transactions, session settings and locks. */
export interface PgSession {
  /** @throws {SqlError} when the server refuses the statement, or the connection is lost */
  query<Row = SqlRow>(text: string, params?: readonly unknown[]): Promise<SqlResult<Row>>;
  close(): Promise<void>;
}

/** A machine with one PostgreSQL server, its data directory and its tools. */
export interface PgNode {
  /** `n1`, `n2` … */
  readonly name: string;
  /**
   * The port for `psql -h 127.0.0.1 -p PORT -U postgres`, both on the node and on your machine. On
   * your machine you need the password, and `lab up` prints where to find it. Programs on the node
   * already have it.
   */
  readonly port: number;
  /** The data directory, an absolute path on the node's machine. */
  readonly dataDir: string;

  /**
   * Runs one statement as a superuser. A call may reuse the connection of your earlier calls, so
   * use `connect` for transactions, session settings and locks. A failed transaction is rolled
   * back, and does not fail later calls.
   * @throws {SqlError}
   */
  sql<Row = SqlRow>(text: string, params?: readonly unknown[]): Promise<Row[]>;
  connect(): Promise<PgSession>;

  isRunning(): Promise<boolean>;
  /** Resolves when the server accepts connections. @throws {ServerError} with the end of its log */
  start(): Promise<void>;
  /** As `pg_ctl stop -m MODE`. @default 'fast' */
  stop(mode?: 'smart' | 'fast' | 'immediate'): Promise<void>;
  restart(): Promise<void>;
  /**
   * Changes settings as `ALTER SYSTEM` does. A running server reloads them. If the server is down,
   * its `postgresql.auto.conf` is edited. `null` resets a setting to its default.
   */
  configure(settings: Readonly<Record<string, string | null>>): Promise<void>;
  /** The connection string to reach `peer`, for `primary_conninfo` or `--source-server`. */
  conninfo(peer: string): string;

  /**
   * Runs a PostgreSQL tool (`pg_rewind`, `pg_controldata` …), or `cp`, `mv`, `rm`, `ls`, `cat`,
   * `mkdir`, `touch`, `chmod`, `du` or `df`, on this node, as the server's user, in the parent of
   * the data directory. There is no shell, so arguments are passed verbatim. If the tool fails,
   * this returns its `exitCode` and does not throw.
   * @throws {ServerError} when an argument names a file outside of the cluster; nothing is run then
   */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
  /**
   * Takes a base backup of `from` into this node's data directory, which must be empty. Works like
   * `pg_basebackup -R -X stream`, with `-S slot` if a slot is given. Does not start the server.
   */
  baseBackup(from: string, options?: { readonly slot?: string }): Promise<void>;

  /**
   * Reads a file. Paths are absolute, or relative to the data directory.
   * @throws {ServerError} when the file does not exist
   */
  readFile(path: string): Promise<string>;
  writeFile(path: string, text: string): Promise<void>;
  /** The file names in a directory, by default the data directory. */
  list(path?: string): Promise<string[]>;
  /** Like `rm -rf`, without any confirmation. @default the whole data directory */
  remove(path?: string): Promise<void>;
  /** The last lines of the server's log. @default 20 */
  logTail(lines?: number): Promise<string>;
}

/** The servers of a lab. */
export interface PgCluster {
  readonly nodes: readonly PgNode[];
  /** @throws {ServerError} when there is no node of this name */
  node(name: string): PgNode;
  /** Folder of archived WAL that all nodes reach, when the lab has an archive. */
  readonly archiveDir: string;
  /** Adds a line to the record of the run. `console.log` does the same. */
  log(...values: readonly unknown[]): void;
}

/**
 * A linearizable store of strings that is replicated over all machines: your `kv-raft`, running for
 * real. A key that was never written holds the empty string. Each operation needs a majority of the
 * members. One that fails with {@link StoreError} may have taken effect, or may do so later.
 */
export interface Store {
  /** @throws {StoreError} */
  get(key: string, options?: StoreOptions): Promise<string>;
  /** @throws {StoreError} the outcome is unknown */
  put(key: string, value: string, options?: StoreOptions): Promise<void>;
  /**
   * Writes `to` if the key holds `from`. Resolves to whether it wrote.
   * @throws {StoreError} the outcome is unknown
   */
  cas(key: string, from: string, to: string, options?: StoreOptions): Promise<boolean>;
}

export interface StoreOptions {
  /** How long to wait for an answer. @default 1000 */
  readonly withinMs?: number;
}

/** Everything that the controller of one machine can reach. */
export interface PgMachine {
  /**
   * The local server. Use `node.conninfo(peer)` and `node.baseBackup(peer)` to reach the others.
   */
  readonly node: PgNode;
  /** The names of the other machines. */
  readonly peers: readonly string[];
  readonly store: Store;
  /** How long a lease lasts unless it is renewed. */
  readonly leaseMs: number;
  /** Adds a line to the record of the run. `console.log` does the same. */
  log(...values: readonly unknown[]): void;
}

/** The server refused a statement, or the connection was lost on the way. */
export class SqlError extends ClientError {
  override readonly name = 'SqlError';
  /** SQLSTATE: `40001`, `25006` … `08006` when the connection was lost. */
  readonly code: string;
  readonly detail: string | undefined;
  /** False if no part of the statement reached the server, so it definitely had no effect. */
  readonly wasSent: boolean;

  constructor({ message, code, detail, wasSent }: SqlErrorFields) {
    super(message);
    this.code = code;
    this.detail = detail;
    this.wasSent = wasSent;
  }
}

export interface SqlErrorFields {
  readonly message: string;
  readonly code: string;
  readonly detail?: string | undefined;
  readonly wasSent: boolean;
}

/** Converts an LSN such as `16/B374D848` to a byte position that can be compared and subtracted. */
export function lsnToBytes(lsn: string): bigint {
  const [high = '', low = ''] = lsn.split('/');
  if (!/^[0-9A-F]{1,8}\/[0-9A-F]{1,8}$/i.test(lsn)) {
    throw new Error(`lsnToBytes got ${JSON.stringify(lsn)}: give an LSN such as 0/3000060`);
  }
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}
