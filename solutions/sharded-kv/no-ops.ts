import type { NoOpPrograms } from 'faultlab';

const refused = { ok: false, error: 'not-leader' };

export default {
  'refuses everything': {
    handlers: { control: refused, request: refused, fetchShard: refused, deleteShard: refused },
  },
} satisfies NoOpPrograms;
