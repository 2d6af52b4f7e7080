/**
 * What a submission may use: the whole of `faultlab/kafka`.
 *
 * Each method of a node is one request of Kafka's protocol to one broker. Nothing is tried again, and nobody looks for
 * the right broker: what a client library does is for you to write. Values are texts.
 */
import { ClientError, type ToolResult } from '../../common.ts';

export {
  ServerError,
  sleep,
  TimeoutError,
  type ToolResult,
  type UntilOptions,
  until,
} from '../../common.ts';

/** Names one log. Partitions are numbered from 0. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** What one broker has last heard from the controller. Brokers are named as nodes: `n2` has the id 2. */
export interface PartitionState extends TopicPartition {
  readonly leader: string | undefined;
  /** Grows with each change of the leader. */
  readonly leaderEpoch: number;
  /** An election takes the first of these that may lead. */
  readonly replicas: readonly string[];
  /** The ISR: those whom `acks: 'all'` waits for. */
  readonly inSync: readonly string[];
  /** The ELR: no longer in sync, and known to have all that is committed. */
  readonly eligible: readonly string[];
}

export interface ProduceOptions {
  /** Who has the record when the answer comes: the leader, or all in sync. The leader waits for them for 2 s. */
  readonly acks: 1 | 'all';
  /**
   * Idempotence. A producer numbers its records for a partition 0, 1, 2 … When one of the last five numbers comes
   * again, the leader appends nothing and answers with the old offset.
   */
  readonly producer?: { readonly id: number; readonly sequence: number };
}

export interface KafkaRecord {
  readonly offset: number;
  readonly value: string;
}

export interface Membership {
  readonly group: string;
  /** Unique in the group. */
  readonly member: string;
  /** From the last answer to a heartbeat. 0 joins, and -1 leaves. */
  readonly epoch: number;
}

export interface Heartbeat extends Membership {
  readonly topic: string;
  /** What the member still works on: nobody else gets these. Empty when it joins. */
  readonly partitions: readonly number[];
}

export interface Assignment {
  readonly epoch: number;
  /** What the member is to work on from now on. */
  readonly partitions: readonly number[];
}

/** What an application does. Each method throws {@link KafkaError}. */
export interface KafkaClient {
  /** Any broker: the partitions of a topic, in order. */
  partitions(topic: string): Promise<PartitionState[]>;
  /** Any broker: an id that no producer has had. */
  newProducerId(): Promise<number>;
  /** The leader: appends a record, and resolves to its offset. */
  produce(to: TopicPartition, value: string, options: ProduceOptions): Promise<number>;
  /** The leader: committed records from this offset on, perhaps not all. It does not wait for new ones. */
  fetch(from: TopicPartition, offset: number): Promise<KafkaRecord[]>;
  /** The leader: the offset after the last committed record. */
  highWatermark(of: TopicPartition): Promise<number>;
  /** Any broker: the name of the broker that coordinates a group. */
  coordinator(group: string): Promise<string>;
  /**
   * The coordinator: joins a consumer group, or stays in it. A member that is silent for 3 s is thrown out.
   * @throws {KafkaError} `UNKNOWN_MEMBER_ID` or `FENCED_MEMBER_EPOCH` when it has to join again
   */
  heartbeat(beat: Heartbeat): Promise<Assignment>;
  /** The coordinator: remembers the offset at which the group goes on. It refuses a member with an old epoch. */
  commit(by: Membership, of: TopicPartition, offset: number): Promise<void>;
  /** The coordinator: what was last committed. */
  committed(group: string, of: TopicPartition): Promise<number | undefined>;
}

export interface TopicOptions {
  /** @default 1 */
  readonly partitions?: number;
  /** How many brokers keep each partition. @default 1 */
  readonly replicationFactor?: number;
  /** In place of those two, the brokers of each partition: `[['n1', 'n2'], ['n2', 'n3']]`. */
  readonly replicas?: readonly (readonly string[])[];
  /** `{ 'retention.ms': '60000' }` */
  readonly settings?: Readonly<Record<string, string>>;
}

/**
 * What an operator does. Any broker passes a change on to the controller, and brokers hear of it a little later. Each
 * method throws {@link KafkaError}.
 */
export interface KafkaAdmin {
  /** Without Kafka's own. */
  topics(): Promise<string[]>;
  createTopic(topic: string, options?: TopicOptions): Promise<void>;
  /** All settings of a topic, with the defaults. */
  settings(topic: string): Promise<Record<string, string>>;
  /** `null` brings back the default. */
  configure(topic: string, settings: Readonly<Record<string, string | null>>): Promise<void>;
  /** The offset after the last record of this broker's own copy, committed or not. It needs no leader. */
  logEnd(of: TopicPartition): Promise<number>;
  /** Gives a partition other replicas, or the same in another order. */
  reassign(of: TopicPartition, replicas: readonly string[]): Promise<void>;
  /** A partition without a leader gets the first of its replicas that is alive, whatever that one lacks. */
  electUnclean(of: TopicPartition): Promise<void>;
}

/** A machine with one broker, its data directory and its tools. */
export interface KafkaNode extends KafkaClient, KafkaAdmin {
  /** `n1`, `n2` … */
  readonly name: string;

  isRunning(): Promise<boolean>;
  /** Takes seconds. The broker catches up afterwards. @throws {ServerError} with the reason from its log */
  start(): Promise<void>;
  /** A controlled shutdown: the broker first hands over what it leads. */
  stop(): Promise<void>;
  restart(): Promise<void>;
  /** `kafka-storage format`: a broker does not start on a new disk without it. Refuses a disk that is in use. */
  format(): Promise<void>;
  /** Runs `kafka-topics`, `kafka-configs` … against this broker, or `ls`, `cp` …. A failure is an `exitCode`. */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
  /** The files of the data directory, or of a folder in it. @throws {ServerError} when it is not there */
  list(path?: string): Promise<string[]>;
  /** Deletes the data directory, or something in it. */
  remove(path?: string): Promise<void>;
  /** The end of what the broker has logged. @default 20 lines */
  logTail(lines?: number): Promise<string>;
}

export interface KafkaCluster {
  /** The brokers. A controller on a machine of its own is not among them. */
  readonly nodes: readonly KafkaNode[];
  /** @throws {ServerError} when no broker has this name */
  node(name: string): KafkaNode;
  /** Writes to the record of the run, as `console.log` does. */
  log(...values: readonly unknown[]): void;
}

export class KafkaError extends ClientError {
  override readonly name = 'KafkaError';
  /**
   * Kafka's name for it, such as `NOT_LEADER_OR_FOLLOWER`, `NOT_ENOUGH_REPLICAS` or `REQUEST_TIMED_OUT`. Two more are
   * about the connection: `UNREACHABLE` when nothing was sent, and `NO_ANSWER` when something was.
   */
  readonly code: string;

  constructor(fields: { readonly code: string; readonly message: string }) {
    super(fields.message);
    this.code = fields.code;
  }
}
