/**
 * The view of a cluster that invariants get. It is a class, not an object literal with a getter: V8
 * allocates such a getter in the old generation, where it keeps the whole run alive to be copied by
 * every scavenge.
 */
import type { InvariantContext } from './interface.ts';

export class ClusterInvariantContext implements InvariantContext {
  // These are own properties, so that a context can be destructured or spread.
  declare readonly nowMs: number;
  readonly state: InvariantContext['state'] = (name, make) => this.#cluster.state(name, make);
  readonly violate: InvariantContext['violate'] = (...args) => this.#cluster.violate(...args);
  readonly check: InvariantContext['check'] = (...args) => this.#cluster.check(...args);
  readonly fail: InvariantContext['fail'] = (failure) => this.#cluster.fail(failure);
  readonly note: InvariantContext['note'] = (text) => this.#cluster.note(text);
  readonly traceSoFar: InvariantContext['traceSoFar'] = () => this.#cluster.traceSoFar();
  readonly #cluster: InvariantContext;

  static readonly #NOW_DESCRIPTOR = {
    enumerable: true,
    get(this: ClusterInvariantContext) {
      return this.#cluster.nowMs;
    },
  };

  constructor(cluster: InvariantContext) {
    this.#cluster = cluster;
    Object.defineProperty(this, 'nowMs', ClusterInvariantContext.#NOW_DESCRIPTOR);
  }
}
