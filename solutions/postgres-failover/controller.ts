/**
 * A controller for one of three machines. It holds or watches the lease, and makes its server the
 * primary, a standby of the primary, or neither.
 *
 * **The lease is a string in the store** that its holder keeps changing. Clocks are never compared:
 * a watcher waits a whole lease period, on its own clock, from when it saw the last change, while
 * the holder counts from before it requested that change. So the lease expires for the holder
 * first.
 *
 * **The lease alone protects nothing.** A controller may be paused while its server keeps running,
 * and a commit needs only one standby. Safety comes from a promise: in a new epoch a server first
 * stops receiving WAL, and then reports its log position. Once two of three have promised, no
 * earlier primary can get a commit acknowledged, and every acknowledged commit is on one of the
 * two. The more up-to-date of them is promoted. This is Raft's election (§5.2, §5.4.1) with
 * standbys as voters.
 *
 * **More up-to-date means a later epoch, or the same one and a longer log.** A log's epoch is
 * stored in the database itself, in the first row that a new primary writes. Clients may not write
 * until two nodes have that row.
 */
import { lsnToBytes, type PgMachine, sleep, until } from 'faultlab/postgres';

/** What is in the store under `lease`. Any change to it counts as a heartbeat. */
interface Lease {
  readonly epoch: number;
  readonly holder: string;
  readonly renewals: number;
  /** The end of the holder's log at its promotion. Unset while it is elected but not promoted. */
  readonly startLsn?: string;
  /** The epochs in the holder's log, including its own. */
  readonly timelineByEpoch?: TimelineByEpoch;
}

/** The id of the timeline on which each epoch's primary wrote. */
type TimelineByEpoch = Readonly<Record<number, number>>;

/**
 * The log position of a server that has stopped receiving in this epoch, stored under
 * `promise/<node>`.
 */
interface EpochPromise {
  readonly epoch: number;
  /** Epoch of the primary that wrote the end of this log. */
  readonly logEpoch: number;
  readonly lsn: string;
}

/** A log without an epoch row counts as epoch 0, on PostgreSQL's first timeline. */
const INITIAL_TIMELINES: TimelineByEpoch = { 0: 1 };
const NO_LEASE: Lease = { epoch: 0, holder: '', renewals: 0 };
/** Fractions of a lease period. */
const TICK_LEASES = 1 / 6;
const STORE_TIMEOUT_LEASES = 1 / 3;

export async function control(machine: PgMachine): Promise<never> {
  return new Controller(machine).run();
}

/**
 * Whether a log ends on a timeline of the primary: the primary has the log's last epoch, and no
 * promotion follows that epoch in the log. History files cannot tell, because two promotions at the
 * same LSN write the same file. An epoch has only one primary (Log Matching, Raft §5.3).
 */
export function endsOnTimelineOf(
  primary: TimelineByEpoch,
  log: { readonly logEpoch: number; readonly timeline: number },
): boolean {
  return primary[log.logEpoch] === log.timeline;
}

class Controller {
  readonly #machine: PgMachine;
  readonly #me: string;
  /** The lease as it was last read, and when that value was first seen. */
  #leaseJson = '';
  #seenAtMs = performance.now();
  /** When the lease expires for this machine, by its own clock. */
  #leaseExpiresAtMs = 0;
  /** The epoch in which this server has promised not to receive from any earlier primary. */
  #promisedEpoch = 0;
  /** The end of this server's log when it made that promise. */
  #promisedLsn = '0/0';
  /** The epoch for which this primary was, or is being, opened for clients. */
  #writableEpoch = 0;
  /** Since when this server has received nothing from the primary that it follows. */
  #silentSinceMs: number | undefined;

  constructor(machine: PgMachine) {
    this.#machine = machine;
    this.#me = machine.node.name;
  }

  async run(): Promise<never> {
    const { leaseMs, log } = this.#machine;
    for (;;) {
      try {
        await this.#tick();
      } catch (error) {
        log(error instanceof Error ? error.message : error);
        await this.#detachIfLeaseUnseen().catch(log);
        await this.#stepDown();
      }
      await sleep(leaseMs * TICK_LEASES);
    }
  }

