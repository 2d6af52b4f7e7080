/** Evidence for the findings of part F. */
import type { FeatureFile, Health } from '../contract.ts';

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
