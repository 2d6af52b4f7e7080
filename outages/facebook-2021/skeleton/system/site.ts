/**
 * An edge site with DNS servers. Visitors are routed to the sites that advertise their routes, but
 * the content is in the data centres. So each site probes the data centres, and `Advertising`
 * decides what to do with the results.
 */
import { type NodeId, RpcError, sleep } from 'faultlab/node';
import { Advertising } from '../advertise.ts';
import type { SiteContext, SiteHandle, View } from '../contract.ts';

const PROBE_INTERVAL_MS = 5000;
const TIMEOUT = { timeoutMs: 1000 };

export class EdgeSite implements SiteHandle {
  readonly others: readonly NodeId[];
  readonly #node: SiteContext;
  readonly #dataCentres: readonly NodeId[];
  #reachableCount: number;
  #isAdvertised = true;

  constructor(node: SiteContext) {
    this.#node = node;
    this.others = node.peers.filter((peer) => peer.startsWith('s'));
    this.#dataCentres = node.peers.filter((peer) => peer.startsWith('d'));
    this.#reachableCount = this.#dataCentres.length;
    node.serve('view', () => ({ reached: this.#reachableCount, isAdvertised: this.#isAdvertised }));
  }

  async start(): Promise<void> {
    const advertising = new Advertising(this);
    await sleep(PROBE_INTERVAL_MS * Math.random());
    for (;;) {
      await this.#probe();
      await advertising.check();
      await sleep(PROBE_INTERVAL_MS);
    }
  }

  get reached(): number {
    return this.#reachableCount;
  }

  get isAdvertised(): boolean {
    return this.#isAdvertised;
  }

  getView(peer: NodeId): Promise<View | undefined> {
    return this.#ignoreRpcError(this.#node.call(peer, 'view', {}, TIMEOUT));
  }

  advertise(): void {
    if (this.#isAdvertised) return;
    this.#isAdvertised = true;
    this.#node.emit('advertised', {});
  }

  withdraw(): void {
    if (!this.#isAdvertised) return;
    this.#isAdvertised = false;
    this.#node.emit('withdrawn', {});
  }

  async #probe(): Promise<void> {
    const probes = this.#dataCentres.map((dataCentre) =>
      this.#ignoreRpcError(this.#node.call(dataCentre, 'probe', {}, TIMEOUT)),
    );
    const answers = await Promise.all(probes);
    const reachableCount = answers.filter((answer) => answer !== undefined).length;
    if (reachableCount !== this.#reachableCount)
      this.#node.emit('reached', { dataCentres: reachableCount });
    this.#reachableCount = reachableCount;
  }

  async #ignoreRpcError<T>(answer: Promise<T>): Promise<T | undefined> {
    try {
      return await answer;
    } catch (error) {
      if (error instanceof RpcError) return undefined;
      throw error;
    }
  }
}
