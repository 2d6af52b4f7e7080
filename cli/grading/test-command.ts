/** `lab test`: turns its arguments into one test, a debugger's run, or watch mode. */

import { join } from 'node:path';
import { rememberedBuildOf } from '../../grader/grading/grade.ts';
import { type Lab, scenariosOf } from '../../grader/lab/lab.ts';
import { DRILL_FILE, findDrill } from '../../grader/os/workspace.ts';
import { scenarioIdsOf, scopeOnTrack, type Task } from '../../grader/progress/progress.ts';
import { describeScope } from '../../grader/progress/text.ts';
import { exitCodeOf } from '../../grader/results/report.ts';
import { keepWorkersReady } from '../../grader/runners/simulation/process-host.ts';
import type { CommandArgs } from '../command.ts';
import { useBackend } from '../options.ts';
import { rejectConflictingFlags } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { refreshTsconfig } from '../workspace/editor.ts';
import {
  programFlag,
  programOptions,
  requireAllowedWork,
  requireOffered,
} from '../workspace/language.ts';
import { openMemory } from '../workspace/memory.ts';
import { formatNextSteps, suggestNextSteps } from '../workspace/next-step.ts';
import { addOwnScenarios } from '../workspace/own-scenarios.ts';
import { readProgress } from '../workspace/progress.ts';
import {
  assignmentNamed,
  countsAsScore,
  courseReferences,
  resolveLab,
  resolveReferences,
  selectScenarios,
  selectSeeds,
  splitList,
} from '../workspace/select.ts';
import { readState } from '../workspace/state.ts';
import { displayPath, findWorkspace, requireWorkFolder } from '../workspace/workspace.ts';
import type { TEST_ARGUMENTS, TEST_OPTIONS } from './test-options.ts';
import { runTest } from './test-run.ts';
import type { ScenarioActions } from './watch.ts';

const UNSCORED_NOTICE = 'These points are not saved: some scenarios ran fewer seeds than usual.';

/** Returns the exit code. */
export async function runTestCommand(
  ui: Ui,
  values: CommandArgs<typeof TEST_ARGUMENTS, typeof TEST_OPTIONS>,
  watchActions: (ui: Ui, root: string, lab: Lab) => ScenarioActions,
): Promise<number> {
  const { lab: slug, which: selectorArgs, program, backend, ...options } = values;
  useBackend(backend);
  const root = findWorkspace();
  // `lab test B4 C` means the lab that was worked on last.
  const assigned = await assignmentNamed(slug);
  const isScenario = slug !== undefined && !assigned && /^[a-z]\d*$/i.test(slug);
  const courseLab = await resolveLab(root, isScenario ? undefined : slug);
  const { submission } =
    program === undefined
      ? { submission: requireWorkFolder(root, courseLab) }
      : programOptions(courseLab, program);
  const { lab, ownScenarios } = await addOwnScenarios(root, courseLab);
  refreshTsconfig(root);
  const selectors = [isScenario && slug, ...selectorArgs, options.scenario]
    .filter(Boolean)
    .join(',');
  if (program === undefined) {
    requireAllowedWork(root, assigned?.lab ?? lab);
    requireOffered(root, lab, [...splitList(selectors), ...splitList(options.part)]);
  }
  const selectedIds =
    selectScenarios(lab, {
      ...options,
      ...(selectors ? { scenario: selectors } : {}),
    }) ??
    (assigned && scenariosOf(assigned.lab).map(({ id }) => id));
  const followsTrack = selectedIds === undefined && !options.all && program === undefined;
  const scope = followsTrack ? scopeOnTrack(await readProgress(root), lab.slug) : undefined;
  const trackIds = scope && withOwnScenarios(scope, lab);
  const scenarioIds = selectedIds ?? trackIds;
  rejectConflictingFlags([
    options.watch && '--watch',
    options.inspect && '--inspect',
    options.json ? '--json' : program !== undefined && '--program',
  ]);
  const seeds = selectSeeds('test', options);
  const remembered = readState(root).labs[lab.slug]?.reference;
  const references = resolveReferences(
    root,
    lab,
    options.withReference ?? remembered ?? (await courseReferences(assigned?.lab ?? lab)),
  );
  if (!options.json) ui.out(...formatReferenceNotice(references));
  const { jobs, shrinkBudget: shrinkBudgetThousands } = options;
  const request = {
    submission,
    program,
    seeds,
    uses: references,
    ownScenarios,
    only: scenarioIds,
    recordsDir: displayPath(join(root, '.lab', 'servers')),
    jobs,
    ...(shrinkBudgetThousands === undefined ? {} : { shrinkBudget: 1000 * shrinkBudgetThousands }),
  };
  if (options.inspect) {
    const { inspect } = await import('./inspect.ts');
    const lastFailure = readState(root).labs[lab.slug]?.lastFailure;
    return inspect(
      ui,
      lab,
      { submission, uses: references, ownScenarios },
      { scenario: selectedIds?.[0], seed: options.seed, lastFailure },
    );
  }
  const output = options.json ? 'json' : options.verbose ? 'verbose' : 'short';
  const memory = await openMemory(root, lab.slug, request);
  // The workers start on other cores while this process builds. Known sources may need none.
  using _workers = options.watch || !rememberedBuildOf(memory) ? keepWorkersReady(jobs) : undefined;
  if (options.watch) {
    const { watch } = await import('./watch.ts');
    // Without `await`, the workers would be disposed at once.
    return await watch(
      ui,
      { root, lab: courseLab, options: request, output, trackIds },
      watchActions(ui, root, lab),
    );
  }

  const style = { ...ui.style, replayArguments: program && programFlag(program) };
  const report = await runTest(
    { ...ui, style },
    { root, lab, options: { ...request, memory }, output, trackIds },
  );
  if (output === 'json' || program !== undefined) return exitCodeOf(report);
  if (report.verdict === 'passed') {
    if (scope)
      ui.out(
        '',
        `Your track has ${describeScope(scope)} of ${lab.slug}; --all tests the whole lab.`,
      );
    if (!countsAsScore(lab, request)) ui.out('', UNSCORED_NOTICE);
    if (findDrill() === undefined)
      ui.out('', ...formatNextSteps(suggestNextSteps(await readProgress(root), lab.slug), ui));
    else
      ui.out(
        '',
        `No run shows the bug. If this was the test of ${DRILL_FILE}, you have repaired it.`,
      );
  }
  return exitCodeOf(report);
}

/** The ids of the scenarios of a task, and of those that the student has added to its lab. */
function withOwnScenarios(task: Task, lab: Lab): string[] {
  const ownParts = lab.parts.filter(({ id }) => !task.lab.parts.some((part) => part.id === id));
  return [...scenarioIdsOf(task), ...scenariosOf({ parts: ownParts }).map(({ id }) => id)];
}

/**
 * This notice is printed on every run, because it is easy to forget that `--with-reference` is
 * remembered.
 */
function formatReferenceNotice(references: Readonly<Record<string, string>>): string[] {
  const labs = Object.keys(references);
  return labs.length === 0
    ? []
    : [`On our ${labs.join(' and ')}, not yours (--with-reference none for yours)`];
}
