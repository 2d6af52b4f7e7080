/**
 * Rules that are checked at every event: when reduce tasks begin, and which files appear on the
 * file service.
 */

import type { Invariant, NodeId, Scenario } from 'faultlab';
import { lastCalls, recordCalls } from '../../kit/calls.ts';
import { formatSeconds } from '../../kit/format.ts';
import { attemptRecorder, attemptsOf, endedTasks } from './attempts.ts';
import {
  differenceOf,
  type SubmittedJob,
  submittedJobsOf,
  WRONG_OUTPUT_HINT,
} from './job-client.ts';
import type { MapReduceContract } from './types.ts';

/** A reduce task needs pairs from all map tasks, so it must not begin before all have ended. */
function phaseOrder(): Invariant<MapReduceContract> {
  return {
    name: 'phases',
    onEmit(worker, name, value, context) {
      if (name !== 'begins') return;
      const { job: id, phase, task } = value;
      const submission = submittedJobsOf(context).find(({ job }) => job.id === id);
      if (phase !== 'reduce' || submission === undefined) return;
      const ended = endedTasks(attemptsOf(context), id, 'map');
      const unfinished = [...submission.job.inputs.keys()].filter((map) => !ended.has(map));
      if (unfinished.length === 0) return;
      context.fail({
        kind: 'safety',
        ruleId: 'phases',
        rule: 'A reduce task needs the output of every map task, so it begins after all of them (MapReduce, §3.1)',
        evidence: `reduce ${task} began on ${worker} at ${formatSeconds(context.nowMs)}; no worker had run map ${unfinished.join(', ')} to the end`,
        lookAt: 'is a map task done when it was given to a worker?',
      });
    },
  };
}

/**
 * The output of map tasks stays on the workers. The file service holds inputs and outputs of jobs.
 */
function mapOutputStaysLocal(): Invariant<MapReduceContract> {
  const reducers = new Set<NodeId>();
  return {
    name: 'own disks',
    onEmit(node, name, value, context) {
      if (name === 'begins' && value.phase === 'reduce') reducers.add(node);
      if (name !== 'holds') return;
      const { name: file, text, by } = value;
      if (!by.startsWith('w') || reducers.has(by)) return;
      context.fail({
        kind: 'contract',
        ruleId: 'map-output',
        rule: 'The output of a map task stays on the disk of its worker (handout, The contract)',
        evidence: `${by}, which has run no reduce task, wrote ${text.length} characters to ${file} on ${node} at ${formatSeconds(context.nowMs)}`,
        lookAt: 'which nodes need the pairs of a map task, and where do they get them?',
      });
    },
  };
}

/**
 * An output file is complete or absent (from part B on), and none appears after its job (from part
 * C on).
 */
function atomicOutputs(part: string): Invariant<MapReduceContract> {
  return {
    name: 'outputs',
    onEmit(_node, name, value, context) {
      if (name !== 'holds') return;
      const { name: file, text, by } = value;
      const writers = submittedJobsOf(context).filter(({ job }) => job.outputs.includes(file));
      const submission = writers.at(-1);
      if (submission === undefined) return;
      const differenceFor = ({ job, expected }: SubmittedJob) =>
        differenceOf(expected[job.outputs.indexOf(file)] ?? '', text);
      const isCollected = submission.doneMs !== undefined;
      const difference = differenceFor(submission);
      if (!isCollected && difference === undefined) return;
      const finishedJob = isCollected
        ? submission
        : writers.slice(0, -1).find((earlier) => !differenceFor(earlier));
      if (finishedJob !== undefined && part !== 'B') {
        const currentJobText = isCollected ? '' : `, where ${submission.job.id} is to write now`;
        context.fail({
          kind: 'safety',
          ruleId: 'late-output',
          rule: 'When a job is done its output files belong to the caller, and no file appears there later (contract, CoordinatorLike.run)',
          evidence: `${finishedJob.job.id} was done at ${formatSeconds(finishedJob.doneMs ?? 0)}, and its outputs were taken away; at ${formatSeconds(context.nowMs)} ${by} created ${file} again${currentJobText}`,
          lookAt:
            'which node renames the draft of an attempt, and what may have changed since it decided to?',
          picture: lastCalls(context, {
            title: `that give the name ${file}`,
            pick: ({ args }) => (args as { to?: unknown } | null)?.to === file,
          }),
        });
      }
      if (finishedJob !== undefined || difference === undefined) return;
      const { description, isPartial } = difference;
      context.fail({
        kind: 'safety',
        ruleId: isPartial ? 'half-output' : 'output',
        rule: isPartial
          ? 'An output file is complete or absent, at every moment (contract, CoordinatorLike.run)'
          : 'The outputs of a job are those of a sequential run (contract, CoordinatorLike.run)',
        evidence: `at ${formatSeconds(context.nowMs)} ${by} made ${file} hold ${text.length} characters: it ${description}`,
        lookAt: isPartial
          ? 'what does a reader find in this file while it is being written?'
          : WRONG_OUTPUT_HINT,
      });
    },
  };
}

/** Creates the invariants for one run. */
export function invariants({ id }: Scenario<MapReduceContract>): Invariant<MapReduceContract>[] {
  const part = id.charAt(0);
  const common = [
    recordCalls('rename', 'remove'),
    attemptRecorder(),
    phaseOrder(),
    mapOutputStaysLocal(),
  ];
  return part === 'A' ? common : [...common, atomicOutputs(part === 'H' ? 'C' : part)];
}
