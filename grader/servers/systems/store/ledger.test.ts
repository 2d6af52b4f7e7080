import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Ledger, type StoreWrite } from './ledger.ts';

const key = 'k';
const put = (value: string): StoreWrite => ({ kind: 'put', key, value });
const append = (value: string): StoreWrite => ({ kind: 'append', key, value });
const remove: StoreWrite = { kind: 'remove', key };

/** The ledger orders events by the clock, which must have moved between them. */
function tick(): number {
  const startMs = performance.now();
  while (performance.now() === startMs);
  return performance.now();
}

function acknowledge(ledger: Ledger, ...writes: StoreWrite[]): Ledger {
  for (const write of writes) {
    tick();
    ledger.beginWrite(write)?.complete('ok', {});
  }
  return ledger;
}

function lostAfterReading(ledger: Ledger, ...values: string[]): number {
  ledger.noteRead(key, values, tick());
  return ledger.tally().lostCount;
}

const numbered = (count: number) => Array.from({ length: count }, (_, i) => put(`${i}`));

test.for([3, 2500])('a key without a value has lost all of its %i writes', (count) => {
  expect(lostAfterReading(acknowledge(new Ledger(), ...numbered(count)))).toBe(count);
});

test('a key with an old value has lost the writes since', () => {
  expect(lostAfterReading(acknowledge(new Ledger(), ...numbered(5)), '2')).toBe(2);
});

test('a loss stays counted when the key is written again', () => {
  const ledger = acknowledge(new Ledger(), ...numbered(3));
  lostAfterReading(ledger);
  expect(lostAfterReading(acknowledge(ledger, put('new')), 'new')).toBe(3);
});

test('a write that only a stale read has missed is not lost, but that read is remembered', () => {
  const ledger = acknowledge(new Ledger(), ...numbered(3));
  expect([lostAfterReading(ledger, '0'), lostAfterReading(ledger, '2')]).toEqual([2, 0]);
  expect(ledger.tally().firstLoss).toEqual({ key, values: ['0'], missedCount: 2 });
});

test.for([
  ['an empty value', [put('')], []],
  ['a remove', [put('a'), remove], ['a']],
  ['an append before another', [append('a'), append('b')], ['b']],
  ['a put before an append', [put('a'), append('b')], ['b']],
] as const)('%s can be lost', ([, writes, values]) => {
  expect(lostAfterReading(acknowledge(new Ledger(), ...writes), ...values)).toBe(1);
});

test('a sibling is lost unless a put has replaced it', () => {
  const ledger = new Ledger();
  const siblings = ['a', 'b'].map((value) => ledger.beginWrite(put(value)));
  for (const write of siblings) write?.replace([]);
  for (const write of siblings) write?.complete('ok', {});
  expect([lostAfterReading(ledger, 'b'), lostAfterReading(ledger, 'a', 'b')]).toEqual([1, 0]);
  ledger.beginWrite(put('c'))?.replace(['a', 'b']);
  expect(lostAfterReading(ledger, 'c')).toBe(0);
});

test('a key is unread until a read that began after the doubt has succeeded', () => {
  const ledger = acknowledge(new Ledger(), put('a'));
  const beforeMs = tick();
  ledger.doubtAll();
  const unreadAfter = (callAt: number) => {
    ledger.noteRead(key, ['a'], callAt);
    return ledger.tally().unreadKeyCount;
  };
  expect([unreadAfter(beforeMs), unreadAfter(tick())]).toEqual([1, 0]);
});

test('a linearizable store loses nothing, however its operations overlap', async () => {
  const value = fc.constantFrom('', 'a', 'b', 'ab');
  const input = fc.oneof(value.map(put), value.map(append), fc.constantFrom(remove, undefined));
  const operations = fc.array(fc.record({ input, isAnswered: fc.boolean() }), { maxLength: 8 });
  await fc.assert(
    fc.property(operations, fc.array(fc.nat(7), { minLength: 40 }), (all, turns) => {
      const ledger = new Ledger();
      let stored: string[] = [];
      // Each operation is called, takes effect and returns in steps of its own.
      const runs = all.map(function* ({ input, isAnswered }) {
        const callAt = tick();
        const write = input && ledger.beginWrite(input);
        yield;
        if (input?.kind === 'put') stored = [input.value];
        if (input?.kind === 'append') stored = [stored.join('') + input.value];
        if (input?.kind === 'remove') stored = [];
        const values = stored;
        yield;
        if (write) write.complete(isAnswered ? 'ok' : 'unknown', {});
        else ledger.noteRead(key, values, callAt);
      });
      for (const turn of turns) {
        runs[turn]?.next();
        lostAfterReading(ledger, ...stored);
      }
      expect(ledger.tally().firstLoss).toBeUndefined();
    }),
    { numRuns: 500 },
  );
});
