/**
 * Sends single requests to one broker. kafka-ts provides the protocol, but its retries and routing
 * are not used.
 */
import type { API, Client } from 'kafka-ts';
import type { Address } from '../../harness/machines/machine.ts';
import { KafkaError } from './api.ts';

type ApiKey = keyof typeof API;
type Body<K extends ApiKey> = Parameters<(typeof API)[K]['request']>[1];
type Response<K extends ApiKey> = Awaited<ReturnType<(typeof API)[K]['response']>>;
type Connection = ReturnType<Client['createCluster']>;

const CONNECT_TIMEOUT_MS = 5000;
const REQUEST_TIMEOUT_MS = 10_000;

/** Loads kafka-ts, an optional dependency. @throws {Error} that says how to install it */
export async function loadLibrary() {
  const library = await import('kafka-ts').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new Error('the package kafka-ts is not installed: npm install kafka-ts');
  });
  // It would print a line for each broker that is down.
  library.setLogLevel(library.LogLevel.ERROR);
  return library;
}

/** Each request here concerns a single topic or partition, so lists in responses have one item. */
export const firstOf = <T>([item]: readonly T[]): T => item as T;

export class BrokerChannel {
  readonly #name: string;
  readonly #address: Address;
  /** A broker answers in order on each connection, so concurrent requests use separate ones. */
  readonly #idle: Connection[] = [];
  readonly #topicIds = new Map<string, string>();

  constructor(name: string, address: Address) {
    this.#name = name;
    this.#address = address;
  }

  /** @throws {KafkaError} */
  async send<K extends ApiKey>(apiKey: K, body: Body<K>): Promise<Response<K>> {
    const { API, KafkaTSApiError, createKafkaClient } = await loadLibrary();
    const connection =
      this.#idle.pop() ??
      createKafkaClient({
        clientId: 'faultlab',
        bootstrapServers: [this.#address],
        connectTimeout: CONNECT_TIMEOUT_MS,
        requestTimeout: REQUEST_TIMEOUT_MS,
      }).createCluster();
    await connection.ensureConnected().catch(() => {
      throw this.#error('UNREACHABLE: the broker takes no connection');
    });
    try {
      const response = await connection.sendRequest(API[apiKey] as never, body);
      this.#idle.push(connection);
      return response as Response<K>;
    } catch (error) {
      if (!(error instanceof KafkaTSApiError)) {
        void connection.disconnect();
        throw this.#error(`NO_ANSWER: ${(error as Error).message}`);
      }
      this.#idle.push(connection);
      // The cached ids may be stale, because a recreated topic gets a new id.
      this.#topicIds.clear();
      throw this.#error(error.message);
    }
  }

  #error(text: string): KafkaError {
    return new KafkaError({ code: firstOf(text.split(':')), message: `${this.#name}: ${text}` });
  }

  /** Describes one topic or, without a name, all topics. */
  async describe(...names: [] | [string]) {
    const topics = names.map((name) => ({ name }));
    return (
      await this.send('DESCRIBE_TOPIC_PARTITIONS', {
        topics,
        responsePartitionLimit: 2000,
        cursor: null,
      })
    ).topics;
  }

  /** Newer versions of a request take a topic's id in place of its name. */
  async topic(name: string): Promise<{ name: string; topicId: string }> {
    const topicId = this.#topicIds.get(name) ?? firstOf(await this.describe(name)).topicId;
    this.#topicIds.set(name, topicId);
    return { name, topicId };
  }

  /** Closes the idle connections. */
  close(): void {
    for (const connection of this.#idle.splice(0)) void connection.disconnect();
  }
}
