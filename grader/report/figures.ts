/** Formats what a solution costs, beside the reference. */
import type { Benchmark, Figures } from '../lab/benchmark.ts';

export function figureLines(
  { operation, fault, reference }: Benchmark,
  figures: Figures,
): string[] {
  const rows: [label: string, name: keyof Figures, unit: string][] = [
    [`Messages for each ${operation}`, 'messages', ''],
    [`Fsyncs for each ${operation}`, 'fsyncs', ''],
    ['Latency (median)', 'latencyMs', ' ms'],
    [`Recovery after ${fault?.text}`, 'recoveryMs', ' ms'],
  ];
  const line = (label: string, yours: string, ours: string) =>
    `${label.padEnd(54)}${yours.padStart(11)}${ours.padStart(11)}`;
  return [
    line('Figures to beat (simulated; no points)', 'yours', 'reference'),
    ...rows
      .filter(([, name]) => figures[name] || reference[name])
      .map(([label, name, unit]) =>
        line(`  ${label}`, `${figures[name]}${unit}`, `${reference[name]}${unit}`),
      ),
  ];
}
