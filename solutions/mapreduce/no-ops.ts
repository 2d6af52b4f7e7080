import type { NoOpPrograms } from 'faultlab';

export default {
  // A worker's lost output is simply recomputed. Only the coordinator must remember.
  'remembers nothing': { testedBy: ['D1'] },
} satisfies NoOpPrograms;
