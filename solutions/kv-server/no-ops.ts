import type { NoOpPrograms } from 'faultlab';

export default {
  'refuses everything': {
    methods: {
      get: { ok: false, error: 'no-key' },
      put: { ok: false, error: 'version' },
      acquire: undefined,
      release: undefined,
      acquireLease: 0,
      renewLease: false,
      releaseLease: undefined,
      write: { ok: false },
    },
  },
} satisfies NoOpPrograms;
