/** A master, its replicas, and three Sentinels, which know each other from the start. */
import { onNewGround, type ServersSpec } from '../../harness/cluster/servers.ts';
import type { Backend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { MASTER_NAME } from './api.ts';
import { commonSettings, type Place, placesOn, serverSettings } from './places.ts';
import { Sentinel } from './sentinel.ts';
import { RedisServer } from './server.ts';
import { BOOT, NEVER_MS, RedisServers } from './servers.ts';
import { listOfWrites } from './writes.ts';

const SENTINELS = 3;
const QUORUM = 2;

/** `n1` is the master, and the last three nodes are the Sentinels. */
export interface SentinelSpec extends ServersSpec {
  /** Silence after which the Sentinels replace a master. @default they do so only on `SENTINEL FAILOVER` */
  readonly downAfterMs?: number;
}

export class WatchedServers extends RedisServers {
  readonly system = 'redis';
  readonly writes = listOfWrites((name) => this.node(name));
  readonly servers = this.nodes.filter(({ kind }) => kind === 'server');
  readonly sentinels = this.nodes.filter((node) => node instanceof Sentinel);

  /** Boots a cluster; resolves when all replicas follow. */
  static async create(backend: Backend, spec: SentinelSpec): Promise<WatchedServers> {
    if (spec.nodes <= SENTINELS)
      throw new Error(`nodes is ${spec.nodes}: a master and its Sentinels need at least 4`);
    return onNewGround(backend, spec, async (ground) => {
      const cluster = new WatchedServers(ground, nodesAt(await placesOn(ground), spec));
      const master = cluster.node('n1');
      // A replica that finds no master waits a second.
      await master.start();
      await Promise.all(cluster.nodes.slice(1).map((node) => node.start()));
      for (const replica of cluster.servers.slice(1))
        await waitFor(`${replica.name} to follow n1`, () => replica.follows(master), BOOT);
      return cluster;
    });
  }
}

const wordsOf = ({ door }: Place) => `${door.host} ${door.port}`;

function nodesAt(
  places: readonly Place[],
  { downAfterMs = NEVER_MS }: SentinelSpec,
): RedisServer[] {
  const [master, ...replicas] = places.slice(0, -SENTINELS) as [Place, ...Place[]];
  const sentinels = places.slice(-SENTINELS);
  const watch = (place: Place) => [
    `myid ${place.id}`,
    `announce-port ${place.door.port}`,
    `sentinel-user ${place.machine.name}`,
    `sentinel-pass ${place.password}`,
    `monitor ${MASTER_NAME} ${wordsOf(master)} ${QUORUM}`,
    `auth-user ${MASTER_NAME} ${place.machine.name}`,
    `auth-pass ${MASTER_NAME} ${place.password}`,
    `down-after-milliseconds ${MASTER_NAME} ${downAfterMs}`,
    `failover-timeout ${MASTER_NAME} ${Math.min(2 * downAfterMs, 20_000)}`,
    ...replicas.map((replica) => `known-replica ${MASTER_NAME} ${wordsOf(replica)}`),
    ...sentinels
      .filter((other) => other !== place)
      .map((other) => `known-sentinel ${MASTER_NAME} ${wordsOf(other)} ${other.id}`),
  ];
  return places.map((place) => {
    if (sentinels.includes(place)) {
      const settings = [
        ...commonSettings(place),
        ...watch(place).map((line) => `sentinel ${line}`),
      ];
      return new Sentinel({ place, places, settings });
    }
    const role = place === master ? [] : [`replicaof ${wordsOf(master)}`];
    return new RedisServer({ place, places, settings: [...serverSettings(place), ...role] });
  });
}
