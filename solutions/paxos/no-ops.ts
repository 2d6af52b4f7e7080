import type { NoOpPrograms } from 'faultlab';

const REFUSAL = { ok: false, promised: { round: 1e9, node: 't1' } };

export default {
  'remembers nothing': {
    expectedPasses: {
      C6: 'only replicas restart, and they hear of a higher ballot before they campaign',
      C8: 'only a replica restarts, and it hears of a higher ballot before it campaigns',
      C13: 'the replica that stays up has the whole log, and the highest ballot',
    },
  },
  'refuses everything': { handlers: { prepare: REFUSAL, accept: REFUSAL } },
  'says ok to everything': {
    handlers: { prepare: { ok: true, accepted: [] }, accept: { ok: true } },
    testedBy: ['A'],
  },
  'never forgets': { handlers: { forget: null }, testedBy: ['D'] },
  'answers no read': { methods: { read: null }, testedBy: ['E'] },
} satisfies NoOpPrograms;
