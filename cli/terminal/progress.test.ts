import { expect, it } from 'vitest';
import { ProgressLine } from './progress.ts';

function createProgressLine(isTTY: boolean) {
  const writes: string[] = [];
  const clock = { nowMs: 0 };
  const target = { isTTY, columns: 80, write: (text: string) => writes.push(text) };
  return { writes, clock, line: new ProgressLine(target, () => clock.nowMs) };
}

it('draws one line over and over on a terminal', () => {
  const { writes, clock, line } = createProgressLine(true);
  line.update({ type: 'planned', scenarios: 2, seeds: 10 });
  line.update({ type: 'seeds', done: 1, total: 10 });
  clock.nowMs = 100;
  line.update({ type: 'seeds', done: 5, total: 10 });
  line.update({ type: 'shrinking', scenario: 'C2', seed: 1 });
  line.clear();
  line.clear();
  expect(writes.map((text) => text.replace('\r\u001b[2K', ''))).toEqual([
    '[........................] 0/10 runs',
    '[############............] 5/10 runs',
    '[############............] 5/10 runs  shrinking the failure of C2',
    '',
  ]);
});

it('writes an occasional plain line into a pipe', () => {
  const { writes, clock, line } = createProgressLine(false);
  for (clock.nowMs = 0; clock.nowMs <= 25_000; clock.nowMs += 1000) {
    line.update({ type: 'seeds', done: clock.nowMs / 1000, total: 30 });
  }
  line.clear();
  expect(writes).toEqual(['lab: 10/30 runs\n', 'lab: 20/30 runs\n']);
});
