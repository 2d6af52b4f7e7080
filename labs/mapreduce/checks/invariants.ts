/**
 * Rules that are checked at every event: when reduce tasks begin, and which files appear on the
 * file service.
 */

import type { Invariant, Scenario } from 'faultlab';
import { lastCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { FILES } from '../contract.ts';
import { attemptRecorder, endedTasks } from './attempts.ts';
import { clauses } from './clauses.ts';
import { diagnoseOutput } from './job-result.ts';
import { diffOutput } from './output-difference.ts';
import { mapOutputComesFromWorkers, mapOutputStaysOnWorkers } from './shuffle.ts';
import { findJob, type SubmittedJob, submittedJobsOf } from './submitted-jobs.ts';
import { stepRecorder } from './task-steps.ts';
import type { MapReduceContract } from './types.ts';

/** A reduce task needs pairs from all map tasks, so it must not begin before all have ended. */
function phaseOrder(): Invariant<MapReduceContract> {
  return {
    name: 'phases',
    onEmit(worker, name, value, context) {
      if (name !== 'begins' || value.phase !== 'reduce') return;
      const inputs = findJob(context, value.job)?.job.inputs ?? [];
      const endedMaps = endedTasks(context, value.job, 'map');
      const unfinishedMaps = [...inputs.keys()].filter((map) => !endedMaps.has(map));
      if (unfinishedMaps.length === 0) return;
      context.violate(
        clauses.phases,
        `reduce ${value.task} began on ${worker} at ${formatSeconds(context.nowMs)}; no worker had run map ${unfinishedMaps.join(', ')} to the end`,
      );
    },
  };
}

/** An output file is complete or absent. From part C on, none may appear once its job is done. */
function atomicOutputs({
  allowsLateOutput,
}: {
  allowsLateOutput: boolean;
}): Invariant<MapReduceContract> {
  return {
    name: 'outputs',
    onEmit(node, name, value, context) {
      if (name !== 'holds' || node !== FILES) return;
      const { name: file, text, by } = value;
      const jobsWithOutput = submittedJobsOf(context).filter(({ job }) =>
        job.outputs.includes(file),
      );
      const submission = jobsWithOutput.at(-1);
      if (submission === undefined) return;
      const differenceFor = ({ job, expectedOutputs }: SubmittedJob) =>
        diffOutput(expectedOutputs[job.outputs.indexOf(file)] ?? '', text);
      const isCollected = submission.doneMs !== undefined;
      const difference = differenceFor(submission);
      if (!isCollected && difference === undefined) return;
      // Any job may have an empty output, so an empty file cannot be attributed to an earlier job.
      const finishedJob = isCollected
        ? submission
        : jobsWithOutput
            .slice(0, -1)
            .findLast((earlierJob) => text !== '' && !differenceFor(earlierJob));
      const diagram = lastCalls(context, {
        title: `that give the name ${file}`,
        pick: ({ method, args }) =>
          method === 'rename' && (args as { to?: unknown } | null)?.to === file,
      });
      if (finishedJob !== undefined && !allowsLateOutput) {
        const currentJobText = isCollected ? '' : `, where ${submission.job.id} is to write now`;
        context.violate(
          clauses.lateOutput,
          `${finishedJob.job.id} was done at ${formatSeconds(finishedJob.doneMs ?? 0)}, and its outputs were taken away; at ${formatSeconds(context.nowMs)} ${by} created ${file} again${currentJobText}`,
          { diagram },
        );
      }
      if (finishedJob !== undefined || difference === undefined) return;
      const evidence = `at ${formatSeconds(context.nowMs)} ${by} made ${file} hold ${text.length} characters: it ${difference.description}`;
      const task = submission.job.outputs.indexOf(file);
      const { origin, hint, hasWrongInput } = diagnoseOutput(context, submission, task);
      if (difference.isPartial && !hasWrongInput)
        context.violate(clauses.halfOutput, evidence, { diagram });
      context.violate(clauses.output, `${evidence}; ${origin}`, { hint });
    },
  };
}

/** The hunt for part B. It allows late outputs, as zombie workers are part C. */
export const PART_B_HUNT_ID = 'H1';

/** Creates the invariants for one run. */
export function invariants({ id }: Scenario<MapReduceContract>): Invariant<MapReduceContract>[] {
  const allowsLateOutput = id.startsWith('B') || id === PART_B_HUNT_ID;
  return [
    attemptRecorder(),
    stepRecorder(),
    phaseOrder(),
    mapOutputStaysOnWorkers(),
    mapOutputComesFromWorkers(),
    ...(id.startsWith('A') ? [] : [atomicOutputs({ allowsLateOutput })]),
  ];
}
