/** A Kafka cluster with a static KRaft quorum. Nodes reach each other only through proxies. */
import type { NodeRequest, RequestDescription } from '../../harness/cluster/operations.ts';
import {
  type ClusterDescription,
  type Infrastructure,
  provision,
  Servers,
  type ServersSpec,
} from '../../harness/cluster/servers.ts';
import type { WriteStore } from '../../harness/cluster/workload.ts';
import type { Address, MachineBackend } from '../../harness/machines/machine.ts';
import { waitFor } from '../../wait.ts';
import { KafkaError, type KafkaRecord, type PartitionState, type TopicPartition } from './api.ts';
import { readAll } from './client.ts';
import { parseCaller } from './ids.ts';
import { describeRequest } from './requests.ts';
import { KafkaServer, newUuid, STARTUP_WAIT } from './server.ts';
import { formatServerProperties, type NodeConfig, type ProcessRole } from './settings.ts';
import { createWriteStore } from './writes.ts';

export interface KafkaSpec extends ServersSpec {
  /**
   * Makes the last node the only controller and not a broker, so any number of brokers can fail.
   * @default every node has both roles
   */
  readonly hasDedicatedController?: boolean;
}

export class KafkaServers extends Servers<KafkaServer> {
  readonly system = 'kafka';
  readonly brokers = this.nodes.filter(({ isBroker }) => isBroker);
  readonly writes: WriteStore = createWriteStore(this);

  /** Boots a cluster; resolves when every broker knows all others. */
  static create(backend: MachineBackend, spec: KafkaSpec): Promise<KafkaServers> {
    return provision(backend, spec, async (infrastructure) => {
      const configs = await createNodeConfigs(infrastructure, spec);
      const clusterId = newUuid();
      const nodes: KafkaServer[] = [];
      for (const config of configs) {
        const node = new KafkaServer(config, infrastructure.links, clusterId);
        await node.install(formatServerProperties(config, configs));
        await node.launch();
        nodes.push(node);
      }
      const cluster = new KafkaServers(infrastructure, nodes);
      await waitFor('the brokers to know each other', () => cluster.#isFormed(), STARTUP_WAIT);
      return cluster;
    });
  }

  async #isFormed(): Promise<boolean> {
    for (const node of this.nodes) await node.requireAlive();
    for (const node of this.brokers) {
      if ((await node.countBrokers().catch(() => 0)) < this.brokers.length) return false;
    }
    return true;
  }

  /** The state with the highest leader epoch that any broker knows. Undefined if none has one. */
  async stateOf({ topic, partition }: TopicPartition): Promise<PartitionState | undefined> {
    const unpaused = this.brokers.filter(({ isPaused }) => !isPaused);
    const views = await Promise.all(
      unpaused.map(({ client }) => client.partitions(topic).catch(() => [])),
    );
    return views
      .flatMap((all) => all[partition] ?? [])
      .sort((a, b) => b.leaderEpoch - a.leaderEpoch)[0];
  }

  /** @throws {KafkaError} when the partition has no leader */
  async leaderOf(topicPartition: TopicPartition): Promise<KafkaServer> {
    const leader = (await this.stateOf(topicPartition))?.leader;
    if (leader) return this.node(leader);
    throw new KafkaError({
      code: 'LEADER_NOT_AVAILABLE',
      message: `${topicPartition.topic}-${topicPartition.partition} has no leader`,
    });
  }

  /** All committed records of a partition. @throws {KafkaError} */
  async read(topicPartition: TopicPartition): Promise<KafkaRecord[]> {
    return readAll((await this.leaderOf(topicPartition)).client, topicPartition);
  }

  metadata(): string[] {
    return this.brokers.map(({ name }) => name);
  }

  describeRequest(request: NodeRequest): RequestDescription {
    return describeRequest(request);
  }

  async describeCluster(): Promise<ClusterDescription> {
    return { nodes: this.nodes.map(({ roles }) => roles.join(' and ')), hasArchive: false };
  }
}

function createNodeConfigs(
  { group, links }: Infrastructure,
  { hasDedicatedController }: KafkaSpec,
): Promise<NodeConfig[]> {
  return Promise.all(
    group.machines.map(async (machine): Promise<NodeConfig> => {
      const listen = (role: ProcessRole) =>
        links.listenProxy({
          from: parseCaller,
          to: machine.name,
          target: machine.otherAddresses[role] as Address,
        });
      const dedicatedRole = machine === group.machines.at(-1) ? 'controller' : 'broker';
      return {
        machine,
        roles: hasDedicatedController ? [dedicatedRole] : ['broker', 'controller'],
        proxyAddresses: { broker: await listen('broker'), controller: await listen('controller') },
      };
    }),
  );
}
