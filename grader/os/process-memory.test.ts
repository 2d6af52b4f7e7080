import { expect, test } from 'vitest';
import { memoryGaugeOf, PS, TASKLIST } from './process-memory.ts';

test.each(['812,345 K', '812.345 K', '812\u00ff345 Ko', "812'345 K"])(
  'tasklist may write kilobytes as %s',
  (size) => {
    const output = `"System","4","Services","0","N/A"\r\n"node.exe","7012","Console","1","${size}"\r\n`;
    expect(TASKLIST.parse(output)).toEqual([
      { pid: 4, program: 'System', bytes: 0 },
      { pid: 7012, program: 'node.exe', bytes: 812_345 * 1024 },
    ]);
  },
);

test('the listing of ps gives the parent of each process', () => {
  expect(PS.parse('  812   77  2048 /usr/local/bin/node\n')).toEqual([
    { pid: 812, parentPid: 77, program: 'node', bytes: 2048 * 1024 },
  ]);
});

test('a gauge reads about what the process says of itself', async () => {
  const gauge = memoryGaugeOf(process.pid);
  await expect
    .poll(() => gauge() / process.memoryUsage.rss(), { timeout: 30_000 })
    .toBeCloseTo(1, 0);
});
