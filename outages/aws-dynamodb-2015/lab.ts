/** Amazon DynamoDB, 20 September 2015, in miniature: a retry storm that outlives its cause. */
import { defineOutage } from 'faultlab';
import { seedsFor } from '../../labs/kit/cases.ts';
import { FEW_SEEDS } from '../../labs/kit/outages.ts';
import {
  DEFAULT_REGION,
  ENVELOPE,
  LARGER_MEMBERSHIPS,
  LARGEST_REGION,
  MORE_SERVERS,
} from './checks/envelope.ts';
import { monitoredClauses } from './checks/service.ts';
import type { RetryStormContract } from './checks/types.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { questions } from './feedback/questions.ts';
import {
  FLAP_GAPS_MS,
  flappingNetwork,
  LONG_CUTS,
  longCut,
  normalOperation,
  oneServerCutOff,
  recoversFromCut,
  repeatedOutages,
} from './scenarios/f-fix.ts';
import { hunts, randomCuts } from './scenarios/h-cuts.ts';
import { capacityAloneFails, pauseAndCapacityRecover, staysDown } from './scenarios/r-reproduce.ts';

const REGION = DEFAULT_REGION.nodes;

export default defineOutage<RetryStormContract>({
  slug: 'aws-dynamodb-2015',
  title: 'The retry storm: DynamoDB, 20 September 2015',
  summary: 'Servers lose the network for seconds; hours later they are still asking.',
  incident: {
    what: 'Amazon DynamoDB, us-east-1',
    date: '2015-09-20',
    source: 'https://aws.amazon.com/message/5467D2/',
  },
  open: ['renew.ts', 'admit.ts'],
  given: ['contract.ts', 'system/storage.ts', 'system/metadata.ts'],
  methods: { s: ['begin', 'networkIsBack'], m: ['configure', 'work'], o: ['trigger'] },
  peers: { s: ['m'], m: [], o: [] },
  diagnose,
  clauses: Object.values(monitoredClauses),
  envelope: ENVELOPE,
  hunts,
  hours: '3–5',
  explain: { points: 20, questions },
  reproduce: [
    {
      id: 'R1',
      title: 'the disturbance is over, and the region stays down, busy with useless work',
      points: 18,
      nodes: REGION,
      hint: 'who asks when, and how long does an answer take by then?',
      run: staysDown,
    },
    {
      id: 'R2',
      title: 'four times the capacity alone does not bring it back',
      points: 6,
      nodes: REGION,
      hint: 'how many questions arrive a second, and how many can be answered in time?',
      run: capacityAloneFails,
    },
    {
      id: 'R3',
      title: 'capacity that is added during a pause brings it back',
      points: 6,
      nodes: REGION,
      hint: 'what keeps the region down when nothing is broken?',
      run: pauseAndCapacityRecover,
    },
  ],
  steps: [
    { title: 'Break the loop', scenarios: ['F1', 'F7'] },
    { title: 'Stop serving in time, and come back', scenarios: ['F6', 'F5', 'F8'] },
    { title: 'Recover in larger regions', scenarios: ['F2', 'F3', 'F4'] },
    { title: 'Recover from one cut after another', scenarios: ['F9', 'F10', 'F11', 'F12'] },
  ],
  fix: [
    {
      id: 'F1',
      title: 'all servers lose the network for 5 s, and are back within a minute',
      points: 6,
      nodes: REGION,
      hint: 'what do 100 servers do when none of them is answered?',
      run: recoversFromCut(),
    },
    {
      id: 'F2',
      title: 'twice as many servers are back within a minute, too',
      points: 5,
      nodes: MORE_SERVERS.nodes,
      hint: 'which constant in your repair is really a number of servers?',
      run: recoversFromCut(MORE_SERVERS),
    },
    {
      id: 'F3',
      title: 'servers with memberships twice as large are back within a minute, too',
      points: 6,
      nodes: REGION,
      hint: 'which constant in your repair is really the time an answer takes?',
      run: recoversFromCut(LARGER_MEMBERSHIPS),
    },
    {
      id: 'F4',
      title: 'twice as many servers with memberships twice as large are back within a minute, too',
      points: 6,
      nodes: LARGEST_REGION.nodes,
      hint: 'how long does it take to answer everybody once, and who asks twice meanwhile?',
      run: recoversFromCut(LARGEST_REGION),
    },
    {
      id: 'F5',
      title: 'a cut of 30 s is as harmless as one of 5 s',
      points: 4,
      nodes: REGION,
      hint: 'where has your repair got to after 30 s of failures, and how does it get back?',
      run: recoversFromCut({ forMs: 30_000 }),
    },
    {
      id: 'F6',
      title:
        'a server that cannot confirm its membership stops serving, and comes back; then the cut',
      points: 5,
      nodes: REGION,
      hint: 'what is a membership for?',
      run: oneServerCutOff,
    },
    {
      id: 'F7',
      title:
        'in normal operation every server is answered at once, and asks once a period; then the cut',
      points: 5,
      nodes: REGION,
      hint: 'what does your repair do when nothing is wrong?',
      run: normalOperation,
    },
    {
      id: 'F8',
      title:
        'in a cut of four minutes all servers stop serving in time, and are back a minute after it',
      points: 3,
      nodes: REGION,
      seeds: FEW_SEEDS,
      hint: 'what grows while a server gets no answer, and what limits it?',
      run: recoversFromCut({ forMs: 240_000 }),
    },
    {
      id: 'F9',
      title: 'outages in a row end like the first, and leave nothing behind',
      points: 3,
      nodes: REGION,
      seeds: FEW_SEEDS,
      hint: 'what does your repair use up, set only once, or leave running?',
      run: repeatedOutages,
    },
    {
      id: 'F10',
      title: 'a network that comes and goes does no more harm than one that stays away',
      points: 2,
      nodes: REGION,
      seeds: seedsFor(FLAP_GAPS_MS),
      hint: 'what does a server conclude when it is told that the network is back?',
      run: flappingNetwork,
    },
    {
      id: 'F11',
      title: 'cuts of up to ten minutes end in time, in larger regions too',
      points: 2,
      nodes: REGION,
      sizes: LONG_CUTS.map(({ nodes }) => nodes),
      seeds: seedsFor(LONG_CUTS),
      hint: 'which number in your repair fits only one period, or one length of a cut?',
      run: longCut,
    },
    {
      id: 'F12',
      title: 'the contract holds under random cuts',
      points: 3,
      seeds: { test: 30, grade: 60 },
      ...randomCuts,
    },
  ],
});
