/**
 * What the next day would show of a repaired PostgreSQL cluster: would it survive a restart and a
 * failover, and does anything grow on any node? The answers are read from the servers' state, which
 * takes milliseconds. docs/students/next-day.md states the same rules for learners.
 */
import { defineClauses, type PgServer, type Rule, type ScenarioContext } from 'faultlab';
import { isStandby } from './postgres.ts';

/** The nodes that are in service after a repair. A spare or a delayed standby is none of them. */
export interface RepairedCluster {
  readonly primary: PgServer;
  /** Those that could take over. One that is down is not asked, and may keep its slot. */
  readonly standbys?: readonly PgServer[];
  /** Standbys that were away during the repair, and so cannot have got its settings. */
  readonly untouched?: readonly PgServer[];
  /** Slots that may keep WAL although nobody reads them now. */
  readonly keptSlots?: readonly string[];
  /** The lab's limit for `pg_wal`, which must then hold on whichever node is the primary. */
  readonly walMbMax?: number;
}

type Assertions = Pick<ScenarioContext, 'violate' | 'eventually'>;

const RULES = defineClauses({
  failsNextRestart: {
    text: 'A repair survives the next restart.',
    hint: 'what would this server find in its data directory if it started now?',
  },
  failsNextFailover: {
    text: 'A repair survives the next failover.',
    hint: 'which settings does each standby have, and what if it were promoted now?',
  },
  safeguardOff: {
    text: 'A repair leaves no safeguard off.',
    hint: 'which step has changed this, and what does the setting protect?',
  },
  keepsGrowing: {
    text: 'After a repair nothing grows without bound, on any node.',
    hint: 'for whom does this node keep WAL, and who will ever release it?',
  },
});

const { failsNextRestart, failsNextFailover, safeguardOff, keepsGrowing } = RULES;

/** The clause of {@link expectLasting}. `functions` names those after which it is asked. */
export const lastingClause = (functions: string) => ({
  text: `**What ${functions} leave${functions.includes(' and ') ? '' : 's'} behind lasts.** It survives a restart and a failover, no safeguard is left off, and no node keeps WAL for nobody. [The next day](../../docs/students/next-day.md#postgresql) has the list.`,
  rules: RULES,
});

/** A value that is in force, or will be after a restart or in a new session. */
interface Setting {
  readonly name: string;
  readonly value: string;
}

/** The labs' own `postgresql.conf` turns `fsync` off, so it counts only if somebody else did. */
const SETTINGS_SQL = `
  SELECT name, setting AS value FROM pg_settings
  WHERE name <> 'fsync' AND source NOT IN ('database', 'user', 'database user')
  UNION ALL SELECT name, setting FROM (
    SELECT DISTINCT ON (1) lower(name) AS name, setting, sourcefile FROM pg_file_settings
    ORDER BY 1, seqno DESC) AS files
  WHERE name <> 'fsync' OR sourcefile LIKE '%.auto.conf'
  UNION ALL SELECT split_part(item, '=', 1), substring(item FROM '=(.*)')
  FROM pg_db_role_setting, unnest(setconfig) AS item WHERE setrole IN (0, current_user::regrole)`;

/** A valid change of a setting that needs a restart is listed as an error, too. */
const FILE_ERRORS_SQL = `
  SELECT concat_ws(': ', file.name, error) AS problem FROM pg_file_settings AS file
  LEFT JOIN pg_settings AS known ON known.name = lower(file.name)
  WHERE error IS NOT NULL AND file.sourcefile IS NOT NULL AND context IS DISTINCT FROM 'postmaster'`;

/** By the name of a setting: which values do harm, and what harm. */
type Hazards = Readonly<Record<string, readonly [values: RegExp, harm: string]>>;

const ON = /^(on|t|y|1)/i;
const OFF = /^(of|f|n|0)/i;
const SET = /./;

const ON_ANY_NODE: Hazards = {
  fsync: [OFF, 'a power cut can corrupt its data'],
  full_page_writes: [OFF, 'a power cut can leave a torn page'],
  synchronous_commit: [OFF, 'a commit is acknowledged before it is on any disk'],
  zero_damaged_pages: [ON, 'the rows of a damaged page vanish without an error'],
  ignore_checksum_failure: [ON, 'a damaged page is read as if it were whole'],
  ignore_invalid_pages: [ON, 'recovery skips what it cannot replay'],
  session_replication_role: [/^replica/i, 'triggers and foreign keys are ignored'],
  default_transaction_read_only: [ON, 'as the primary it refuses writes'],
};

const WITH_SYNCHRONOUS_STANDBY: Hazards = {
  synchronous_commit: [
    /^(of|f|n|0|local|remote_write)/i,
    'a commit is acknowledged before a standby has flushed it, and a power cut of both machines loses it',
  ],
};

