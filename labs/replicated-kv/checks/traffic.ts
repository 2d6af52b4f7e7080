/** The background workload of a swarm: series of calls that run until the checks begin. */
import type { Cluster, Rng } from 'faultlab';
import type { SeriesInput } from './envelope.ts';

/** For each kind, the function that starts such a step. It calls `next` to continue the series. */
type StepHandlers<Kind extends string> = Readonly<Record<Kind, (next: () => void) => void>>;

class Traffic {
  readonly #cluster: Cluster;
  #newKeyCount = 0;
  #isStopped = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  beginSeries<Kind extends string>(
    { kinds, count }: SeriesInput<Kind>,
    rng: Rng,
    steps: StepHandlers<Kind>,
  ): void {
    const thinkTimeMs = rng.pick([0, 0, 2, 30]);
    const runStep = (stepsLeft: number) => {
      if (stepsLeft === 0 || this.#isStopped) return;
      steps[rng.pick(kinds)](() => this.#cluster.after(thinkTimeMs, () => runStep(stepsLeft - 1)));
    };
    runStep(count);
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
