/** What must hold while slots move, and afterwards. */
import { type RequestHooks, withRequestHooks } from '../../kit/redis.ts';
import { expectSafeguardsOn, GET_SAFEGUARDS } from '../../kit/redis-next-day.ts';
import { clauses } from './clauses.ts';
import type { RedisClusterContext, RedisServer, Slot } from './slot.ts';

/**
 * Runs `action`. After each of its requests, a client increments these keys of each slot: an
 * existing one, a new one, and the last key named in the request, which may be mid-migration.
 * An empty slot gets its first key as late as possible: just before it migrates or changes hands.
 */
export function runUnderLoad(
  ctx: RedisClusterContext,
  slots: readonly Slot[],
  action: () => Promise<unknown>,
  seedNodes: readonly RedisServer[] = ctx.cluster.nodes.slice(0, 3),
): Promise<unknown> {
  let requestCount = 0;
  let lastNode = '';
  const increment = async (slot: Slot, key: string) => {
    const first = seedNodes[requestCount % seedNodes.length] as RedisServer;
    const expected = slot.increment(key);
    const got = await ctx.cluster.send(first, 'INCR', key).catch(({ message }: Error) => message);
    const evidence = `after your last request, to ${lastNode}, INCR ${key} had to give ${expected}, and gave: ${got}`;
    ctx.check(got === expected, clauses.servedThroughout, evidence, {
      hint: `where is the key now, and what does each of the two nodes believe about slot ${slot.number}?`,
    });
  };
  const before: RequestHooks['before'] = async ({ text }) => {
    const number = Number(/SETSLOT (\d+) (?:MIGRATING|NODE)/i.exec(text)?.[1]);
    const slot = slots.find((each) => each.number === number);
    if (!slot?.isEmpty) return;
    ctx.note(`a client writes the first key of slot ${number}`);
    await increment(slot, slot.key(0));
  };
  const after: RequestHooks['after'] = async (request) => {
    requestCount++;
    lastNode = request.node;
    for (const slot of slots.filter(({ isEmpty }) => !isEmpty)) {
      const requestKeys = request.text.split(' ').filter((word) => slot.values.has(word));
      const keys = [slot.key((requestCount * 7) % slot.values.size), slot.key(slot.values.size)];
      for (const key of [...keys, ...requestKeys.slice(-1)]) await increment(slot, key);
    }
  };
  return withRequestHooks(ctx, { before, after }, action);
}

/** Checks that each of these nodes knows an owner for every slot, with no slot open and no safeguard off. */
export async function expectSlotsStable(
  ctx: RedisClusterContext,
  nodes: readonly RedisServer[] = ctx.cluster.nodes,
): Promise<void> {
  for (const node of nodes) {
    const members = await node.members();
    const [open] = members[0].open;
    ctx.check(
      open === undefined,
      clauses.slotOpen,
      `${node.name} is still ${open?.state} slot ${open?.slot}`,
    );
    const owned = members.reduce((sum, { slots }) => sum + slots.length, 0);
    ctx.check(
      owned === 16_384,
      clauses.slotsCovered,
      `${node.name} knows an owner for ${owned} of 16384 slots`,
    );
    expectSafeguardsOn(ctx, node.name, await node.command<string[]>(...GET_SAFEGUARDS));
  }
}

export async function expectValues(
  ctx: RedisClusterContext,
  slots: readonly Slot[],
  nodes: readonly RedisServer[] = ctx.cluster.nodes,
): Promise<void> {
  for (const { values, number } of slots.filter(({ isEmpty }) => !isEmpty)) {
    for (const node of nodes) {
      const found = await ctx.cluster.send<(string | null)[]>(node, 'MGET', ...values.keys());
      const wrong = [...values].flatMap(([key, value], i) =>
        found[i] === String(value)
          ? []
          : `${key} is ${found[i] ?? 'missing'}, and has to be ${value}`,
      );
      const evidence = `asking ${node.name}, a client finds ${wrong.length} of ${values.size} keys of slot ${number} wrong: ${wrong[0]}`;
      ctx.check(wrong.length === 0, clauses.keysKept, evidence, {
        hint: 'which node had the right value, and what has happened to the key since?',
      });
    }
  }
}

/**
 * Checks that only the owner has keys of the slot. An orphan would reappear with the next move,
 * even after the key was deleted.
 */
export async function expectNoOrphanedKeys(
  ctx: RedisClusterContext,
  slot: Slot,
  nodes: readonly RedisServer[] = ctx.cluster.nodes,
): Promise<void> {
  for (const node of nodes) {
    const [, ...others] = await node.members();
    const owner = others.find(({ slots }) => slots.includes(slot.number));
    if (!owner) continue;
    // Newer versions of Redis show the keys of a foreign slot only while they import it.
    await node.command('CLUSTER', 'SETSLOT', slot.number, 'IMPORTING', owner.id);
    const orphanedKeys = await slot.keysOn(node);
    await node.command('CLUSTER', 'SETSLOT', slot.number, 'STABLE');
    const evidence = `${node.name} does not own slot ${slot.number}, and still has ${orphanedKeys.length} of its keys, such as ${orphanedKeys.sort()[0]}`;
    ctx.check(orphanedKeys.length === 0, clauses.oneCopy, evidence, {
      hint: `a client deletes that key, and later the slot moves to ${node.name}: what does the client find?`,
    });
  }
}
