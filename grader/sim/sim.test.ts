import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { NodeClock } from './clock.ts';
import { DeliveryScheduler } from './delivery-scheduler.ts';
import { SimDisk } from './disk.ts';
import { DEFAULT_PROFILE, SimNetwork } from './network.ts';
import { keyedRandom, SeededRandom } from './prng.ts';
import { EventQueue, SimEvent } from './queue.ts';
import { EventStorm, Simulation } from './simulation.ts';

describe('the event queue', () => {
  test('yields events by time, then by sequence', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 20 })), (times) => {
        const queue = new EventQueue();
        times.forEach((atUs, i) => {
          queue.push(new SimEvent(atUs, i, () => {}));
        });
        const order = times.map((atUs, i) => ({ atUs, i }));
        order.sort((a, b) => a.atUs - b.atUs || a.i - b.i);
        expect(times.map(() => queue.pop()?.sequence)).toEqual(order.map(({ i }) => i));
        expect(queue.pop()).toBeUndefined();
      }),
      { seed: 1 },
    );
  });

  test('sweeps out cancelled events, and keeps the order of the others', () => {
    const queue = new EventQueue();
    const rng = new SeededRandom(1);
    const events = Array.from(
      { length: 5000 },
      (_, i) => new SimEvent(rng.int(0, 20), i, () => {}),
    );
    for (const event of events) {
      queue.push(event);
      if (rng.chance(0.95)) event.cancel();
    }
    expect(queue.size).toBeLessThan(1100);
    const poppedEvents = Array.from({ length: queue.size }, () => queue.pop());
    expect(poppedEvents.filter((event) => event?.isPending)).toEqual(
      events.filter((event) => event.isPending).toSorted((a, b) => a.atUs - b.atUs),
    );
  });

  test('a cancelled event does not fire, and time advances exactly to the limit', () => {
    const simulation = new Simulation(1);
    const firedEvents: string[] = [];
    simulation.schedule(10, () => firedEvents.push('a'));
    simulation.schedule(20, () => firedEvents.push('b')).cancel();
    simulation.schedule(31, () => firedEvents.push('c'));
    simulation.runUntil(30);
    expect([firedEvents, simulation.nowUs, simulation.events]).toEqual([['a'], 30, 1]);
  });

  test('events that never let time move on are a storm', () => {
    const simulation = new Simulation(1);
    const reschedule = (): void => {
      simulation.schedule(0, reschedule);
    };
    reschedule();
    expect(() => simulation.runUntil(1)).toThrow(EventStorm);
  });
});

describe('randomness', () => {
  test('a keyed choice depends only on its key, and is spread evenly', () => {
    expect(keyedRandom(7, 1, 2, 3, 4)).toBe(keyedRandom(7, 1, 2, 3, 4));
    const buckets = new Array(10).fill(0);
    for (let n = 0; n < 10_000; n++) buckets[Math.floor(keyedRandom(7, 1, 0, 1, n) * 10)]++;
    for (const count of buckets) expect(Math.abs(count - 1000)).toBeLessThan(150);
  });

  test('neighbouring seeds draw different streams', () => {
    const firstRandomOf = (seed: number) => new SeededRandom(seed).next();
    expect(new Set(Array.from({ length: 1000 }, (_, seed) => firstRandomOf(seed))).size).toBe(1000);
  });
});

describe('the network', () => {
  test('the default network loses and duplicates nothing, and respects its minimum latency', () => {
    const network = new SimNetwork(3, 3);
    for (let n = 0; n < 1000; n++) {
      expect(network.isDropped(0, 1, n)).toBe(false);
      expect(network.drawDuplicateMs(0, 1, n)).toBeUndefined();
      expect(network.latencyMs(0, 1, n)).toBeGreaterThanOrEqual(DEFAULT_PROFILE.minMs);
    }
  });

  test('the profile of one link leaves the others alone', () => {
    const network = new SimNetwork(3, 3);
    network.updateProfile({ dropChance: 1 }, { from: 0, to: 1 });
    expect([network.isDropped(0, 1, 0), network.isDropped(1, 0, 0)]).toEqual([true, false]);
  });
});

describe('clocks', () => {
  test('a jump moves only the wall clock; a rate changes both, and never moves them back', () => {
    const clock = new NodeClock();
    const wallMs = clock.wallMs(1_000_000);
    clock.jump(-5000);
    expect(clock.wallMs(1_000_000)).toBe(wallMs - 5000);
    expect(clock.monotonicMs(1_000_000)).toBe(1000);
    clock.setRate(2, 1_000_000);
    expect(clock.monotonicMs(2_000_000)).toBe(3000);
    expect(clock.toSimulationUs(100)).toBe(50_000);
  });
});

