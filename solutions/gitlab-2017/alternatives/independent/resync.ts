/**
 * Rebuilding a standby. A node is replaced only if its WAL is part of the history of the one node
 * that serves. The new copy is made beside the old one, which stays until the new one follows.
 */
import { lsnToBytes, type PgCluster, type PgNode, sleep, until } from 'faultlab/postgres';
import type { Resync } from './contract.ts';
import { exists, hasData, run, scalar, takeBaseBackup, wipe, withTimeout } from './host.ts';

const PROBE_TIMEOUT_MS = 5000;
const CATCH_UP_TIMEOUT_MS = 15_000;
const RECEIVER_SAMPLES = 3;
const SAMPLE_INTERVAL_MS = 1000;

/** Rebuilds the standby `name`, or says why not. */
export async function resync(cluster: PgCluster, name: string): Promise<Resync> {
  try {
    const node = cluster.node(name);
    const primary = await findPrimary(cluster);
    if (primary.name === name) return { refused: `${name} is the primary` };
    if ((await node.isRunning()) && (await isStreaming(node))) {
      return { refused: `${name} follows` };
    }
    if ((await hasData(node)) && !(await isAncestor(node, primary))) {
      return { refused: `${name} may have data that ${primary.name} lacks` };
    }
    await rebuild(node, primary);
    return { done: true };
  } catch (error) {
    return { refused: String(error) };
  }
}

async function findPrimary({ nodes }: PgCluster): Promise<PgNode> {
  const serves = await Promise.all(
    nodes.map((node) => probe<boolean>(node, 'NOT pg_is_in_recovery()').catch(() => false)),
  );
  const [primary, otherPrimary] = nodes.filter((_, index) => serves[index]);
  if (!primary) throw new Error('no node serves');
  if (otherPrimary) throw new Error(`both ${primary.name} and ${otherPrimary.name} serve`);
  return primary;
}

/** A receiver whose WAL is gone briefly reports "streaming" too, so require the same pid twice. */
async function isStreaming(node: PgNode): Promise<boolean> {
  const receiver = "(SELECT pid FROM pg_stat_wal_receiver WHERE status = 'streaming')";
  const pids: number[] = [];
  for (let sample = 0; sample < RECEIVER_SAMPLES; sample++) {
    if (sample > 0) await sleep(SAMPLE_INTERVAL_MS);
    const pid = await probe<number | null>(node, receiver);
    if (pid !== null) pids.push(pid);
  }
  return new Set(pids).size < pids.length;
}

/** Whether `primary` has all that `node` has. Reads files only, so `node` may be down. */
async function isAncestor(node: PgNode, primary: PgNode): Promise<boolean> {
  const [own, theirs] = await Promise.all([readTimelineInfo(node), readTimelineInfo(primary)]);
  if (own.systemId !== theirs.systemId || own.timeline > theirs.timeline) return false;
  if (own.timeline === theirs.timeline) return exists(node, `${node.dataDir}/standby.signal`);

  const timeline = Number.parseInt(own.timeline, 16);
  const history = await primary.readFile(`pg_wal/${theirs.timeline}.history`);
  const forkLsn = new RegExp(`^${timeline}\\t(\\S+)`, 'm').exec(history)?.[1];
  if (!forkLsn || lsnToBytes(own.checkpointLsn) > lsnToBytes(forkLsn)) return false;
  const args = ['-p', `${node.dataDir}/pg_wal`, '-t', `${timeline}`, '-s', forkLsn];
  const { output } = await node.run('pg_waldump', ...args, '-r', 'Transaction', '-n', '1');
  // After the fork, pg_waldump must reach the end of the WAL without a transaction record.
  return output.includes('pg_waldump: error') && !output.includes('rmgr:');
}

/** `timeline` has eight hexadecimal digits, as in the names of WAL files. */
async function readTimelineInfo(node: PgNode) {
  const control = await run(node, 'pg_controldata', node.dataDir);
  const systemId = /system identifier: +(\d+)/.exec(control)?.[1];
  const checkpointLsn = /Latest checkpoint location: +(\S+)/.exec(control)?.[1];
  const segments = (await node.list('pg_wal')).filter((name) => /^[0-9A-F]{24}$/.test(name));
  const timeline = segments.sort().at(-1)?.slice(0, 8);
  if (!systemId || !checkpointLsn || !timeline) throw new Error(`${node.name} has unknown data`);
  return { systemId, checkpointLsn, timeline };
}

async function rebuild(node: PgNode, primary: PgNode): Promise<void> {
  const staged = `${node.dataDir}.new-${Date.now()}`;
  try {
    await takeBaseBackup(node, primary.name, staged);
    await run(node, 'touch', `${staged}/standby.signal`);
    await swapIn(node, primary, staged);
  } finally {
    await node.run('rm', '-rf', staged);
  }
}

/** Starts `node` from `staged`, and puts the old data back unless it then follows. */
async function swapIn(node: PgNode, primary: PgNode, staged: string): Promise<void> {
  const previous = `${node.dataDir}.old-${Date.now()}`;
  const wasRunning = await node.isRunning();
  if (wasRunning) await node.stop();
  await run(node, 'mkdir', '-p', node.dataDir);
  await run(node, 'mv', node.dataDir, previous);
  try {
    await run(node, 'mv', staged, node.dataDir);
    await node.configure({ primary_conninfo: node.conninfo(primary.name), primary_slot_name: '' });
    await node.start();
    const lsn = await probe<string>(primary, 'pg_current_wal_flush_lsn()');
    const hasReplayed = () => scalar<boolean>(node, 'pg_last_wal_replay_lsn() >= $1', lsn);
    await until(`${node.name} has replayed ${lsn}`, hasReplayed, { withinMs: CATCH_UP_TIMEOUT_MS });
  } catch (error) {
    await wipe(node);
    await run(node, 'mv', previous, node.dataDir);
    if (wasRunning) await node.start();
    throw error;
  }
  await node.run('rm', '-rf', previous);
}

function probe<T>(node: PgNode, expression: string): Promise<T> {
  return withTimeout(PROBE_TIMEOUT_MS, node.name, scalar<T>(node, expression));
}
