/**
 * Facebook, 4 October 2021, in miniature: every site takes itself off the internet, for a good
 * reason.
 */
import { defineOutage } from 'faultlab';
import { FEW_SEEDS } from '../../labs/kit/outages.ts';
import { clauses } from './checks/clauses.ts';
import { ENVELOPE, NODES } from './checks/envelope.ts';
import type { BackboneContract } from './checks/types.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { questions } from './feedback/questions.ts';
import { renamedSteps } from './renamed-steps.ts';
import {
  allCutOffWithPeersDown,
  boundaryCases,
  minorityWithdraws,
  normalOperation,
  oneCutOffWithPeersDown,
  peersChange,
  survivesCommand,
  survivesGradualCut,
  withOneDataCentre,
} from './scenarios/f-fix.ts';
import { hunts, randomFaults } from './scenarios/h-swarm.ts';
import { allWithdraw, needsOnSiteRepair } from './scenarios/r-reproduce.ts';

export default defineOutage<BackboneContract>({
  slug: 'facebook-2021',
  title: 'Everybody withdraws: Facebook, 4 October 2021',
  summary: 'Each site that cannot reach a data centre leaves the internet; none can.',
  incident: {
    what: 'Facebook',
    date: '2021-10-04',
    source: 'https://engineering.fb.com/2021/10/05/networking-traffic/outage-details/',
  },
  open: ['advertise.ts'],
  given: ['contract.ts', 'system/site.ts', 'system/data-centre.ts'],
  methods: { s: [], d: [], o: ['trigger'] },
  peers: { s: ['s', 'd'], d: [], o: [] },
  outputFormatters,
  diagnose,
  clauses: Object.values(clauses),
  envelope: ENVELOPE,
  renamedSteps,
  hunts,
  hours: '2–3',
  explain: { points: 20, questions },
  reproduce: [
    {
      id: 'R1',
      title: 'every DNS server runs, and for twenty minutes none is found',
      points: 16,
      nodes: NODES,
      hint: 'what does a site that reaches no data centre do, and how many such sites are there?',
      run: allWithdraw,
    },
    {
      id: 'R2',
      title: 'without DNS the backbone is repaired on site; then all sites come back',
      points: 8,
      nodes: NODES,
      hint: 'what do the people who repair the backbone need?',
      run: needsOnSiteRepair,
    },
  ],
  steps: [
    { title: 'Ask the others before you withdraw', scenarios: ['F1', 'F3', 'F8'] },
    { title: 'Decide again when the others change', scenarios: ['F2'] },
    { title: 'Do not take silence for an answer', scenarios: ['F5', 'F6', 'F9'] },
    { title: 'Stay calm when probes are lost', kind: 'hardening', scenarios: ['F7', 'F4'] },
    { title: 'Be right in any order of events', kind: 'hardening', scenarios: ['F10', 'F11'] },
  ],
  fix: [
    {
      id: 'F1',
      title:
        'when a command cuts off all sites, DNS is found, and people repair the backbone remotely',
      points: 6,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'what does a site that reaches no data centre know, and whom could it ask?',
      run: survivesCommand,
    },
    {
      id: 'F2',
      title: 'DNS is found when sites are cut off one after another, and come back the same way',
      points: 7,
      nodes: NODES,
      hint: 'what does a site that withdrew as one of few do once it no longer is?',
      run: survivesGradualCut,
    },
    {
      id: 'F3',
      title: 'one site that is cut off withdraws, and comes back; then all of them',
      points: 6,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'what is withdrawing for?',
      run: minorityWithdraws(0),
    },
    {
      id: 'F4',
      title: 'twelve of thirty sites that are cut off withdraw, and come back',
      points: 6,
      nodes: NODES,
      seeds: { test: 4, grade: 16 },
      hint: 'how many others must be cut off, too, before the cause is not this site?',
      run: minorityWithdraws(0.4),
    },
    {
      id: 'F5',
      title: 'all are cut off while half of the sites are down',
      points: 6,
      nodes: NODES,
      hint: 'how many sites can say that they are cut off, and how many would you like to hear from?',
      run: allCutOffWithPeersDown,
    },
    {
      id: 'F6',
      title: 'one is cut off while more than half of the sites are down',
      points: 6,
      nodes: NODES,
      hint: 'what does it mean that a site does not answer?',
      run: oneCutOffWithPeersDown,
    },
    {
      id: 'F7',
      title: 'lost probes are no reason to withdraw, nor to ask everybody; then the command',
      points: 6,
      nodes: NODES,
      seeds: { test: 4, grade: 16 },
      hint: 'what does your repair do when nothing is wrong?',
      run: normalOperation,
    },
    {
      id: 'F8',
      title: 'with one data centre left, only a site that is cut off withdraws; then all of them',
      points: 4,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'how many data centres does a site need to be of use?',
      run: withOneDataCentre,
    },
    {
      id: 'F9',
      title: 'sites stay when nobody answers, and decide anew when the others change',
      points: 5,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'what does a site remember of the others, and for how long is that true?',
      run: peersChange,
    },
    {
      id: 'F10',
      title: 'any thirteen sites withdraw, return without an answer, and then calm down',
      points: 2,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'what is different in a site that has been cut off before, or for long?',
      run: boundaryCases,
    },
    {
      id: 'F11',
      title: 'whatever changes, and in any order, the right sites are found',
      points: 2,
      seeds: { test: 12, grade: 24 },
      hint: 'which of the faults in the story does your code not expect?',
      ...randomFaults,
    },
  ],
});
