/** Remembers which broker serves what, as client libraries do, and asks again after every error. */
import { type KafkaCluster, KafkaError, type KafkaNode, sleep } from 'faultlab/kafka';

const RETRY_BACKOFF_MS = 150;

type LookUp = (broker: KafkaNode) => Promise<string | undefined>;

export class Route {
  private readonly cluster: KafkaCluster;
  private readonly lookUp: LookUp;
  private target: KafkaNode | undefined;
  private nextBrokerIndex = 0;

  constructor(cluster: KafkaCluster, lookUp: LookUp) {
    this.cluster = cluster;
    this.lookUp = lookUp;
  }

  /** Repeats the request until it is answered, or fails with one of `nonRetriableCodes`. */
  async send<T>(
    request: (node: KafkaNode) => Promise<T>,
    ...nonRetriableCodes: string[]
  ): Promise<T> {
    for (;;) {
      try {
        this.target ??= await this.find();
        if (this.target) return await request(this.target);
      } catch (error) {
        if (!(error instanceof KafkaError) || nonRetriableCodes.includes(error.code)) throw error;
        this.target = undefined;
      }
      await sleep(RETRY_BACKOFF_MS);
    }
  }

  private async find(): Promise<KafkaNode | undefined> {
    const { nodes } = this.cluster;
    const name = await this.lookUp(nodes[this.nextBrokerIndex++ % nodes.length] as KafkaNode);
    return nodes.find((node) => node.name === name);
  }
}

export const toAnyBroker = (cluster: KafkaCluster) => new Route(cluster, async ({ name }) => name);

export const toLeader = (cluster: KafkaCluster, topic: string, partition: number) =>
  new Route(cluster, async (broker) => (await broker.partitions(topic))[partition]?.leader);
