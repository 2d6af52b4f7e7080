/** Part B: the submission moves slots, and the scenario acts as a client between its requests. */
import type { ServerScenario } from 'faultlab';
import { pickBySeed } from '../../kit/cases.ts';
import { clauses } from '../checks/clauses.ts';
import {
  expectNoOrphanedKeys,
  expectSlotsStable,
  expectValues,
  runUnderLoad,
} from '../checks/invariants.ts';
import {
  idOf,
  type RedisClusterContext,
  type RedisServer,
  reassignSlots,
  rolesOf,
  Slot,
} from '../checks/slot.ts';
import { MISSING_KEYS_LIST } from '../contract.ts';

/** More keys than a runbook is likely to ask for at once. */
const MANY_KEYS = 1000;
/** One orphaned key is a list, which `GET` and `SET` cannot copy. */
const LIST_ITEMS = ['tea', 'milk'];

async function expectMoved(
  ctx: RedisClusterContext,
  slot: Slot,
  target: RedisServer,
): Promise<void> {
  const [myself] = await target.members();
  const evidence = `${target.name} does not own slot ${slot.number}`;
  ctx.check(myself.slots.includes(slot.number), clauses.slotMoved, evidence);
  await expectSlotsStable(ctx);
  await expectValues(ctx, [slot]);
}

async function expectFirstSlotMoved(
  ctx: RedisClusterContext,
  slot: Slot,
  target: RedisServer,
): Promise<void> {
  ctx.note(`slot ${slot.number} has to go to ${target.name}, which owns none yet`);
  await ctx.call('moveSlot', [slot.number, target.name]);
  await expectMoved(ctx, slot, target);
  await slot.waitForNewOwner(target);
}

async function expectRepaired(
  ctx: RedisClusterContext,
  slots: readonly Slot[],
  nodes: readonly RedisServer[] = ctx.cluster.nodes,
): Promise<void> {
  await expectSlotsStable(ctx, nodes);
  await expectValues(ctx, slots, nodes);
  for (const slot of slots) await expectNoOrphanedKeys(ctx, slot, nodes);
}

/**
 * Sets a half-migrated slot to STABLE, which orphans the keys that have already moved. Each target
 * gets different keys, because there is no way to tell which of two orphaned copies is newer.
 */
async function abortMigrationUnsafely(
  ctx: RedisClusterContext,
  slot: Slot,
  { source, targets }: { source: RedisServer; targets: readonly RedisServer[] },
): Promise<void> {
  const count = slot.values.size / 2 / targets.length;
  for (const [i, target] of targets.entries()) {
    await slot.beginMove(target, count, i * count);
    if (i === 0) await ctx.cluster.send(source, 'RPUSH', slot.key('list'), ...LIST_ITEMS);
    for (const node of [source, target])
      await node.command('CLUSTER', 'SETSLOT', slot.number, 'STABLE');
  }
  // One new value is larger than the hidden one, and one is smaller.
  const [larger, smaller] = [slot.key(1), slot.key(2)];
  slot.values.set(smaller, 1);
  await source.command('MSET', larger, slot.increment(larger), smaller, 1);
  // A key may have been written anew since it was reported missing.
  const reported = ctx.seed % 3 === 0 ? larger : slot.key(0);
  await ctx.cluster.send(source, 'RPUSH', MISSING_KEYS_LIST, reported);
  ctx.plant(
    `a colleague has made slot ${slot.number} STABLE, which hides its moved keys; clients have written two of them anew`,
  );
}

async function expectListKept(ctx: RedisClusterContext, slot: Slot): Promise<void> {
  const key = slot.key('list');
  const found = await ctx.cluster
    .send<string[]>(ctx.node('n1'), 'LRANGE', key, 0, -1)
    .then(String, ({ message }: Error) => message);
  const evidence = `LRANGE ${key} had to give ${LIST_ITEMS}, and gave: ${found || 'nothing'}`;
  ctx.check(found === String(LIST_ITEMS), clauses.keysKept, evidence, {
    hint: 'which command moves a key of any type?',
  });
}

