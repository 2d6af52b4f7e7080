/**
 * The entry point of the process in which `replays.ts` runs a student's code. It has the server's
 * working directory, so it finds the same workspace.
 */

import type { BuildResult, RunSelector } from '../../grader/app/backend.ts';
import { runScriptToFrame } from '../../grader/app/steering.ts';
import { generateQuestions } from '../../grader/grading/replay.ts';
import type { SteeringScript } from '../../grader/lab/steering-script.ts';
import { chooseBug, readBugs } from '../../grader/notes/bugs.ts';
import { serveProcessJobs } from '../../grader/os/job-process.ts';
import { runPageData } from '../../grader/viewer/run/convert.ts';
import { readAnswers } from '../explain/answers.ts';
import { beginNoteOf } from '../explain/note.ts';
import { leadsOf, requireLeads } from '../grading/leads.ts';
import { chooseRun } from '../runs/choose-run.ts';
import { pageOptionsOf } from '../runs/page.ts';
import { ProgramCache, type ProgramChoice } from '../steering/program.ts';
import { resolveSteeringStart, type StartChoice } from '../steering/start.ts';
import { isUserError } from '../terminal/errors.ts';
import { openMemory } from '../workspace/memory.ts';
import { noteFilesOf } from '../workspace/note-files.ts';
import { findLab, resolveReferences } from '../workspace/select.ts';
import { findWorkspace, requireWorkFolder } from '../workspace/workspace.ts';
import { catchBuildProblems } from './build-result.ts';

export type ReplayJob =
  | {
      readonly type: 'page';
      readonly lab: string;
      readonly run: RunSelector;
      readonly command: string;
    }
  | { readonly type: 'leads'; readonly lab: string; readonly run: RunSelector }
  | { readonly type: 'note'; readonly lab: string; readonly scenario: string | undefined }
  | { readonly type: 'questions'; readonly lab: string }
  | { readonly type: 'steeringStart'; readonly choice: StartChoice }
  | {
      readonly type: 'steeringFrame';
      readonly choice: ProgramChoice;
      readonly script: SteeringScript;
    };

/** An error loses its class between processes, so user errors are sent as results. */
export type ReplayResult<Value> =
  BuildResult<Value> | { readonly kind: 'refused'; readonly message: string };

const programCache = new ProgramCache(findWorkspace());

async function runJob(job: ReplayJob): Promise<unknown> {
  if (job.type === 'steeringStart')
    return resolveSteeringStart(findWorkspace(), programCache, job.choice);
  if (job.type === 'steeringFrame') {
    const { session, labs } = await programCache.open(job.choice);
    return runScriptToFrame(session, job.script, labs);
  }
  if (job.type === 'page' || job.type === 'leads') {
    const { scenario, seed, isShrunk } = job.run;
    const run = await chooseRun(job.lab, scenario, { seed, shrunk: isShrunk });
    if (job.type === 'page') return runPageData(await pageOptionsOf(job, run));
    requireLeads(findWorkspace(), run.lab);
    return leadsOf(run);
  }
  const [root, lab] = [findWorkspace(), await findLab(job.lab).load()];
  if (job.type === 'note') {
    const bugs = job.scenario ? readBugs(noteFilesOf(root), lab.slug) : [];
    return beginNoteOf(root, lab, chooseBug(bugs, job.scenario));
  }
  const submission = requireWorkFolder(root, lab);
  const target = { lab: lab.slug, submission, uses: resolveReferences(root, lab) };
  const answers = readAnswers(submission, lab.slug);
  return generateQuestions(target, { answers }, await openMemory(root, lab.slug, target));
}

serveProcessJobs(async (job: ReplayJob): Promise<ReplayResult<unknown>> => {
  try {
    return await catchBuildProblems(() => runJob(job));
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { kind: 'refused', message: error.message };
  }
});
