/**
 * One slot full of counters. The scenario moves it step by step, and knows the value that each key
 * must have.
 */
import { type ScenarioContext, type ServerOf, sleep, slotOf } from 'faultlab';
import { rotateBySeed } from '../../kit/redis.ts';

export type RedisClusterContext = ScenarioContext<'redis-cluster'>;
export type RedisServer = ServerOf<'redis-cluster'>;

const GOSSIP_TIMEOUT = { withinMs: 45_000 };

export const rolesOf = (ctx: RedisClusterContext) =>
  rotateBySeed(ctx, ctx.node('n1'), ctx.node('n2'), ctx.node('n3'));

export const idOf = (node: RedisServer) => node.command<string>('CLUSTER', 'MYID');

/** Reassigns all slots of an empty node at once, as migrating each would take minutes. */
export async function reassignSlots(
  ctx: RedisClusterContext,
  { source, target }: { source: RedisServer; target: RedisServer },
): Promise<void> {
  const [{ slots }] = await source.members();
  const targetId = await idOf(target);
  // The source gives them up first: Redis demotes a master that loses all slots by gossip.
  await source.command('CLUSTER', 'DELSLOTS', ...slots);
  await target.command('CLUSTER', 'BUMPEPOCH');
  // Late gossip from the source can take the slots back between the two commands.
  await ctx.assume(`${target.name} to claim the slots of ${source.name}`, async () => {
    await target.command('CLUSTER', 'DELSLOTS', ...slots);
    return target.command('CLUSTER', 'ADDSLOTS', ...slots).then(Boolean, () => false);
  });
  for (const node of ctx.cluster.nodes) {
    const isReady = async () => {
      await sleep(100);
      const owner = (await node.members()).find(({ id }) => id === targetId);
      const info = await node.command<string>('CLUSTER', 'INFO');
      return owner?.slots.length === slots.length && info.includes('cluster_state:ok');
    };
    await ctx.assume(`${node.name} to hear from ${target.name}`, isReady, GOSSIP_TIMEOUT);
  }
  ctx.note(`${target.name} has taken over the slots of ${source.name}`);
}

export class Slot {
  readonly number: number;
  /** The last acknowledged value of each key. */
  readonly values = new Map<string, number>();
  readonly #ctx: RedisClusterContext;
  readonly #hashTag: string;
  #owner: RedisServer;

  private constructor(ctx: RedisClusterContext, owner: RedisServer, hashTag: string) {
    this.#ctx = ctx;
    this.#owner = owner;
    this.#hashTag = hashTag;
    this.number = slotOf(hashTag);
  }

  /** An unused slot of this node, filled with `size` keys. */
  static async create(ctx: RedisClusterContext, owner: RedisServer, size: number): Promise<Slot> {
    const [{ slots }] = await owner.members();
    for (;;) {
      const slot = new Slot(ctx, owner, `{cart${ctx.rng.int(100, 999)}}`);
      if (!slots.includes(slot.number) || (await slot.keysOn(owner)).length > 0) continue;
      if (size > 0) await slot.addKeys(size);
      return slot;
    }
  }

  get isEmpty(): boolean {
    return this.values.size === 0;
  }

  async addKeys(count: number): Promise<void> {
    const entries = Array.from(
      { length: count },
      (_, i) => [this.key(this.values.size + i), this.#ctx.rng.int(10, 99)] as const,
    );
    await this.#owner.command('MSET', ...entries.flat());
    for (const [key, value] of entries) this.values.set(key, value);
  }

  key(index: number | string): string {
    return `${this.#hashTag}:${index}`;
  }

  /** Records an `INCR`, and returns its correct answer. */
  increment(key: string): number {
    const value = (this.values.get(key) ?? 0) + 1;
    this.values.set(key, value);
    return value;
  }

  keysOn(node: RedisServer): Promise<string[]> {
    return node.command<string[]>('CLUSTER', 'GETKEYSINSLOT', this.number, 10_000);
  }

  async setState(
    node: RedisServer,
    state: 'IMPORTING' | 'MIGRATING' | 'NODE',
    peer: RedisServer,
  ): Promise<void> {
    await node.command('CLUSTER', 'SETSLOT', this.number, state, await idOf(peer));
  }

  /** Opens the slot, and moves `count` keys, from number `first` on. */
  async beginMove(target: RedisServer, count: number, first = 0): Promise<void> {
    await this.setState(target, 'IMPORTING', this.#owner);
    await this.setState(this.#owner, 'MIGRATING', target);
    await this.#migrate(target, [...this.values.keys()].slice(first, first + count));
    if (count === 0) return;
    this.#ctx.plant(
      `${count} of ${this.values.size} keys of slot ${this.number} have gone from ${this.#owner.name} to ${target.name}`,
    );
  }

  /** Leaves an outdated copy of a key on the target, as a `MIGRATE` that times out can. */
  async leaveStaleCopy(target: RedisServer, key: string): Promise<void> {
    await this.#migrate(target, [key], ['COPY']);
    await this.#owner.command('SET', key, this.increment(key));
    this.#ctx.plant(`${key} is on both nodes, and a client writes it on ${this.#owner.name}`);
  }

  async finishMove(target: RedisServer): Promise<void> {
    const { nodes } = this.#ctx.cluster;
    await this.#migrate(target, await this.keysOn(this.#owner));
    for (const node of new Set([target, this.#owner, ...nodes]))
      await this.setState(node, 'NODE', target);
    await this.waitForNewOwner(target);
  }

  /** Waits until all nodes know the new owner, and its epoch, which the next owner must exceed. */
  async waitForNewOwner(target: RedisServer): Promise<void> {
    this.#owner = target;
    const [{ id, epoch }] = await target.members();
    for (const node of this.#ctx.cluster.nodes) {
      const knowsOwner = async () =>
        (await node.members()).some(
          (member) =>
            member.id === id && member.epoch >= epoch && member.slots.includes(this.number),
        ) || sleep(100).then(() => false);
      await this.#ctx.assume(
        `${node.name} to hear from ${target.name}`,
        knowsOwner,
        GOSSIP_TIMEOUT,
      );
    }
    this.#ctx.note(`slot ${this.number} belongs to ${target.name} now`);
  }

  async move(target: RedisServer): Promise<void> {
    await this.beginMove(target, 0);
    await this.finishMove(target);
  }

  async #migrate(
    { address: { host, port }, password }: RedisServer,
    keys: readonly string[],
    options: readonly string[] = [],
  ): Promise<void> {
    if (keys.length > 0)
      await this.#owner.command(
        'MIGRATE',
        host,
        port,
        '',
        0,
        9000,
        ...options,
        'AUTH',
        password,
        'KEYS',
        ...keys,
      );
  }
}
