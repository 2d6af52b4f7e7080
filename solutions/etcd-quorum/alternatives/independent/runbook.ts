/** Newcomers join as learners, a lost quorum is ended by force-new-cluster, and copies are compared by their values. */
import { type EtcdCluster, EtcdError, type EtcdNode, until } from 'faultlab/etcd';
import { QUOTA_BYTES } from './contract.ts';

const SOON = { withinMs: 1500 };

/** Repeats a step, which looks before it acts, until it gives a result. */
function insist<T>(what: string, step: () => Promise<T | false | undefined>): Promise<T> {
  const forgiving = () =>
    step().catch((error) => {
      if (error instanceof EtcdError) return undefined;
      throw error;
    });
  return until(what, forgiving, { withinMs: 40_000, everyMs: 200 });
}

const serves = (node: EtcdNode) => insist(`${node.name} serves`, () => node.range('none', SOON));
const statusOf = (node: EtcdNode) => insist(`${node.name} answers`, () => node.status(SOON));

export async function repair(cluster: EtcdCluster): Promise<void> {
  const { nodes } = cluster;
  let sound: EtcdNode[] = [];
  for (const node of nodes) if ((await node.list().catch(() => [])).length > 0) sound.push(node);
  if (sound.length === 0) return restoreAll(cluster);
  if (sound.length > nodes.length / 2) {
    for (const node of sound) if (!(await node.isRunning())) await node.start();
  } else sound = [await goAlone(sound)];
  if (sound.length === nodes.length) sound = await agreeing(sound);
  const guide = sound[0] as EtcdNode;
  await serves(guide);
  await admit(
    nodes.filter((node) => !sound.includes(node)),
    guide,
    nodes,
  );
  if ((await statusOf(guide)).alarms.length > 0) await makeRoom(guide, nodes);
}

async function erase(node: EtcdNode): Promise<void> {
  if (await node.isRunning()) await node.stop();
  await node.remove();
}

async function goAlone(survivors: readonly EtcdNode[]): Promise<EtcdNode> {
  const states = await Promise.all(survivors.map(statusOf));
  const newest = Math.max(...states.map(({ revision }) => revision));
  const best = survivors[states.findIndex(({ revision }) => revision === newest)] as EtcdNode;
  for (const node of survivors) if (node !== best) await node.stop();
  await best.configure({ 'force-new-cluster': 'true' });
  await best.restart();
  await best.configure({ 'force-new-cluster': null });
  return best;
}

/** Those whose keys and values another node has, too. */
async function agreeing(nodes: readonly EtcdNode[]): Promise<EtcdNode[]> {
  const { revision } = await serves(nodes[0] as EtcdNode);
  const copyOf = async (node: EtcdNode) =>
    JSON.stringify((await insist('a copy is read', () => node.range('', { revision }))).entries);
  const copies = await Promise.all(nodes.map(copyOf));
  return nodes.filter((_, i) => copies.filter((copy) => copy === copies[i]).length > 1);
}

async function admit(newcomers: EtcdNode[], guide: EtcdNode, all: readonly EtcdNode[]) {
  const nodeAt = (url: string) => all.find(({ peerUrl }) => peerUrl === url);
  const isStale = ({ peerUrl }: { peerUrl: string }) =>
    nodeAt(peerUrl) === undefined || newcomers.some((node) => node.peerUrl === peerUrl);
  await insist('only sound members are left', async () => {
    const stale = (await guide.members()).find(isStale);
    if (stale) await guide.removeMember(stale.id);
    return stale === undefined;
  });
  for (const node of newcomers) {
    await erase(node);
    const members = await insist(`${node.name} is announced`, async () => {
      const known = await guide.members();
      if (known.some(({ peerUrl }) => peerUrl === node.peerUrl)) return known;
      await guide.addMember(node.peerUrl, { isLearner: true });
      return false;
    });
    const list = members.map(({ peerUrl }) => `${nodeAt(peerUrl)?.name}=${peerUrl}`).join();
    await node.configure({ 'initial-cluster': list, 'initial-cluster-state': 'existing' });
    await node.start();
    await insist(`${node.name} votes`, async () => {
      const learner = (await guide.members()).find(({ isLearner }) => isLearner);
      if (learner) await guide.promoteMember(learner.id);
      return learner === undefined;
    });
    await serves(node);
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

async function makeRoom(guide: EtcdNode, nodes: readonly EtcdNode[]): Promise<void> {
  await guide.compact((await statusOf(guide)).revision);
  for (const node of nodes) {
    await insist(`${node.name} has shrunk`, async () => {
      await node.defragment();
      return (await node.status()).dbBytes < QUOTA_BYTES / 2;
    });
  }
  await insist('the alarm is off', () => guide.disarm().then(() => true));
}
