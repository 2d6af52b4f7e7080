import type { NoOpPrograms } from 'faultlab';

const REFUSAL = { ok: false, promised: { round: 1e9, node: 't1' } };

export default {
  'remembers nothing': {
    earns: { D3: 'only one replica restarts, and the leader sends it all again' },
  },
  'refuses everything': { handlers: { prepare: REFUSAL, accept: REFUSAL } },
  'says ok to everything': {
    handlers: { prepare: { ok: true, accepted: [] }, accept: { ok: true } },
    askedIn: ['A'],
  },
  'never forgets': { handlers: { forget: null }, askedIn: ['D'] },
  'answers no read': { methods: { read: null }, askedIn: ['E'] },
} satisfies NoOpPrograms;
