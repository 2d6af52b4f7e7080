/** `lab view [lab] [scenario]`: renders one run as an HTML page, and opens it in the browser. */

import { basename, join, resolve } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { problemLines } from '../../grader/report/terminal.ts';
import { exitCodeOf } from '../../grader/results/report.ts';
import { SubmissionBuildError } from '../../grader/submission/load.ts';
import { pageOf } from '../../grader/viewer/run/page.ts';
import { PAGE_SIGNATURE } from '../../grader/viewer/shared/page-signature.ts';
import { defineCommand } from '../command.ts';
import { chooseRun, RUN_OPTIONS, resolveLabAndScenario } from '../runs/choose-run.ts';
import { ObsoleteFailureError, showObsoleteFailure } from '../runs/obsolete-failure.ts';
import { pageFile, pageOptionsOf, writePage, writePageAndCode } from '../runs/page.ts';
import { openInBrowser } from '../terminal/browser.ts';
import { readStoredRun } from '../workspace/notes.ts';
import { requireReplaceable } from '../workspace/output-file.ts';
import { displayPath, findWorkspace } from '../workspace/workspace.ts';

export const command = defineCommand({
  summary: 'show one run as a page, with every message and the broken rule',
  arguments: {
    lab: {
      type: 'optional',
      help: 'the lab, or a file of .lab/failures or notes (default: the last lab)',
    },
    scenario: { type: 'optional', help: 'default: the one that failed last' },
  },
  options: {
    seed: RUN_OPTIONS.seed,
    whole: { type: 'flag', help: 'the whole run, not the smallest plan that still fails' },
    solution: RUN_OPTIONS.solution,
    mutant: RUN_OPTIONS.mutant,
    submission: RUN_OPTIONS.submission,
    program: RUN_OPTIONS.program,
    out: { type: 'text', value: 'file', help: 'where to write the page (default: .lab/view/)' },
    code: { type: 'flag', help: 'put the code into the page, for whoever gets it' },
    open: { type: 'negatable', help: 'do not open a browser' },
  },
  async run(ui, { lab: firstArg, scenario: secondArg, ...options }) {
    if (options.out !== undefined) requireReplaceable(options.out, PAGE_SIGNATURE, '--out');
    const stored = firstArg?.endsWith('.json') ? readStoredRun('', firstArg) : undefined;
    if (stored !== undefined) {
      const file = resolve(
        options.out ??
          join(findWorkspace(), '.lab', 'view', `note-${basename(firstArg ?? '', '.json')}.html`),
      );
      writeAtomically(file, await pageOf(stored));
      ui.out(`  page  ${displayPath(file)}`);
      if (options.open && ui.interactive) openInBrowser(file);
      return 0;
    }
    const { slug, id, savedFailure } = await resolveLabAndScenario(firstArg, secondArg);
    try {
      const run = await chooseRun(
        slug,
        id,
        options.whole
          ? { seed: savedFailure?.seed, ...options }
          : { ...options, savedFailure, shrunk: true },
      );
      const { scenario } = run;
      const { seed } = run.options;
      // A page that is written elsewhere is meant for other people.
      const isPrivate = run.isOwnWork && options.out === undefined;
      const page = await pageOptionsOf(ui, run, options.code === true || isPrivate);
      const { replay } = page;
      const file = resolve(options.out ?? pageFile(slug, scenario.id, seed));
      await (isPrivate && !options.code ? writePageAndCode : writePage)(file, page);
      const { verdict } = replay.result;
      ui.out(
        `${verdict} with seed ${seed}, ${replay.trace.length} events`,
        `  page  ${displayPath(file)}`,
      );
      if (options.open && ui.interactive) openInBrowser(file);
      return exitCodeOf({ verdict });
    } catch (error) {
      if (error instanceof ObsoleteFailureError) return showObsoleteFailure(ui, error);
      if (!(error instanceof SubmissionBuildError)) throw error;
      ui.out(...problemLines(error.problems, ui.style));
      return 1;
    }
  },
});
