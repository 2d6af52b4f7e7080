/** Part C: workers that continue after a long pause, and workers that are slow. */
import { type Cluster, type NodeId, planned, type Scenario, type WireMessage } from 'faultlab';
import { s } from '../../kit/words.ts';
import { COORDINATOR, type Run } from '../contract.ts';
import { actions, mend, plan, workersOf } from '../faults.ts';
import { type Order, orders, usual } from '../orders.ts';
import { bars, endedTasks, hasEnded, type Ran, runsOf } from '../runs.ts';
import { MENDED, MENDED_MS } from './leases.ts';
import { CALM, calmMs } from './phases.ts';

const DIRECTED = { test: 3, grade: 20 };
const RANDOM = { test: 8, grade: 60 };

const LATE_MS = 5000;
const SLOWER = 40;
const SLOW_JOB_MS = 3000;
/** On a calm cluster, how many runs may be needless. */
const SPARE_RUNS = 3;

/** Each is a moment in the work of a reduce task at which a pause does most harm. */
const MOMENTS: readonly ((
  message: WireMessage,
  hasWritten: ReadonlySet<NodeId>,
) => NodeId | undefined)[] = [
  // Half of the output is written …
  ({ kind, method, from }) => (kind === 'request' && method === 'write' ? from : undefined),
  // … or all of it, and nobody knows …
  ({ kind, method, to }, hasWritten) =>
    kind === 'reply' && method === 'write' && hasWritten.has(to) ? to : undefined,
  // … or the coordinator has just been told …
  ({ from, to }, hasWritten) => (to === COORDINATOR && hasWritten.has(from) ? from : undefined),
  // … or it has answered.
  ({ from, to }, hasWritten) => (from === COORDINATOR && hasWritten.has(to) ? to : undefined),
];

/** … and one more: the function has ended, and nothing of what it has made has left the worker. */
const PAUSES = MOMENTS.length + 1;

/** Pauses a worker at such a moment. Returns which worker it was, once it has happened. */
function pauseAtMoment(cluster: Cluster): () => NodeId | undefined {
  const isMoment = MOMENTS[cluster.seed % PAUSES];
  const hasWritten = new Set<NodeId>();
  let paused: NodeId | undefined;
  const pause = (worker: NodeId | undefined) => {
    if (paused !== undefined || !worker?.startsWith('w')) return;
    paused = worker;
    cluster.after(0, () => cluster.pause(worker));
  };
  cluster.filter((message) => {
    pause(isMoment?.(message, hasWritten));
    if (message.kind === 'request' && message.method === 'write') hasWritten.add(message.from);
    return undefined;
  });
  cluster.onEmit((node, name, value) => {
    if (!isMoment && name === 'ends' && (value as Run).phase === 'reduce') pause(node);
  });
  return () => paused;
}

/**
 * What a worker tells the coordinator while it is at a reduce task, and right after it: not its questions for work, as
 * a late one would take a task that nobody does.
 */
function newsOfReduces(cluster: Cluster): (message: WireMessage) => boolean {
  const toldAfter = new Map<Ran, number>();
  return ({ from, to }) => {
    const run = runsOf(cluster).findLast(({ worker }) => worker === from);
    if (to !== COORDINATOR || run?.phase !== 'reduce') return false;
    if (!hasEnded(run)) return true;
    const told = toldAfter.get(run) ?? 0;
    toldAfter.set(run, told + 1);
    return told < 2;
  };
}

/** The next job writes to the same names, as one does that runs every night. */
function nextNight(cluster: Cluster, between: () => void): void {
  const jobs = orders(cluster);
  jobs.order({ words: usual(6), reduces: 4 });
  cluster.run(cluster.draw.int(50, 700));
  between();
  jobs.settle(MENDED_MS, MENDED);
  cluster.run(2000); // the invariant `outputs` watches
}

/** After a plan: the first job is done, and then a second one, while workers that were paused continue. */
export function settleTwice(cluster: Cluster): void {
  if (orders(cluster).last === undefined) return;
  const paused = workersOf(cluster).filter((worker) => cluster.isPaused(worker));
  mend(cluster, paused.slice(0, 2));
  orders(cluster).settle(MENDED_MS, MENDED);
  nextNight(cluster, () => {
    for (const worker of paused) cluster.resume(worker);
  });
}

