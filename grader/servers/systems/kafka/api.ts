/**
 * `faultlab/kafka`: everything that a submission may use.
 *
 * Each method of a node is one request of Kafka's protocol to one broker. Nothing is retried or
 * routed to the right broker: you write what a client library would do. Values are strings.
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

/** Identifies one partition of a topic. Partitions are numbered from 0. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/**
 * A partition's state, as one broker last received it from the controller. Brokers are identified
 * by their node names: broker 2 is `n2`.
 */
export interface PartitionState extends TopicPartition {
  readonly leader: string | undefined;
  /** Grows with each change of the leader. */
  readonly leaderEpoch: number;
  /** An election chooses the first of these that is eligible. */
  readonly replicas: readonly string[];
  /** The in-sync replicas (ISR), which `acks: 'all'` waits for. */
  readonly inSync: readonly string[];
  /** The eligible leader replicas (ELR): out of sync, but known to have all committed records. */
  readonly eligible: readonly string[];
}

export interface ProduceOptions {
  /**
   * Whether the leader alone or all in-sync replicas must have the record before the reply. The
   * leader waits up to 2 s for them.
   */
  readonly acks: 1 | 'all';
  /**
   * Enables idempotence. A producer numbers its records for a partition 0, 1, 2 and so on. If one
   * of the last five numbers is repeated, the leader appends nothing and returns the old offset.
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
  /** The epoch from the last heartbeat reply. 0 joins the group, and -1 leaves it. */
  readonly epoch: number;
}

export interface Heartbeat extends Membership {
  readonly topic: string;
  /** The partitions that the member still owns exclusively. Empty when it joins. */
  readonly partitions: readonly number[];
}

export interface Assignment {
  readonly epoch: number;
  /** The partitions that the member should work on from now on. */
  readonly partitions: readonly number[];
}

/**
 * The requests of an application. Each method throws {@link KafkaError}. Each method's comment
 * begins with the broker that the request must be sent to.
 */
export interface KafkaClient {
  /** Any broker: the partitions of a topic, in order. */
  partitions(topic: string): Promise<PartitionState[]>;
  /** Any broker: an id that no producer has had. */
  newProducerId(): Promise<number>;
  /** The leader: appends a record, and resolves to its offset. */
  produce(to: TopicPartition, value: string, options: ProduceOptions): Promise<number>;
  /**
   * The leader: returns committed records from this offset on, though not necessarily all of them.
   * It does not wait for new records.
   */
  fetch(from: TopicPartition, offset: number): Promise<KafkaRecord[]>;
  /** The leader: the offset after the last committed record. */
  highWatermark(of: TopicPartition): Promise<number>;
  /** Any broker: the name of the broker that coordinates a group. */
  coordinator(group: string): Promise<string>;
  /**
   * The coordinator: joins a consumer group, or stays in it. A member that is silent for 3 s is
   * evicted.
   * @throws {KafkaError} `UNKNOWN_MEMBER_ID` or `FENCED_MEMBER_EPOCH` when it has to join again
   */
  heartbeat(beat: Heartbeat): Promise<Assignment>;
  /** The coordinator: stores the offset at which the group resumes. It rejects a stale epoch. */
  commit(by: Membership, of: TopicPartition, offset: number): Promise<void>;
  /** The coordinator: the offset that was last committed. */
  committed(group: string, of: TopicPartition): Promise<number | undefined>;
}

export interface TopicOptions {
  /** @default 1 */
  readonly partitions?: number;
  /** How many brokers keep each partition. @default 1 */
  readonly replicationFactor?: number;
  /**
   * Replaces the two options above with the brokers of each partition:
   * `[['n1', 'n2'], ['n2', 'n3']]`.
   */
  readonly replicas?: readonly (readonly string[])[];
  /** The topic's configuration: `{ 'retention.ms': '60000' }`. */
  readonly settings?: Readonly<Record<string, string>>;
}

/**
 * The requests of an operator. Any broker forwards a change to the controller, and brokers learn of
 * it a little later. Each method throws {@link KafkaError}.
 */
export interface KafkaAdmin {
  /** All topics, except Kafka's internal ones. */
  topics(): Promise<string[]>;
  createTopic(topic: string, options?: TopicOptions): Promise<void>;
  /** All settings of a topic, including those left at their defaults. */
  settings(topic: string): Promise<Record<string, string>>;
  /** Changes the settings of a topic. `null` restores the default. */
  configure(topic: string, settings: Readonly<Record<string, string | null>>): Promise<void>;
  /**
   * The offset after the last record of this broker's own copy, committed or not. It needs no
   * leader.
   */
  logEnd(of: TopicPartition): Promise<number>;
  /** Replaces or reorders the replicas of a partition. */
  reassign(of: TopicPartition, replicas: readonly string[]): Promise<void>;
  /**
   * Elects the first live replica of a leaderless partition, even if it lacks committed records.
   */
  electUnclean(of: TopicPartition): Promise<void>;
}

/** A machine with one broker, its data directory and its tools. */
export interface KafkaNode extends KafkaClient, KafkaAdmin {
  /** `n1`, `n2` … */
  readonly name: string;

  isRunning(): Promise<boolean>;
  /**
   * Starts the broker, which takes several seconds. Its replicas catch up afterwards.
   * @throws {ServerError} with the reason from its log
   */
  start(): Promise<void>;
  /** A controlled shutdown: the broker first hands over the partitions that it leads. */
  stop(): Promise<void>;
  restart(): Promise<void>;
  /**
   * Runs `kafka-storage format`, which a new disk needs before a broker can start on it. It refuses
   * a disk that is in use.
   */
  format(): Promise<void>;
  /**
   * Runs `kafka-topics`, `kafka-configs` … against this broker, or `ls`, `cp` …. If the tool fails,
   * this returns its `exitCode` and does not throw.
   */
  run(program: string, ...args: readonly string[]): Promise<ToolResult>;
  /**
   * The files of the data directory, or of a folder in it.
   * @throws {ServerError} when it is not there
   */
  list(path?: string): Promise<string[]>;
  /** Deletes the data directory, or something in it. */
  remove(path?: string): Promise<void>;
  /** The last lines of the broker's log. @default 20 lines */
  logTail(lines?: number): Promise<string>;
}

export interface KafkaCluster {
  /** The brokers. A dedicated controller is not included. */
  readonly nodes: readonly KafkaNode[];
  /** @throws {ServerError} when no broker has this name */
  node(name: string): KafkaNode;
  /** Writes to the record of the run, as `console.log` does. */
  log(...values: readonly unknown[]): void;
}

/** A failed request to Kafka. */
export class KafkaError extends ClientError {
  override readonly name = 'KafkaError';
  /**
   * Kafka's name for the error, such as `NOT_LEADER_OR_FOLLOWER`, `NOT_ENOUGH_REPLICAS` or
   * `REQUEST_TIMED_OUT`. A connection failure is `UNREACHABLE` if nothing was sent, and otherwise
   * `NO_ANSWER`.
   */
  readonly code: string;

  constructor(fields: { readonly code: string; readonly message: string }) {
    super(fields.message);
    this.code = fields.code;
  }
}