/** Two moves that have died between their `SETSLOT NODE` commands, one in each order. */
async function createHalfClosedSlots(ctx: RedisClusterContext): Promise<Slot[]> {
  const [first, second, third] = rolesOf(ctx);
  const [unclaimed, claimed] = [await Slot.create(ctx, first, 4), await Slot.create(ctx, third, 4)];
  await unclaimed.beginMove(second, 4);
  await unclaimed.setState(first, 'NODE', second);
  ctx.plant(`only the source, ${first.name}, has closed slot ${unclaimed.number}`);
  await claimed.beginMove(first, 4);
  await claimed.setState(first, 'NODE', first);
  ctx.plant(`only the target, ${first.name}, has closed slot ${claimed.number}`);
  // Valkey may close such slots when it hears from the other node. That must precede the repair.
  await claimed.waitForNewOwner(first);
  return [unclaimed, claimed];
}

const move: ServerScenario<'redis-cluster'> = {
  id: 'B1',
  title: 'a slot moves, and clients reach every key after every step',
  points: 20,
  nodes: 3,
  hint: 'after each of your commands: where is a client sent, and is it served there?',
  async run(ctx) {
    await ctx.cluster.waitForWritableDelay();
    const [source, target, third] = rolesOf(ctx);
    const slot = await Slot.create(ctx, source, ctx.seed % 3 === 0 ? 0 : 250);
    ctx.note(`slot ${slot.number} has to go from ${source.name} to ${target.name}`);
    await runUnderLoad(ctx, [slot], () => ctx.call('moveSlot', [slot.number, target.name]));
    await expectMoved(ctx, slot, target);
    await slot.waitForNewOwner(target);
    ctx.note(`the same move is asked for again, though ${target.name} owns the slot`);
    await runUnderLoad(ctx, [slot], () => ctx.call('moveSlot', [slot.number, target.name]));
    await expectMoved(ctx, slot, target);
    await slot.addKeys(MANY_KEYS);
    ctx.note(`it has grown to ${slot.values.size} keys, and has to go on to ${third.name}`);
    await ctx.call('moveSlot', [slot.number, third.name]);
    await expectMoved(ctx, slot, third);
    await expectNoOrphanedKeys(ctx, slot);
  },
};

const interrupted: ServerScenario<'redis-cluster'> = {
  id: 'B2',
  title: 'a rebalance that has died half way is brought to an end',
  points: 15,
  nodes: 3,
  byHand: true,
  incident: {
    symptom:
      'A few new keys cannot be written: clients are redirected until they give up. Most keys work.',
  },
  hint: 'what does each node say about itself in CLUSTER NODES?',
  async run(ctx) {
    await ctx.cluster.waitForWritableDelay();
    const [source, target, third] = rolesOf(ctx);
    const halfClosed = ctx.seed % 3 === 0 ? await createHalfClosedSlots(ctx) : [];
    const [halfMigrated, importingOnly] = [
      await Slot.create(ctx, source, 20),
      await Slot.create(ctx, source, 5),
    ];
    await halfMigrated.beginMove(target, [20, 10, 1][ctx.seed % 3] as number);
    await importingOnly.setState(target, 'IMPORTING', source);
    const slots = [halfMigrated, importingOnly];
    if (ctx.seed % 2 === 0) {
      const otherMigratingSlot = await Slot.create(ctx, third, 6);
      await otherMigratingSlot.beginMove(source, 3);
      slots.push(otherMigratingSlot);
    }
    // Clients leave this slot alone, because no node takes a new key of it before the repair.
    const migratingOnly = await Slot.create(ctx, third, 5);
    await migratingOnly.setState(third, 'MIGRATING', target);
    ctx.plant(`only ${third.name} knows that slot ${migratingOnly.number} is migrating`);
    ctx.plant(
      `only ${target.name} knows that it imports slot ${importingOnly.number}; then the rebalance dies`,
    );
    await runUnderLoad(ctx, slots, () => ctx.repair());
    await expectRepaired(ctx, [...slots, migratingOnly, ...halfClosed]);
  },
};

