/** A replica: follows the views, keeps its promises, and passes requests to its current role. */
import type {
  Epoch,
  FenceArgs,
  FenceReply,
  ReadArgs,
  ReadReply,
  ReplicaContext,
  ReplicaLike,
  ReplicaState,
} from '../../contract.ts';
import { VIEW_SERVICE } from '../../contract.ts';
import { Condition } from './condition.ts';
import { Follower } from './follower.ts';
import { ReplicaLog } from './log.ts';
import { Primary } from './primary.ts';
import { ignoreTimeout } from './rpc.ts';

/** The view service replaces a primary that has not asked for 400 ms. */
const VIEW_POLL_INTERVAL_MS = 50;
/** How long a read waits for the commit index to reach the client's version. */
const READ_WAIT_MS = 100;
const NOT_PRIMARY = { ok: false, error: 'not-primary' } as const;

export default class Replica implements ReplicaLike {
  readonly #node: ReplicaContext;
  readonly #log: ReplicaLog;
  readonly #started = new Condition();
  #isStarted = false;
  #primary: Primary | undefined;
  /** The last epoch in which this boot has led or followed. */
  #servingEpoch: Epoch = 0;
  /** Views up to this epoch were already seen, or may have been led by an earlier boot. */
  #handledEpoch: Epoch = 0;

  constructor(node: ReplicaContext) {
    this.#node = node;
    this.#log = new ReplicaLog(node);
    const follower = new Follower(this.#log);
    node.serve('append', async (args) => {
      await this.#ready();
      this.#follow(args.epoch);
      return follower.append(args);
    });
    node.serve('install', async (args) => {
      await this.#ready();
      this.#follow(args.epoch);
      return follower.install(args);
    });
    node.serve('put', async (args) => {
      await this.#ready();
      return this.#primary?.put(args) ?? NOT_PRIMARY;
    });
    node.serve('get', async (args) => {
      await this.#ready();
      return this.#primary?.get(args) ?? NOT_PRIMARY;
    });
    node.serve('fence', (args) => this.#onFence(args));
    node.serve('read', (args) => this.#onRead(args));
  }

  /** @see ReplicaLike.start */
  async start(): Promise<void> {
    await this.#log.open();
    this.#handledEpoch = this.#log.promisedEpoch;
    this.#isStarted = true;
    this.#started.notify();
    setInterval(() => void this.#pollView(), VIEW_POLL_INTERVAL_MS);
  }

  /** @see ReplicaLike.contents */
  async contents(): Promise<Readonly<Record<string, string>>> {
    await this.#ready();
    return this.#log.contents();
  }

  /** @see ReplicaLike.inspect */
  inspect(): ReplicaState {
    return {
      role: this.#primary?.isActive ? 'primary' : 'follower',
      epoch: this.#log.promisedEpoch,
      lastIndex: this.#log.last.index,
      commit: this.#log.commit.index,
    };
  }

  async #ready(): Promise<void> {
    await this.#started.until(() => this.#isStarted);
  }

  async #pollView(): Promise<void> {
    const epoch = this.#servingEpoch;
    const view = await ignoreTimeout(this.#node.call(VIEW_SERVICE, 'view', { epoch }));
    if (!view) return;
    if (this.#primary?.epoch === view.epoch) this.#primary.setMode(view.mode);
    if (view.epoch <= this.#handledEpoch) return;
    this.#handledEpoch = view.epoch;
    this.#stepDownIfStale(view.epoch);
    if (view.primary !== this.#node.id || view.epoch < this.#log.promisedEpoch) return;
    this.#servingEpoch = view.epoch;
    this.#primary = new Primary(this.#node, this.#log, view);
    await this.#primary.start();
  }

  async #onFence({ epoch }: FenceArgs): Promise<FenceReply> {
    await this.#ready();
    this.#promise(epoch);
    // This also waits for entries on their way to the disk, so they can be reported.
    await this.#log.sync();
    return { ok: epoch === this.#log.promisedEpoch, last: this.#log.last };
  }

  async #onRead({ key, version }: ReadArgs): Promise<ReadReply> {
    await this.#ready();
    await this.#log.waitForCommit(version, READ_WAIT_MS);
    if (this.#log.commit.index < version) return { ok: false, error: 'behind' };
    return { ok: true, ...this.#log.read(key) };
  }

  #follow(epoch: Epoch): void {
    this.#promise(epoch);
    if (epoch === this.#log.promisedEpoch) this.#servingEpoch = epoch;
  }

  #promise(epoch: Epoch): void {
    this.#stepDownIfStale(epoch);
    this.#log.promise(epoch);
  }

  /** Steps down if this replica is the primary of an earlier epoch. */
  #stepDownIfStale(epoch: Epoch): void {
    if (!this.#primary || this.#primary.epoch >= epoch) return;
    this.#primary.stepDown();
    this.#primary = undefined;
  }
}
