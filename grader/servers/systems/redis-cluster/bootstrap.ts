/**
 * Starts a Redis Cluster without the usual seconds of waiting. Each node begins with a complete
 * `nodes.conf`, so no gossip is needed.
 *
 * A node that starts as a master does not serve for two seconds, and no setting changes that. So
 * each master starts as the replica of a placeholder, which exists only in that file. It takes over
 * at once, and the placeholder is forgotten. Valkey does not serve while a placeholder owns slots,
 * so it takes the usual time.
 */
import type { Address } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import type { RedisNodeConfig } from '../redis/node-config.ts';
import { STARTUP_WAIT } from '../redis/servers.ts';
import { SLOTS } from './api.ts';
import type { ShardServer } from './server.ts';

/** The number of nodes, from n1 on, that own equal shares of the slots. */
export const SHARDS = 3;

/** For this long after startup, a master cannot move from `cluster_state:fail` to `ok`. */
export const WRITABLE_DELAY_MS = 2000;

export interface ClusterNodeConfig extends RedisNodeConfig {
  readonly busProxyAddress: Address;
  readonly master: RedisNodeConfig | undefined;
}

const FAST_POLL = { ...STARTUP_WAIT, everyMs: 10 };

/** Resolves when all nodes serve, and all replicas follow. */
export async function bootstrap(
  configs: readonly ClusterNodeConfig[],
  nodeAt: (config: RedisNodeConfig) => ShardServer,
): Promise<void> {
  const masters = configs.filter(({ master }) => master === undefined);
  const start = async (config: ClusterNodeConfig) => {
    const node = nodeAt(config);
    await node.ensureFile('nodes.conf', formatNodesConf(config, configs));
    await node.start();
  };
  await Promise.all(masters.map(start));
  const writableAtMs = performance.now() + WRITABLE_DELAY_MS;
  for (const node of masters.map(nodeAt)) {
    const canTakeOver = async () => performance.now() > writableAtMs || node.isServing();
    await waitFor(`${node.name} to serve as a replica`, canTakeOver, FAST_POLL);
  }
  // Take over one at a time, so that each master gets the next epoch.
  for (const config of masters) await takeOver(nodeAt(config), masters.map(nodeAt));
  for (const node of masters.map(nodeAt))
    for (const config of masters) await node.command('CLUSTER', 'FORGET', placeholderIdOf(config));
  await Promise.all(configs.filter(({ master }) => master !== undefined).map(start));
  for (const config of configs) {
    const node = nodeAt(config);
    const master = config.master && nodeAt(config.master);
    await waitUntilServing(node);
    if (master)
      await waitFor(`${node.name} to follow ${master.name}`, () => node.follows(master), FAST_POLL);
  }
}

const waitUntilServing = (node: ShardServer) =>
  waitFor(`${node.name} to serve`, () => node.isServing(), FAST_POLL);

async function takeOver(node: ShardServer, observers: readonly ShardServer[]): Promise<void> {
  await node.command('CLUSTER', 'FAILOVER', 'TAKEOVER');
  const [myself] = await node.members();
  for (const observer of observers) {
    const hasSeenEpoch = async () =>
      (await observer.members()).some(
        ({ id, epoch }) => id === myself.id && epoch === myself.epoch,
      );
    await waitFor(`${observer.name} to hear of ${node.name}`, hasSeenEpoch, FAST_POLL);
  }
}

const placeholderIdOf = ({ id }: RedisNodeConfig) => [...id].reverse().join('');

/** The initial `nodes.conf` of a node. Replicas start after the placeholders are gone. */
function formatNodesConf(
  myself: ClusterNodeConfig,
  configs: readonly ClusterNodeConfig[],
): string[] {
  const firstSlot = (shard: number) => Math.round((shard * SLOTS) / SHARDS);
  const lines = configs.flatMap((config, i) => {
    const { id, proxyAddress, busProxyAddress, master } = config;
    const head = `${id} ${proxyAddress.host}:${proxyAddress.port}@${busProxyAddress.port} ${config === myself ? 'myself,' : ''}`;
    const slots = i < SHARDS ? ` ${firstSlot(i)}-${firstSlot(i + 1) - 1}` : '';
    if (master) return `${head}slave ${master.id} 0 0 0 connected`;
    if (myself.master) return `${head}master - 0 0 ${i + 1} connected${slots}`;
    return [
      `${placeholderIdOf(config)} :0@0 master,noaddr - 0 0 0 disconnected${slots}`,
      `${head}slave ${placeholderIdOf(config)} 0 0 0 connected`,
    ];
  });
  return [...lines, 'vars currentEpoch 0 lastVoteEpoch 0'];
}
