import type { NoOpPrograms } from 'faultlab';

const askedIn = ['B', 'C', 'D', 'E', 'F'];

const RESENT = 'the other owners have all that a node forgets, and send it again';

export default {
  'remembers nothing': { earns: { B11: RESENT, B12: RESENT, D4: RESENT, E9: RESENT } },
  'says ok to everything': {
    methods: { put: { ok: true }, get: { ok: true, values: [], context: '' } },
    askedIn,
  },
  'refuses every put': { methods: { put: { ok: false, error: 'maybe' } }, askedIn },
  'stores nothing for others': { handlers: { store: true }, askedIn },
} satisfies NoOpPrograms;
