/** Membership: the definition of the lab. */

import { defineLab, withChecks } from 'faultlab';
import { clauses } from './checks/clauses.ts';
import { detectorChecker } from './checks/detector.ts';
import { envelope } from './checks/envelope.ts';
import { groupOf, observeCrashes } from './checks/group.ts';
import { watchMessageRate } from './checks/message-rate.ts';
import { benchmark } from './feedback/benchmark.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { stateDiagram } from './feedback/diagram.ts';
import { outputFormatters } from './feedback/format.ts';
import { explain } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import { detector } from './scenarios/a-detector.ts';
import { swim } from './scenarios/b-swim.ts';
import { joinAndLeave } from './scenarios/c-join-and-leave.ts';
import { hunts } from './scenarios/h-hunts.ts';
import { STEPS } from './steps.ts';

const memberMethods = ['start', 'leave', 'inspect'];

export default defineLab({
  slug: 'membership',
  title: 'Membership',
  summary:
    'Which nodes are alive? Failure detection that adapts, gossip, refutation, joining and leaving.',
  entry: 'member.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts'],
  sealed: ['main.ts'],
  methods: { h: ['beat'], w: ['suspicions'], n: memberMethods, j: memberMethods },
  // Newcomers (`j`) have the initial members (`n`) as peers, but are nobody's peers themselves.
  peers: { h: ['w'], w: ['h'], n: ['n'], j: ['n'] },
  randomize: { names: ['h', 'n', 'j'], clockSkewMs: 60_000 },
  hours: '10–16',
  benchmark,
  stateDiagram,
  clauses: Object.values(
    withChecks(clauses, { chatty: { since: 'B8', monitor: watchMessageRate } }),
  ),
  envelope,
  renamedSteps,
  hunts,
  outputFormatters,
  explain,
  // The checkers are created before the first boot, so that they see every output. They know only
  // the faults that they inject, so they would misjudge a student's own scenario.
  prepare(cluster, scenario) {
    if (scenario?.bypassesWorkload) return;
    if ('w1' in cluster.ids) detectorChecker(cluster);
    else groupOf(cluster);
  },
  diagnose,
  invariants: ({ nodes }) => (typeof nodes === 'object' && 'w' in nodes ? [] : [observeCrashes()]),
  parts: [
    { id: 'A', title: 'A failure detector', scenarios: detector, steps: STEPS.A },
    { id: 'B', title: 'Membership by gossip', scenarios: swim, steps: STEPS.B },
    {
      id: 'C',
      title: 'Joining and leaving',
      needs: ['B'],
      scenarios: joinAndLeave,
      steps: STEPS.C,
    },
  ],
});
