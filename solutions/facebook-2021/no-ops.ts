import type { NoOpPrograms } from 'faultlab';

const F1 =
  'to stay found when all are cut off is all that it asks; when a site has to go, F2 to F7 ask';

export default {
  'does nothing': { expectedPasses: { F1 } },
  'agrees to all': { expectedPasses: { F1 } },
} satisfies NoOpPrograms;
