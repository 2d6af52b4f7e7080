/** Uses neither jitter nor backoff: it asks at once, and then at a fixed rate. */
import { sleep } from 'faultlab/node';
import type { Region } from './contract.ts';

export class Start {
  readonly before: () => Promise<void>;

  constructor(region: Region) {
    this.before = async () => {
      while (!(await region.mayStart().catch(() => false))) await sleep(3000);
    };
  }
}
