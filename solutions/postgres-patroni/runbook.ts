/** The reference solution: Patroni is operated through its REST API. */
import { type PatroniCluster, type PatroniNode, sleep, until } from 'faultlab/patroni';

const WAIT = { withinMs: 90_000, everyMs: 250 };
const HEALTH_CHECK = { withinMs: 2000 };

const statusOf = async (node: PatroniNode) => (await node.rest('GET', '/patroni')).body;

async function patchConfig(node: PatroniNode, body: object): Promise<void> {
  const response = await node.rest('PATCH', '/config', { body });
  if (response.status !== 200) throw new Error(`the change was refused: ${response.body}`);
}

export async function configure(cluster: PatroniCluster): Promise<void> {
  await patchConfig(cluster.node('n1'), {
    synchronous_mode: true,
    synchronous_mode_strict: true,
    failsafe_mode: true,
  });
}

async function holdsLock(node: PatroniNode): Promise<boolean> {
  const response = await node.rest('GET', '/primary', HEALTH_CHECK).catch(() => undefined);
  return response?.status === 200;
}

export async function findPrimary(cluster: PatroniCluster): Promise<string | undefined> {
  const answers = await Promise.all(cluster.nodes.map(holdsLock));
  return cluster.nodes[answers.indexOf(true)]?.name;
}

async function hasData(node: PatroniNode): Promise<boolean> {
  return (await node.list().catch(() => [])).length > 0;
}

async function isStoppedPrimary(node: PatroniNode): Promise<boolean> {
  return !(await node.isRunning()) && !(await node.list()).includes('standby.signal');
}

/** The end of a node's WAL, or `undefined` while its server starts. */
async function positionOf(node: PatroniNode): Promise<number | undefined> {
  const { xlog } = await statusOf(node);
  return xlog && (xlog.location ?? Math.max(xlog.received_location, xlog.replayed_location));
}

/** A server answers before it has replayed all the WAL on its disk, so wait until replay ends. */
async function startAndReplay(node: PatroniNode): Promise<void> {
  await node.start();
  const hasReplayed = async () => {
    const before = await positionOf(node);
    await sleep(1000);
    return before !== undefined && before === (await positionOf(node));
  };
  await until(`${node.name} has replayed its WAL`, hasReplayed, WAIT);
}

async function mostAdvanced(nodes: readonly PatroniNode[]): Promise<PatroniNode> {
  const positions = await Promise.all(
    nodes.map((node) => until(`${node.name} has a position`, () => positionOf(node), WAIT)),
  );
  return nodes[positions.indexOf(Math.max(...positions))] as PatroniNode;
}

async function forceFailover(cluster: PatroniCluster, candidate: PatroniNode): Promise<void> {
  const leads = async () => {
    await candidate.rest('POST', '/failover', { body: { candidate: candidate.name } });
    return findPrimary(cluster);
  };
  await until(`${candidate.name} leads`, leads, WAIT);
}

export async function repair(cluster: PatroniCluster): Promise<void> {
  const nodesWithData: PatroniNode[] = [];
  const empty: PatroniNode[] = [];
  for (const node of cluster.nodes) ((await hasData(node)) ? nodesWithData : empty).push(node);
  // The old primary goes first: without it, a replica that lags only a little would be elected.
  for (const copy of nodesWithData) if (await isStoppedPrimary(copy)) await startAndReplay(copy);
  // Patroni waits for a more up-to-date node. Force a failover only once all nodes with data run.
  for (const node of nodesWithData) if (!(await node.isRunning())) await startAndReplay(node);
  const best = await mostAdvanced(nodesWithData);
  if (!(await findPrimary(cluster))) await forceFailover(cluster, best);
  await Promise.all(empty.map((node) => node.start()));
  await until('there is a leader', () => findPrimary(cluster), WAIT);
}

async function restartPostgres(node: PatroniNode): Promise<void> {
  const restarts = async () => (await node.rest('POST', '/restart', { body: {} })).status === 200;
  await until(`${node.name} has restarted`, restarts, WAIT);
  const streams = async () => (await statusOf(node)).replication_state === 'streaming';
  await until(`${node.name} streams`, streams, WAIT);
}

/** Without a candidate, Patroni chooses among the replicas that may take over. */
async function switchOver(leader: PatroniNode): Promise<void> {
  const hasHandedOver = async () => {
    const { status } = await leader.rest('POST', '/switchover', { body: { leader: leader.name } });
    // After a timeout, the switchover may happen all the same.
    return status === 200 || (await statusOf(leader)).role === 'replica';
  };
  await until(`${leader.name} has handed over`, hasHandedOver, WAIT);
}

export async function raiseMaxConnections(cluster: PatroniCluster, limit: number): Promise<void> {
  const leader = cluster.node(await until('there is a leader', () => findPrimary(cluster), WAIT));
  await patchConfig(leader, { postgresql: { parameters: { max_connections: limit } } });
  for (const node of cluster.nodes) {
    const isPending = async () => (await statusOf(node)).pending_restart;
    await until(`${node.name} has a pending restart`, isPending, WAIT);
  }
  for (const node of cluster.nodes) if (node !== leader) await restartPostgres(node);
  // A switchover restarts the old primary as a replica, with the new setting.
  await switchOver(leader);
}
