/**
 * The requests and replies of the last few seconds, which show what keeps servers out of service.
 */
import type { Region } from './region.ts';

const SAMPLES_MAX = 11;

interface Sample extends Pick<Region, 'requests' | 'replies' | 'repliesInTime'> {
  readonly atMs: number;
}

export class RecentLoad {
  readonly #region: Region;
  readonly #samples: Sample[] = [];

  constructor(region: Region) {
    this.#region = region;
  }

  sample(atMs: number): void {
    const { requests, replies, repliesInTime } = this.#region;
    if (this.#samples.push({ atMs, requests, replies, repliesInTime }) > SAMPLES_MAX)
      this.#samples.shift();
  }

  describe(): string {
    const format = (counter: keyof Sample) => this.#perSecond(counter).toFixed(1);
    return `${format('requests')} questions, ${format('replies')} answers, ${format('repliesInTime')} of them in time`;
  }

  chooseHint(): string {
    const replies = this.#perSecond('replies');
    if (this.#perSecond('requests') === 0)
      return 'nobody asks any more: what are the servers that are out of service waiting for?';
    if (this.#perSecond('repliesInTime') < 0.5 * replies)
      return 'which of the answers being worked on is somebody still waiting for?';
    if (replies < 0.8 * this.#perSecond('requests'))
      return 'there are more questions than answers: do the servers ask in one burst, or does the service refuse too many?';
    return 'most answers come in time: when does a server that is out of service ask next, and why did it leave?';
  }

  #perSecond(counter: keyof Sample): number {
    const [first, last] = [this.#samples.at(0), this.#samples.at(-1)];
    if (first === undefined || last === undefined) return 0;
    return (1000 * (last[counter] - first[counter])) / (last.atMs - first.atMs);
  }
}
