/**
 * Replaces a server's data with a copy of the leader's. One of the two is always intact.
 *
 * The copy is taken beside the data directory, so the server can still vote if the leader dies.
 * A rename marks it as complete; from then on its installation can be repeated after a power loss.
 */
import { type PgNode, sleep } from 'faultlab/postgres';

const POLL_MS = 50;

/** Takes and installs a copy, and leaves the server down. Throws once it is no longer wanted. */
export async function rebuildFromBaseBackup(
  node: PgNode,
  peer: string,
  isWanted: () => boolean,
): Promise<void> {
  const stagingDir = `${node.dataDir}.staging`;
  await node.remove(stagingDir);
  // An abandoned pg_basebackup cannot be cancelled, so each has a directory of its own.
  const copyDir = `${stagingDir}/${crypto.randomUUID()}`;
  const args = ['--pgdata', copyDir, '--dbname', node.conninfo(peer), '--checkpoint=fast'];
  const copying = run(node, 'pg_basebackup', args).then(() => true);
  while (!(await Promise.race([copying, sleep(POLL_MS)]))) {
    if (!isWanted()) throw new Error(`the copy from ${peer} is abandoned`);
  }
  if (await node.isRunning()) await node.stop('immediate');
  await run(node, 'mv', [copyDir, completeDir(node)]);
  await installBaseBackup(node);
}

/** Moves a complete copy, if any, into place. Such a copy exists only while the server is down. */
export async function installBaseBackup(node: PgNode): Promise<void> {
  if ((await node.run('ls', completeDir(node))).exitCode !== 0) return;
  await run(node, 'rm', ['-rf', node.dataDir]);
  await run(node, 'mv', [completeDir(node), node.dataDir]);
}

function completeDir(node: PgNode): string {
  return `${node.dataDir}.complete`;
}

async function run(node: PgNode, program: string, args: readonly string[]): Promise<void> {
  const { exitCode, output } = await node.run(program, ...args);
  if (exitCode !== 0) throw new Error(`${program} failed: ${output}`);
}
