/** Membership: the definition of the lab. */
import { defineLab } from 'faultlab';
import { keepCalls } from '../kit/calls.ts';
import { closeUp } from './close-up.ts';
import { group } from './group.ts';
import { hearts } from './hearts.ts';
import { explain } from './questions.ts';
import { change } from './scenarios/change.ts';
import { detector } from './scenarios/detector.ts';
import { swim } from './scenarios/swim.ts';
import { outputFormatters } from './words.ts';

const member = ['start', 'leave', 'inspect'];

export default defineLab({
  slug: 'membership',
  title: 'Membership',
  summary:
    'Which nodes are alive? Failure detection that adapts, gossip, refutation, joining and leaving.',
  entry: 'member.ts',
  program: 'main.ts',
  given: ['contract.ts', 'main.ts'],
  methods: { h: ['beat'], w: ['suspicions'], n: member, j: member },
  // Newcomers know those who were there first; nobody knows them.
  peers: { h: ['w'], w: ['h'], n: ['n'], j: ['n'] },
  randomize: { names: ['h', 'n', 'j'], clocksApartMs: 60_000 },
  hours: '10–16',
  outputFormatters,
  explain,
  // Each watches all that is reported, from the start.
  prepare: (cluster) => void ('w1' in cluster.ids ? hearts(cluster) : group(cluster)),
  diagnose: closeUp,
  invariants: ({ id }) => (id.startsWith('A') ? [] : [keepCalls()]),
  parts: [
    { id: 'A', title: 'A failure detector', scenarios: detector },
    { id: 'B', title: 'Membership by gossip', scenarios: swim },
    { id: 'C', title: 'Joining and leaving', needs: ['B'], scenarios: change },
  ],
});
