import type { AnyContext, NoOpPrograms } from 'faultlab';

export default {
  // In part A, the given program sends the heartbeats.
  'sends nothing': { askedIn: ['B', 'C'] },
  'suspects all alike': {
    methods: {
      suspicions: ({ peers }: AnyContext) => Object.fromEntries(peers.map((peer) => [peer, 9])),
    },
    askedIn: ['A'],
  },
  'says that all have left': {
    methods: {
      start: ({ emit, peers }: AnyContext) => {
        for (const of of peers) emit('view', { of, state: 'left' });
      },
    },
    askedIn: ['B', 'C'],
  },
} satisfies NoOpPrograms;