  async #tick(): Promise<void> {
    const { store, node } = this.#machine;
    const lease = await this.#readLease();
    if (!(await node.isRunning())) await this.#startAsStandby();
    if (lease.holder === this.#me) return this.#actAsHolder(lease);
    if (lease.epoch > 0) await this.#actAsFollower(lease);
    if (await this.#mayTakeLease(lease)) {
      // Set the expiry now. Otherwise an error before the first renewal would stop the primary.
      this.#leaseExpiresAtMs = performance.now() + this.#machine.leaseMs;
      await store.cas(
        'lease',
        this.#leaseJson,
        JSON.stringify(this.#nextLease(lease)),
        this.#storeOptions,
      );
    }
  }

  #nextLease({ epoch }: Lease, holder = this.#me): Lease {
    return { epoch: epoch + 1, holder, renewals: 0 };
  }

  get #storeOptions() {
    return { withinMs: this.#machine.leaseMs * STORE_TIMEOUT_LEASES };
  }

  async #readLease(): Promise<Lease> {
    const text = await this.#machine.store.get('lease', this.#storeOptions);
    if (text !== this.#leaseJson) {
      this.#leaseJson = text;
      this.#seenAtMs = performance.now();
    }
    return text === '' ? NO_LEASE : (JSON.parse(text) as Lease);
  }

  /** A lease may be taken after a full period without renewal. Only the primary takes the first. */
  async #mayTakeLease({ epoch }: Lease): Promise<boolean> {
    if (epoch === 0) return this.#isPrimary();
    return performance.now() - this.#seenAtMs > this.#machine.leaseMs;
  }

  // ── The holder ────────────────────────────────────────────────────────────────────────────────

  async #actAsHolder(lease: Lease): Promise<void> {
    const { node, store } = this.#machine;
    const isPrimary = await this.#isPrimary();
    if (lease.startLsn !== undefined) {
      if (isPrimary) return this.#lead(lease);
      // The server has been restarted. The others have received WAL since they promised, so start a
      // new epoch.
      await store.cas(
        'lease',
        this.#leaseJson,
        JSON.stringify(this.#nextLease(lease)),
        this.#storeOptions,
      );
      return;
    }
    // Before the first epoch nobody else can have been the primary.
    if (lease.epoch === 1 && isPrimary) return this.#becomePrimary(lease);
    await this.#promise(lease);
    if (!(await this.#renew(lease))) return;
    const best = await this.#elect(lease);
    if (best === undefined) return;
    if (best !== this.#me) {
      const next = JSON.stringify(this.#nextLease(lease, best));
      await store.cas('lease', this.#leaseJson, next, this.#storeOptions);
      return;
    }
    if (!(await this.#isPrimary())) {
      await node.sql('SELECT pg_promote()');
      await until('the promotion is over', () => this.#isPrimary());
    }
    await this.#becomePrimary(lease);
  }

  /** Makes this server the primary of the epoch. Clients may not write yet. */
  async #becomePrimary(lease: Lease): Promise<void> {
    const { node, peers } = this.#machine;
    await node.configure({
      default_transaction_read_only: 'on',
      synchronous_standby_names: `ANY 1 (${peers.join(', ')})`,
    });
    const [row] = await node.sql<{ lsn: string }>('SELECT pg_current_wal_flush_lsn() AS lsn');
    await this.#renew({
      ...lease,
      startLsn: this.#promisedEpoch === lease.epoch ? this.#promisedLsn : row?.lsn,
      timelineByEpoch: {
        ...(await this.#timelineByEpoch()),
        [lease.epoch]: await this.#timeline(),
      },
    });
  }

  async #lead(lease: Lease): Promise<void> {
    const { epoch } = lease;
    await this.#renew(lease);
    if (this.#writableEpoch === epoch) return;
    this.#writableEpoch = epoch;
    // Not awaited: it waits for a standby, and meanwhile the lease has to be renewed.
    this.#openForWrites(epoch).catch((error: Error) => {
      this.#machine.log(`not open: ${error.message}`);
      this.#writableEpoch = 0;
    });
  }

  /** Writes the first row of the epoch, and lets clients write once a standby has it. */
  async #openForWrites(epoch: number): Promise<void> {
    const { node } = this.#machine;
    const timeline = await this.#timeline();
    const session = await node.connect();
    try {
      await session.query('SET default_transaction_read_only = off');
      await session.query(
        'CREATE TABLE IF NOT EXISTS epochs (epoch int PRIMARY KEY, timeline int)',
      );
      const existing = await session.query('SELECT FROM epochs WHERE epoch = $1', [epoch]);
      // Returns when a standby has it.
      if (existing.rowCount === 0)
        await session.query('INSERT INTO epochs VALUES ($1, $2)', [epoch, timeline]);
    } finally {
      await session.close();
    }
    if (this.#writableEpoch === epoch)
      await node.configure({ default_transaction_read_only: null });
  }

  async #renew(lease: Lease): Promise<boolean> {
    const requestedAtMs = performance.now();
    const next = JSON.stringify({ ...lease, renewals: lease.renewals + 1 });
    const isRenewed = await this.#machine.store.cas(
      'lease',
      this.#leaseJson,
      next,
      this.#storeOptions,
    );
    if (isRenewed) {
      this.#leaseJson = next;
      this.#seenAtMs = performance.now();
      this.#leaseExpiresAtMs = requestedAtMs + this.#machine.leaseMs;
    }
    return isRenewed;
  }

  /** The most up-to-date server that has promised, or undefined until two of three have. */
  async #elect({ epoch }: Lease): Promise<string | undefined> {
    const { peers, store } = this.#machine;
    const promises: { name: string; logEpoch: number; end: bigint }[] = [];
    for (const name of [this.#me, ...peers]) {
      const text = await store.get(`promise/${name}`, this.#storeOptions);
      const promise = text === '' ? undefined : (JSON.parse(text) as EpochPromise);
      if (promise?.epoch !== epoch) continue;
      promises.push({ name, logEpoch: promise.logEpoch, end: lsnToBytes(promise.lsn) });
    }
    if (promises.length < 2) return undefined;
    promises.sort((a, b) => b.logEpoch - a.logEpoch || Number(b.end - a.end));
    return promises[0]?.name;
  }

  /** After an error: stops this server if it is a primary whose lease has expired. */
  async #stepDown(): Promise<void> {
    const { node, log } = this.#machine;
    if (performance.now() < this.#leaseExpiresAtMs || this.#leaseJson === '') return;
    try {
      if (!(await node.isRunning()) || !(await this.#isPrimary())) return;
      log('steps down');
      await node.stop('immediate');
    } catch (error) {
      log(error instanceof Error ? error.message : error);
    }
  }

  // ── All others ────────────────────────────────────────────────────────────────────────────────

  /**
   * Another machine holds the lease: promise in its epoch, and follow it once it is the primary.
   */
  async #actAsFollower(lease: Lease): Promise<void> {
    if (lease.startLsn === undefined) return this.#promise(lease);
    const { node } = this.#machine;
    if (await this.#isPrimary()) return this.#rebuild(lease);
    const source = node.conninfo(lease.holder);
    const [{ conninfo = '' } = {}] = await node.sql(
      "SELECT current_setting('primary_conninfo') AS conninfo",
    );
    if (conninfo === source) return this.#rebuildIfStalled(lease);
    const { logEpoch, lsn } = await this.#position();
    const logEnd = { logEpoch, timeline: await this.#timeline() };
    // Even a shorter log diverges if it ends in a promotion that the primary has not seen.
    if (!endsOnTimelineOf(lease.timelineByEpoch ?? {}, logEnd)) return this.#rebuild(lease);
    // WAL beyond the position at which the new primary began belongs to a diverged history.
    const hasDiverged = logEpoch < lease.epoch && lsnToBytes(lsn) > lsnToBytes(lease.startLsn);
    if (hasDiverged) return this.#rebuild(lease);
    await node.configure({ primary_conninfo: source });
    this.#silentSinceMs = undefined;
  }

  /**
   * Rebuilds a standby that receives nothing for a long time: its history has diverged, or has a
   * gap.
   */
  async #rebuildIfStalled(lease: Lease): Promise<void> {
    const { node, leaseMs } = this.#machine;
    const streams = await node.sql("SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'");
    if (streams.length > 0) this.#silentSinceMs = undefined;
    else this.#silentSinceMs ??= performance.now();
    const silentMs = performance.now() - (this.#silentSinceMs ?? performance.now());
    if (silentMs > 4 * leaseMs) await this.#rebuild(lease);
  }

  /** After an error: stops confirming commits, as a paused holder cannot step down. */
  async #detachIfLeaseUnseen(): Promise<void> {
    const { node, leaseMs } = this.#machine;
    if (performance.now() - this.#seenAtMs < leaseMs || !(await node.isRunning())) return;
    if (!(await this.#isPrimary())) await node.configure({ primary_conninfo: '' });
  }

  /** Stops receiving from any earlier primary, and publishes this server's log position. */
  async #promise({ epoch }: Lease): Promise<void> {
    const { node, store } = this.#machine;
    if (this.#promisedEpoch >= epoch) return;
    if (await this.#isPrimary()) {
      await node.stop('immediate');
      await this.#startAsStandby();
    }
    await this.#stopReceiving();
    const position = await this.#position();
    const promise: EpochPromise = { epoch, ...position };
    await store.put(`promise/${this.#me}`, JSON.stringify(promise), this.#storeOptions);
    this.#promisedEpoch = epoch;
    this.#promisedLsn = position.lsn;
  }

  async #stopReceiving(): Promise<void> {
    const { node } = this.#machine;
    await node.configure({ primary_conninfo: '', default_transaction_read_only: 'on' });
    await until('nothing is received', async () => {
      return (await node.sql('SELECT FROM pg_stat_wal_receiver')).length === 0;
    });
  }

  /** The end of this server's log, and the epoch in which it was written. */
  async #position(): Promise<{ logEpoch: number; lsn: string }> {
    const { node } = this.#machine;
    let [lsn, replayed, unchangedPolls] = ['', '', 0];
    // The log may end in a partial record, which is never replayed.
    await until('all is replayed', async () => {
      const [row] = await node.sql(`
        SELECT pg_last_wal_replay_lsn() AS replayed,
          greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) AS lsn`);
      unchangedPolls = row?.replayed === replayed ? unchangedPolls + 1 : 0;
      lsn = String(row?.lsn);
      replayed = String(row?.replayed);
      return lsn === replayed || unchangedPolls > 20;
    });
    const epochs = Object.keys(await this.#timelineByEpoch()).map(Number);
    return { logEpoch: Math.max(...epochs), lsn };
  }

  /**
   * Replaces this server's data with a base backup of the primary. The old data stays until the
   * copy is complete: the primary may die meanwhile, and its successor may need this server's
   * promise.
   */
  async #rebuild({ holder }: Lease): Promise<void> {
    const { node, log } = this.#machine;
    log(`takes a copy of ${holder}`);
    this.#silentSinceMs = undefined;
    if (await node.isRunning()) await node.stop('immediate');
    await node.run('mv', node.dataDir, this.#oldDataDir);
    await node.baseBackup(holder);
    await node.run('rm', '-rf', this.#oldDataDir);
    await node.start();
  }

  get #oldDataDir(): string {
    return `${this.#machine.node.dataDir}.aside`;
  }

  // ── This server ───────────────────────────────────────────────────────────────────────────────

  async #isPrimary(): Promise<boolean> {
    const [row] = await this.#machine.node.sql('SELECT pg_is_in_recovery() AS standby');
    return row?.standby === false;
  }

  /** The id of this server's newest timeline. The first timeline has no history file. */
  async #timeline(): Promise<number> {
    const [row] = await this.#machine.node.sql<{ name: string | null }>(
      "SELECT max(name) AS name FROM pg_ls_waldir() WHERE name LIKE '%.history'",
    );
    return Number.parseInt(row?.name ?? '1', 16);
  }

  /** The epochs whose first row is in this server's log. */
  async #timelineByEpoch(): Promise<TimelineByEpoch> {
    const { node } = this.#machine;
    const [{ has_table = false } = {}] = await node.sql(
      "SELECT to_regclass('epochs') IS NOT NULL AS has_table",
    );
    const rows = has_table ? await node.sql('SELECT epoch, timeline FROM epochs') : [];
    const entries = rows.map(({ epoch, timeline }) => [epoch, timeline]);
    return { ...INITIAL_TIMELINES, ...Object.fromEntries(entries) };
  }

  /** Starts the server as a standby without a primary, whatever it was before. */
  async #startAsStandby(): Promise<void> {
    const { node } = this.#machine;
    if ((await node.run('ls', this.#oldDataDir)).exitCode === 0) {
      // A rebuild was interrupted, so go back to the old data.
      await node.remove();
      await node.run('mv', this.#oldDataDir, node.dataDir);
    }
    await node.configure({ primary_conninfo: '', default_transaction_read_only: 'on' });
    await node.writeFile('standby.signal', '');
    await node.start();
    // A restarted standby has no receive LSN, and answers before it has replayed its local WAL.
    await until('replay has run out of WAL', async () => {
      const idle =
        "SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval'";
      return (await node.sql(idle)).length > 0;
    });
  }
}
