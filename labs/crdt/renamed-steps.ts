/** Earlier names in the plans of this lab. Saved failures that hold them keep working. */
import type { RenamedSteps } from 'faultlab';

export const renamedSteps: RenamedSteps = {
  actions: {
    tell: 'send',
    revive: 'restartFromSnapshot',
    erase: 'delete',
    agree: 'healAndConverge',
    fail: 'crashNode',
  },
  arguments: {
    type: { where: 'positionFraction', letters: 'letterCount' },
    delete: { where: 'positionFraction', letters: 'letterCount' },
  },
};
