import type { NoOpPrograms } from 'faultlab';

export default {
  'trusts no store': {
    methods: { examine: (_node: unknown, name: string) => (name === 'audit' ? false : []) },
    testedBy: ['D'],
  },
  'tosses a coin': { methods: { examine: () => Math.random() < 0.5 }, testedBy: ['D4'] },
  'switches the store off': {
    methods: {
      experiment: {
        operations: [
          { atMs: 10, client: 'c1', node: 'n1', do: [{ kind: 'write', key: 'x', value: 1 }] },
          { atMs: 3000, client: 'c1', node: 'n2', do: [{ kind: 'read', key: 'x' }] },
        ],
        faults: ['n1', 'n2', 'n3'].map((node) => ({ atMs: 0, forMs: 1000, do: 'crash', node })),
      },
    },
    testedBy: ['B'],
  },
} satisfies NoOpPrograms;
