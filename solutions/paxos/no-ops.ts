import type { NoOpPrograms } from 'faultlab';

const REFUSAL = { ok: false, promised: { round: 1e9, node: 't1' } };

export default {
  'refuses everything': { handlers: { prepare: REFUSAL, accept: REFUSAL } },
  'says ok to everything': {
    handlers: { prepare: { ok: true, accepted: [] }, accept: { ok: true } },
    testedBy: ['A'],
  },
  'never forgets': { handlers: { forget: null }, testedBy: ['D'] },
  'answers no read': { methods: { read: null }, testedBy: ['E'] },
} satisfies NoOpPrograms;
