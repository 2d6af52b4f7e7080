import type { NoOpPrograms } from 'faultlab';

const testedBy = ['B', 'C', 'D', 'E', 'F'];

export default {
  'says ok to everything': {
    methods: { put: { ok: true }, get: { ok: true, values: [], context: '' } },
    testedBy,
  },
  'refuses every put': { methods: { put: { ok: false, error: 'maybe' } }, testedBy },
  'stores nothing for others': { handlers: { store: true }, testedBy },
} satisfies NoOpPrograms;
