/** Part B: the best copy wins the election because it is the only one that runs. */
import { type KafkaCluster, type KafkaNode, until } from 'faultlab/kafka';
import { ORDERS, TOPIC } from './contract.ts';
import { toAnyBroker } from './routes.ts';

const POLLING = { withinMs: 60_000, everyMs: 300 };

export async function repair(cluster: KafkaCluster): Promise<void> {
  const ends = new Map<KafkaNode, number>();
  for (const node of cluster.nodes) {
    if (await isUnformatted(node)) continue;
    if (!(await node.isRunning())) await node.start();
    const end = () => node.logEnd(ORDERS).catch(() => undefined);
    ends.set(node, await until(`${node.name} knows its log`, end, POLLING));
  }
  if (ends.size < cluster.nodes.length) await electLongest(ends);
  for (const node of cluster.nodes) {
    if (await isUnformatted(node)) await node.format();
    if (!(await node.isRunning())) await node.start();
  }
  const safe = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': null };
  await toAnyBroker(cluster).send((node) => node.configure(TOPIC, safe));
}

async function isUnformatted(node: KafkaNode): Promise<boolean> {
  return !(await node.list().catch((): string[] => [])).includes('meta.properties');
}

async function electLongest(ends: ReadonlyMap<KafkaNode, number>): Promise<void> {
  const [best, ...shorter] = [...ends].sort(([, a], [, b]) => b - a).map(([node]) => node);
  if (best === undefined) throw new Error('no disk is left');
  for (const node of shorter) await node.stop();
  const leads = async () => {
    await best.electUnclean(ORDERS).catch(() => undefined);
    const [state] = await best.partitions(TOPIC).catch(() => []);
    return state?.leader === best.name;
  };
  await until(`${best.name} leads`, leads, POLLING);
}
