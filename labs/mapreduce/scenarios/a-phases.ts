/** Part A: one phase after another, on workers that do not fail. */

import type { Scenario } from 'faultlab';
import { formatSeconds } from '../../kit/format.ts';
import { attemptsOf } from '../checks/attempts.ts';
import {
  defaultInputs,
  FAULT_FREE_LIMIT_TEXT,
  faultFreeLimitMs,
  jobClient,
} from '../checks/job-client.ts';
import { FAULT_FREE_SEEDS } from '../checks/seeds.ts';
import type { MapReduceContract } from '../checks/types.ts';

/** The most requests per second that an idle worker may cause. */
const IDLE_REQUESTS_PER_S_MAX = 30;

export const phases: readonly Scenario<MapReduceContract>[] = [
  {
    id: 'A1',
    title: 'the outputs of a job are those of a sequential run',
    points: 6,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: FAULT_FREE_SEEDS,
    lookAt:
      'who asks whom for work, and what does a reduce task need before it can begin? (MapReduce, §3.1)',
    run(cluster) {
      const jobs = jobClient(cluster);
      const { workMs } = jobs.submit({ words: defaultInputs(6), reduces: 3 });
      jobs.expectDone(faultFreeLimitMs(workMs, 3), FAULT_FREE_LIMIT_TEXT);
      // This job has more outputs than distinct words, so some are empty, and one empty input.
      const small = jobs.submit({ app: 'index', words: [3, 0, 5], reduces: 7, vocabulary: 4 });
      jobs.expectDone(
        faultFreeLimitMs(small.workMs, 3),
        FAULT_FREE_LIMIT_TEXT,
        'what is in an output file when no pair belongs there?',
      );
    },
  },
  {
    id: 'A2',
    title: 'no reduce task begins before the last map task has ended',
    points: 5,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: FAULT_FREE_SEEDS,
    lookAt: 'how does the coordinator know that a map task has ended, and not only begun?',
    run(cluster) {
      const jobs = jobClient(cluster);
      const longTask = cluster.draw.int(0, 6);
      const words = defaultInputs(7).map((count, i) => (i === longTask ? 6 * count : count));
      const { workMs } = jobs.submit({ words, reduces: 3 });
      jobs.expectDone(faultFreeLimitMs(workMs, 1), FAULT_FREE_LIMIT_TEXT);
    },
  },
  {
    id: 'A3',
    title: 'all workers get tasks, also after a pause, and also a worker that joins late',
    points: 5,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: FAULT_FREE_SEEDS,
    lookAt: 'what does a worker do when there is nothing to do?',
    run(cluster) {
      const { w4 } = cluster.ids;
      const workers = cluster.nodes.filter((node) => node.startsWith('w'));
      cluster.absent(w4);
      const jobs = jobClient(cluster);
      jobs.submit({ words: defaultInputs(2), reduces: 1 });
      jobs.expectDone(faultFreeLimitMs({ map: 400, reduce: 200 }, 1), FAULT_FREE_LIMIT_TEXT);
      cluster.run(2000);
      cluster.restart(w4);
      cluster.run(1000);
      const { job, workMs } = jobs.submit({ words: defaultInputs(12), reduces: 4 });
      jobs.expectDone(faultFreeLimitMs(workMs, 4), FAULT_FREE_LIMIT_TEXT);
      const idle = workers.filter(
        (worker) => !attemptsOf(cluster).some((run) => run.worker === worker && run.job === job.id),
      );
      cluster.expect(idle.length === 0, {
        ruleId: 'idle-worker',
        rule: 'All workers take part in a job that has enough tasks (handout, The contract)',
        evidence: `${job.id} had 12 map tasks of equal length, and ${idle.join(', ')} ran none of its tasks${cluster.describeSilence(...idle)}`,
      });
    },
  },
  {
    id: 'A4',
    title: 'idle workers send few messages, and a new job begins at once',
    points: 4,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: FAULT_FREE_SEEDS,
    lookAt: 'how often does a worker ask, and how soon would it have to know?',
    run(cluster) {
      const jobs = jobClient(cluster);
      cluster.run(1000);
      const before = cluster.count('requests');
      cluster.run(2000);
      const perWorker = (cluster.count('requests') - before) / 2 / 4;
      cluster.expect(perWorker <= IDLE_REQUESTS_PER_S_MAX, {
        kind: 'contract',
        ruleId: 'chatter',
        rule: `While there is no job, a worker costs at most ${IDLE_REQUESTS_PER_S_MAX} requests a second (handout, The contract)`,
        evidence: `there was no job, and each of 4 workers cost ${perWorker.toFixed(0)} requests a second`,
      });
      const { job, submittedMs } = jobs.submit({ words: defaultInputs(1), reduces: 1 });
      const firstAttempt = () => attemptsOf(cluster).find((run) => run.job === job.id);
      cluster.runUntil(() => firstAttempt() !== undefined, 500);
      cluster.expect(firstAttempt() !== undefined, {
        ruleId: 'late-begin',
        rule: 'A job begins within half a second (handout, The contract)',
        evidence: `${job.id} was ordered at ${formatSeconds(submittedMs)}, and no map task had begun at ${formatSeconds(cluster.nowMs)}`,
      });
      jobs.expectDone(faultFreeLimitMs({ map: 200, reduce: 50 }, 1), FAULT_FREE_LIMIT_TEXT);
    },
  },
];
