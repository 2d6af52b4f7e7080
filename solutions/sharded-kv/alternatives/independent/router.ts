/**
 * Finds the owner of a shard and its leader, and asks until there is an answer. Clients use it, and
 * so do replicas when they talk to other groups.
 */
import { type NodeId, sleep } from 'faultlab/node';
import {
  type Change,
  type Config,
  type GroupId,
  NO_CONFIG,
  type Query,
  type Refusal,
  type RequestId,
  type Shard,
  shardIn,
} from '../../contract.ts';
import { type Context, call, type OkReply, type Reply, refuse, type Send } from './protocol.ts';

/** The pause between retries. All requests share it, so that parallel ones cause no retry storm. */
const RETRY_DELAY_MS = 30;
const CONTROLLERS: GroupId = 'k';

/** Whether to stop retrying after this refusal. */
export type GiveUp = (refusal: Refusal) => boolean;

/** The last reply of a shard, and the items that it was asked about. */
interface ShardReply<Item> {
  readonly items: readonly Item[];
  readonly reply: Reply;
}

export class Router {
  readonly #node: Context;
  readonly #controllers: readonly NodeId[];
  #config = NO_CONFIG;
  #isRefreshing = false;
  #seq = 0;
  /** For each group, how many of its replicas have failed so far. The next one is tried. */
  readonly #failures = new Map<GroupId, number>();
  #lastBackOff = Promise.resolve();

  constructor(node: Context, controllers: readonly NodeId[]) {
    this.#node = node;
    this.#controllers = controllers;
  }

  /** The client id and sequence number for a new operation of this node. */
  nextRequestId(): RequestId {
    return { client: this.#node.id, seq: ++this.#seq };
  }

  updateConfig(config: Config): void {
    if (config.num > this.#config.num) this.#config = config;
  }

  /** Groups items by the shard of their key, as far as this node knows the splits. */
  byShard<Item extends { readonly key: string }>(items: readonly Item[]): Map<Shard, Item[]> {
    const itemsByShard = new Map<Shard, Item[]>();
    for (const item of items) {
      const shard = shardIn(this.#config, item.key);
      itemsByShard.set(shard, [...(itemsByShard.get(shard) ?? []), item]);
    }
    return itemsByShard;
  }

  async control(operation: Change | Query): Promise<Config> {
    const args = { ...this.nextRequestId(), operation };
    for (;;) {
      const reply = await this.tryGroup(CONTROLLERS, this.#controllers, (controller) =>
        call(this.#node, controller, 'control', args),
      );
      if (reply.ok) {
        this.updateConfig(reply.config);
        return reply.config;
      }
      await this.#backOff();
    }
  }

  /** Asks the shard of a key. Which shard that is may change between two tries. */
  sendByKey(key: string, send: Send, giveUp: GiveUp): Promise<Reply> {
    return this.#sendWithRetry(() => shardIn(this.#config, key), send, giveUp);
  }

  sendToShard(shard: Shard, send: Send, giveUp: GiveUp): Promise<Reply> {
    return this.#sendWithRetry(() => shard, send, giveUp);
  }

  /** Asks all shards of the items at once. Refused items are regrouped, in case of a split. */
  async scatter<Item extends { readonly key: string }>(
    allItems: readonly Item[],
    sender: (items: readonly Item[]) => Send,
    giveUp: GiveUp,
  ): Promise<ShardReply<Item>[]> {
    const requests = [...this.byShard(allItems)].map(async ([shard, items]) => {
      const reply = await this.#tryOwner(shard, sender(items));
      if (reply.ok || giveUp(reply)) return [{ items, reply }];
      await this.#backOff();
      return this.scatter(items, sender, giveUp);
    });
    return (await Promise.all(requests)).flat();
  }

  /** One try at the replica that is most likely to lead. */
  async tryGroup<Success extends { readonly ok: true }>(
    group: GroupId,
    replicas: readonly NodeId[],
    send: Send<Success>,
  ): Promise<Success | Refusal> {
    const failures = this.#failures.get(group) ?? 0;
    const replica = replicas[failures % replicas.length];
    if (replica === undefined) return refuse('wrong-group');
    const reply = await send(replica);
    // Parallel tries that fail at one replica count once, or they would skip the leader.
    const isFirst = failures === (this.#failures.get(group) ?? 0);
    if (!reply.ok && reply.error === 'not-leader' && isFirst)
      this.#failures.set(group, failures + 1);
    return reply;
  }

  async #sendWithRetry(shard: () => Shard, send: Send, giveUp: GiveUp): Promise<Reply> {
    for (;;) {
      const reply = await this.#tryOwner(shard(), send);
      if (reply.ok || giveUp(reply)) return reply;
      await this.#backOff();
    }
  }

  async #tryOwner(shard: Shard, send: Send): Promise<Reply> {
    const owner = this.#config.shards[shard] ?? null;
    const reply =
      owner === null
        ? refuse('wrong-group')
        : await this.tryGroup<OkReply>(owner, this.#config.groups[owner] ?? [], send);
    // A group that is silent may have left, and may have been switched off.
    if (!reply.ok && ['wrong-group', 'not-leader'].includes(reply.error)) void this.#refresh();
    return reply;
  }

  /** Nobody waits for this: the known configuration may be right while the controllers are down. */
  async #refresh(): Promise<void> {
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    await this.control({ kind: 'query', num: -1 });
    this.#isRefreshing = false;
  }

  #backOff(): Promise<void> {
    this.#lastBackOff = this.#lastBackOff.then(() => sleep(RETRY_DELAY_MS));
    return this.#lastBackOff;
  }
}
