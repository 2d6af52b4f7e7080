/** One node of Kafka: a broker, a controller or both. Its start, its tools, and what it says about itself. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { ServerError, type ToolResult } from '../../common.ts';
import type { Links } from '../../harness/cluster/links.ts';
import { type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import { type Address, NoProgram } from '../../harness/machines/machine.ts';
import { InfrastructureError, waitFor } from '../../wait.ts';
import type { KafkaAdmin, KafkaClient } from './api.ts';
import { Channel, only } from './channel.ts';
import { clientOf } from './client.ts';
import { idOf, nameOf } from './ids.ts';
import { checked } from './requests.ts';
import { hostAndPort, propertiesOf, type Role, type Seat } from './settings.ts';
import { WRITES } from './writes.ts';

export const STARTING = { withinMs: 120_000, everyMs: 100 };
const IDENTITY_FILE = 'meta.properties';

/** The class behind each script of a distribution. */
const TOOLS = new Map([
  ['kafka-topics', 'org.apache.kafka.tools.TopicCommand'],
  ['kafka-configs', 'kafka.admin.ConfigCommand'],
  ['kafka-leader-election', 'org.apache.kafka.tools.LeaderElectionCommand'],
  ['kafka-metadata-quorum', 'org.apache.kafka.tools.MetadataQuorumCommand'],
  ['kafka-consumer-groups', 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand'],
  ['kafka-console-consumer', 'org.apache.kafka.tools.consumer.ConsoleConsumer'],
]);

/** As Kafka writes them; none begins with a dash. */
export const newUuid = (): string => `F${randomBytes(16).toString('base64url').slice(1)}`;

export class KafkaServer extends Server {
  readonly roles: readonly Role[];
  /** Reaches the broker directly, whichever links are cut. */
  readonly client: KafkaClient & KafkaAdmin;
  readonly #channel: Channel;
  readonly #clusterId: string;
  readonly #settingsFile = join(this.dataDir, '..', 'server.properties');

  constructor({ machine, roles }: Seat, links: Links, clusterId: string) {
    super(machine, links);
    this.roles = roles;
    this.#clusterId = clusterId;
    this.#channel = new Channel(machine.name, machine.address);
    this.client = clientOf(this.#channel);
  }

  get isBroker(): boolean {
    return this.roles.includes('broker');
  }

  /** Before its first start. A copy of the template needs only an identity of its own. */
  async install(settings: string): Promise<void> {
    await this.writeFile(this.#settingsFile, settings);
    if (!(await this.#isFormatted())) return this.format();
    const identity = {
      version: 1,
      'cluster.id': this.#clusterId,
      'node.id': idOf(this.name),
      'directory.id': newUuid(),
    };
    await this.writeFile(IDENTITY_FILE, propertiesOf(identity));
  }

  #isFormatted(): Promise<boolean> {
    return this.readFile(IDENTITY_FILE).then(Boolean, () => false);
  }

  async format(): Promise<void> {
    if (await this.#isFormatted())
      throw new ServerError(`the disk of ${this.name} is formatted already, so nothing was done`);
    const args = ['format', '--cluster-id', this.#clusterId, '--config', this.#settingsFile];
    const { exitCode, output } = await super.run('java', 'kafka.tools.StorageTool', ...args);
    if (exitCode !== 0)
      throw new ServerError(`${this.name}: kafka-storage: ${only(output.split('\n'))}`);
  }

  async launch(): Promise<void> {
    if (!(await this.#isFormatted()))
      throw new ServerError(`${this.name} has no ${IDENTITY_FILE} on its disk: format it first`);
    await this.machine.launch([this.#settingsFile]);
  }

  /** A broker listens only once a quorum has let it in, and a controller may be the first of that quorum. */
  async ready(): Promise<void> {
    const { address, otherAddresses } = this.machine;
    const awaited = this.roles.includes('controller') ? otherAddresses.controller : address;
    const isUp = async () => {
      await this.requireAlive();
      return listens(awaited as Address);
    };
    await waitFor(`${this.name} to start`, isUp, { ...STARTING, seen: () => this.logTail(1) });
  }

  /** @throws {ServerError} with the reason from its log, or {InfrastructureError} when the machine is why */
  async requireAlive(): Promise<void> {
    if (await this.isRunning()) return;
    const lines = (await this.logTail(300)).split('\n');
    const why =
      lines.findLast((line) => /^(Caused by: )?[\w.]*(Exception|Error)\b/.test(line)) ??
      lines.at(-1);
    if (why?.includes('Address already in use'))
      throw new InfrastructureError(`another program has a port of ${this.name}; try again`);
    throw new ServerError(`${this.name} did not start: ${why}`);
  }

  /** How many brokers it knows to be alive. */
  async countBrokers(): Promise<number> {
    return (await this.#channel.send('METADATA', { topics: [] })).brokers.length;
  }

  override async forget(): Promise<void> {
    this.#channel.close();
  }

  override async run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    const tool = TOOLS.get(String(program).replace(/\.sh$/, ''));
    if (tool) {
      // A tool would try for a minute.
      if (!this.isBroker) throw new ServerError(`${this.name} is only a controller: ask a broker`);
      if (!(await this.isRunning()))
        throw new ServerError(`${this.name} is down: start it, or ask another broker`);
      return super.run(
        'java',
        tool,
        '--bootstrap-server',
        hostAndPort(this.machine.address),
        ...args,
      );
    }
    const words = `there is no program "${program}" on ${this.name}: Kafka here has ${[...TOOLS.keys()].join(', ')}`;
    if (program === 'java') throw new ServerError(words);
    return super.run(program, ...args).catch((error) => {
      if (!(error instanceof NoProgram)) throw error;
      // The shell hands what is no program to kafka-topics, which takes only options.
      throw /^-/.test(program) ? new NoProgram(words) : new ServerError(words);
    });
  }

  operations(): Operations {
    return { ...operationsOf(this, [...MACHINE_OPERATIONS, 'format']), ...checked(this.client) };
  }

  /** About one partition: the first of the clients' topic, or else of the first topic. */
  async state(): Promise<ServerState> {
    const controller = await this.#controller();
    const topics = this.isBroker ? await this.client.topics() : [];
    const topic = topics.includes(WRITES.topic) ? WRITES.topic : topics[0];
    if (topic === undefined)
      return { role: only(this.roles), takesWrites: false, figures: { controller }, remarks: [] };
    const log = only(await this.client.partitions(topic));
    const isLeader = log.leader === this.name;
    return {
      role: isLeader ? 'leader' : 'follower',
      takesWrites: isLeader,
      figures: {
        epoch: log.leaderEpoch,
        end: await this.client.logEnd(log).catch(() => '-'),
        'in sync': [...log.inSync].sort().join(',') || 'none',
        controller,
      },
      remarks: log.leader ? [] : [`${topic}-0 has no leader`],
    };
  }

  /** Whom it last knew as the active controller. Unlike a request, its file needs no quorum. */
  async #controller(): Promise<string> {
    const { leaderId } = JSON.parse(await this.readFile('__cluster_metadata-0/quorum-state'));
    return leaderId < 0 ? 'none' : nameOf(leaderId);
  }
}

function listens(address: Address): Promise<boolean> {
  const socket = connect(address);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
