import type { NoOpPrograms } from 'faultlab';

export default {
  // What a worker forgets is made again. What the coordinator forgets may not be.
  'remembers nothing': { askedIn: ['D1'] },
} satisfies NoOpPrograms;
