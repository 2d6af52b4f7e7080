/** Compares the checker with the naive one on a generated specification. */
import { type CheckSummary, check } from '../check.ts';
import { explainError, TlaError } from '../errors.ts';
import type { ModelSources } from '../model.ts';
import type { SearchOptions } from '../search/stats.ts';
import { checkNaively } from './naive-checker.ts';
import { randomModel } from './random-model.ts';
import { rewriteRandomly } from './rewrite.ts';

/** The part of a result that all correct checkers agree on, in the naive checker's format. */
export function formatVerdict({ outcome, distinct }: CheckSummary): string {
  if (outcome.kind !== 'found') return `${outcome.kind} ${distinct}`;
  const { finding } = outcome;
  if (finding.kind === 'error') return explainError(finding.error).join('\n');
  return finding.kind === 'temporal' ? `not live ${distinct}` : 'unsafe';
}

export function verdictFor(sources: ModelSources, options?: SearchOptions): string {
  try {
    return formatVerdict(check(sources, options));
  } catch (error) {
    if (error instanceof TlaError) return explainError(error).join('\n');
    throw error;
  }
}

export interface Comparison {
  readonly expected: string;
  /** The model and both verdicts, if they differ. */
  readonly difference: string | undefined;
}

/** Rewrites the model for two seeds in three, and disables all caches for one in five. */
export function compareWithNaive(seed: number): Comparison {
  const { sources: original, naive } = randomModel(seed);
  const sources = seed % 3 === 0 ? original : rewriteRandomly(original, seed);
  const expected = checkNaively(naive);
  const actual = verdictFor(sources, { caches: seed % 5 !== 0 });
  if (actual === expected) return { expected, difference: undefined };
  const { specification, config } = sources;
  const lines = [`seed ${seed}: ${actual}, but it is ${expected}`, specification.text, config.text];
  return { expected, difference: lines.join('\n') };
}
