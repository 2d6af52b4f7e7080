/** The entry point of the worker thread that grades a specification. */
import { workerData } from 'node:worker_threads';
import type { SpecificationScenario } from '../../lab/scenario.ts';
import { serveThreadJobs } from '../../os/worker-thread.ts';
import type { BuildProblem, SeedResult } from '../../results/report.ts';
import { checkScenario, problemsOf, type SpecificationSubmission } from './check.ts';

export type SpecificationJob =
  | { readonly type: 'problems' }
  | { readonly type: 'scenario'; readonly scenario: SpecificationScenario };

/** A `problems` job gets the problems; a `scenario` job gets its result. */
export type SpecificationReply = readonly BuildProblem[] | SeedResult;

const specification = workerData as SpecificationSubmission;

serveThreadJobs<SpecificationJob, SpecificationReply>((job) =>
  job.type === 'problems' ? problemsOf(specification) : checkScenario(specification, job.scenario),
);
