/**
 * A Vitest reporter that names each long test that was skipped, as for a missing server or browser.
 * Vitest counts that as a pass, and CI must not record it as one.
 */
import type { Reporter, TestModule } from 'vitest/node';
import { LONG_TAG } from './long-tests.ts';

export default class SkipReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const { children } of modules)
      for (const { tags, fullName } of children.allTests('skipped'))
        if (tags.includes(LONG_TAG)) console.log(`Skipped long test: ${fullName}`);
  }
}
