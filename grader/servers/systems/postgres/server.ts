/** One PostgreSQL server: the `PgNode` of runbooks, plus what only the grader may do. */

import type { Links } from '../../harness/cluster/links.ts';
import { Handle, type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import type { Capability, Machine } from '../../harness/machines/machine.ts';
import { DeadlineError, waitFor } from '../../wait.ts';
import {
  type PgNode,
  type PgSession,
  ServerError,
  type SqlResult,
  type SqlRow,
  type ToolResult,
} from './api.ts';
import { quote, updateAutoConf } from './conf.ts';
import { SessionPool } from './session-pool.ts';
import { openSqlSession, type SqlSession } from './sql.ts';

const START_TIMEOUT_MS = 30_000;
const BACKUP_TIMEOUT_MS = 120_000;

/**
 * A standby's last checkpoint may predate a failover, so its timeline is also derived from the
 * names of its WAL files.
 */
const STATE_QUERY = `SELECT standby, EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') AS streams,
  CASE WHEN standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS position,
  CASE WHEN standby THEN greatest((SELECT received_tli FROM pg_stat_wal_receiver), (pg_control_checkpoint()).timeline_id,
      (SELECT ('x' || left(max(name), 8))::bit(32)::int FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'))
    ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline
  FROM pg_is_in_recovery() AS standby`;

export interface PgServerOptions {
  readonly machine: Machine;
  readonly links: Links;
  readonly capabilities: ReadonlySet<Capability>;
  readonly database: string;
  readonly find: (name: string) => PgServer;
}

type Settings = Readonly<Record<string, string | null>>;

/** Valid setting names. This is stricter than SQL, because names are put into statements. */
const SETTING_NAME = /^[a-z_][a-z0-9_.]*$/i;

const ERROR_LINE = /\b(FATAL|PANIC|ERROR)\b/;
/** An invalid setting is logged at level LOG, and the FATAL after it does not name the setting. */
const INVALID_SETTING_LINE = /LOG: .*(parameter|in file) "/;

/** One PostgreSQL server, as a scenario sees it. */
export class PgServer extends Server implements PgNode {
  readonly #capabilities: ReadonlySet<Capability>;
  readonly #database: string;
  readonly #findServer: (name: string) => PgServer;
  readonly #graderPool = new SessionPool(() => this.#openSession());
  readonly #pools = new Set([this.#graderPool]);

  constructor({ machine, links, capabilities, database, find }: PgServerOptions) {
    super(machine, links);
    this.#capabilities = capabilities;
    this.#database = database;
    this.#findServer = find;
  }

  async sql<Row = SqlRow>(text: string, params?: readonly unknown[]): Promise<Row[]> {
    return (await this.query<Row>(text, params)).rows;
  }

  /** Like `sql`, but also returns the row count and the notices. */
  query<Row = SqlRow>(text: string, params?: readonly unknown[]): Promise<SqlResult<Row>> {
    return this.#graderPool.query<Row>(text, params);
  }

  override async closeIdleConnections(): Promise<void> {
    await Promise.all([...this.#pools].map((pool) => pool.closeIdle()));
  }

  override hideGraderSessions(): Promise<void> {
    return this.#graderPool.closeIdle();
  }

  connect(application?: string): Promise<PgSession> {
    return this.#openSession(application);
  }

  #openSession(application?: string): Promise<SqlSession> {
    return openSqlSession(this.machine.address, { application, database: this.#database });
  }

  async launch(): Promise<void> {
    await this.closeIdleConnections();
    await this.machine.launch();
  }

  /** Waits until the server accepts connections. @throws {ServerError} with the end of its log */
  async ready(withinMs = START_TIMEOUT_MS): Promise<void> {
    const isReady = async () => {
      const isUp = await this.machine.isUp();
      const text = await this.machine.readFile('postmaster.pid').catch(() => '');
      // Line 8 of the pid file is the server's status. A hot standby also reports "ready".
      if (isUp && text.split('\n')[7]?.trim() === 'ready') return true;
      if (isUp) return false;
      throw new ServerError(`${this.name} did not start: ${await this.#describeFailure()}`);
    };
    try {
      await waitFor(`${this.name} to take connections`, isReady, { withinMs, everyMs: 5 });
    } catch (error) {
      if (!(error instanceof DeadlineError)) throw error;
      throw new ServerError(`${error.message}; its log ends: ${await this.#describeFailure()}`);
    }
  }

  async #describeFailure(): Promise<string> {
    const lines = (await this.machine.logTail(30)).split('\n');
    const last = lines.findLast((line) => ERROR_LINE.test(line));
    // Keep only lines with the last error's pid. Those of an earlier start would mislead.
    const pidTag = last?.match(/\[\d+\]/)?.[0] ?? '';
    const processLines = lines.filter((line) => line.includes(pidTag));
    const first = processLines.findIndex(
      (line) => ERROR_LINE.test(line) || INVALID_SETTING_LINE.test(line),
    );
    const relevant = processLines
      .slice(first)
      .filter((line) => !/ LOG: /.test(line) || INVALID_SETTING_LINE.test(line));
    return (last ? relevant : lines).slice(-3).join(' | ') || '(its log is empty)';
  }

  override async stop(mode: 'smart' | 'fast' | 'immediate' = 'fast'): Promise<void> {
    const signals = { smart: 'SIGTERM', fast: 'SIGINT', immediate: 'SIGQUIT' } as const;
    if (!Object.hasOwn(signals, mode)) {
      throw new ServerError(`stop got ${JSON.stringify(mode)}: smart, fast or immediate`);
    }
    await this.stopWithSignal(signals[mode]);
  }

  configure(settings: Settings): Promise<void> {
    return this.#configure(settings, this.#graderPool);
  }

  async #configure(settings: Settings, pool: SessionPool): Promise<void> {
    for (const name of Object.keys(settings)) {
      if (!SETTING_NAME.test(name))
        throw new ServerError(`${JSON.stringify(name)} is not a setting`);
    }
    if (!(await this.isRunning())) {
      const file = 'postgresql.auto.conf';
      const text = await this.machine.readFile(file).catch(() => '');
      await this.machine.writeFile(file, updateAutoConf(text, settings));
      return;
    }
    for (const [name, value] of Object.entries(settings)) {
      if (value === null) await pool.query(`ALTER SYSTEM RESET ${name}`);
      else await pool.query(`ALTER SYSTEM SET ${name} = ${quote(value)}`);
    }
    await pool.query('SELECT pg_reload_conf()');
  }

  conninfo(peer: string): string {
    if (peer === this.name) throw new ServerError(`${peer} does not follow itself`);
    const { host, port } = this.links.address(this.name, this.#findServer(peer).name);
    return `host=${host} port=${port} user=postgres application_name=${this.name}`;
  }

  override async run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    if (program === 'pg_ctl' && args.some((arg) => /^(re)?start$/.test(arg))) {
      throw new ServerError('pg_ctl does not know the address of this node: use start or restart');
    }
    return super.run(program, ...args);
  }

  async baseBackup(from: string, { slot }: { readonly slot?: string } = {}): Promise<void> {
    const source = this.#findServer(from);
    if (await this.isRunning()) throw new ServerError(`${this.name} is running: stop it first`);
    const files = await this.machine.list(this.dataDir).catch(() => []);
    if (files.length > 0) {
      throw new ServerError(`the data directory of ${this.name} is not empty: ${this.dataDir}`);
    }
    await (this.#capabilities.has('pg_basebackup')
      ? this.#backupWithTool(source.name, slot)
      : this.#backupWithSql(source));
    await this.machine.writeFile('standby.signal', '');
    const settings = { primary_conninfo: this.conninfo(from), primary_slot_name: slot ?? null };
    await this.configure(settings);
  }

  async #backupWithTool(from: string, slot: string | undefined): Promise<void> {
    const args = ['-D', this.dataDir, '-d', this.conninfo(from), '-X', 'stream', '-c', 'fast'];
    args.push('--no-sync', ...(slot === undefined ? [] : ['-S', slot]));
    const { exitCode, output } = await this.machine.run('pg_basebackup', args, BACKUP_TIMEOUT_MS);
    if (exitCode !== 0) throw new ServerError(`pg_basebackup: ${output.trim()}`);
  }

  /**
   * Uses the low-level backup API, for installations without pg_basebackup. Those are local, so all
   * nodes share one file system.
   */
  async #backupWithSql(source: PgServer): Promise<void> {
    const session = await source.connect('base backup');
    try {
      await session.query(
        "SELECT pg_create_physical_replication_slot('base_backup_' || pg_backend_pid(), true, true)",
      );
      await session.query("SELECT pg_backup_start('base backup', true)");
      // Files may vanish during the copy. Replaying the WAL since the backup's start repairs that.
      await this.machine.run('cp', ['-Rp', source.dataDir, this.dataDir], BACKUP_TIMEOUT_MS);
      const { rows } = await session.query('SELECT labelfile FROM pg_backup_stop(false)');
      await this.machine.run('cp', ['-Rp', `${source.dataDir}/pg_wal`, this.dataDir]);
      for (const name of [
        'postmaster.pid',
        'postmaster.opts',
        'standby.signal',
        'recovery.signal',
      ]) {
        await this.machine.remove(name);
      }
      for (const name of await this.machine.list(`${this.dataDir}/pg_replslot`)) {
        await this.machine.remove(`pg_replslot/${name}`);
      }
      await this.machine.writeFile('backup_label', rows[0]?.labelfile);
    } finally {
      await session.close();
    }
  }

  operations(callerEnded?: AbortSignal): Operations {
    // The caller takes over the grader's idle connection, as the server may refuse a new one.
    // No connection goes back, so the grader never sees the caller's session state.
    const pool = new SessionPool(() => this.#graderPool.acquire());
    this.#pools.add(pool);
    callerEnded?.addEventListener('abort', () => {
      this.#pools.delete(pool);
      void pool.close();
    });
    return {
      ...operationsOf(this, [...MACHINE_OPERATIONS, 'conninfo', 'baseBackup']),
      sql: async (text: string, params?: readonly unknown[]) =>
        (await pool.query(text, params)).rows,
      configure: (settings: Settings) => this.#configure(settings, pool),
      connect: async () =>
        new Handle(this.name, operationsOf(await this.connect('runbook'), ['query', 'close'])),
    };
  }

  async state(): Promise<ServerState> {
    const [row = {}] = await this.sql(STATE_QUERY);
    return {
      role: row.standby ? 'standby' : 'primary',
      takesWrites: !row.standby,
      figures: { timeline: row.timeline, position: row.position },
      remarks: row.standby && !row.streams ? ['does not stream'] : [],
    };
  }
}
