/**
 * On call with Patroni.
 *
 * Commits use quorum mode. Clients ask any Patroni who holds the lock. A repair compares the WAL on
 * the disks before it starts anything, so a worse copy never enters the leader race. A switchover
 * leaves the choice of the candidate to Patroni.
 */
import {
  lsnToBytes,
  type PatroniCluster,
  type PatroniNode,
  ServerError,
  SqlError,
  until,
} from 'faultlab/patroni';

const READ_TIMEOUT = { withinMs: 5000 };
const WAIT = { withinMs: 90_000, everyMs: 500 };

interface Member {
  readonly name: string;
  readonly role: string;
  readonly state: string;
}

interface WalEnd {
  readonly node: PatroniNode;
  readonly timeline: number;
  readonly endBytes: bigint;
}

/** Turns on strict quorum commit and failsafe mode, and waits until they are in force. */
export async function configure(cluster: PatroniCluster): Promise<void> {
  const primary = await waitUntilHealthy(cluster);
  await patchConfig(primary, {
    synchronous_mode: 'quorum',
    synchronous_mode_strict: true,
    failsafe_mode: true,
  });
  await retry('both replicas are in the quorum', async () => {
    const voters = (await readMembers(cluster)).filter(({ role }) => role === 'quorum_standby');
    return voters.length === cluster.nodes.length - 1;
  });
  await retry('failsafe mode knows all members', async () => {
    const { status, body } = await primary.rest('GET', '/failsafe', READ_TIMEOUT);
    return status === 200 && cluster.nodes.every(({ name }) => Object.hasOwn(body, name));
  });
}

/** The holder of the leader lock, once its PostgreSQL has left recovery. */
export async function findPrimary(cluster: PatroniCluster): Promise<string | undefined> {
  const leader = await readLeader(cluster);
  if (!leader) return undefined;
  const node = cluster.node(leader);
  const rows = await node.sql('SELECT 1 WHERE NOT pg_is_in_recovery()').catch(ignoreOutage);
  return rows?.length && (await readLeader(cluster)) === leader ? leader : undefined;
}

/** There is no leader. Brings back all three nodes, with the best copy of the data. */
export async function repair(cluster: PatroniCluster): Promise<void> {
  const [best] = (await Promise.all(cluster.nodes.map(inspectDisk)))
    .filter((copy) => copy !== undefined)
    .sort((a, b) => b.timeline - a.timeline || Number(b.endBytes - a.endBytes));
  if (!best) throw new Error('no disk holds any data');

  const { node } = best;
  await ensureRunning(node);
  await retry('there is a leader', async () => {
    if (await readLeader(cluster)) return true;
    await node.rest('POST', '/failover', { body: { candidate: node.name } });
    return false;
  });
  await Promise.all(cluster.nodes.map(ensureRunning));
  await waitUntilHealthy(cluster);
}

/** Makes all servers run with this `max_connections`, and interrupts writes only once. */
export async function raiseMaxConnections(cluster: PatroniCluster, limit: number): Promise<void> {
  const old = await waitUntilHealthy(cluster);
  await patchConfig(old, { postgresql: { parameters: { max_connections: limit } } });
  for (const replica of cluster.nodes.filter(({ name }) => name !== old.name)) {
    await restartReplica(replica, limit);
    await waitUntilHealthy(cluster);
  }
  await retry(`${old.name} has handed over`, async () => {
    const primary = await findPrimary(cluster);
    if (primary !== old.name) return primary;
    await old.rest('POST', '/switchover', { body: { leader: old.name } });
    return false;
  });
  await restartReplica(old, limit);
  await waitUntilHealthy(cluster);
}

async function restartReplica(node: PatroniNode, limit: number): Promise<void> {
  await retry(`${node.name} allows ${limit} connections`, async () => {
    const [row] = await node.sql<{ max_connections: string }>('SHOW max_connections');
    if (Number(row?.max_connections) === limit) return true;
    // Patroni refuses unless both conditions hold.
    await node.rest('POST', '/restart', { body: { role: 'replica', restart_pending: true } });
    return false;
  });
}

/** Where the WAL on a node's disk ends, whether the node runs or not. */
async function inspectDisk(node: PatroniNode): Promise<WalEnd | undefined> {
  const files = (await node.list('pg_wal').catch(ignoreOutage)) ?? [];
  const segments = files.filter((name) => /^[0-9A-F]{24}$/.test(name));
  // The newest segments may be recycled ones, without a valid record.
  for (const first of segments.sort().reverse()) {
    const timelineHex = first.slice(0, 8);
    const last = segments.find((name) => name.startsWith(timelineHex)) ?? first;
    const walDir = `${node.dataDir}/pg_wal`;
    const { output } = await node.run('pg_waldump', '--stats', '--path', walDir, first, last);
    const endLsn = /WAL statistics between \S+ and (\S+):/.exec(output)?.[1];
    if (!endLsn) continue;
    return { node, timeline: Number.parseInt(timelineHex, 16), endBytes: lsnToBytes(endLsn) };
  }
  return undefined;
}

async function ensureRunning(node: PatroniNode): Promise<void> {
  if (!(await node.isRunning())) await node.start();
}

async function patchConfig(node: PatroniNode, body: object): Promise<void> {
  await retry('the configuration is accepted', async () => {
    const { status } = await node.rest('PATCH', '/config', { body });
    return status === 200;
  });
}

/** Returns the primary, once PostgreSQL and Patroni agree that all others stream from it. */
function waitUntilHealthy(cluster: PatroniCluster): Promise<PatroniNode> {
  return retry('all replicas stream from the leader', async () => {
    const name = await findPrimary(cluster);
    if (!name) return false;
    const primary = cluster.node(name);
    const senders = await primary.sql(`SELECT 1 FROM pg_stat_replication WHERE state='streaming'`);
    const replicas = (await readMembers(cluster)).filter(({ state }) => state === 'streaming');
    return Math.min(senders.length, replicas.length) === cluster.nodes.length - 1 && primary;
  });
}

async function readLeader(cluster: PatroniCluster): Promise<string | undefined> {
  return (await readMembers(cluster)).find(({ role }) => role === 'leader')?.name;
}

/** The members in the DCS, from the first Patroni that answers. Empty if none does. */
function readMembers(cluster: PatroniCluster): Promise<Member[]> {
  const answers = cluster.nodes.map(async (node): Promise<Member[]> => {
    const { status, body } = await node.rest('GET', '/cluster', READ_TIMEOUT);
    if (status !== 200) throw new ServerError(`${node.name} answers ${status}`);
    return body.members;
  });
  return Promise.any(answers).catch(() => []);
}

function retry<T>(what: string, attempt: () => Promise<T | false | undefined>): Promise<T> {
  return until<T>(what, () => attempt().catch(ignoreOutage), WAIT);
}

function ignoreOutage(error: unknown): undefined {
  if (error instanceof ServerError || error instanceof SqlError) return undefined;
  throw error;
}
