import type { AnyContext, NoOpPrograms } from 'faultlab';

export default {
  'remembers nothing': {
    expectedPasses: {
      C7: 'only the primary crashes, and what it alone had is lost in this mode; for its disk, B4 asks',
      C12: 'about a promise that is kept while the node is up; what it is worth after a crash, C5 asks',
    },
  },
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
