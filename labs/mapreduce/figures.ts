/** The figures of the handout. Runs have tiny jobs, because the scenarios are too busy. */
import type { Figure } from 'faultlab';
import type { MapReduceCluster, MapReduceContract } from './checks/types.ts';
import { withWorkers } from './checks/workers.ts';
import { COORDINATOR, FILES } from './contract.ts';

/** Begins a word count with one map task and one reduce task. The caller takes the output away. */
function submit(cluster: MapReduceCluster): void {
  cluster.invoke(FILES, 'put', 'input', 'to be or not to be');
  const job = { id: 'job', app: 'count', inputs: ['input'], outputs: ['output'] } as const;
  cluster.request(COORDINATOR, 'run', [job], () =>
    cluster.after(0, () => {
      cluster.invoke(FILES, 'take', 'output');
      cluster.note('the job is done; its output is taken');
    }),
  );
}

/** Runs until a function of this phase has ended. */
function runUntilEnd(cluster: MapReduceCluster, phase: string): void {
  let hasEnded = false;
  cluster.onEmit((_node, name, value) => {
    hasEnded ||= name === 'ends' && value.phase === phase;
  });
  cluster.runUntil(() => hasEnded, 5000);
}

export default [
  {
    name: 'shuffle',
    panels: [
      {
        title: '1. Each map task splits its pairs',
        columns: ['for reduce 0', 'for reduce 1'],
        rows: [
          {
            label: 'map 0: "to be"',
            cells: [
              { text: 'to 1', colour: 1 },
              { text: 'be 1', colour: 2 },
            ],
          },
          {
            label: 'map 1: "or not"',
            cells: [
              { text: 'or 1', colour: 1 },
              { text: 'not 1', colour: 2 },
            ],
          },
          {
            label: 'map 2: "to be"',
            cells: [
              { text: 'to 1', colour: 1 },
              { text: 'be 1', colour: 2 },
            ],
          },
        ],
      },
      {
        title: '2. Each reduce task sums a column',
        rows: [
          { label: 'output 0', cells: ['or 1', 'to 2'], colour: 1, style: 'solid' },
          { label: 'output 1', cells: ['be 2', 'not 1'], colour: 2, style: 'solid' },
        ],
      },
    ],
    caption: 'A row of pairs stays on the disk of the worker that made it.',
  },
  {
    name: 'lost-pairs',
    run: {
      scenario: 'B3',
      nodes: withWorkers(2),
      script(cluster) {
        cluster.deferBoot('w2');
        submit(cluster);
        cluster.runUntil(() => cluster.inspect(COORDINATOR)?.phase === 'reduce', 1000);
        cluster.wipe('w1');
        cluster.restart('w2');
        cluster.run(1300);
      },
    },
    nodes: ['w1', 'm1', 'w2'],
    roles: { m1: 'coordinator' },
    from: 'w1 has run map',
    to: 'w2 begins map',
    show: [],
    labels: {
      'w1 has run map': 'has run the map task',
      'w1 -> m1 report': 'done',
      'w1 crashes': 'crashes, and loses its disk',
      'm1 -> w2 ask reply*"reduce"': 'reduce; the pairs are on w1',
      'w2 -> w1 fetch #1': 'asks w1 for the pairs',
      'w2 -> m1 report': 'the pairs on w1 are lost',
      'm1 -> w2 ask reply*"map"': 'run the map task again',
    },
    notes: { 'w2 -> w1 fetch': 'five tries get no reply' },
  },
  {
    name: 'zombie',
    run: {
      scenario: 'C1',
      program: 'workers-rename',
      nodes: withWorkers(2),
      script(cluster) {
        cluster.deferBoot('w2');
        submit(cluster);
        runUntilEnd(cluster, 'reduce');
        cluster.pause('w1');
        cluster.restart('w2');
        cluster.run(3000);
        cluster.resume('w1');
        cluster.run(50);
      },
    },
    nodes: ['w1', 'f1', 'w2'],
    roles: { f1: 'files' },
    from: 'w1 has run reduce',
    to: 'holds output*by w1',
    show: ['the job is done'],
    labels: {
      'w1 -> f1 write': 'write draft 1',
      'w2 begins reduce': 'gets the same task',
      'w2 -> f1 write': 'write draft 2',
      'w2 -> f1 rename': 'rename draft 2 to output',
      'w1 resumes': 'continues',
      'w1 -> f1 rename': 'rename draft 1 to output',
      'holds output*by w1': 'has an output again',
    },
    notes: { 'holds output*by w1': 'the next job may take it for its own' },
  },
  {
    name: 'decide-then-rename',
    run: {
      scenario: 'D5',
      nodes: withWorkers(1),
      script(cluster) {
        cluster.disk(COORDINATOR, { fsyncMs: 15 });
        cluster.drop({ method: 'rename' }, { isTold: false });
        submit(cluster);
        cluster.runUntil(() => cluster.count('requests', 'rename') > 0, 1000);
        cluster.run(5);
        cluster.crash(COORDINATOR);
        cluster.endMessageFaults();
        cluster.restart(COORDINATOR);
        cluster.run(50);
      },
    },
    nodes: ['w1', 'm1', 'f1'],
    roles: { m1: 'coordinator', f1: 'files' },
    from: 'w1 -> m1 report*"reduce"',
    to: 'f1 -> m1 rename reply',
    show: [],
    labels: {
      'w1 -> m1 report': 'my draft is done',
      'm1 fsync begins #1': 'writes its choice to the journal',
      'm1 -> f1 rename #1': 'rename that draft',
      'm1 read journal': 'finds its choice in the journal',
      'm1 -> f1 rename #2': 'rename the same draft',
      'f1 -> m1 rename reply': 'ok',
    },
    notes: { 'm1 -> f1 rename #1': 'lost here, but it might only be late' },
  },
] satisfies Figure<MapReduceContract>[];
