/**
 * Part C: members crash or pause while they book an order. The broker stays healthy.
 */
import type { ServerScenario } from 'faultlab';
import { ConsumerGroup, type InFlightTransaction, type Member } from '../checks/group.ts';
import { type KafkaContext, rotateBySeed } from '../checks/steps.ts';

/** A member regains partitions after another member has advanced their offsets. */
async function expectPartitionsRegained(
  ctx: KafkaContext,
  group: ConsumerGroup,
  owner: Member,
): Promise<void> {
  const joiningMember = await group.join();
  await group.expectProgress(joiningMember);
  await group.kill(joiningMember);
  ctx.note(`${joiningMember.name} dies, and leaves partitions that ${owner.name} has had before`);
  await group.expectAllProcessed();
}

const memberCrashes: ServerScenario<'kafka'> = {
  id: 'C1',
  title: 'every order is booked once while members join and die',
  points: 20,
  nodes: 1,
  hint: 'a member can die between any two steps: which two have to be one?',
  async run(ctx) {
    const group = await ConsumerGroup.open(ctx);
    let older = await group.join();
    await group.expectProgress(older);
    group.fence(older);
    await group.expectProgress(older);
    const [crashPoints] = rotateBySeed(
      ctx,
      ['after', 'before'],
      ['before', 'after'],
      ['after', 'after'],
    );
    for (const crashPoint of crashPoints) {
      const newer = await group.join();
      await group.expectProgress(newer);
      const booking = crashPoint === 'after' ? await group.pauseAtBooking(older) : undefined;
      booking?.deliver();
      const [order] = booking?.orders ?? (await group.loseBookings(older));
      await group.kill(older);
      ctx.note(`${older.name} dies just ${crashPoint} the ledger books its ${order}`);
      await group.expectAllProcessed();
      older = newer;
    }
    if (ctx.seed % 3 === 0) await expectPartitionsRegained(ctx, group, older);
  },
};

/**
 * Calls `deliver` right after the successor has read a key that the booking sets, or else just
 * before it books one of the same orders.
 */
function deliverAfterRead(
  successor: Member,
  { keys, orders }: InFlightTransaction,
  deliver: () => void,
): void {
  const deliverIf = (isDue: boolean): undefined => {
    if (!isDue) return;
    successor.onRead = undefined;
    successor.intercept = undefined;
    deliver();
  };
  successor.onRead = (key) => deliverIf(keys.includes(key));
  successor.intercept = ({ book = [] }) => deliverIf(book.some((order) => orders.includes(order)));
}

const zombie: ServerScenario<'kafka'> = {
  id: 'C2',
  title: 'a member that wakes after a rebalance books nothing twice, and rejoins',
  points: 15,
  nodes: 1,
  hint: 'Kafka has thrown the member out: does the ledger know?',
  async run(ctx) {
    const group = await ConsumerGroup.open(ctx);
    const paused = await group.join();
    await group.expectAllProcessed();
    const booking = await group.pauseAtBooking(paused);
    const [order] = booking.orders;
    ctx.note(`${paused.name} freezes, with its booking of ${order} on the way`);
    const [arrival] = rotateBySeed(ctx, 'last', 'between', 'first');
    const deliver = () => {
      ctx.note(`the booking of ${paused.name} reaches the ledger`);
      booking.deliver();
    };
    const successor = await group.join();
    if (arrival === 'first') deliverAfterRead(successor, booking, deliver);
    if (arrival === 'between') {
      const competingBooking = await group.pauseAtBooking(successor, order);
      deliver();
      ctx.note(`that of ${successor.name} for ${order} comes right after it`);
      competingBooking.resume();
    }
    await group.expectAllProcessed();
    if (arrival === 'last') deliver();
    booking.resume();
    ctx.note(`${paused.name} wakes`);
    await group.expectProgress(paused, successor);
    await group.expectAllProcessed();
  },
};

export default [memberCrashes, zombie];
