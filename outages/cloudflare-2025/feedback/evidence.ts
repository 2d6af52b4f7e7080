/** Evidence and hints for the findings of part F. */
import type { EdgeNetwork, VisitorCounts } from '../checks/network.ts';
import type { FeatureFile, Health } from '../contract.ts';

export function hintForMisclassification(
  network: EdgeNetwork,
  { botsPassed, peopleBlocked }: VisitorCounts,
  correctShareMin: number,
): string {
  if (peopleBlocked > botsPassed)
    return 'scores are too high: what counts too much, and how did that file get to so many edges?';
  if (network.rolloutProgress.laggingEdges > (1 - correctShareMin) * network.edges.length)
    return 'new files do not get to the edges: what does your rollout wait for, or why do its first edges do badly?';
  return 'new files get to the edges: is a bad one in use on too many, or does `load` refuse good ones?';
}

/**
 * Shortens a message: a file without its list of features, and a health report without its random
 * details.
 */
export function summarize(value: unknown): unknown {
  const {
    file,
    version,
    passed = 0,
    blocked = 0,
    failed = 0,
  } = (value ?? {}) as Partial<Health & { file: FeatureFile }>;
  if (file) return { file: file.version, features: file.features?.length };
  if (version === undefined) return value;
  if (failed > 0) return { file: version, fails: true };
  if (passed + blocked === 0) return { file: version, visitors: 0 };
  return { file: version, blocks: blocked === 0 ? 'nobody' : passed === 0 ? 'all' : 'some' };
}
