/**
 * Checks determinism during grading: the same submission and seed must give the same run, both in
 * realms that have run other seeds and in new ones.
 */

import type { Scenario } from '../../lab/scenario.ts';
import { formatBareSeconds } from '../../results/text.ts';
import type { TraceRecord } from '../../trace/trace.ts';
import type { SimulationRun } from './run.ts';
import { hasHitMachineLimit } from './runaway-findings.ts';
import type { SimulationSession } from './session.ts';

const NONDETERMINISTIC = {
  kind: 'contract',
  ruleId: 'contract',
  rule: 'A program must be deterministic: the same events must give the same effects',
  lookAt: 'what uses real time, unseeded random numbers, threads or the order of a hash table?',
} as const;

/**
 * Runs a seed twice, and reports the first difference, if any. The verdict is then undecided, or
 * failed if the nodes are external processes, whose determinism is their author's responsibility.
 */
export async function runTwice(
  session: SimulationSession,
  scenario: Scenario,
  seed: number,
): Promise<Pick<SimulationRun, 'result'> & Partial<Pick<SimulationRun, 'endlessLoop'>>> {
  const first = await session.run(scenario, seed, { keepTrace: true, locatesEndlessLoops: true });
  // A run that hit a time limit is not reproducible: it might finish the next time.
  if (first.interruption || first.result.finding?.kind === 'runaway') return first;
  const freshSession = session.openFreshSession();
  const second = await freshSession
    .run(scenario, seed, { keepTrace: true })
    .finally(() => freshSession.close());
  if (second.interruption || hasHitMachineLimit(second.result)) return second;
  if (first.result.traceHash === second.result.traceHash) return first;
  const { finding, ...rest } = first.result;
  const evidence = `seed ${seed} gave two different runs; ${describeFirstDifference(first.trace, second.trace)}`;
  if (session.foreignType !== 'process')
    return { result: { ...rest, verdict: 'undecided', undecided: evidence } };
  // A result without a hash is not shrunk.
  return {
    result: {
      ...rest,
      verdict: 'failed',
      traceHash: '',
      finding: { ...NONDETERMINISTIC, evidence, atMs: rest.virtualMs },
    },
  };
}

export function describeFirstDifference(
  first: readonly TraceRecord[],
  second: readonly TraceRecord[],
): string {
  const formatRecord = (record: TraceRecord | undefined) =>
    record === undefined
      ? 'the end'
      : `${formatBareSeconds(record.atMs)} ${record.node ?? 'cluster'} ${record.kind} ${record.text}`;
  const length = Math.max(first.length, second.length);
  for (let i = 0; i < length; i++) {
    const [a, b] = [formatRecord(first[i]), formatRecord(second[i])];
    if (a !== b) return `they first differ at event ${i + 1}: "${a}" and "${b}"`;
  }
  return 'their events read the same, but their content differs';
}
