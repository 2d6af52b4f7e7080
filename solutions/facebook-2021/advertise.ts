/**
 * Whether a site advertises its routes. A site that reaches no data centre should withdraw only if
 * most others still reach one. So it polls them, and ignores those that do not answer.
 */
import type { SiteHandle } from './contract.ts';

/** A site tolerates a few failed rounds, because probes can be lost. */
const FAILED_ROUNDS_MAX = 3;
/** Once this share of the others is cut off, too, the cause is not this site. */
const PANIC_THRESHOLD = 0.5;

export class Advertising {
  readonly #site: SiteHandle;
  #failedRounds = 0;

  constructor(site: SiteHandle) {
    this.#site = site;
  }

  async check(): Promise<void> {
    if (this.#site.reached > 0) {
      this.#failedRounds = 0;
      this.#site.advertise();
    } else if (++this.#failedRounds >= FAILED_ROUNDS_MAX) {
      if (await this.#isInMinority()) this.#site.withdraw();
      else this.#site.advertise();
    }
  }

  async #isInMinority(): Promise<boolean> {
    const answers = await Promise.all(this.#site.others.map((other) => this.#site.getView(other)));
    const views = answers.filter((view) => view !== undefined);
    const cutOff = views.filter(({ reached }) => reached === 0);
    return cutOff.length < PANIC_THRESHOLD * views.length;
  }
}