describe('the disk', () => {
  const zeroRandom = () => 0;

  test('synced data survives every crash; unsynced data may be lost', () => {
    const disk = new SimDisk();
    disk.append('log', 'one');
    disk.fsync('log');
    disk.append('log', 'two');
    expect(disk.read('log')).toBe('onetwo');
    expect(disk.crash('lose', zeroRandom).lostOperations).toBe(1);
    expect(disk.read('log')).toBe('one');
  });

  test('any crash leaves the synced part and a prefix of what came after', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.string({ minLength: 1, maxLength: 5 }), { maxLength: 5 }),
        fc.array(fc.string({ minLength: 1, maxLength: 5 }), { maxLength: 5 }),
        fc.integer(),
        (synced, unsynced, seed) => {
          const disk = new SimDisk();
          disk.append('log', '');
          for (const chunk of synced) disk.append('log', chunk);
          disk.fsync('log');
          for (const chunk of unsynced) disk.append('log', chunk);
          disk.crash('seeded', (n) => keyedRandom(seed, 1, 2, 3, n));
          const fullContent = [...synced, ...unsynced].join('');
          const survivingContent = disk.read('log') ?? '';
          expect(fullContent.startsWith(survivingContent)).toBe(true);
          expect(survivingContent.length).toBeGreaterThanOrEqual(synced.join('').length);
        },
      ),
      { seed: 1 },
    );
  });

  test('without fsyncDirectory, a file never synced may be gone and a rename undone', () => {
    const disk = new SimDisk();
    disk.write('state', 'old');
    disk.fsync('state');
    disk.write('state.next', 'new');
    disk.fsync('state.next');
    disk.rename('state.next', 'state');
    disk.write('other', 'x');
    disk.crash('lose', zeroRandom);
    expect([disk.read('state'), disk.read('other')]).toEqual(['old', undefined]);
  });

  test('with fsyncDirectory the rename holds', () => {
    const disk = new SimDisk();
    disk.write('state', 'old');
    disk.fsync('state');
    disk.write('state.next', 'new');
    disk.fsync('state.next');
    disk.rename('state.next', 'state');
    disk.syncDirectory();
    disk.crash('lose', zeroRandom);
    expect([disk.list(), disk.read('state')]).toEqual([['state'], 'new']);
  });

  test('after a failed fsync, a later successful one does not bring the data back', () => {
    const disk = new SimDisk();
    disk.append('log', 'a');
    disk.fsync('log');
    disk.append('log', 'b');
    disk.failingFsyncs = [1];
    expect(disk.fsync('log')).toBe('EIO');
    expect(disk.read('log')).toBe('ab');
    expect(disk.fsync('log')).toBe('ok');
    disk.crash('lose', zeroRandom);
    expect(disk.read('log')).toBe('a');
  });

  test('an append after a failed fsync leaves a hole where the dropped data was', () => {
    const disk = new SimDisk();
    disk.append('log', 'a');
    disk.fsync('log');
    disk.append('log', 'bc');
    disk.failingFsyncs = [1];
    disk.fsync('log');
    disk.append('log', 'd');
    disk.append('log', 'e');
    disk.fsync('log');
    expect(disk.read('log')).toBe('abcde');
    disk.crash('lose', zeroRandom);
    expect(disk.read('log')).toBe('a\0\0de');
  });

  test('a file that is rewritten after a failed fsync has no hole', () => {
    const disk = new SimDisk();
    disk.write('log', 'abc');
    disk.failingFsyncs = [1];
    disk.fsync('log');
    disk.write('log', 'x');
    disk.append('log', 'y');
    disk.fsync('log');
    disk.crash('lose', zeroRandom);
    expect(disk.read('log')).toBe('xy');
  });

  test('bit rot flips one bit of one file; flipping it again restores the file', () => {
    const disk = new SimDisk();
    disk.append('a', 'xy');
    disk.append('b', 'z');
    expect(disk.flipBit(0, 0)).toBeUndefined();
    disk.fsync('a');
    disk.fsync('b');
    expect(disk.flipBit(2, 1)).toBe('bit 1 of byte 0 of b');
    expect([disk.read('a'), disk.read('b'), disk.flipBit(3, 0)]).toEqual(['xy', 'x', undefined]);
    disk.crash('lose', zeroRandom);
    expect(disk.read('b')).toBe('x');
    disk.flipBit(2, 1);
    expect(disk.read('b')).toBe('z');
  });

  test('a full disk takes nothing more', () => {
    const disk = new SimDisk();
    disk.limitBytes = 4;
    expect([disk.append('log', 'abcd'), disk.append('log', 'e')]).toEqual(['ok', 'ENOSPC']);
  });
});

test('the state of a schedule depends on which node has received a message', () => {
  const stateHashes = [0, 1, 2].map((pick) => {
    const simulation = new Simulation(1);
    const scheduler = new DeliveryScheduler(simulation, 3, [pick]);
    for (const to of [0, 1, 2]) scheduler.enqueue(to, 7, () => {});
    simulation.runUntil(1_000_000);
    return scheduler.choices[1]?.stateHash;
  });
  expect(new Set(stateHashes).size).toBe(3);
});
