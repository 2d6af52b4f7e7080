/** Needs no majority: a cut-off site withdraws as long as one healthy peer is advertised. */
import type { SiteHandle } from './contract.ts';

const CUT_OFF_AFTER_MS = 35_000;
const BATCH_SIZE = 6;

export class Advertising {
  readonly #site: SiteHandle;
  #reachedAtMs = performance.now();

  constructor(site: SiteHandle) {
    this.#site = site;
  }

  async check(): Promise<void> {
    if (this.#site.reached > 0) this.#reachedAtMs = performance.now();
    const isCutOff = performance.now() - this.#reachedAtMs > CUT_OFF_AFTER_MS;
    if (isCutOff && (await this.#hasHealthyPeer())) this.#site.withdraw();
    else this.#site.advertise();
  }

  async #hasHealthyPeer(): Promise<boolean> {
    const remainingPeers = [...this.#site.others];
    while (remainingPeers.length > 0) {
      const batch = remainingPeers.splice(-BATCH_SIZE);
      const views = await Promise.all(batch.map((other) => this.#site.getView(other)));
      if (views.some((view) => view?.isAdvertised && view.reached > 0)) return true;
    }
    return false;
  }
}
