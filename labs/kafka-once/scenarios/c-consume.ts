/**
 * Part C: members die or freeze at the moment when they book an order. The broker stays healthy.
 */
import type { ServerScenario } from 'faultlab';
import { Group } from '../checks/group.ts';
import { rotated } from '../checks/steps.ts';

const deaths: ServerScenario<'kafka'> = {
  id: 'C1',
  title: 'every order is booked once while members join and die',
  points: 20,
  nodes: 1,
  lookAt: 'a member can die between any two steps: which two have to be one?',
  async run(drill) {
    const group = await Group.open(drill);
    let older = await group.join();
    await group.expectProgress(older);
    group.fence(older);
    await group.expectProgress(older);
    const [moments] = rotated(drill, ['after', 'before'], ['before', 'after'], ['after', 'after']);
    for (const moment of moments) {
      const newer = await group.join();
      await group.expectProgress(newer);
      const booking = await group.hold(older);
      if (moment === 'after') booking.arrive();
      await group.kill(older);
      drill.note(`${older.name} dies just ${moment} the ledger books its ${booking.orders[0]}`);
      await group.expectAllProcessed();
      older = newer;
    }
  },
};

const zombie: ServerScenario<'kafka'> = {
  id: 'C2',
  title: 'a member that wakes after a rebalance books nothing twice, and rejoins',
  points: 15,
  nodes: 1,
  lookAt: 'Kafka has thrown the member out: does the ledger know?',
  async run(drill) {
    const group = await Group.open(drill);
    const frozen = await group.join();
    await group.expectAllProcessed();
    const booking = await group.hold(frozen);
    const [order] = booking.orders;
    drill.note(`${frozen.name} freezes, with its booking of ${order} on the way`);
    const [arrival] = rotated(drill, 'last', 'between', 'first');
    const arrive = () => {
      drill.note(`the booking of ${frozen.name} reaches the ledger`);
      booking.arrive();
    };
    if (arrival === 'first') arrive();
    const successor = await group.join();
    if (arrival === 'between') {
      const rival = await group.hold(successor, order);
      arrive();
      drill.note(`that of ${successor.name} for ${order} comes right after it`);
      rival.answer();
    }
    await group.expectAllProcessed();
    if (arrival === 'last') arrive();
    booking.answer();
    drill.note(`${frozen.name} wakes`);
    await group.expectProgress(frozen, successor);
    await group.expectAllProcessed();
  },
};

export default [deaths, zombie];
