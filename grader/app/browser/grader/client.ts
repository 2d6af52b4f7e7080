/** The page's client for the grader's Web Workers. Pages get this module from `load.ts`. */

import { problemReport } from '../../../grading/assemble.ts';
import { gradeLoaded } from '../../../grading/grade-loaded.ts';
import { codeOf, type Memory } from '../../../grading/memory.ts';
import type { RunnerGradeOptions } from '../../../grading/options.ts';
import { rememberingRunner } from '../../../grading/remembering-runner.ts';
import type { BuildProblem, Report } from '../../../results/report.ts';
import type { Runner } from '../../../runners/runner.ts';
import type { WorkerResponse } from '../../../runners/simulation/jobs.ts';
import { type WorkerCrash, type WorkerHost, WorkerPool } from '../../../runners/simulation/pool.ts';
import { ENDLESS_LOOP } from '../../../runners/simulation/runaway-findings.ts';
import type { SpecificationSubmission } from '../../../runners/specification/check.ts';
import { SpecificationRunner } from '../../../runners/specification/runner.ts';
import { openCheckerThread } from './checker-thread.ts';
import { labOf } from './labs.ts';
import type { ArgumentOf, BundledSubmission, CallName, ResultOf } from './protocol.ts';
import { WorkerConnection, WorkerHungError } from './worker-connection.ts';

export { checkModel } from './checker-thread.ts';
export { labOf };

/** More workers would each spend more time on warming up than they save. */
const WORKERS_MAX = 4;

export interface BrowserGradeOptions extends RunnerGradeOptions {
  readonly memory?: Memory;
  /** The files of the submission by name, for the answers to its questions. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Grades as `lab test` does. Rejects when `signal` aborts, which stops all runs at once. */
export async function grade(
  submission: BundledSubmission,
  options: BrowserGradeOptions,
): Promise<Report> {
  const lab = await labOf(submission);
  const runner = options.memory
    ? rememberingRunner(options.memory, {
        lab: await labOf({ lab: lab.slug }),
        code: codeOf(submission.loaded),
        open: async () => openRunner(submission),
      })
    : openRunner(submission);
  const readFile = (name: string) => options.files?.[name];
  return gradeLoaded(lab, { runner, hash: submission.loaded.hash, readFile }, options);
}

/** As {@link grade}, for a lab in TLA+. */
export function gradeSpecification(
  submission: SpecificationSubmission,
  options: BrowserGradeOptions,
): Promise<Report> {
  const { lab, submittedFiles } = submission;
  const open = () => new SpecificationRunner(lab, openCheckerThread(submission));
  const code = JSON.stringify(submittedFiles);
  const runner = options.memory
    ? rememberingRunner(options.memory, { lab, code, open: async () => open() })
    : open();
  return gradeLoaded(lab, { runner, hash: '', readFile: () => undefined }, options);
}

/** The report on a submission that does not build. */
export const reportProblems = async (lab: string, problems: readonly BuildProblem[]) =>
  problemReport(await labOf({ lab }), problems);

/** The caller must close the runner. */
export const openRunner = (submission: BundledSubmission): Runner =>
  new WorkerPool(webWorkerHost(submission));

/** A submission that is open in a worker of its own. */
export interface GraderConnection {
  /** Runs a function of `rpc-handlers.ts`. Calls are answered in order. */
  call<Name extends CallName>(name: Name, argument: ArgumentOf<Name>): Promise<ResultOf<Name>>;
  /** Whether the connection was closed or its worker has died. Further calls reject. */
  hasEnded(): boolean;
  /** Cancels the calls in progress, which reject with an `AbortError`. */
  close(): void;
}

export function connect(submission: BundledSubmission): GraderConnection {
  const worker = new WorkerConnection(submission);
  return {
    call: <Name extends CallName>(name: Name, argument: ArgumentOf<Name>) =>
      worker.request({ type: 'call', name, argument }) as Promise<ResultOf<Name>>,
    hasEnded: () => worker.hasEnded,
    close: () => worker.close(),
  };
}

function webWorkerHost(submission: BundledSubmission): WorkerHost {
  return {
    // One core is left to the page.
    workersMax: Math.min(WORKERS_MAX, Math.max(1, navigator.hardwareConcurrency - 1)),
    advice: 'check the connection, and reload the page',
    start({ onResponse, onCrash }) {
      // A job's final response is held back until the worker is idle and can be reused.
      let lastResponse: WorkerResponse = { type: 'ready' };
      const worker = new WorkerConnection(submission, (answer) => {
        if (answer.type === 'begin' || answer.type === 'seed') onResponse(answer);
        else lastResponse = answer;
      });
      const forwardResult = (request: Promise<unknown>) =>
        request.then(
          () => onResponse(lastResponse),
          (error: Error) => {
            worker.close();
            onCrash(crashFromError(error));
          },
        );
      forwardResult(worker.ready);
      return { send: (job) => void forwardResult(worker.request(job)), kill: () => worker.close() };
    },
  };
}

const crashFromError = (error: Error): WorkerCrash =>
  error instanceof WorkerHungError
    ? { limit: { ...ENDLESS_LOOP, evidence: error.message } }
    : { cause: `the error "${error.message}"` };
