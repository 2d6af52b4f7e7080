/** Runs the benchmark of a lab on a submission. */
import type { Cluster } from '../cluster/interface.ts';
import type { Benchmark, BenchmarkMetrics } from '../lab/benchmark.ts';
import { scenariosOf } from '../lab/lab.ts';
import { type SubmissionSessionOptions, withSession } from './replay.ts';

/** Recovery depends on random timeouts, so each metric is the median of several runs. */
const SEEDS = [1, 2, 3, 4, 5];

export type BenchmarkResult =
  | { readonly kind: 'measured'; readonly metrics: BenchmarkMetrics }
  | { readonly kind: 'failed'; readonly reason: string };

/** `options.lab` must be the lab of the benchmark. */
export function runBenchmark(
  benchmark: Benchmark,
  options: SubmissionSessionOptions,
): Promise<BenchmarkResult> {
  return withSession(options, async (session, lab): Promise<BenchmarkResult> => {
    const runs: BenchmarkMetrics[] = [];
    for (const [i, seed] of SEEDS.entries()) {
      // Reuse the id of the first scenario, because a lab chooses its invariants by id.
      const { id = '', title = '', hint = '' } = scenariosOf(lab)[0] ?? {};
      const run = (cluster: Cluster) => {
        runs[i] = measure(benchmark, cluster);
      };
      const scenario = {
        id,
        title,
        hint,
        points: 0,
        nodes: benchmark.nodes,
        bypassesWorkload: true,
        run,
      };
      const { result } = await session.run(scenario, seed);
      if (result.verdict !== 'passed')
        return { kind: 'failed', reason: result.finding?.evidence ?? result.undecided ?? '' };
    }
    const medianOf = (name: keyof BenchmarkMetrics) =>
      round(median(runs.map((run) => run[name] ?? 0)));
    const metrics = {
      messages: medianOf('messages'),
      fsyncs: medianOf('fsyncs'),
      latencyMs: medianOf('latencyMs'),
      ...(benchmark.fault ? { recoveryMs: medianOf('recoveryMs') } : {}),
    };
    return { kind: 'measured', metrics };
  });
}

function measure(
  { operations = 40, setUp, operate, fault }: Benchmark,
  cluster: Cluster,
): BenchmarkMetrics {
  const fsyncCount = () =>
    cluster.nodes.reduce((sum, node) => sum + cluster.boundaryCount(node, 'fsync'), 0);
  const measureMs = (action: () => void) => {
    const startMs = cluster.nowMs;
    action();
    return cluster.nowMs - startMs;
  };
  setUp?.(cluster);
  // The first operation pays for finding the leader, opening files and the like.
  operate(cluster, 0);
  const [messagesBefore, fsyncsBefore] = [cluster.count('messages'), fsyncCount()];
  const latenciesMs = Array.from({ length: operations }, (_, i) =>
    measureMs(() => operate(cluster, i + 1)),
  );
  const metrics = {
    messages: (cluster.count('messages') - messagesBefore) / operations,
    fsyncs: (fsyncCount() - fsyncsBefore) / operations,
    latencyMs: median(latenciesMs),
  };
  if (fault === undefined) return metrics;
  const recoveryMs = measureMs(() => {
    fault.inject(cluster);
    operate(cluster, operations + 1);
  });
  return { ...metrics, recoveryMs };
}

const median = (values: readonly number[]) =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

const round = (value: number) => (value >= 100 ? Math.round(value) : Math.round(10 * value) / 10);
