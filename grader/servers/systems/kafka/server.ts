/** One Kafka node, which is a broker, a controller or both: its startup, tools and state. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { ServerError, type ToolResult } from '../../common.ts';
import type { Links } from '../../harness/cluster/links.ts';
import { type Operations, operationsOf } from '../../harness/cluster/operations.ts';
import { MACHINE_OPERATIONS, Server, type ServerState } from '../../harness/cluster/server.ts';
import { type Address, ProgramNotFoundError } from '../../harness/machines/machine.ts';
import { InfrastructureError, waitFor } from '../../wait.ts';
import type { KafkaAdmin, KafkaClient } from './api.ts';
import { BrokerChannel, firstOf } from './channel.ts';
import { createClient } from './client.ts';
import { idOf, nameOf } from './ids.ts';
import { withValidation } from './requests.ts';
import { formatProperties, hostAndPort, type NodeConfig, type ProcessRole } from './settings.ts';
import { WORKLOAD_PARTITION } from './writes.ts';

export const STARTUP_WAIT = { withinMs: 120_000, everyMs: 100 };
const IDENTITY_FILE = 'meta.properties';

/** The class behind each script of a distribution, in the oldest version that is supported. */
const TOOLS = new Map([
  ['kafka-topics', 'org.apache.kafka.tools.TopicCommand'],
  ['kafka-configs', 'kafka.admin.ConfigCommand'],
  ['kafka-leader-election', 'org.apache.kafka.tools.LeaderElectionCommand'],
  ['kafka-metadata-quorum', 'org.apache.kafka.tools.MetadataQuorumCommand'],
  ['kafka-consumer-groups', 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand'],
  ['kafka-console-consumer', 'org.apache.kafka.tools.consumer.ConsoleConsumer'],
]);

/** A UUID in Kafka's format, which must not begin with a dash. */
export const newUuid = (): string => `F${randomBytes(16).toString('base64url').slice(1)}`;

export class KafkaServer extends Server {
  readonly roles: readonly ProcessRole[];
  /** Reaches the broker directly, regardless of cut links. */
  readonly client: KafkaClient & KafkaAdmin;
  readonly #channel: BrokerChannel;
  readonly #clusterId: string;
  readonly #settingsFile = join(this.dataDir, '..', 'server.properties');

  constructor({ machine, roles }: NodeConfig, links: Links, clusterId: string) {
    super(machine, links);
    this.roles = roles;
    this.#clusterId = clusterId;
    this.#channel = new BrokerChannel(machine.name, machine.address);
    this.client = createClient(this.#channel);
  }

  get isBroker(): boolean {
    return this.roles.includes('broker');
  }

  /** Prepares the first start. A copy of the template only needs its own identity file. */
  async install(settings: string): Promise<void> {
    await this.writeFile(this.#settingsFile, settings);
    if (!(await this.#isFormatted())) return this.format();
    const identity = {
      version: 1,
      'cluster.id': this.#clusterId,
      'node.id': idOf(this.name),
      'directory.id': newUuid(),
    };
    await this.writeFile(IDENTITY_FILE, formatProperties(identity));
  }

  #isFormatted(): Promise<boolean> {
    return this.readFile(IDENTITY_FILE).then(Boolean, () => false);
  }

  async format(): Promise<void> {
    if (await this.#isFormatted())
      throw new ServerError(`the disk of ${this.name} is formatted already, so nothing was done`);
    const args = ['format', '--cluster-id', this.#clusterId, '--config', this.#settingsFile];
    const { exitCode, output } = await this.#runClass('kafka.tools.StorageTool', args);
    if (exitCode !== 0)
      throw new ServerError(`${this.name}: kafka-storage: ${firstOf(output.split('\n'))}`);
  }

  async launch(): Promise<void> {
    if (!(await this.#isFormatted()))
      throw new ServerError(`${this.name} has no ${IDENTITY_FILE} on its disk: format it first`);
    await this.machine.launch([this.#settingsFile]);
  }

  /**
   * On a controller, waits only for the controller port. A broker listens only once a quorum has
   * registered it, and this node may be the first of that quorum to start.
   */
  async ready(): Promise<void> {
    const { address, otherAddresses } = this.machine;
    const probeAddress = this.roles.includes('controller') ? otherAddresses.controller : address;
    const isUp = async () => {
      await this.requireAlive();
      return isListening(probeAddress as Address);
    };
    await waitFor(`${this.name} to start`, isUp, { ...STARTUP_WAIT, seen: () => this.logTail(1) });
  }

  /**
   * @throws {ServerError} with the reason from its log, if it has exited
   * @throws {InfrastructureError} when the host is at fault
   */
  async requireAlive(): Promise<void> {
    if (await this.isRunning()) return;
    const lines = (await this.logTail(300)).split('\n');
    const reason =
      lines.findLast((line) => /^(Caused by: )?[\w.]*(Exception|Error)\b/.test(line)) ??
      lines.at(-1);
    if (reason?.includes('Address already in use'))
      throw new InfrastructureError(`another program has a port of ${this.name}; try again`);
    throw new ServerError(`${this.name} did not start: ${reason}`);
  }

  /** How many brokers it knows to be alive. */
  async countBrokers(): Promise<number> {
    return (await this.#channel.send('METADATA', { topics: [] })).brokers.length;
  }

  override async closeIdleConnections(): Promise<void> {
    this.#channel.close();
  }

  override async run(program: string, ...args: readonly string[]): Promise<ToolResult> {
    const tool = TOOLS.get(String(program).replace(/\.sh$/, ''));
    if (tool) {
      // Fail fast, because the tool would retry for a minute.
      if (!this.isBroker) throw new ServerError(`${this.name} is only a controller: ask a broker`);
      if (!(await this.isRunning()))
        throw new ServerError(`${this.name} is down: start it, or ask another broker`);
      return this.#runClass(tool, [
        '--bootstrap-server',
        hostAndPort(this.machine.address),
        ...args,
      ]);
    }
    const message = `there is no program "${program}" on ${this.name}: Kafka here has ${[...TOOLS.keys()].join(', ')}`;
    if (program === 'java') throw new ServerError(message);
    return super.run(program, ...args).catch((error) => {
      if (!(error instanceof ProgramNotFoundError)) throw error;
      // `lab shell` retries an unknown program as arguments of kafka-topics, which takes only
      // options.
      throw /^-/.test(program) ? new ProgramNotFoundError(message) : new ServerError(message);
    });
  }

  /**
   * Falls back to `org.apache.kafka.tools`, where tools move as Kafka ports them from Scala to
   * Java.
   */
  async #runClass(name: string, args: readonly string[]): Promise<ToolResult> {
    const result = await super.run('java', name, ...args);
    if (!result.output.includes(`ClassNotFoundException: ${name}`)) return result;
    return super.run('java', name.replace(/^.*\./, 'org.apache.kafka.tools.'), ...args);
  }

  operations(): Operations {
    return {
      ...operationsOf(this, [...MACHINE_OPERATIONS, 'format']),
      ...withValidation(this.client),
    };
  }

  /** Reports on partition 0 of the workload's topic, or else of the first topic. */
  async state(): Promise<ServerState> {
    const controller = await this.#controller();
    const topics = this.isBroker ? await this.client.topics() : [];
    const topic = topics.includes(WORKLOAD_PARTITION.topic) ? WORKLOAD_PARTITION.topic : topics[0];
    if (topic === undefined)
      return {
        role: firstOf(this.roles),
        takesWrites: false,
        figures: { controller },
        remarks: [],
      };
    const partitionState = firstOf(await this.client.partitions(topic));
    const isLeader = partitionState.leader === this.name;
    return {
      role: isLeader ? 'leader' : 'follower',
      takesWrites: isLeader,
      figures: {
        epoch: partitionState.leaderEpoch,
        end: await this.client.logEnd(partitionState).catch(() => '-'),
        'in sync': [...partitionState.inSync].sort().join(',') || 'none',
        controller,
      },
      remarks: partitionState.leader ? [] : [`${topic}-0 has no leader`],
    };
  }

  /** The last known active controller. It is read from a file, since a request needs a quorum. */
  async #controller(): Promise<string> {
    const { leaderId } = JSON.parse(await this.readFile('__cluster_metadata-0/quorum-state'));
    return leaderId < 0 ? 'none' : nameOf(leaderId);
  }
}

function isListening(address: Address): Promise<boolean> {
  const socket = connect(address);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
