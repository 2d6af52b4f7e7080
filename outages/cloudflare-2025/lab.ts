/** Cloudflare, 18 November 2025, in miniature: an oversized generated file crashes every edge. */
import { defineOutage } from 'faultlab';
import { seedsFor } from '../../labs/kit/cases.ts';
import { FEW_SEEDS } from '../../labs/kit/outages.ts';
import { ENVELOPE, NODES } from './checks/envelope.ts';
import type { FeatureFileContract } from './checks/types.ts';
import { monitoredClauses } from './checks/visitors.ts';
import { diagnose } from './feedback/diagnosis.ts';
import { outputFormatters } from './feedback/format.ts';
import { questions } from './feedback/questions.ts';
import {
  detectsNewBots,
  distinguishesBadFiles,
  EDGE_LOSSES,
  survivesBadFiles,
  survivesDuplicates,
  survivesEveryBadFile,
  survivesLostEdges,
  survivesPlausibleFiles,
  survivesRestarts,
} from './scenarios/f-fix.ts';
import { hunts, randomFaults } from './scenarios/h-swarm.ts';
import { flapsThenStaysDown, rollbackRecovers } from './scenarios/r-reproduce.ts';

export default defineOutage<FeatureFileContract>({
  slug: 'cloudflare-2025',
  title: 'The file that did not fit: Cloudflare, 18 November 2025',
  summary: 'A query finds everything twice, and every edge that loads the result goes down.',
  incident: {
    what: 'Cloudflare',
    date: '2025-11-18',
    source: 'https://blog.cloudflare.com/18-november-2025-outage/',
  },
  diagnose,
  open: ['bots.ts', 'rollout.ts'],
  given: ['contract.ts', 'system/edge.ts', 'system/generator.ts', 'system/database.ts'],
  methods: {
    e: ['begin', 'bots', 'restart', 'load'],
    g: ['begin'],
    d: ['write', 'changePermissions'],
    o: ['trigger'],
  },
  peers: { e: [], g: ['e', 'd'], d: [], o: [] },
  outputFormatters,
  clauses: Object.values(monitoredClauses),
  envelope: ENVELOPE,
  hunts,
  hours: '2–4',
  explain: { points: 20, questions },
  reproduce: [
    {
      id: 'R1',
      title: 'the network fails and recovers by itself, and then stays down',
      points: 24,
      nodes: NODES,
      hint: 'which of the ten shards makes a file that does not fit?',
      run: flapsThenStaysDown,
    },
    {
      id: 'R2',
      title: 'without new files, and with an old one everywhere, the network works again',
      points: 6,
      nodes: NODES,
      hint: 'what is broken: the edges, or what they are given?',
      run: rollbackRecovers,
    },
  ],
  steps: [
    { title: 'Count each feature once', scenarios: ['F1', 'F2', 'F7'] },
    { title: 'Keep the last good file', scenarios: ['F4', 'F3', 'F6'] },
    { title: 'Try a file on a few edges first', scenarios: ['F5', 'F8'] },
    { title: 'Roll out while edges are gone', kind: 'hardening', scenarios: ['F9', 'F10', 'F11'] },
  ],
  fix: [
    {
      id: 'F1',
      title: 'each feature is found twice, in more and more shards, and no visitor notices',
      points: 7,
      nodes: NODES,
      hint: 'what does a file say when every feature is in it twice?',
      run: survivesDuplicates(2),
    },
    {
      id: 'F2',
      title: 'no visitor notices when each feature is found four times',
      points: 5,
      nodes: NODES,
      hint: 'which number of yours is larger than twelve, and why?',
      run: survivesDuplicates(4),
    },
    {
      id: 'F3',
      title: 'a weight that is far too large does no harm',
      points: 5,
      nodes: NODES,
      hint: 'what does one feature of twelve weigh, and who shows it?',
      run: survivesBadFiles('a weight of a million'),
    },
    {
      id: 'F4',
      title: 'a file without features does no harm',
      points: 5,
      nodes: NODES,
      hint: 'how many features must a file have to be better than the one before?',
      run: survivesBadFiles('no features'),
    },
    {
      id: 'F5',
      title: 'a file that looks right and judges wrongly affects few visitors',
      points: 7,
      nodes: NODES,
      hint: 'who notices that a file judges wrongly, before every edge has it?',
      run: survivesPlausibleFiles,
    },
    {
      id: 'F6',
      title: 'edges that restart while files are bad are soon back',
      points: 6,
      nodes: NODES,
      hint: 'what is left of your repair in an edge that has just started?',
      run: survivesRestarts,
    },
    {
      id: 'F7',
      title: 'new bots are known everywhere within a minute; then the duplicates',
      points: 5,
      nodes: NODES,
      hint: 'what are files for, and which good ones does your repair refuse?',
      run: detectsNewBots,
    },
    {
      id: 'F8',
      title:
        'a file that blocks everybody affects few visitors, and a good one with twenty features is used',
      points: 3,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'by what do you tell a bad file from one that is only unusual?',
      run: distinguishesBadFiles,
    },
    {
      id: 'F9',
      title: 'edges that are gone keep no file from the others',
      points: 3,
      nodes: NODES,
      seeds: seedsFor(EDGE_LOSSES),
      hint: 'what does your rollout do when an edge does not answer?',
      run: survivesLostEdges,
    },
    {
      id: 'F10',
      title: 'every kind of bad file is stopped, also while edges are gone',
      points: 2,
      nodes: NODES,
      seeds: FEW_SEEDS,
      hint: 'what does your rollout conclude about a file when an edge says nothing?',
      run: survivesEveryBadFile,
    },
    {
      id: 'F11',
      title: 'whatever files come, and in any order, visitors are judged rightly',
      points: 2,
      seeds: { test: 8, grade: 30 },
      hint: 'which of the faults in the story does your code not expect?',
      ...randomFaults,
    },
  ],
});
