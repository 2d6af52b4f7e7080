/** The leads of a failure in the student's own work, for the terminal and for `lab open`. */

import { describeLeads } from '../../grader/grading/leads.ts';
import { recallLeads } from '../../grader/grading/memory.ts';
import { withSession } from '../../grader/grading/replay.ts';
import { isSimulated, type Lab } from '../../grader/lab/lab.ts';
import { findDrill } from '../../grader/os/workspace.ts';
import type { ChosenRun } from '../runs/choose-run.ts';
import { UsageError } from '../terminal/errors.ts';
import { openMemory } from '../workspace/memory.ts';
import { findWorkspace, workLanguage } from '../workspace/workspace.ts';

/** Undefined if there are leads. */
export function whyNoLeads(root: string, lab: Lab): string | undefined {
  if (findDrill(root) !== undefined) return 'drills and exams have no leads';
  if (lab.withholdsLeads) return 'your course has switched the leads off';
  if (!isSimulated(lab)) return `${lab.slug} does not run in the simulator, so it has no leads`;
  if (workLanguage(root, lab) !== 'typescript') return 'only work in TypeScript has leads';
  return undefined;
}

/** @throws {UsageError} if there are none */
export function requireLeads(root: string, lab: Lab): void {
  const problem = whyNoLeads(root, lab);
  if (problem !== undefined) throw new UsageError({ problem, advice: 'ask for another hint' });
}

/** @throws {SubmissionBuildError} when it does not build */
export async function leadsOf({ options, shrunk }: ChosenRun): Promise<string[]> {
  const run = { ...options, ...(shrunk && { plan: shrunk.plan }) };
  return recallLeads(await openMemory(findWorkspace(), options.lab, options), run, () =>
    withSession(options, (session) => describeLeads(session, run)),
  );
}
