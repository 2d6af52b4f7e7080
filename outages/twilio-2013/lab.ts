/**
 * Twilio's billing, 18 July 2013, in miniature: wrong balances, and charges without an idempotency
 * key.
 */
import { defineOutage } from 'faultlab';
import { seedsFor } from '../../labs/kit/cases.ts';
import { FEW_SEEDS } from '../../labs/kit/outages.ts';
import { clauses } from './checks/clauses.ts';
import { ENVELOPE, NODES } from './checks/envelope.ts';
import type { BillingContract } from './checks/types.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { questions } from './feedback/questions.ts';
import {
  dropChargeReplies,
  END_OF_USAGE_FAULTS,
  gatewayIsSilent,
  lateCharges,
  normalOperation,
  RESTARTS,
  recurringFaults,
  restartsAtAnyStep,
  restartsEmpty,
  restartsWithStaleData,
  storeIsSlow,
  storeUnreachable,
  survivesFault,
  usageEndsInFault,
  workersCrash,
} from './scenarios/f-fix.ts';
import { hunts, randomFaults } from './scenarios/h-swarm.ts';
import { balancesStayWrong, chargesRepeatedly } from './scenarios/r-reproduce.ts';

export default defineOutage<BillingContract>({
  slug: 'twilio-2013',
  title: 'Charged again and again: Twilio, 18 July 2013',
  summary: 'A store of balances comes back read-only, and the customers pay for it.',
  incident: {
    what: "Twilio's billing system",
    date: '2013-07-18',
    source:
      'https://www.twilio.com/blog/2013/07/billing-incident-post-mortem-breakdown-analysis-and-root-cause.html',
  },
  open: ['recharge.ts'],
  given: [
    'contract.ts',
    'system/journal.ts',
    'system/worker.ts',
    'system/store.ts',
    'system/gateway.ts',
  ],
  methods: {
    j: ['record'],
    w: [],
    s: ['begin', 'dump', 'restart', 'balances'],
    g: [],
    o: ['trigger'],
  },
  peers: { j: ['w'], w: ['s', 'g'], s: [], g: [], o: [] },
  outputFormatters,
  diagnose,
  clauses: Object.values(clauses),
  envelope: ENVELOPE,
  hunts,
  hours: '2–4',
  explain: { points: 20, questions },
  reproduce: [
    {
      id: 'R1',
      title: 'everybody is charged again and again, for the first thing they use',
      points: 22,
      nodes: NODES,
      hint: 'after which answers is a card charged, and what must follow?',
      run: chargesRepeatedly,
    },
    {
      id: 'R2',
      title: 'once the configuration is right it ends, but the money is gone',
      points: 8,
      nodes: NODES,
      hint: 'what was broken: a process, or what others believed of it?',
      run: balancesStayWrong,
    },
  ],
  steps: [
    { title: 'Make every retry harmless', scenarios: ['F3', 'F6', 'F9', 'F4'] },
    { title: 'Do not act on a wrong balance', scenarios: ['F1', 'F2', 'F7'] },
    { title: 'Survive a crash between two steps', scenarios: ['F5', 'F10', 'F13', 'F12'] },
    { title: 'Keep normal operation cheap', kind: 'hardening', scenarios: ['F8', 'F11'] },
  ],
  fix: [
    {
      id: 'F1',
      title: 'a store that comes back empty and read-only costs nobody anything',
      points: 6,
      nodes: NODES,
      hint: 'what may be believed of a store that cannot be written?',
      run: survivesFault(restartsEmpty),
    },
    {
      id: 'F2',
      title: 'a store that comes back read-only, with old balances, costs nobody anything',
      points: 5,
      nodes: NODES,
      hint: 'what does a wrong balance that is not 0 look like?',
      run: restartsWithStaleData,
    },
    {
      id: 'F3',
      title: 'when answers of the gateway are lost, nobody is charged twice',
      points: 5,
      nodes: NODES,
      hint: 'what has happened when no answer comes?',
      run: survivesFault(dropChargeReplies),
    },
    {
      id: 'F4',
      title: 'when the store is slow, nothing is added twice',
      points: 5,
      nodes: NODES,
      hint: 'once you no longer wait for a write, may it still happen?',
      run: survivesFault(storeIsSlow),
    },
    {
      id: 'F5',
      title: 'a worker that is killed between two steps forgets nothing that matters',
      points: 5,
      nodes: NODES,
      hint: 'what does the next life of this worker know?',
      run: survivesFault(workersCrash),
    },
    {
      id: 'F6',
      title: 'a request to charge that arrives late is not a second charge',
      points: 4,
      nodes: NODES,
      hint: 'what may still be on its way to a gateway that has not charged anything yet?',
      run: lateCharges,
    },
    {
      id: 'F7',
      title: 'after the store was out of reach, everybody is recharged; then the restart',
      points: 4,
      nodes: NODES,
      hint: 'who notices that an account has been low for two minutes?',
      run: storeUnreachable,
    },
    {
      id: 'F8',
      title: 'in normal operation cards are charged in time, with few requests; then the restart',
      points: 5,
      nodes: NODES,
      hint: 'what does your repair do when nothing is wrong?',
      run: normalOperation,
    },
    {
      id: 'F9',
      title: 'a gateway that is silent for two minutes gives nobody money, and takes none twice',
      points: 3,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'what do you know about a charge without an answer?',
      run: survivesFault(gatewayIsSilent),
    },
    {
      id: 'F10',
      title: 'a store that restarts between two steps of a usage costs nobody anything',
      points: 3,
      nodes: NODES,
      seeds: seedsFor(RESTARTS),
      hint: 'which step relies on the store being as it was at the step before?',
      run: survivesFault(restartsAtAnyStep),
    },
    {
      id: 'F11',
      title: 'a fault that returns, or lasts, costs no more than the first',
      points: 2,
      nodes: NODES,
      hint: 'what does your code still remember of an earlier fault?',
      run: recurringFaults,
    },
    {
      id: 'F12',
      title: 'faults that come together cost nobody anything',
      points: 2,
      seeds: { test: 150, grade: 400 },
      hint: 'which of the faults in the story does your code not expect?',
      ...randomFaults,
    },
    {
      id: 'F13',
      title: 'an account whose last usage meets a fault ends with the right balance',
      points: 1,
      nodes: NODES,
      seeds: seedsFor(END_OF_USAGE_FAULTS, 2),
      hint: 'which step does your code leave to the next usage?',
      run: usageEndsInFault,
    },
  ],
});
