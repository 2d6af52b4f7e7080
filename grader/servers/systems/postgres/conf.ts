/** The configuration that every server of a lab begins with. */

/** Written into the template's `postgresql.conf`. */
export const BASE_SETTINGS: Readonly<Record<string, string>> = {
  // Skipping fsync is safe here, because the page cache survives a killed process. Only a power cut
  // of the host would lose data, and no lab causes one.
  fsync: 'off',
  shared_buffers: '4MB',
  max_connections: '60',
  max_wal_senders: '10',
  max_replication_slots: '10',
  wal_level: 'replica',
  wal_log_hints: 'on',
  wal_keep_size: '0',
  min_wal_size: '2MB',
  max_wal_size: '4MB',
  hot_standby: 'on',
  // With mmap the segments are in the data directory. In /dev/shm they would outlive a killed
  // server.
  dynamic_shared_memory_type: 'mmap',
  autovacuum: 'off',
  track_commit_timestamp: 'on',
  wal_retrieve_retry_interval: '100ms',
  wal_receiver_status_interval: '1s',
  wal_sender_timeout: '3s',
  wal_receiver_timeout: '3s',
  deadlock_timeout: '200ms',
  log_line_prefix: '%m [%p] ',
  log_timezone: 'UTC',
  timezone: 'UTC',
  lc_messages: 'C',
};

/** WAL segments are 1 MB, so that scenarios fill them quickly. */
export const INITDB_ARGS = [
  '--username=postgres',
  '--auth=scram-sha-256',
  '--encoding=UTF8',
  '--locale=C',
  '--wal-segsize=1',
  '--data-checksums',
  '--no-sync',
];

/** Every connection needs the password (password.ts), which keeps out other users of the host. */
export const PG_HBA = [
  'local all all scram-sha-256',
  'host all all all scram-sha-256',
  'host replication all all scram-sha-256',
  '',
].join('\n');

/** Formats settings as lines of a configuration file. */
export function formatSettings(settings: Readonly<Record<string, string>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name} = ${quote(value)}\n`)
    .join('');
}

/** Quotes a value for a configuration file or for SQL. */
export const quote = (value: string): string => `'${value.replaceAll("'", "''")}'`;

/** Unlike SQL, a configuration file has backslash escapes, and a value cannot span lines. */
const escapeForFile = (value: string) => value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

/** Applies settings to the contents of a `postgresql.auto.conf`. `null` removes a setting. */
export function updateAutoConf(
  text: string,
  settings: Readonly<Record<string, string | null>>,
): string {
  const names = new Set(Object.keys(settings).map((name) => name.toLowerCase()));
  const unchanged = text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .filter((line) => !names.has((/^\s*([\w.]+)/.exec(line)?.[1] ?? '').toLowerCase()));
  const added = Object.entries(settings).flatMap(([name, value]) =>
    value === null ? [] : [`${name} = ${quote(escapeForFile(value))}`],
  );
  return `${[...unchanged, ...added].join('\n')}\n`;
}

/** Appended to the `postgresql.conf` that `initdb` writes. */
export const BASE_CONF = `\n# Faultlab\n${formatSettings(BASE_SETTINGS)}`;
