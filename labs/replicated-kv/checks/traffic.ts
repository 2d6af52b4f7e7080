/** The background workload of a swarm: series of calls that run until the checks begin. */
import type { Client, Cluster, Rng, Sequence } from 'faultlab';
import type { SeriesInput } from './envelope.ts';

/** For each kind, the function that makes such a step. A fault is no sequence, and ends the series. */
type StepHandlers<Kind extends string> = Readonly<
  Record<Kind, (client: Client) => Sequence<unknown> | undefined>
>;

class Traffic {
  readonly #cluster: Cluster;
  #newKeyCount = 0;
  #isStopped = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The program of a series. If it is started again, it makes the steps that are left. */
  series<Kind extends string>(
    { kinds, count }: SeriesInput<Kind>,
    rng: Rng,
    steps: StepHandlers<Kind>,
  ) {
    const thinkTimeMs = rng.pick([0, 0, 2, 30]);
    let stepsLeft = count;
    const hasNextStep = () => stepsLeft-- > 0 && !this.#isStopped;
    return function* (client: Client): Sequence {
      while (hasNextStep()) {
        const call = steps[rng.pick(kinds)](client);
        if (!call) return;
        yield* call;
        yield* client.sleep(thinkTimeMs);
      }
    };
  }

  /** The placeholder of a key that was never put. */
  newKey(): string {
    return `new${++this.#newKeyCount}`;
  }

  /** Ends all series, and repairs the disks that they have made fail. */
  stop(): void {
    this.#isStopped = true;
    for (const node of this.#cluster.nodes) this.#cluster.disarm(node);
  }
}

export const trafficOf = (cluster: Cluster): Traffic =>
  cluster.state('traffic', () => new Traffic(cluster));
