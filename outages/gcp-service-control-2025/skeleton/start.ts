/**
 * The delay before a task restarts: as it was on 12 June 2025. You repair it in part F. Part R
 * always runs on this version.
 */
import { sleep } from 'faultlab/node';
import type { Attempt, Region } from './contract.ts';

const PAUSE_MS = 1000;

export class Start {
  readonly region: Region;

  constructor(region: Region) {
    this.region = region;
  }

  /**
   * Called after a crash, or a start that was too slow. The task begins to read when this resolves.
   */
  async before(_attempt: Attempt): Promise<void> {
    await sleep(PAUSE_MS);
  }
}
