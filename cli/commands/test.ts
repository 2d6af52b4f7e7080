/** `lab test [lab]`: grades `work/<lab>/` with the public seeds. */

import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { defineCommand } from '../command.ts';
import { TEST_ARGUMENTS, TEST_OPTIONS } from '../grading/test-options.ts';
import type { ScenarioActions } from '../grading/watch.ts';
import type { Ui } from '../terminal/ui.ts';

export const command = defineCommand({
  summary: 'grade your work; without a lab, the one you worked on last',
  arguments: TEST_ARGUMENTS,
  options: TEST_OPTIONS,
  async run(ui, values) {
    return await (await import('../grading/test-command.ts')).runTestCommand(
      ui,
      values,
      watchActions,
    );
  },
});

/** The commands that the keys of watch mode run on the failing scenario. */
function watchActions(ui: Ui, root: string, lab: Lab): ScenarioActions {
  const argsFor = (scenario: string) => ({ lab: lab.slug, scenario });
  const hint = async (id: string) => (await import('./hint.ts')).command.run(ui, argsFor(id));
  if (!isSimulated(lab)) return { hint };
  return {
    hint,
    replay: async (id) =>
      (await import('./replay.ts')).command.run(ui, {
        ...argsFor(id),
        shrunk:
          (await import('../runs/failure-files.ts')).loadSavedFailure(root, lab.slug, id) !==
          undefined,
      }),
    view: async (id) => (await import('./view.ts')).command.run(ui, { ...argsFor(id), open: true }),
  };
}
