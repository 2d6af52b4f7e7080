/** The reference controller must notice forks that take more promotions than any scenario has. */
import { describe, expect, test } from 'vitest';
import { endsOnTimelineOf } from '../../solutions/postgres-failover/controller.ts';

describe('after epochs 2 and 3 both began a timeline 2 at one LSN, and epoch 4 continued epoch 3', () => {
  const primary = { 0: 1, 1: 1, 3: 2, 4: 3 };

  test.each([
    { when: 'before', logEpoch: 1 },
    { when: 'after', logEpoch: 2 },
  ])('the primary of epoch 2 has forked if it died $when its first row', ({ logEpoch }) => {
    expect(endsOnTimelineOf(primary, { logEpoch, timeline: 2 })).toBe(false);
  });

  test('it has also forked if neither epoch wrote its first row', () => {
    expect(endsOnTimelineOf({ 0: 1, 1: 1, 4: 3 }, { logEpoch: 1, timeline: 2 })).toBe(false);
  });

  test.each([
    { logEpoch: 0, timeline: 1 },
    { logEpoch: 1, timeline: 1 },
    { logEpoch: 3, timeline: 2 },
    { logEpoch: 4, timeline: 3 },
  ])('a standby of epoch $logEpoch is on a timeline of the primary', (log) => {
    expect(endsOnTimelineOf(primary, log)).toBe(true);
  });
});
