/** Formats the benchmark results of a solution next to those of the reference. */
import type { Benchmark, BenchmarkMetrics } from '../lab/benchmark.ts';

export function benchmarkLines(
  { operation, fault, reference }: Benchmark,
  metrics: BenchmarkMetrics,
): string[] {
  const rows: [label: string, name: keyof BenchmarkMetrics, unit: string][] = [
    [`Messages for each ${operation}`, 'messages', ''],
    [`Fsyncs for each ${operation}`, 'fsyncs', ''],
    ['Latency (median)', 'latencyMs', ' ms'],
    [`Recovery after ${fault?.text}`, 'recoveryMs', ' ms'],
  ];
  const line = (label: string, solutionValue: string, referenceValue: string) =>
    `${label.padEnd(54)}${solutionValue.padStart(11)}${referenceValue.padStart(11)}`;
  const cell = (value: number | undefined, unit: string) =>
    value === undefined ? '-' : `${value}${unit}`;
  return [
    line('Figures to beat (simulated; no points)', 'yours', 'reference'),
    ...rows
      .filter(([, name]) => metrics[name] || reference[name])
      .map(([label, name, unit]) =>
        line(`  ${label}`, cell(metrics[name], unit), cell(reference[name], unit)),
      ),
  ];
}
