/**
 * A Vitest reporter that fails a run in which a selected test was skipped, as for a missing server
 * or browser. Vitest counts that as a pass.
 */
import { createTagsFilter } from '@vitest/runner/utils';
import type { Reporter, TestModule, Vitest } from 'vitest/node';

export default class SkipReporter implements Reporter {
  #isSelected: (tags: string[]) => boolean = () => true;

  onInit({ config }: Vitest): void {
    this.#isSelected = createTagsFilter(config.tagsFilter ?? [], config.tags ?? []);
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const { children, relativeModuleId } of modules)
      for (const { tags, fullName } of children.allTests('skipped')) {
        if (!this.#isSelected(tags)) continue;
        console.log(` FAIL  ${relativeModuleId} > ${fullName}: skipped on this machine`);
        process.exitCode = 1;
      }
  }
}
