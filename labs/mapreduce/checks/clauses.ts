/** What a submission must keep: the text of CONTRACT.md, and the wording of each failure. */
import { defineClauses } from 'faultlab';
import {
  DISK_BYTES_MAX,
  DURABLE_AFTER_MS,
  EXTRA_ATTEMPTS_MAX,
  FIRST_TASK_MS,
  IDLE_REQUESTS_PER_S_MAX,
  RECOVERY_MS,
  SLOWDOWN_FACTOR,
  STRAGGLER_JOB_MS_MAX,
} from './limits.ts';

const WITHOUT_FAULTS = 'While nothing fails';
const FROM_PART_B = 'From part B on';
const FROM_PART_C = 'From part C on';

export const clauses = defineClauses({
  output: {
    text: 'When `run` resolves, the output files have the same lines as those of a sequential run, in any order. A task may run more than once.',
    headline: 'The outputs of a job are those of a sequential run',
    source: 'contract, CoordinatorLike.run',
    hint: 'which tasks made this output, and from which inputs?',
  },
  rejected: { kind: 'contract', text: '`run` never rejects.', source: 'contract, CoordinatorLike' },
  phases: {
    text: 'No reduce task begins before every map task of its job has ended.',
    source: 'MapReduce, §3.1',
    hint: 'what made the coordinator count these map tasks as done?',
  },
  notRun: {
    kind: 'contract',
    text: 'Only workers run the functions of a job, and each task runs on its real input.',
    source: 'contract, Functions',
    hint: 'which code calls the functions that each worker gets, and with what?',
  },
  mapOutput: {
    kind: 'contract',
    text: 'The pairs of a map task stay on the disk of its worker, or in its memory, and go only to other workers. Workers write only the texts of reduce tasks to the file service. They may choose any file names.',
    headline: 'The pairs of a map task stay on its worker, where other workers fetch them',
    hint: 'which nodes need the pairs of a map task, and where do they get them?',
  },
  slowJob: {
    kind: 'liveness',
    when: WITHOUT_FAULTS,
    text: 'A job is done within 1 s plus 1.5 times what its work takes when the workers share it evenly.',
    headline: 'Without faults, a job is done within 1 s plus 1.5 times what its work takes',
    hint: 'when is a worker without a task, and what does it wait for then?',
  },
  lateBegin: {
    kind: 'liveness',
    when: WITHOUT_FAULTS,
    text: `The first task of a job begins within ${FIRST_TASK_MS / 1000} s.`,
    hint: 'how does a worker learn of a new job?',
  },
  idleWorker: {
    kind: 'liveness',
    when: WITHOUT_FAULTS,
    text: 'In a job with enough tasks, every worker gets at least one.',
    hint: 'does this worker still ask for tasks, and what is the reply?',
  },
  chatter: {
    kind: 'contract',
    when: WITHOUT_FAULTS,
    text: `While there is no job, a worker costs at most ${IDLE_REQUESTS_PER_S_MAX} requests per second.`,
    hint: 'how often does an idle worker ask, and which timers are still running?',
  },
  halfOutput: {
    when: FROM_PART_B,
    text: 'An output file is complete or absent at every moment.',
    source: 'contract, CoordinatorLike.run',
    hint: 'what does a reader find in this file while it is being written?',
  },
  notDone: {
    kind: 'liveness',
    when: FROM_PART_B,
    text: `Once nothing fails any more, a job is done within ${RECOVERY_MS / 1000} s, even if only one worker is left.`,
    hint: 'which task is not done, and what would make a worker run it?',
  },
  diskGrows: {
    kind: 'contract',
    when: FROM_PART_B,
    text: `A worker removes the pairs of earlier jobs: after eight small jobs, its disk holds at most ${DISK_BYTES_MAX / 1024} KiB.`,
    headline: 'A worker removes the map output of earlier jobs from its disk',
    hint: 'what tells a worker that a job is over?',
  },
  lateOutput: {
    when: FROM_PART_C,
    text: 'Once a job is done, no file appears under the name of one of its outputs. The caller has taken them away, and the next job may use the same names.',
    headline:
      'When a job is done its output files belong to the caller, and no file appears there later',
    source: 'contract, CoordinatorLike.run',
    hint: 'which node renames the draft of an attempt, and what may have changed since it decided to?',
  },
  straggler: {
    kind: 'liveness',
    when: FROM_PART_C,
    text: `When one of four workers is ${SLOWDOWN_FACTOR} times slower, 12 map and 4 reduce tasks are done within ${STRAGGLER_JOB_MS_MAX / 1000} s.`,
    headline: `A job is done within ${STRAGGLER_JOB_MS_MAX / 1000} s when one of four workers is ${SLOWDOWN_FACTOR} times slower`,
    hint: 'what does the job wait for at its end, and who else could do that?',
  },
  needlessRuns: {
    kind: 'contract',
    when: FROM_PART_C,
    text: `While nothing fails, 32 tasks cost at most ${32 + EXTRA_ATTEMPTS_MAX} runs.`,
    headline: `While nothing fails, a job costs at most ${EXTRA_ATTEMPTS_MAX} runs more than it has tasks`,
    hint: 'what makes the coordinator hand out a task again?',
  },
  runAgain: {
    kind: 'contract',
    when: 'In part D',
    text: `A task that was done ${DURABLE_AFTER_MS / 1000} s before a crash of the coordinator does not run again.`,
    hint: 'what does the coordinator know of this task after its restart?',
  },
});
