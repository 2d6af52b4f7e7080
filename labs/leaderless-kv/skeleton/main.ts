/**
 * What runs on each node: your replica, once its tables have been read. This file is given. You do
 * not change it.
 */
import type { NodeContext, NodeId } from 'faultlab/node';
import type { ReplicaLike, RingLike } from './contract.ts';
import Replica from './replica.ts';
import Ring from './ring.ts';
import { LogStorage } from './storage.ts';

export default class Program {
  readonly #ring: RingLike;
  readonly #ready: Promise<ReplicaLike>;
  #replica: ReplicaLike | undefined;

  // biome-ignore lint/suspicious/noExplicitAny: the replica chooses its messages
  constructor({ id, peers, call, serve, log, disk }: NodeContext<any, object>) {
    this.#ring = new Ring([id, ...peers].sort());
    const storage = new LogStorage(disk);
    this.#ready = storage.recover().then(() => {
      this.#replica = new Replica({ id, peers, call, serve, log }, this.#ring, storage);
      return this.#replica;
    });
  }

  start = async () => void (await this.#ready);
  get: ReplicaLike['get'] = async (...args) => (await this.#ready).get(...args);
  put: ReplicaLike['put'] = async (...args) => (await this.#ready).put(...args);
  inspect = () => this.#replica?.inspect() ?? {};

  /** The grader asks where keys belong: in this cluster, or among other nodes. */
  preferenceLists(keys: readonly string[], nodes?: readonly NodeId[]) {
    const ring: RingLike = nodes === undefined ? this.#ring : new Ring(nodes);
    return keys.map((key) => ring.preferenceList(key));
  }
}
