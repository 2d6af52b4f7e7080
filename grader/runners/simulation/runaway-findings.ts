/** Findings for runs that were aborted at an event, time or memory limit. */
import type { SimCluster } from '../../cluster/cluster.ts';
import type { NodeProcessError } from '../../realm/node-process-error.ts';
import type { Finding, SeedResult } from '../../results/report.ts';
import type { EventStorm } from '../../sim/simulation.ts';

export const ENDLESS_LOOP = {
  kind: 'runaway',
  ruleId: 'endless-loop',
  rule: 'Code must return: a loop, or a chain of promises, never ended',
  lookAt: 'which loop waits for something that only another event could bring?',
} as const;

/** All events returned, but together they took too long. Such a run is retried like a loop. */
const SLOW_RUN = {
  ...ENDLESS_LOOP,
  rule: 'A run must end within its limit of processor time',
  lookAt: 'which handler or timer copies, scans or encodes all data each time?',
} as const;

export const OUT_OF_MEMORY = {
  kind: 'runaway',
  ruleId: 'out-of-memory',
  rule: 'The nodes of a run must fit into memory',
  lookAt: 'what grows with every event, and is never cut?',
} as const;

const PROCESS_ENDED = {
  kind: 'runaway',
  ruleId: 'process-ended',
  rule: 'A node may not end or replace its own process',
  lookAt: 'what does this code do that a node cannot do?',
} as const;

/** Whether a run hit a limit that could also be due to the machine or to earlier runs. */
export const hasHitMachineLimit = ({ finding }: SeedResult) =>
  [ENDLESS_LOOP, OUT_OF_MEMORY, PROCESS_ENDED].some(({ ruleId }) => ruleId === finding?.ruleId);

export function eventStormFinding(error: EventStorm, cluster: SimCluster): Finding {
  return {
    kind: 'runaway',
    ruleId: 'event-storm',
    rule: 'A node must come to rest between events',
    evidence: `${error.message}: ${cluster.describeTraffic()}`,
    lookAt: 'which timer or message causes another of its own kind, at once?',
    atMs: cluster.nowMs,
  };
}

export function nodeProcessFinding(
  error: NodeProcessError,
  cluster: SimCluster,
  location: string | undefined,
): Finding {
  const atMs = cluster.nowMs;
  if (error.reason === 'hangs') {
    const evidence = describeEndlessLoop({ ...endlessLoopOf(cluster), location });
    return { ...ENDLESS_LOOP, evidence, atMs };
  }
  const evidence = `${cluster.currentActivity?.replace(/,$/, '') ?? 'a node'}: ${error.message}`;
  return { ...(error.reason === 'memory' ? OUT_OF_MEMORY : PROCESS_ENDED), evidence, atMs };
}

/** The data for the evidence of an endless loop. */
export interface EndlessLoop {
  /** The code that did not return: `n1, in its handler of put,`. Undefined between two events. */
  readonly activity: string | undefined;
  /** A summary of the messages sent so far. */
  readonly trafficSummary: string;
  /** The source location at which the loop was seen. */
  readonly location?: string | undefined;
}

export const endlessLoopOf = (cluster: SimCluster): EndlessLoop => ({
  activity: cluster.currentActivity,
  trafficSummary: cluster.describeTraffic(),
});

export const timeLimitFinding = (loop: EndlessLoop, atMs: number): Finding => ({
  ...(loop.activity === undefined ? SLOW_RUN : ENDLESS_LOOP),
  evidence: describeEndlessLoop(loop),
  atMs,
});

export function describeEndlessLoop({ activity, trafficSummary, location }: EndlessLoop): string {
  const summary =
    activity === undefined ? 'the run used up its processor time' : `${activity} did not return`;
  return `${summary}${location ? `, and was at ${location}` : ''}; ${trafficSummary}`;
}
