import type { AnyContext, NoOpPrograms } from 'faultlab';

export default {
  'refuses everything': {
    methods: {
      put: ({ id }: AnyContext) => ({
        ok: false,
        error: id.startsWith('s') ? 'disk' : 'unavailable',
      }),
      get: ({ id }: AnyContext) =>
        id.startsWith('s') ? { ok: true, value: null } : { ok: false, error: 'unavailable' },
      read: { ok: false, error: 'unavailable' },
      contents: {},
    },
  },
} satisfies NoOpPrograms;
