import type { AnyContext, NoOpPrograms } from 'faultlab';

export default {
  // In part A, the given program sends the heartbeats.
  'sends nothing': { testedBy: ['B', 'C'] },
  'suspects all alike': {
    methods: {
      suspicions: ({ peers }: AnyContext) => Object.fromEntries(peers.map((peer) => [peer, 9])),
    },
    testedBy: ['A'],
  },
  'says that all have left': {
    methods: {
      start: ({ emit, peers }: AnyContext) => {
        for (const peer of peers) emit('view', { of: peer, state: 'left' });
      },
    },
    testedBy: ['B', 'C'],
  },
} satisfies NoOpPrograms;
