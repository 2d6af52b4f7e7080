/** A master, its replicas, and three Sentinels, which know each other from the start. */
import { provision, type ServersSpec } from '../../harness/cluster/servers.ts';
import type { MachineBackend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { MASTER_NAME } from './api.ts';
import {
  commonSettings,
  createNodeConfigs,
  type RedisNodeConfig,
  serverSettings,
} from './node-config.ts';
import { Sentinel } from './sentinel.ts';
import { RedisServer } from './server.ts';
import { DEFAULT_DOWN_AFTER_MS, RedisServers, STARTUP_WAIT } from './servers.ts';
import { createWriteStore } from './writes.ts';

const SENTINELS = 3;
const QUORUM = 2;

/** `n1` is the master, and the last three nodes are the Sentinels. */
export interface SentinelSpec extends ServersSpec {
  /**
   * How long a master may be silent before the Sentinels replace it.
   * @default only `SENTINEL FAILOVER` replaces it
   */
  readonly downAfterMs?: number;
}

export class SentinelServers extends RedisServers {
  readonly system = 'redis';
  readonly writes = createWriteStore((name) => this.node(name));
  readonly servers = this.nodes.filter(({ kind }) => kind === 'server');
  readonly sentinels = this.nodes.filter((node) => node instanceof Sentinel);

  /** Boots a cluster; resolves when all replicas follow. */
  static async create(backend: MachineBackend, spec: SentinelSpec): Promise<SentinelServers> {
    if (spec.nodes <= SENTINELS)
      throw new Error(`nodes is ${spec.nodes}: a master and its Sentinels need at least 4`);
    return provision(backend, spec, async (infrastructure) => {
      const cluster = new SentinelServers(
        infrastructure,
        createNodes(await createNodeConfigs(infrastructure), spec),
      );
      const master = cluster.node('n1');
      // Start the master first, because a replica that cannot connect waits for a second.
      await master.start();
      await Promise.all(cluster.nodes.slice(1).map((node) => node.start()));
      for (const replica of cluster.servers.slice(1))
        await waitFor(`${replica.name} to follow n1`, () => replica.follows(master), STARTUP_WAIT);
      return cluster;
    });
  }
}

const hostAndPortOf = ({ proxyAddress }: RedisNodeConfig) =>
  `${proxyAddress.host} ${proxyAddress.port}`;

function createNodes(
  configs: readonly RedisNodeConfig[],
  { downAfterMs = DEFAULT_DOWN_AFTER_MS }: SentinelSpec,
): RedisServer[] {
  const [master, ...replicas] = configs.slice(0, -SENTINELS) as [
    RedisNodeConfig,
    ...RedisNodeConfig[],
  ];
  const sentinels = configs.slice(-SENTINELS);
  const sentinelSettings = (config: RedisNodeConfig) => [
    `myid ${config.id}`,
    `announce-port ${config.proxyAddress.port}`,
    `sentinel-user ${config.machine.name}`,
    `sentinel-pass ${config.password}`,
    `monitor ${MASTER_NAME} ${hostAndPortOf(master)} ${QUORUM}`,
    `auth-user ${MASTER_NAME} ${config.machine.name}`,
    `auth-pass ${MASTER_NAME} ${config.password}`,
    `down-after-milliseconds ${MASTER_NAME} ${downAfterMs}`,
    `failover-timeout ${MASTER_NAME} ${Math.min(2 * downAfterMs, 20_000)}`,
    ...replicas.map((replica) => `known-replica ${MASTER_NAME} ${hostAndPortOf(replica)}`),
    ...sentinels
      .filter((other) => other !== config)
      .map((other) => `known-sentinel ${MASTER_NAME} ${hostAndPortOf(other)} ${other.id}`),
  ];
  return configs.map((config) => {
    if (sentinels.includes(config)) {
      const settings = [
        ...commonSettings(config),
        ...sentinelSettings(config).map((line) => `sentinel ${line}`),
      ];
      return new Sentinel({ config, allConfigs: configs, settings });
    }
    const role = config === master ? [] : [`replicaof ${hostAndPortOf(master)}`];
    return new RedisServer({
      config,
      allConfigs: configs,
      settings: [...serverSettings(config), ...role],
    });
  });
}
