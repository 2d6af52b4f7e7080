/** A Redis Cluster. Each node has one proxy for its client port and one for the cluster bus. */

import { sleep } from '../../common.ts';
import { provision, type ServersSpec } from '../../harness/cluster/servers.ts';
import type { Address, MachineBackend } from '../../harness/machines/machine.ts';
import { createNodeConfigs, type RedisNodeConfig, serverSettings } from '../redis/node-config.ts';
import { DEFAULT_DOWN_AFTER_MS, RedisServers } from '../redis/servers.ts';
import type { CommandArg, Reply } from './api.ts';
import { bootstrap, type ClusterNodeConfig, SHARDS, WRITABLE_DELAY_MS } from './bootstrap.ts';
import { createWriteStore, send } from './client.ts';
import { ShardServer } from './server.ts';

/** `n1`, `n2` and `n3` own a third of the slots each. */
export interface RedisClusterSpec extends ServersSpec {
  /** Makes further nodes their replicas, round-robin. @default they are masters without slots */
  readonly hasReplicas?: boolean;
  /** How long a node may be silent before it counts as dead. @default for ever */
  readonly downAfterMs?: number;
}

export class RedisClusterServers extends RedisServers<ShardServer> {
  readonly system = 'redis-cluster';
  readonly writes = createWriteStore(this.nodes, (name) => this.node(name));
  #bootstrappedAtMs = 0;

  /** Boots a cluster; resolves when all nodes serve. */
  static async create(
    backend: MachineBackend,
    spec: RedisClusterSpec,
  ): Promise<RedisClusterServers> {
    if (spec.nodes < SHARDS)
      throw new Error(`nodes is ${spec.nodes}: a Redis Cluster needs at least ${SHARDS}`);
    return provision(backend, spec, async (infrastructure) => {
      const configs = await addBusProxies(await createNodeConfigs(infrastructure), spec);
      const nodes = configs.map(
        (config) =>
          new ShardServer({ config, allConfigs: configs, settings: settingsOf(config, spec) }),
      );
      const cluster = new RedisClusterServers(infrastructure, nodes);
      await bootstrap(configs, ({ machine }) => cluster.node(machine.name));
      cluster.#bootstrappedAtMs = performance.now();
      return cluster;
    });
  }

  /**
   * Waits until the nodes have been up for two seconds. Before then, a master that sees an unowned
   * slot, even briefly, answers `CLUSTERDOWN` until the two seconds are over. Call this before
   * running a submission that may move slots.
   */
  waitForWritableDelay(): Promise<void> {
    return sleep(Math.max(0, this.#bootstrappedAtMs + WRITABLE_DELAY_MS - performance.now()));
  }

  /** Sends a command to `entryNode` and follows redirects, like a client. @throws {RedisError} */
  send<T extends Reply = Reply>(
    entryNode: ShardServer,
    ...args: readonly CommandArg[]
  ): Promise<T> {
    return send({ nodes: this.nodes, entryNode, connectMethod: 'connect' }, args);
  }
}

const busAddressOf = ({ machine }: RedisNodeConfig) => machine.otherAddresses.bus as Address;

function addBusProxies(
  configs: readonly RedisNodeConfig[],
  { hasReplicas }: RedisClusterSpec,
): Promise<ClusterNodeConfig[]> {
  // Bytes 10 and 11 of a bus message are its sender's port, which unlike its id survives a wipe.
  const identifyCaller = (bytes: Buffer) => {
    if (bytes.length < 12 || bytes.toString('latin1', 0, 4) !== 'RCmb') return undefined;
    return configs.find(({ proxyAddress }) => proxyAddress.port === bytes.readUInt16BE(10))?.machine
      .name;
  };
  return Promise.all(
    configs.map(async (config, i) => ({
      ...config,
      busProxyAddress: await config.links.listenProxy({
        from: identifyCaller,
        to: config.machine.name,
        target: busAddressOf(config),
      }),
      master: hasReplicas && i >= SHARDS ? configs[i % SHARDS] : undefined,
    })),
  );
}

function settingsOf(
  config: ClusterNodeConfig,
  { downAfterMs = DEFAULT_DOWN_AFTER_MS }: RedisClusterSpec,
): string[] {
  return [
    ...serverSettings(config),
    'cluster-enabled yes',
    `cluster-port ${busAddressOf(config).port}`,
    `cluster-announce-ip ${config.proxyAddress.host}`,
    `cluster-announce-port ${config.proxyAddress.port}`,
    `cluster-announce-bus-port ${config.busProxyAddress.port}`,
    `cluster-node-timeout ${downAfterMs}`,
    // A master that gives away its last slot stays a master.
    'cluster-allow-replica-migration no',
  ];
}
