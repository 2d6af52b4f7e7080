import { expect, test, vi } from 'vitest';
import { NO_COLOURS } from '../../grader/text/colours.ts';
import { command } from './replay.ts';

vi.setConfig({ testTimeout: 120_000 });

async function replayFigure8(filter: { from?: number } = {}): Promise<string> {
  const lines: string[] = [];
  const out = (...newLines: string[]) => void lines.push(...newLines);
  const style = { colours: NO_COLOURS, command: 'lab' };
  const ui = { out, err: out, interactive: false, style, command: 'lab' };
  const run = { lab: 'raft', scenario: 'B4', seed: 1, mutant: 'commits-old-term-entries' };
  expect(await command.run(ui, { ...run, ...filter })).toBe(1);
  return lines.join('\n');
}

test('a replay shows the diagnosis between its events and its verdict', async () => {
  expect(await replayFigure8()).toMatch(
    /lines left out: .*\n\n {2}The steps that led to this:\n(?: {4}.*\n)+\nfailed at .*\n {2}Broken rule {2}A committed entry/,
  );
});

test('a filtered replay shows nothing between its events and its verdict', async () => {
  expect(await replayFigure8({ from: 1400 })).toMatch(/ send .*\n\nfailed at /);
});
