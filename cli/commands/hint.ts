/**
 * `lab hint [lab] [scenario] [stage]`: shows the hint for the broken rule first, and a more
 * concrete hint on each later call. The last are the leads.
 */
import { defineCommand } from '../command.ts';
import { showHint } from '../grading/show-hint.ts';
import { isScenarioId, resolveLab } from '../workspace/select.ts';
import { findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'show the next hint (default: for the scenario that failed last)',
  arguments: {
    lab: { type: 'optional' },
    scenario: { type: 'optional' },
    stage: { type: 'optional' },
  },
  options: {
    leads: { type: 'flag', help: 'skip to the last hint: the lines that set failed runs apart' },
  },
  async run(ui, { lab: firstArg, scenario: secondArg, stage: thirdArg, leads }) {
    // `lab hint B2` means the lab that was worked on last.
    const args = [firstArg, secondArg, thirdArg];
    const [slug, id, stage] = isScenarioId(args[0]) ? [undefined, ...args] : args;
    const root = findWorkspace();
    const lab = await resolveLab(root, slug);
    await showHint(ui, root, lab, { scenario: id, stage, leads });
    return 0;
  },
});
