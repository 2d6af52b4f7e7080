/**
 * The part of a cluster that invariants may use. It is no object literal with a getter: V8 keeps such a getter among
 * the old objects, and with it the whole run, which is then copied by each collection of garbage.
 */
import type { InvariantContext } from './interface.ts';

export class ClusterWatch implements InvariantContext {
  // Each is a member of its own, so that a watch can be taken apart or spread.
  declare readonly nowMs: number;
  readonly state: InvariantContext['state'] = (name, make) => this.#cluster.state(name, make);
  readonly fail: InvariantContext['fail'] = (failure) => this.#cluster.fail(failure);
  readonly note: InvariantContext['note'] = (text) => this.#cluster.note(text);
  readonly #cluster: InvariantContext;

  static readonly #NOW = {
    enumerable: true,
    get(this: ClusterWatch) {
      return this.#cluster.nowMs;
    },
  };

  constructor(cluster: InvariantContext) {
    this.#cluster = cluster;
    Object.defineProperty(this, 'nowMs', ClusterWatch.#NOW);
  }
}
