/** Writes the HTML page of a run, by default to `.lab/view/`. */

import { basename, join } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { stateDiagramOf } from '../../grader/trace/state-table.ts';
import {
  buildRunPage,
  buildRunPageAndCode,
  type RunPageOptions,
} from '../../grader/viewer/run/page.ts';
import type { Ui } from '../terminal/ui.ts';
import { findWorkspace } from '../workspace/workspace.ts';
import { type ChosenRun, replayChosenRun, shownSourcesOf } from './choose-run.ts';

/** Where the page of a run is written by default. */
export function pageFile(slug: string, scenario: string, seed: number): string {
  return join(findWorkspace(), '.lab', 'view', `${slug}-${scenario}-${seed}.html`);
}

/** Replays a run for its page. @throws {SubmissionBuildError} when it does not build */
export async function pageOptionsOf(
  ui: Pick<Ui, 'command'>,
  run: ChosenRun,
  showsCode = run.isOwnWork,
): Promise<RunPageOptions> {
  const { lab, scenario, shrunk } = run;
  const replay = await replayChosenRun(run);
  return {
    replay,
    sources: showsCode ? shownSourcesOf(run, replay) : {},
    stateDiagram: stateDiagramOf(lab),
    title: scenario.title,
    lab: lab.title,
    scenario: scenario.id,
    command: `${ui.command} ${run.command}`,
    shrunk: shrunk?.description,
  };
}

export async function writePage(file: string, options: RunPageOptions): Promise<void> {
  writeAtomically(file, await buildRunPage(options));
}

/** Writes the code to a file of its own, so that whoever is sent the page does not get it. */
export async function writePageAndCode(file: string, options: RunPageOptions): Promise<void> {
  const codeFile = file.replace(/\.html$/, '.code.js');
  const { html, script } = await buildRunPageAndCode(options, basename(codeFile));
  writeAtomically(codeFile, script);
  writeAtomically(file, html);
}
