import type { NoOpPrograms } from 'faultlab';

export default {
  'refuses everything': {
    handlers: { request: { ok: false, error: 'not-leader' } },
  },
} satisfies NoOpPrograms;
