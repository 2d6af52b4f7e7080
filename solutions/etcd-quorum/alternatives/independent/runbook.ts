/**
 * Newcomers join as learners, a lost quorum is ended by force-new-cluster, and copies are compared
 * by their values.
 */
import { type EtcdCluster, EtcdError, type EtcdNode, until } from 'faultlab/etcd';
import { QUOTA_BYTES } from './contract.ts';

const SHORT_TIMEOUT = { withinMs: 1500 };

/** Repeats an idempotent step until it returns a result. */
function retry<T>(what: string, step: () => Promise<T | false | undefined>): Promise<T> {
  const attempt = () =>
    step().catch((error) => {
      if (error instanceof EtcdError) return undefined;
      throw error;
    });
  return until(what, attempt, { withinMs: 40_000, everyMs: 200 });
}

const waitUntilServing = (node: EtcdNode) =>
  retry(`${node.name} serves`, () => node.range('none', SHORT_TIMEOUT));
const statusOf = (node: EtcdNode) =>
  retry(`${node.name} answers`, () => node.status(SHORT_TIMEOUT));

export async function repair(cluster: EtcdCluster): Promise<void> {
  const { nodes } = cluster;
  let healthy: EtcdNode[] = [];
  for (const node of nodes) if ((await node.list().catch(() => [])).length > 0) healthy.push(node);
  if (healthy.length === 0) return restoreAll(cluster);
  if (healthy.length > nodes.length / 2) {
    for (const node of healthy) if (!(await node.isRunning())) await node.start();
  } else healthy = [await forceNewCluster(healthy)];
  if (healthy.length === nodes.length) healthy = await consistentNodes(healthy);
  const contact = healthy[0] as EtcdNode;
  await waitUntilServing(contact);
  await addMembers(
    nodes.filter((node) => !healthy.includes(node)),
    contact,
    nodes,
  );
  if ((await statusOf(contact)).alarms.length > 0) await reclaimSpace(contact, nodes);
}

async function erase(node: EtcdNode): Promise<void> {
  // A removed member exits by itself, which may be just after `isRunning` has said yes.
  await node.stop().catch(async (error) => {
    if (await node.isRunning()) throw error;
  });
  await node.remove();
}

async function forceNewCluster(survivors: readonly EtcdNode[]): Promise<EtcdNode> {
  const states = await Promise.all(survivors.map(statusOf));
  const newest = Math.max(...states.map(({ revision }) => revision));
  const best = survivors[states.findIndex(({ revision }) => revision === newest)] as EtcdNode;
  for (const node of survivors) if (node !== best) await node.stop();
  await best.configure({ 'force-new-cluster': 'true' });
  await best.restart();
  await best.configure({ 'force-new-cluster': null });
  return best;
}

/** The nodes whose keys and values equal those of another node. */
async function consistentNodes(nodes: readonly EtcdNode[]): Promise<EtcdNode[]> {
  const { revision } = await waitUntilServing(nodes[0] as EtcdNode);
  const copyOf = async (node: EtcdNode) =>
    JSON.stringify((await retry('a copy is read', () => node.range('', { revision }))).entries);
  const copies = await Promise.all(nodes.map(copyOf));
  return nodes.filter((_, i) => copies.filter((copy) => copy === copies[i]).length > 1);
}

async function addMembers(joiners: EtcdNode[], contact: EtcdNode, all: readonly EtcdNode[]) {
  const nodeAt = (url: string) => all.find(({ peerUrl }) => peerUrl === url);
  const isStale = ({ peerUrl }: { peerUrl: string }) =>
    nodeAt(peerUrl) === undefined || joiners.some((node) => node.peerUrl === peerUrl);
  await retry('only sound members are left', async () => {
    const stale = (await contact.members()).find(isStale);
    if (stale) await contact.removeMember(stale.id);
    return stale === undefined;
  });
  for (const node of joiners) {
    await erase(node);
    const members = await retry(`${node.name} is announced`, async () => {
      const known = await contact.members();
      if (known.some(({ peerUrl }) => peerUrl === node.peerUrl)) return known;
      await contact.addMember(node.peerUrl, { isLearner: true });
      return false;
    });
    const list = members.map(({ peerUrl }) => `${nodeAt(peerUrl)?.name}=${peerUrl}`).join();
    await node.configure({ 'initial-cluster': list, 'initial-cluster-state': 'existing' });
    await node.start();
    await retry(`${node.name} votes`, async () => {
      const learner = (await contact.members()).find(({ isLearner }) => isLearner);
      if (learner) await contact.promoteMember(learner.id);
      return learner === undefined;
    });
    await waitUntilServing(node);
  }
}

async function restoreAll({ nodes, archiveDir }: EtcdCluster): Promise<void> {
  const first = nodes[0] as EtcdNode;
  const list = nodes.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  const flags = { 'initial-cluster': list, 'initial-cluster-token': 'after-the-fire' };
  for (let number = (await first.list(archiveDir)).length; number > 0; number--) {
    try {
      for (const node of nodes) {
        await erase(node);
        await node.configure(flags);
        await node.restore(`${archiveDir}/snapshot-${number}.db`);
      }
    } catch {
      continue;
    }
    for (const node of nodes) await node.start();
    return;
  }
  throw new Error('no snapshot is intact');
}

async function reclaimSpace(contact: EtcdNode, nodes: readonly EtcdNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.configure({ 'auto-compaction-retention': '30m' })));
  const { revision } = await statusOf(contact);
  await retry('the history is compacted', () =>
    contact.compact(revision).then(
      () => true,
      (error) => error.code === 'compacted',
    ),
  );
  for (const node of nodes) {
    await retry(`${node.name} has shrunk`, async () => {
      await node.defragment();
      return (await node.status()).dbBytes < QUOTA_BYTES / 2;
    });
  }
  await retry('the alarm is off', () => contact.disarm().then(() => true));
}
