/** Writes the HTML page of a run, by default to `.lab/view/`. */
import { join } from 'node:path';
import { writeAtomically } from '../../grader/os/files.ts';
import { buildRunPage, type RunPageOptions } from '../../grader/viewer/run/page.ts';
import { findWorkspace } from '../workspace/workspace.ts';

/** Where the page of a run is written by default. */
export function pageFile(slug: string, scenario: string, seed: number): string {
  return join(findWorkspace(), '.lab', 'view', `${slug}-${scenario}-${seed}.html`);
}

export async function writePage(file: string, options: RunPageOptions): Promise<void> {
  writeAtomically(file, await buildRunPage(options));
}