const WITH_ARCHIVE: Hazards = {
  archive_mode: [OFF, 'as the primary it archives nothing'],
  archive_command: [/^(\S*true|:|exit 0)?$/, 'as the primary it archives nothing'],
};

const WITH_AUTOVACUUM: Hazards = {
  autovacuum: [OFF, 'dead rows pile up'],
  track_counts: [OFF, 'autovacuum does not learn of dead rows'],
  // A thousand million or more.
  autovacuum_freeze_max_age: [/^\d{10}/, 'freezing begins when half of the ids are gone'],
};

const STOPS_THERE = [SET, 'its replay ends there'] as const;

const ON_A_STANDBY: Hazards = {
  recovery_min_apply_delay: [/^0*[1-9]/, 'it stays behind'],
  recovery_target: STOPS_THERE,
  recovery_target_lsn: STOPS_THERE,
  recovery_target_name: STOPS_THERE,
  recovery_target_time: STOPS_THERE,
  recovery_target_xid: STOPS_THERE,
  recovery_target_timeline: [/^(?!latest)/, 'it will not follow the next primary'],
};

function findHazard(node: PgServer, settings: readonly Setting[], hazards: Hazards) {
  const found = settings.find(({ name, value }) => hazards[name]?.[0].test(value));
  return found && `${node.name} has ${found.name} = '${found.value}': ${hazards[found.name]?.[1]}`;
}

/** Says what keeps the commits of this server from waiting until a standby has flushed them. */
export async function findUnflushedCommits(node: PgServer): Promise<string | undefined> {
  return findHazard(node, await node.sql<Setting>(SETTINGS_SQL), WITH_SYNCHRONOUS_STANDBY);
}

/** The column `problem` of the first row, if the query returns any. */
async function problemOf(node: PgServer, query: string, params?: readonly unknown[]) {
  const [row] = await node.sql<{ problem: string }>(query, params);
  return row && `${node.name} has ${row.problem}`;
}

function expectNone(ctx: Assertions, rule: Rule, problem: string | undefined): void {
  if (problem !== undefined) ctx.violate(rule, problem);
}

/** For what a server clears up by itself, but not at once. */
async function expectNoneSoon(
  ctx: Assertions,
  findProblem: () => Promise<string | undefined>,
): Promise<void> {
  let problem: string | undefined;
  const isGone = async () => {
    problem = await findProblem();
    return problem === undefined;
  };
  await ctx.eventually(isGone, keepsGrowing, () => problem ?? '');
}

async function runningNodesOf({ primary, standbys = [] }: RepairedCluster): Promise<PgServer[]> {
  const nodes = [primary];
  for (const standby of standbys) if (await standby.isRunning()) nodes.push(standby);
  return nodes;
}

/**
 * Checks the settings and slots of each running node. Use it where a manager such as Patroni owns
 * the servers, and {@link expectLasting} elsewhere.
 */
export async function expectSoundServers(
  ctx: Assertions,
  cluster: RepairedCluster,
  { isSynchronous = false, hasArchive = false, hasAutovacuum = false } = {},
): Promise<void> {
  const { primary } = cluster;
  const [row] = await primary.sql('SHOW synchronous_standby_names');
  const hazards = {
    ...ON_ANY_NODE,
    ...(isSynchronous || row?.synchronous_standby_names ? WITH_SYNCHRONOUS_STANDBY : {}),
    ...(hasArchive ? WITH_ARCHIVE : {}),
    ...(hasAutovacuum ? WITH_AUTOVACUUM : {}),
  };
  for (const node of await runningNodesOf(cluster)) {
    const invalid = await problemOf(node, FILE_ERRORS_SQL);
    expectNone(ctx, failsNextRestart, invalid && `${invalid}, and would not start again`);
    const settings = await node.sql<Setting>(SETTINGS_SQL);
    expectNone(ctx, safeguardOff, findHazard(node, settings, hazards));
    if (node !== primary)
      expectNone(ctx, failsNextFailover, findHazard(node, settings, ON_A_STANDBY));
    await expectNoneSoon(ctx, () => findUnreadSlot(node, cluster));
  }
}

/** Asks the questions of the next day. Call it last, so that a lab's own rules speak first. */
export async function expectLasting(ctx: ScenarioContext, cluster: RepairedCluster): Promise<void> {
  const { primary } = cluster;
  const { archive: hasArchive = false, settings } = ctx.cluster.spec;
  const hasAutovacuum = settings?.autovacuum === 'on';
  await expectSoundServers(ctx, cluster, { hasArchive, hasAutovacuum });
  expectNone(ctx, safeguardOff, await problemOf(primary, CATALOG_HAZARDS_SQL));
  for (const node of await runningNodesOf(cluster)) {
    expectNone(ctx, failsNextRestart, await findWrongSignalFile(node));
    expectNone(ctx, failsNextFailover, await problemOf(node, PAUSED_SQL));
    expectNone(ctx, keepsGrowing, await findLooseWalLimit(node, cluster));
    await expectNoneSoon(ctx, () => problemOf(node, ARCHIVE_BACKLOG_SQL));
  }
  if (hasArchive) await expectArchiveWhole(ctx, primary);
}

