import { expect, test } from 'vitest';
import { benchmarkLines } from './benchmark.ts';

test('a figure that the reference lacks is a dash', () => {
  const reference = { messages: 2, fsyncs: 1, latencyMs: 5 };
  const fault = { text: 'a crash', inject() {} };
  const benchmark = { nodes: 1, operation: 'put', operate() {}, fault, reference };
  const lines = benchmarkLines(benchmark, { ...reference, recoveryMs: 60 });
  expect(lines.at(-1)).toMatch(/^ {2}Recovery after a crash +60 ms +-$/);
});
