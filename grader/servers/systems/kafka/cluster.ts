/** A Kafka cluster with a fixed quorum of controllers (KRaft). Nodes reach each other only through doors. */
import type { Request, ToldRequest } from '../../harness/cluster/operations.ts';
import {
  type Ground,
  type Introduction,
  onNewGround,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { WriteStore } from '../../harness/cluster/workload.ts';
import type { Address, Backend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { KafkaError, type KafkaRecord, type PartitionState, type TopicPartition } from './api.ts';
import { readAll } from './client.ts';
import { senderOf } from './ids.ts';
import { tellRequest } from './requests.ts';
import { KafkaServer, newUuid, STARTING } from './server.ts';
import { type Role, type Seat, settingsOf } from './settings.ts';
import { recordsOfWrites } from './writes.ts';

export interface KafkaSpec extends ServersSpec {
  /** The last node is the only controller, and no broker: so any number of brokers can fail. @default all are both */
  readonly hasControllerApart?: boolean;
}

export class KafkaServers extends Servers<KafkaServer> {
  readonly system = 'kafka';
  readonly brokers = this.nodes.filter(({ isBroker }) => isBroker);
  readonly writes: WriteStore = recordsOfWrites(this);

  /** Boots a cluster; resolves when every broker knows all others. */
  static create(backend: Backend, spec: KafkaSpec): Promise<KafkaServers> {
    return onNewGround(backend, spec, async (ground) => {
      const seats = await seatsOn(ground, spec);
      const clusterId = newUuid();
      const nodes: KafkaServer[] = [];
      for (const seat of seats) {
        const node = new KafkaServer(seat, ground.links, clusterId);
        await node.install(settingsOf(seat, seats));
        await node.launch();
        nodes.push(node);
      }
      const cluster = new KafkaServers(ground, nodes);
      await waitFor('the brokers to know each other', () => cluster.#isWhole(), STARTING);
      return cluster;
    });
  }

  async #isWhole(): Promise<boolean> {
    for (const node of this.nodes) await node.requireAlive();
    for (const node of this.brokers) {
      if ((await node.countBrokers().catch(() => 0)) < this.brokers.length) return false;
    }
    return true;
  }

  /** The newest that a broker knows of a partition; undefined when none knows it. */
  async stateOf({ topic, partition }: TopicPartition): Promise<PartitionState | undefined> {
    const awake = this.brokers.filter(({ isPaused }) => !isPaused);
    const views = await Promise.all(
      awake.map(({ client }) => client.partitions(topic).catch(() => [])),
    );
    return views
      .flatMap((all) => all[partition] ?? [])
      .sort((a, b) => b.leaderEpoch - a.leaderEpoch)[0];
  }

  /** @throws {KafkaError} when there is none now */
  async leaderOf(log: TopicPartition): Promise<KafkaServer> {
    const leader = (await this.stateOf(log))?.leader;
    if (leader) return this.node(leader);
    throw new KafkaError({
      code: 'LEADER_NOT_AVAILABLE',
      message: `${log.topic}-${log.partition} has no leader`,
    });
  }

  /** All committed records of a partition. @throws {KafkaError} */
  async read(log: TopicPartition): Promise<KafkaRecord[]> {
    return readAll((await this.leaderOf(log)).client, log);
  }

  facts(): string[] {
    return this.brokers.map(({ name }) => name);
  }

  tell(request: Request): ToldRequest {
    return tellRequest(request);
  }

  async introduce(): Promise<Introduction> {
    return { nodes: this.nodes.map(({ roles }) => roles.join(' and ')), hasArchive: false };
  }
}

function seatsOn({ site, links }: Ground, { hasControllerApart }: KafkaSpec): Promise<Seat[]> {
  return Promise.all(
    site.machines.map(async (machine): Promise<Seat> => {
      const door = (role: Role) =>
        links.openDoor({
          from: senderOf,
          to: machine.name,
          target: machine.otherAddresses[role] as Address,
        });
      const single = machine === site.machines.at(-1) ? 'controller' : 'broker';
      return {
        machine,
        roles: hasControllerApart ? [single] : ['broker', 'controller'],
        doors: { broker: await door('broker'), controller: await door('controller') },
      };
    }),
  );
}