const CATALOG_HAZARDS_SQL = `
  SELECT 'template0 open for connections, and it is the only clean copy of a database' AS problem
  FROM pg_database WHERE datname = 'template0' AND datallowconn
  UNION ALL SELECT 'autovacuum turned off for the table ' || relname
  FROM pg_class, unnest(reloptions) AS item WHERE item ~* '^autovacuum_enabled=(of|f|n|0)'`;

const PAUSED_SQL = `SELECT 'paused its replay' AS problem
  WHERE CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END`;

/** A standby archives only in the mode `always`. */
const ARCHIVE_BACKLOG_SQL = `
  SELECT count(*) || ' WAL segments that wait for archive_command, and keeps them all' AS problem
  FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready' AND current_setting('archive_mode')
    IN ('always', CASE WHEN NOT pg_is_in_recovery() THEN 'on' END) HAVING count(*) > 0`;

/** A server reads these files only when it starts. */
async function findWrongSignalFile(node: PgServer): Promise<string | undefined> {
  const files = await node.list();
  if (await isStandby(node)) {
    if (files.includes('standby.signal')) return undefined;
    return `${node.name} has no standby.signal, and would start as a second primary`;
  }
  const file = ['standby.signal', 'recovery.signal'].find((name) => files.includes(name));
  return file && `${node.name} is the primary, but has a ${file}, and would start in recovery`;
}

/** The slot that a standby asks for. It is read from the files, as the node may be down. */
async function slotNameOf(standby: PgServer): Promise<string> {
  const files = ['postgresql.conf', 'postgresql.auto.conf'];
  const texts = await Promise.all(files.map((file) => standby.readFile(file).catch(() => '')));
  return [...texts.join('\n').matchAll(/^\s*primary_slot_name[ =]+'?(\w*)/gim)].at(-1)?.[1] ?? '';
}

/** Slots are not replicated, so one on a standby does not advance with its namesake on the primary. */
async function findUnreadSlot(
  node: PgServer,
  { primary, standbys = [], keptSlots = [] }: RepairedCluster,
): Promise<string | undefined> {
  const owned = node === primary ? await Promise.all(standbys.map(slotNameOf)) : [];
  return problemOf(
    node,
    `SELECT 'the slot "' || slot_name || '", which keeps WAL although nobody reads it' AS problem
     FROM pg_replication_slots WHERE NOT active AND slot_name <> ALL ($1)
       AND (restart_lsn IS NOT NULL OR wal_status = 'lost' AND pg_is_in_recovery())`,
    [[...owned, ...keptSlots]],
  );
}

/** A cluster that uses slots will use them under its next primary, too. */
async function findLooseWalLimit(
  node: PgServer,
  { primary, untouched, walMbMax }: RepairedCluster,
): Promise<string | undefined> {
  if (walMbMax === undefined || untouched?.includes(node)) return undefined;
  const usesSlots = (await primary.sql('SELECT FROM pg_replication_slots')).length > 0;
  const problem = await problemOf(
    node,
    `SELECT name || ' = ' || current_setting(name) AS problem FROM pg_settings
     WHERE name = ANY ($1) AND setting::int NOT BETWEEN 0 AND $2`,
    [['wal_keep_size', ...(usesSlots ? ['max_slot_wal_keep_size'] : [])], walMbMax],
  );
  const when = node === primary ? '' : 'after a failover ';
  return problem && `${problem}, so ${when}its pg_wal can grow beyond ${walMbMax} MB`;
}

/** The next recovery needs every segment, and follows the newest timeline in the archive. */
async function expectArchiveWhole(ctx: ScenarioContext, primary: PgServer): Promise<void> {
  const listArchive = () => primary.list(ctx.cluster.archiveDir);
  // An empty segment is not switched.
  await primary.sql("SELECT pg_create_restore_point('the next day')");
  const [row] = await primary.sql('SELECT pg_walfile_name(pg_switch_wal()) AS segment');
  const segment: string = row?.segment;
  const isArchived = async () => (await listArchive()).some((name) => name.startsWith(segment));
  await ctx.eventually(
    isArchived,
    safeguardOff,
    () => `${primary.name} has finished the segment ${segment}, which is not in the archive`,
    { hint: 'what does archive_command do now, and what does pg_stat_archiver say?' },
  );
  const timeline = segment.slice(0, 8);
  const stray = (await listArchive()).find(
    (name) => /^[0-9A-F]{8}\.history/.test(name) && name.slice(0, 8) > timeline,
  );
  const evidence = `the archive has ${stray}, so the next recovery leaves the timeline of ${primary.name}, and its later writes`;
  ctx.check(stray === undefined, safeguardOff, evidence, {
    hint: 'which other server has archived into this folder?',
  });
}
