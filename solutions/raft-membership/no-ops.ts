import type { NoOpPrograms } from 'faultlab';

export default {
  'accepts no change': {
    methods: { changeMembers: false },
    expectedPasses: { A1: 'it asks for no change' },
  },
  'says yes to every change': {
    methods: { changeMembers: true },
    expectedPasses: { A1: 'it asks for no change' },
  },
  'takes no snapshots': { methods: { snapshot: undefined }, testedBy: ['D1', 'D2'] },
  'accepts no transfer': { methods: { transferLeadership: false }, testedBy: ['E1', 'E2', 'E3'] },
} satisfies NoOpPrograms;