const orphanedKeys: ServerScenario<'redis-cluster'> = {
  id: 'B3',
  title: 'keys that a hasty repair has hidden come back, and newer values stay',
  points: 15,
  nodes: 4,
  byHand: true,
  incident: {
    symptom:
      'Customers miss keys that they have written. Support has put one into the list complaints.',
  },
  hint: `which key does the list "${MISSING_KEYS_LIST}" name, and who else could have keys of its slot?`,
  async run(ctx) {
    await ctx.cluster.waitForWritableDelay();
    const [source, target, third] = rolesOf(ctx);
    const orphanedKeySlot = await Slot.create(ctx, source, 20);
    // n4 owns no slot, so it is in no slot map.
    const targets = pickBySeed(ctx, [[target], [ctx.node('n4')], [target, third]]);
    await abortMigrationUnsafely(ctx, orphanedKeySlot, { source, targets });
    const slots = [orphanedKeySlot];
    if (ctx.seed % 2 === 0) {
      const [larger, open] = [
        // Half of its keys are orphaned, which is more than the usual batch of 100.
        await Slot.create(ctx, target, 250),
        await Slot.create(ctx, third, 6),
      ];
      await abortMigrationUnsafely(ctx, larger, { source: target, targets: [third] });
      await open.beginMove(target, 3);
      await open.leaveStaleCopy(target, open.key(3));
      slots.push(larger, open);
    } else if (ctx.seed % 3 === 1) {
      // Each node has more than the usual batch of keys.
      const halfClosed = await Slot.create(ctx, third, 250);
      await halfClosed.beginMove(target, 110);
      await third.command('CLUSTER', 'SETSLOT', halfClosed.number, 'STABLE');
      ctx.plant(`only the source, ${third.name}, has made slot ${halfClosed.number} STABLE`);
      slots.push(halfClosed);
    }
    await ctx.repair();
    await expectRepaired(ctx, slots);
    await expectListKept(ctx, orphanedKeySlot);
  },
};

const retirement: ServerScenario<'redis-cluster'> = {
  id: 'B4',
  title: 'a master leaves the cluster, and no client notices',
  points: 10,
  nodes: 5,
  hint: 'what does the node own besides keys, and who still knows it?',
  async run(ctx) {
    await ctx.cluster.waitForWritableDelay();
    const [first, second, third] = rolesOf(ctx);
    const spare = ctx.node('n4');
    // A runbook may assume that n1 stays, so every third seed retires n1.
    const [retired, remainingNode] = first.name === 'n1' ? [first, spare] : [spare, first];
    if (retired !== spare) await reassignSlots(ctx, { source: retired, target: spare });
    // n5 owns no slot, but knows the retired node as the others do.
    const rest = [remainingNode, second, third, ctx.node('n5')] as const;
    const id = await idOf(retired);
    const used = [await Slot.create(ctx, rest[0], 10), await Slot.create(ctx, rest[1], 10)];
    const empty = await Slot.create(ctx, rest[2], 0);
    // With every third seed, the node has no slot to hand over.
    for (const slot of ctx.seed % 3 === 0 ? [] : [...used, empty]) {
      if (slot === used[0]) await expectFirstSlotMoved(ctx, slot, retired);
      else await slot.move(retired);
    }
    if (ctx.seed % 2 === 0) used.push(empty);
    await runUnderLoad(ctx, used, () => ctx.call('retire', [retired.name]), rest.slice(0, 3));
    ctx.check(!(await retired.isRunning()), clauses.nodeGone, `${retired.name} runs`);
    for (const node of rest) {
      const isStillListed = (await node.members()).some((member) => member.id === id);
      ctx.check(!isStillListed, clauses.nodeGone, `${node.name} still lists ${retired.name}`);
    }
    await expectRepaired(ctx, used, rest);
  },
};

export default [move, interrupted, orphanedKeys, retirement];
