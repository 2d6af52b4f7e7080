/** `lab test [lab]`: grades `work/<lab>/` with the public seeds. */
import { join } from 'node:path';
import { type Lab, pointsOfPart } from '../../grader/lab/lab.ts';
import { hasQuestions } from '../../grader/questions/sheet.ts';
import { exitCodeOf } from '../../grader/results/report.ts';
import { defineCommand } from '../command.ts';
import { FAILURES_SHOWN, gradeAndPrint, showOutcome } from '../grading/print.ts';
import { resultWithin, showTypeErrors, typecheck } from '../grading/typecheck.ts';
import { JOBS, JSON_REPORT, SEEDS, WITH_REFERENCE } from '../options.ts';
import { updateSavedSchedules } from '../runs/schedules.ts';
import { UsageError } from '../terminal/errors.ts';
import type { Ui } from '../terminal/ui.ts';
import { renewTypeSettings } from '../workspace/editor.ts';
import { labFolder } from '../workspace/root.ts';
import {
  countsAsScore,
  labOrLast,
  rememberedReferences,
  selectScenarios,
  selectSeeds,
} from '../workspace/select.ts';
import { changeState, readState, recordReport } from '../workspace/state.ts';
import { displayPath, findWorkspace, startedFolder } from '../workspace/workspace.ts';

const TYPE_CHECK_WAIT_MS = 1500;

export const command = defineCommand({
  summary: 'grade your work; without a lab, the one you worked on last',
  arguments: {
    lab: { type: 'optional' },
    which: { type: 'any', help: 'parts or scenarios: A, B4 or C1 D' },
  },
  options: {
    part: { type: 'text', value: 'letters', help: 'only these parts: A or A,B' },
    scenario: { type: 'text', value: 'ids', help: 'only these: A1,B or the beginning of a title' },
    seeds: SEEDS,
    seed: { type: 'count', value: 'seed', min: 0, help: 'only this seed' },
    watch: { type: 'flag', help: 'test again on every save, the failing scenario first' },
    withReference: WITH_REFERENCE,
    inspect: { type: 'flag', help: 'run one seed in a debugger (default: what failed last)' },
    json: JSON_REPORT,
    jobs: JOBS,
    shrinkBudget: {
      type: 'count',
      value: 'thousands',
      min: 0,
      help: 'of simulation turns, to shrink a failure (default: 1000; 0 for none)',
    },
  },
  async run(ui, { lab: slug, which, ...options }) {
    const root = findWorkspace();
    // `lab test B4 C` means the lab that was worked on last.
    const isScenario = slug !== undefined && /^[a-z]\d*$/i.test(slug);
    const lab = await labOrLast(root, isScenario ? undefined : slug).load();
    const submission = startedFolder(root, lab);
    renewTypeSettings(root);
    const wanted = [isScenario && slug, ...which, options.scenario].filter(Boolean).join(',');
    const only = selectScenarios(lab, { ...options, ...(wanted ? { scenario: wanted } : {}) });
    const conflicting = [
      options.watch && '--watch',
      options.inspect && '--inspect',
      options.json && '--json',
    ];
    if (conflicting.filter(Boolean).length > 1) {
      const what = `${conflicting.filter(Boolean).join(' and ')} do not go together`;
      throw new UsageError({ what, todo: 'choose one of them' });
    }
    const seeds = selectSeeds('test', options);
    const uses = rememberedReferences(root, lab, options.withReference);
    if (!options.json) ui.out(...referenceLines(uses));
    const { jobs, shrinkBudget: shrinkBudgetThousands } = options;
    const request = {
      submission,
      seeds,
      uses,
      only,
      recordsIn: displayPath(join(root, '.lab', 'servers')),
      jobs,
      ...(shrinkBudgetThousands === undefined
        ? {}
        : { shrinkBudget: 1000 * shrinkBudgetThousands }),
    };
    if (options.inspect) {
      const { inspect } = await import('../grading/inspect.ts');
      const last = readState(root).labs[lab.slug]?.lastFailure;
      return inspect(
        ui,
        lab,
        { submission, uses },
        { scenario: only?.[0], seed: options.seed, last },
      );
    }
    if (options.watch) {
      const { watch } = await import('../grading/watch.ts');
      return watch(ui, root, lab, request);
    }

    const controller = new AbortController();
    const types = options.json ? undefined : typecheck(submission, controller.signal, lab.given);
    const report = await gradeAndPrint(ui, lab, request, { silent: options.json ?? false });
    changeState(root, (state) => recordReport(state, report, countsAsScore(lab, seeds)));
    updateSavedSchedules(root, report, seeds);
    if (options.json) {
      ui.out(JSON.stringify(report, null, 2));
      return exitCodeOf(report);
    }
    const errors = types && (await resultWithin(types, TYPE_CHECK_WAIT_MS));
    controller.abort();
    showTypeErrors(ui, report, errors ?? [], displayPath(submission));
    showOutcome(ui, report, only?.length === 1 ? undefined : FAILURES_SHOWN);
    const failed = report.parts.flatMap((p) => p.scenarios).find((s) => s.verdict === 'failed');
    if (failed) ui.out('', `Next: ${ui.command} hint ${lab.slug} ${failed.id}`);
    else if (report.verdict === 'passed') ui.out('', ...nextStepLines(ui, root, lab));
    return exitCodeOf(report);
  },
});

/** Suggests the next step after all tested scenarios have passed. */
function nextStepLines(ui: Ui, root: string, lab: Lab): string[] {
  const earned = readState(root).labs[lab.slug]?.best.parts ?? {};
  const nextPart = lab.parts.find((part) => (earned[part.id] ?? 0) < pointsOfPart(part));
  if (nextPart === undefined) {
    return hasQuestions(lab)
      ? [
          `Next: ${ui.command} explain ${lab.slug}`,
          '      all parts are done; it asks what happened in your own runs',
        ]
      : [`Next: ${ui.command} list`, '      all parts are done; it shows what else there is'];
  }
  if (nextPart.scenarios.length === 0) return [`Next: ${ui.command} explain ${lab.slug}`];
  const handout = displayPath(join(labFolder(lab.slug), 'README.md'));
  return [
    `Next: part ${nextPart.id}, ${nextPart.title}, in ${handout}`,
    `      ${ui.command} test ${lab.slug} ${nextPart.id}`,
  ];
}

/**
 * This notice is printed on every run, because it is easy to forget that `--with-reference` is
 * remembered.
 */
function referenceLines(uses: Readonly<Record<string, string>>): string[] {
  const labs = Object.keys(uses);
  return labs.length === 0
    ? []
    : [`On our ${labs.join(' and ')}, not yours (--with-reference none for yours)`];
}