export const zombies: readonly Scenario[] = [
  {
    id: 'C1',
    title: 'a paused worker whose task was done by others changes nothing when it continues',
    points: 7,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: { test: 2 * PAUSES, grade: 6 * PAUSES },
    lookAt:
      'the worker may be paused between any two lines of your code: which of the lines after it can do harm?',
    run(cluster) {
      const jobs = orders(cluster);
      const paused = pauseAtMoment(cluster);
      jobs.order({ words: usual(6), reduces: 4 });
      jobs.settle(MENDED_MS, MENDED);
      const resumeAll = () => {
        for (const worker of workersOf(cluster)) cluster.resume(worker);
      };
      cluster.note(`the outputs are taken away${paused() ? `; ${paused()} is still paused` : ''}`);
      // Before the next job begins, or when it is under way.
      if (Math.floor((cluster.seed - 1) / PAUSES) % 2 === 0) {
        resumeAll();
        cluster.run(1500);
      }
      nextNight(cluster, resumeAll);
    },
  },
  {
    id: 'C2',
    title: `a worker that is ${SLOWER} times slower does not delay the job`,
    points: 6,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: DIRECTED,
    lookAt: 'what could the workers do that have no task? (MapReduce, §3.6)',
    run(cluster) {
      const jobs = orders(cluster);
      cluster.cpu(cluster.draw.pick(workersOf(cluster)), { speed: 1 / SLOWER });
      cluster.run(200);
      const { orderedMs } = jobs.order({ words: usual(12), reduces: 4 });
      const limit = `within ${SLOW_JOB_MS / 1000} s when one of four workers is ${SLOWER} times slower`;
      const { doneMs = 0 } = jobs.settle(SLOW_JOB_MS, limit);
      cluster.reportMetric(`done after ${s(doneMs - orderedMs)}`);
      for (const line of bars(cluster, orderedMs)) cluster.reportMetric(line);
    },
  },
  {
    id: 'C3',
    title: 'a task that takes much longer than the others is completed',
    points: 5,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: DIRECTED,
    lookAt: 'how does the coordinator tell a worker that is busy from one that is gone?',
    run(cluster) {
      const jobs = orders(cluster);
      // 8 s: longer than the coordinator should wait for a silent worker.
      const { workMs } = jobs.order({ words: [2000, ...usual(4)], reduces: 2 });
      jobs.settle(calmMs(workMs, 1), CALM);
    },
  },
  {
    id: 'C4',
    title: 'on a calm cluster hardly any task runs twice',
    points: 5,
    nodes: { m: 1, f: 1, w: 4 },
    seeds: DIRECTED,
    lookAt: 'which tasks are worth a second worker, and when?',
    run(cluster) {
      const jobs = orders(cluster);
      const words = Array.from({ length: 24 }, () => cluster.draw.int(35, 65));
      words[cluster.draw.int(0, 23)] = 150;
      const order = jobs.order({ words, reduces: 8 });
      jobs.settle(calmMs(order.workMs, 3), CALM);
      expectFewRuns(cluster, order);
    },
  },
  {
    id: 'C5',
    title: 'late messages change nothing about a task or a job that is done',
    points: 4,
    nodes: { m: 1, f: 1, w: 3 },
    seeds: DIRECTED,
    lookAt: 'a message arrives after five seconds: which job, task and attempt is it about?',
    run(cluster) {
      const jobs = orders(cluster);
      const isNews = newsOfReduces(cluster);
      let renames = 0;
      cluster.filter((message) => {
        if (message.kind === 'request' && message.method === 'rename') {
          if (renames++ % 3 > 0) return undefined;
          const { from, to } = message.args as { from: string; to: string };
          cluster.note(`the request to rename ${from} to ${to} takes 5 s`);
          return LATE_MS;
        }
        return isNews(message) && cluster.draw.chance(0.4)
          ? cluster.draw.int(300, LATE_MS)
          : undefined;
      });
      cluster.note('some of what workers tell the coordinator takes up to 5 s');
      for (let night = 0; night < 2; night++) {
        jobs.order({ words: usual(12), reduces: 2 });
        jobs.settle(MENDED_MS, MENDED);
        cluster.run(cluster.draw.pick([100, LATE_MS]));
      }
      cluster.run(LATE_MS); // the invariant `outputs` watches
    },
  },
  {
    id: 'C6',
    title:
      'through pauses, slow workers, crashes and cuts, the outputs are right, and none appears late',
    points: 3,
    nodes: { m: 1, f: 1, w: 5 },
    seeds: RANDOM,
    lookAt: 'which worker acts on something that is no longer true?',
    ...planned(
      actions,
      plan(['pauseWorker', 'slowWorker', 'crashWorker', 'loseDisk', 'cutWorker']),
    ),
    run: settleTwice,
  },
];

function expectFewRuns(cluster: Cluster, { job, orderedMs }: Order): void {
  const runs = runsOf(cluster).filter((run) => run.job === job.id);
  const tasks = job.inputs.length + job.outputs.length;
  const twice =
    runs.length - endedTasks(runs, job.id, 'map').size - endedTasks(runs, job.id, 'reduce').size;
  cluster.expect(twice <= SPARE_RUNS, {
    kind: 'contract',
    ruleId: 'needless-runs',
    rule: `On a calm cluster a job of ${tasks} tasks costs at most ${tasks + SPARE_RUNS} runs (handout, The contract)`,
    evidence: `no worker failed, and the ${tasks} tasks of ${job.id} were run ${runs.length} times`,
    picture: bars(cluster, orderedMs),
  });
}
