/**
 * Whether a site advertises or withdraws its routes: as it was on 4 October 2021. You repair it in
 * part F. Part R always runs on this version.
 */
import type { SiteHandle } from './contract.ts';

/** One round of probes may be lost in the network. */
const FAILED_ROUNDS_MAX = 2;

export class Advertising {
  readonly #site: SiteHandle;
  #failedRounds = 0;

  constructor(site: SiteHandle) {
    this.#site = site;
  }

  /** Called after each round of probes. The next round begins 5 s after this call resolves. */
  async check(): Promise<void> {
    if (this.#site.reached > 0) {
      this.#failedRounds = 0;
      this.#site.advertise();
      return;
    }
    this.#failedRounds++;
    // Without a data centre this site is useless to visitors. Other sites are not.
    if (this.#failedRounds >= FAILED_ROUNDS_MAX) this.#site.withdraw();
  }
}
