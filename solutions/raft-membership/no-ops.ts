import type { NoOpPrograms } from 'faultlab';

export default {
  'remembers nothing': {
    earns: { B2: 'the one server that crashes comes back as a follower, and gets the log again' },
  },
  'accepts no change': {
    methods: { changeMembers: false },
    earns: { A1: 'it asks for no change' },
  },
  'says yes to every change': {
    methods: { changeMembers: true },
    earns: { A1: 'it asks for no change' },
  },
  'takes no snapshots': { methods: { snapshot: undefined }, askedIn: ['D1', 'D2'] },
  'accepts no transfer': { methods: { transferLeadership: false }, askedIn: ['E1', 'E2', 'E3'] },
} satisfies NoOpPrograms;
