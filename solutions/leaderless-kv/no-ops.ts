import type { NoOpPrograms } from 'faultlab';

const askedIn = ['B', 'C', 'D', 'E', 'F'];

export default {
  'says ok to everything': {
    methods: { put: { ok: true }, get: { ok: true, values: [], context: '' } },
    askedIn,
  },
  'refuses every put': { methods: { put: { ok: false, error: 'maybe' } }, askedIn },
  'stores nothing for others': { handlers: { store: true }, askedIn },
} satisfies NoOpPrograms;
