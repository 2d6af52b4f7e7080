/** A Redis Cluster, with a door for the clients and one for the bus of each node. */

import { sleep } from '../../common.ts';
import { onNewGround, type ServersSpec } from '../../harness/cluster/servers.ts';
import type { Address, Backend } from '../../harness/machines/machine.ts';
import { type Place, placesOn, serverSettings } from '../redis/places.ts';
import { NEVER_MS, RedisServers } from '../redis/servers.ts';
import type { Reply, Word } from './api.ts';
import { listsOfWrites, send } from './client.ts';
import { found, GUARD_MS, type Seat, SHARDS } from './founding.ts';
import { ShardServer } from './server.ts';

/** `n1`, `n2` and `n3` own a third of the slots each. */
export interface ShardsSpec extends ServersSpec {
  /** Whether further nodes are their replicas, in turn. @default they are masters without slots */
  readonly hasReplicas?: boolean;
  /** Silence after which a node counts as dead. @default never */
  readonly downAfterMs?: number;
}

export class ShardedServers extends RedisServers<ShardServer> {
  readonly system = 'redis-cluster';
  readonly writes = listsOfWrites(this.nodes, (name) => this.node(name));
  #foundedAtMs = 0;

  /** Boots a cluster; resolves when all nodes serve. */
  static async create(backend: Backend, spec: ShardsSpec): Promise<ShardedServers> {
    if (spec.nodes < SHARDS)
      throw new Error(`nodes is ${spec.nodes}: a Redis Cluster needs at least ${SHARDS}`);
    return onNewGround(backend, spec, async (ground) => {
      const places = await seatsAt(await placesOn(ground), spec);
      const nodes = places.map(
        (place) => new ShardServer({ place, places, settings: settingsOf(place, spec) }),
      );
      const cluster = new ShardedServers(ground, nodes);
      await found(places, ({ machine }) => cluster.node(machine.name));
      cluster.#foundedAtMs = performance.now();
      return cluster;
    });
  }

  /**
   * Waits until the nodes are two seconds old. A younger master that lacks the owner of a slot, even for a moment,
   * answers `CLUSTERDOWN` until then. So this comes before any submission that may change owners.
   */
  matured(): Promise<void> {
    return sleep(Math.max(0, this.#foundedAtMs + GUARD_MS - performance.now()));
  }

  /** A command as a client sends it that asks `first`, and follows redirects. @throws {RedisError} */
  send<T extends Reply = Reply>(first: ShardServer, ...words: readonly Word[]): Promise<T> {
    return send({ nodes: this.nodes, first, by: 'connect' }, words);
  }
}

const busOf = ({ machine }: Place) => machine.otherAddresses.bus as Address;

function seatsAt(places: readonly Place[], { hasReplicas }: ShardsSpec): Promise<Seat[]> {
  // Each message on the bus has its sender's port in bytes 10 and 11. Unlike an id, that outlasts a lost disk.
  const from = (bytes: Buffer) => {
    if (bytes.length < 12 || bytes.toString('latin1', 0, 4) !== 'RCmb') return undefined;
    return places.find(({ door }) => door.port === bytes.readUInt16BE(10))?.machine.name;
  };
  return Promise.all(
    places.map(async (place, i) => ({
      ...place,
      busDoor: await place.links.openDoor({ from, to: place.machine.name, target: busOf(place) }),
      master: hasReplicas && i >= SHARDS ? places[i % SHARDS] : undefined,
    })),
  );
}

function settingsOf(seat: Seat, { downAfterMs = NEVER_MS }: ShardsSpec): string[] {
  return [
    ...serverSettings(seat),
    'cluster-enabled yes',
    `cluster-port ${busOf(seat).port}`,
    `cluster-announce-ip ${seat.door.host}`,
    `cluster-announce-port ${seat.door.port}`,
    `cluster-announce-bus-port ${seat.busDoor.port}`,
    `cluster-node-timeout ${downAfterMs}`,
    // A master that gives away its last slot stays a master.
    'cluster-allow-replica-migration no',
  ];
}
