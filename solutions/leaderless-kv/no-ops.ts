import type { NoOpPrograms } from 'faultlab';

const testedBy = ['B', 'C', 'D', 'E', 'F'];

const REPAIRED_BY_PEERS = 'the other owners have all that a node forgets, and send it again';

export default {
  'remembers nothing': {
    expectedPasses: {
      B11: REPAIRED_BY_PEERS,
      B12: REPAIRED_BY_PEERS,
      D4: REPAIRED_BY_PEERS,
      E9: REPAIRED_BY_PEERS,
    },
  },
  'says ok to everything': {
    methods: { put: { ok: true }, get: { ok: true, values: [], context: '' } },
    testedBy,
  },
  'refuses every put': { methods: { put: { ok: false, error: 'maybe' } }, testedBy },
  'stores nothing for others': { handlers: { store: true }, testedBy },
} satisfies NoOpPrograms;
