/** Part B: the submission moves slots, and the scenario acts as a client between its requests. */
import type { ServerScenario } from 'faultlab';
import { expectClosed, expectNoStrays, expectValues, underLoad } from '../checks/invariants.ts';
import { idOf, type RedisServer, rolesOf, Slot, type SlotsDrill } from '../checks/slot.ts';
import { COMPLAINTS } from '../contract.ts';

/** More keys than a runbook is likely to ask for at once. */
const MANY_KEYS = 1000;

async function expectMoved(drill: SlotsDrill, slot: Slot, target: RedisServer): Promise<void> {
  const [own] = await target.members();
  drill.expect(own.slots.includes(slot.number), {
    ruleId: 'slot-moved',
    rule: 'After moveSlot the slot belongs to the node that was named (handout, The contract)',
    evidence: `${target.name} does not own slot ${slot.number}`,
    lookAt: 'which command gives a slot to a node, and who owned it when the call began?',
  });
  await expectClosed(drill);
  await expectValues(drill, [slot]);
}

async function expectRepaired(
  drill: SlotsDrill,
  slots: readonly Slot[],
  nodes: readonly RedisServer[] = drill.cluster.nodes,
): Promise<void> {
  await expectClosed(drill, nodes);
  await expectValues(drill, slots, nodes);
  for (const slot of slots) await expectNoStrays(drill, slot, nodes);
}

/** Hides the keys that have moved, like an operator who only wants the slot closed. */
async function abortMigrationUnsafely(
  drill: SlotsDrill,
  slot: Slot,
  { source, target }: Record<'source' | 'target', RedisServer>,
): Promise<void> {
  await slot.beginMove(target, slot.values.size / 2);
  for (const node of [source, target])
    await node.command('CLUSTER', 'SETSLOT', slot.number, 'STABLE');
  // One new value is larger than the hidden one, and one is smaller.
  const [larger, smaller] = [slot.key(1), slot.key(2)];
  slot.values.set(smaller, 1);
  await source.command('MSET', larger, slot.increment(larger), smaller, 1);
  await drill.cluster.send(source, 'RPUSH', COMPLAINTS, slot.key(0));
  drill.note(
    `a colleague has made slot ${slot.number} STABLE; clients have written two of the missing keys anew`,
  );
}

const move: ServerScenario<'redis-cluster'> = {
  id: 'B1',
  title: 'a slot moves, and clients reach every key after every step',
  points: 20,
  nodes: 3,
  lookAt: 'after each of your commands: where is a client sent, and is it served there?',
  async run(drill) {
    await drill.cluster.waitForWritableDelay();
    const [source, target, third] = rolesOf(drill);
    const slot = await Slot.create(drill, source, 250);
    drill.note(`slot ${slot.number} has to go from ${source.name} to ${target.name}`);
    await underLoad(drill, [slot], () => drill.call('moveSlot', [slot.number, target.name]));
    await expectMoved(drill, slot, target);
    await slot.waitUntilKnownAt(target);
    await slot.addKeys(MANY_KEYS);
    drill.note(`it has grown to ${slot.values.size} keys, and has to go on to ${third.name}`);
    await drill.call('moveSlot', [slot.number, third.name]);
    await expectMoved(drill, slot, third);
    await expectNoStrays(drill, slot);
  },
};

const interrupted: ServerScenario<'redis-cluster'> = {
  id: 'B2',
  title: 'a rebalance that has died half way is brought to an end',
  points: 15,
  nodes: 3,
  byHand: true,
  lookAt: 'what does each node say about itself in CLUSTER NODES?',
  async run(drill) {
    await drill.cluster.waitForWritableDelay();
    const [source, target, third] = rolesOf(drill);
    const [split, begun] = [
      await Slot.create(drill, source, 20),
      await Slot.create(drill, source, 5),
    ];
    await split.beginMove(target, [20, 10, 1][drill.seed % 3] as number);
    await begun.setState(target, 'IMPORTING', source);
    const slots = [split, begun];
    if (drill.seed % 2 === 0) {
      const elsewhere = await Slot.create(drill, third, 6);
      await elsewhere.beginMove(source, 3);
      slots.push(elsewhere);
    }
    drill.note(`${target.name} expects slot ${begun.number} as well; then the rebalance dies`);
    await underLoad(drill, slots, () => drill.repair());
    await expectRepaired(drill, slots);
  },
};

const stranded: ServerScenario<'redis-cluster'> = {
  id: 'B3',
  title: 'keys that a hasty repair has hidden come back, and newer values stay',
  points: 15,
  nodes: 3,
  byHand: true,
  lookAt: `which key does the list "${COMPLAINTS}" name, and who else could have keys of its slot?`,
  async run(drill) {
    await drill.cluster.waitForWritableDelay();
    const [source, target, third] = rolesOf(drill);
    const hidden = await Slot.create(drill, source, 20);
    await abortMigrationUnsafely(drill, hidden, { source, target });
    const slots = [hidden];
    if (drill.seed % 2 === 0) {
      const [larger, open] = [
        await Slot.create(drill, target, 120),
        await Slot.create(drill, third, 6),
      ];
      await abortMigrationUnsafely(drill, larger, { source: target, target: third });
      await open.beginMove(target, 3);
      slots.push(larger, open);
    }
    await drill.repair();
    await expectRepaired(drill, slots);
  },
};

const retirement: ServerScenario<'redis-cluster'> = {
  id: 'B4',
  title: 'a master leaves the cluster, and no client notices',
  points: 10,
  nodes: 4,
  lookAt: 'what does the node own besides keys, and who still knows it?',
  async run(drill) {
    await drill.cluster.waitForWritableDelay();
    const rest = rolesOf(drill);
    const retired = drill.node('n4');
    const id = await idOf(retired);
    const used = [await Slot.create(drill, rest[0], 10), await Slot.create(drill, rest[1], 10)];
    for (const slot of [...used, await Slot.create(drill, rest[2], 0)]) await slot.move(retired);
    await underLoad(drill, used, () => drill.call('retire', [retired.name]));
    const retiredRule = {
      ruleId: 'node-gone',
      rule: 'A retired node is stopped, and no other knows it (handout, The contract)',
      lookAt: 'was it stopped, and has each of the others been told to forget it?',
    };
    drill.expect(!(await retired.isRunning()), {
      ...retiredRule,
      evidence: `${retired.name} runs`,
    });
    for (const node of rest) {
      const knows = (await node.members()).some((member) => member.id === id);
      drill.expect(!knows, {
        ...retiredRule,
        evidence: `${node.name} still lists ${retired.name}`,
      });
    }
    await expectRepaired(drill, used, rest);
  },
};

export default [move, interrupted, stranded, retirement];
