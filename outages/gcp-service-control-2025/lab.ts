/**
 * Google Cloud's Service Control, 12 June 2025, in miniature: poison data, then a thundering herd.
 */
import { defineOutage } from 'faultlab';
import { seedsFor } from '../../labs/kit/cases.ts';
import { FEW_SEEDS } from '../../labs/kit/outages.ts';
import { clauses } from './checks/clauses.ts';
import { DEFAULT_REGION, ENVELOPE, LARGE_REGION, SLOW_REGION } from './checks/envelope.ts';
import type { ServiceControlContract } from './checks/types.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { questions } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import {
  blankIsCorrected,
  blankPolicy,
  losesStartingTasks,
  recoversFromCrash,
  recoversTwice,
  singleCrash,
} from './scenarios/f-fix.ts';
import {
  CRASH_SERIES,
  POLICY_SERIES,
  runCrashSeries,
  runPolicySeries,
} from './scenarios/f-series.ts';
import { hunts } from './scenarios/h-episodes.ts';
import { recoversWhenThrottled, staysDown } from './scenarios/r-reproduce.ts';

const REGION = DEFAULT_REGION.nodes;

export default defineOutage<ServiceControlContract>({
  slug: 'gcp-service-control-2025',
  title: 'Bad data, then a restart storm: Google Cloud, 12 June 2025',
  summary: 'A policy with blank fields crashes every task; good data does not bring them back.',
  incident: {
    what: 'Google Cloud Service Control',
    date: '2025-06-12',
    source: 'https://status.cloud.google.com/incidents/ow5i3PPK96RduMcb1SsW',
  },
  diagnose,
  open: ['check.ts', 'start.ts', 'admit.ts'],
  given: ['contract.ts', 'system/task.ts', 'system/datastore.ts'],
  methods: { t: ['begin', 'kill', 'policyChanged'], d: ['configure', 'write'], o: ['trigger'] },
  peers: { t: ['d'], d: [], o: [] },
  outputFormatters,
  clauses: Object.values(clauses),
  envelope: ENVELOPE,
  renamedSteps,
  hunts,
  hours: '3–5',
  explain: { points: 20, questions },
  reproduce: [
    {
      id: 'R1',
      title: 'bad data crashes all tasks, and with good data none of them comes back',
      points: 22,
      nodes: REGION,
      hint: 'what do a hundred tasks do when they start at the same time?',
      run: staysDown,
    },
    {
      id: 'R2',
      title: 'started in small groups, the tasks come back',
      points: 8,
      nodes: REGION,
      hint: 'what keeps the region down when the data is good?',
      run: recoversWhenThrottled,
    },
  ],
  steps: [
    { title: 'Survive a blank policy', scenarios: ['F7'] },
    { title: 'Start a few tasks at a time', scenarios: ['F2', 'F3', 'F4', 'F6'] },
    { title: 'Follow every policy through restarts', scenarios: ['F1', 'F9'] },
    { title: 'Recover when the recovery is disturbed', scenarios: ['F5', 'F8', 'F10'] },
  ],
  fix: [
    {
      id: 'F1',
      title:
        'a blank policy crashes no task, locks no user out and affects no other policy; a change is followed',
      points: 7,
      nodes: REGION,
      hint: 'what may a task assume about data that somebody else has written?',
      run: blankPolicy,
    },
    {
      id: 'F2',
      title: 'after a crash of all tasks the region is back within 180 s',
      points: 6,
      nodes: REGION,
      hint: 'how many may start at the same time, and who decides?',
      run: recoversFromCrash(),
    },
    {
      id: 'F3',
      title: 'a region of 250 tasks is back within 320 s',
      points: 6,
      nodes: LARGE_REGION.nodes,
      seeds: { test: 4, grade: 16 },
      hint: 'which constant in your repair is a number of tasks, or a time that all of them need?',
      run: recoversFromCrash(LARGE_REGION),
    },
    {
      id: 'F4',
      title: 'a region whose datastore is half as fast is back within 300 s',
      points: 6,
      nodes: REGION,
      hint: 'which constant in your repair is really the time a read takes?',
      run: recoversFromCrash(SLOW_REGION),
    },
    {
      id: 'F5',
      title: 'a region that loses its starting tasks is back within 220 s',
      points: 5,
      nodes: REGION,
      hint: 'who gives back what a task held once it is gone?',
      run: losesStartingTasks,
    },
    {
      id: 'F6',
      title: 'a task that crashes alone is back within 30 s; then all of them crash',
      points: 5,
      nodes: REGION,
      hint: 'what does your repair do when nothing is wrong with the others?',
      run: singleCrash,
    },
    {
      id: 'F7',
      title: 'tasks start with a blank policy, and follow its corrections, even a quota of 0',
      points: 3,
      nodes: REGION,
      seeds: FEW_SEEDS,
      hint: 'on which ways does a policy get into a task, and which values make sense?',
      run: blankIsCorrected,
    },
    {
      id: 'F8',
      title:
        'a region is back after a crash with a silent datastore, and after another that loses waiting tasks',
      points: 4,
      nodes: REGION,
      seeds: FEW_SEEDS,
      hint: 'what is left over from a question without an answer, an earlier start, or a task that is gone?',
      run: recoversTwice,
    },
    {
      id: 'F9',
      title: 'every quota is followed exactly, while other policies are blank',
      points: 4,
      nodes: REGION,
      seeds: seedsFor(POLICY_SERIES),
      hint: 'what does a blank policy change about the others, and about its own next version?',
      run: runPolicySeries,
    },
    {
      id: 'F10',
      title: 'a region comes back from one disturbed crash after another',
      points: 4,
      nodes: REGION,
      seeds: seedsFor(CRASH_SERIES),
      hint: 'what does your repair lose, or let grow, with each start that goes wrong?',
      run: runCrashSeries,
    },
  ],
});
