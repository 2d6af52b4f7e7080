/** Steps on one host that the runbooks share. Each throws when it fails. */
import { type PgNode, TimeoutError } from 'faultlab/postgres';

const COPY_TIMEOUT_MS = 30_000;

/** Runs a tool and returns its output. */
export async function run(node: PgNode, program: string, ...args: string[]): Promise<string> {
  const { exitCode, output } = await node.run(program, ...args);
  if (exitCode !== 0) throw new Error(`${program} failed on ${node.name}: ${output}`);
  return output;
}

/** The value of one SQL expression. */
export async function scalar<T>(node: PgNode, sql: string, ...params: unknown[]): Promise<T> {
  const [row] = await node.sql<{ value: T }>(`SELECT ${sql} AS value`, params);
  if (!row) throw new Error(`no result for ${sql}`);
  return row.value;
}

export async function exists(node: PgNode, path: string): Promise<boolean> {
  return (await node.run('ls', '-d', path)).exitCode === 0;
}

export function hasData(node: PgNode): Promise<boolean> {
  return exists(node, `${node.dataDir}/PG_VERSION`);
}

export async function wipe(node: PgNode): Promise<void> {
  if (await node.isRunning()) await node.stop('immediate');
  await node.remove();
}

/** Has `host` take a base backup of `source`, with its WAL. */
export async function takeBaseBackup(host: PgNode, source: string, path: string): Promise<void> {
  const args = ['-d', host.conninfo(source), '-D', path, '-X', 'stream', '-c', 'fast'];
  await withTimeout(COPY_TIMEOUT_MS, 'pg_basebackup', run(host, 'pg_basebackup', ...args));
}

/** Stops waiting for `work` after a while; does not cancel it. */
export function withTimeout<T>(timeoutMs: number, what: string, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new TimeoutError(`${what} timed out`)), timeoutMs);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
